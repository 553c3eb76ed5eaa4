/** Warnings in the log that a Java file has. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Imports } from './imports.js';

/**
 * Also for static methods.
 * @param text a Java expression
 */
export function warnerFor({ text }: Syntax, imports: Imports): (text: string) => string {
  const [, own = /^@(?:Slf4j|Log4j2?|CommonsLog)\b/m.test(text) ? 'log' : undefined] =
    /\bstatic (?:final )?(?:\w+\.)*Log(?:ger)? (\w+)/.exec(text) ?? [];
  const isPlain = /^import java\.util\.logging\./m.test(text);
  const owner = /\bclass (\w+)/.exec(text)?.[1] ?? 'Object';
  return (message) => {
    if (own !== undefined) return `${own}.${isPlain ? 'warning' : 'warn'}(${message});`;
    // Spring's templates, Jedis and Redisson bring it.
    return `${imports.use('org.slf4j.LoggerFactory')}.getLogger(${owner}.class).warn(${message});`;
  };
}
