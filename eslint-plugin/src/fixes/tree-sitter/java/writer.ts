/** Writes one Java draft. */
import type { Node as Syntax } from 'web-tree-sitter';
import { isStatic } from '../../../frontends/java/file.js';
import { childrenOf, contains, field } from '../../../frontends/syntax.js';
import { Obstacle } from '../../plan/draft.js';
import { obstacleAt, type Command, type Source, type Writer } from '../dialect.js';
import { indentUnit, insertAt, reindent } from '../edits.js';
import { Helpers } from '../helpers.js';
import { isNull } from '../nodes.js';
import { JavaImports } from './imports.js';
import { javaGuardTemplate } from './templates.js';
import { typeOfExpression } from './types.js';

export interface JavaWriter extends Writer {
  readonly imports: JavaImports;
  /** A statement that logs a warning; it also works in a static method. @param message a Java expression */
  readonly warn: (message: string) => string;
}

export function createJavaWriter(source: Source): JavaWriter {
  const { root, text, finding } = source;
  const home = childrenOf(root).find(({ endIndex }) => endIndex >= finding.site.range[1]);
  if (home?.type !== 'class_declaration') throw new Obstacle('outsideClass');
  const imports = new JavaImports(root);
  const helpers = new Helpers(home.text);
  const writer: JavaWriter = {
    imports,
    warn: (message) => `${warningMethod(home, imports)}(${message});`,
    newToken: () => `${imports.use('java.util.UUID')}.randomUUID().toString()`,
    guard(command, token) {
      const { call, name, client, key } = command;
      // The helper returns a primitive where the client may return a boxed value.
      const needsObject = call.nextSibling?.text === '.' || childrenOf(call.parent).some(isNull);
      if (needsObject || !contains(home, call))
        throw obstacleAt(source, needsObject ? 'replyPassedOn' : 'outsideClass', call);
      const verb = name === 'del' ? 'release' : 'renew';
      const helper = helpers.use([`${verb}OwnedLock`], javaGuardTemplate(command, writer));
      return `${helper}(${[client.text, key.text, token, ...(name === 'del' ? [] : [ttlInMilliseconds(command)])].join(', ')})`;
    },
    finish: (edits) => [
      ...imports.list(),
      ...edits,
      ...helpers
        .list()
        .map((code, index) =>
          insertAt(
            home.endIndex - 1,
            `${index === 0 && /\n\s*\n\}$/.test(home.text) ? '' : '\n'}${reindent(code, indentUnit(text))}\n`,
          ),
        ),
    ],
  };
  return writer;
}

function warningMethod(home: Syntax, imports: JavaImports): string {
  if (/@(?:Slf4j|Log4j2?|CommonsLog)\b/.test(home.firstNamedChild?.text ?? '')) return 'log.warn';
  const logger = childrenOf(field(home, 'body')).find(
    (member) =>
      member.type === 'field_declaration' &&
      isStatic(member) &&
      /^Log(?:ger)?$/.test(field(member, 'type')?.text ?? ''),
  );
  const name = logger && field(field(logger, 'declarator') ?? logger, 'name')?.text;
  const library = /^import (java\.util|org\.slf4j|org\.apache)\.[\w.]*Log(?:ger)?;/m.exec(
    home.tree.rootNode.text,
  )?.[1];
  if (name && library) return `${name}.${library === 'java.util' ? 'warning' : 'warn'}`;
  const className = field(home, 'name')?.text ?? '';
  return library === 'org.slf4j'
    ? `${imports.use('org.slf4j.LoggerFactory')}.getLogger(${className}.class).warn`
    : `${imports.use('java.util.logging.Logger')}.getLogger(${className}.class.getName()).warning`;
}

/** Other templates serialise the TTL argument, and the type of Jedis's and Lettuce's EXPIRE depends on the version. */
function ttlInMilliseconds({ client, args: [amount, unit] }: Command): string {
  const receiver = unit ?? amount;
  if (
    typeOfExpression(client) !== 'StringRedisTemplate' ||
    !amount ||
    !receiver ||
    receiver.type.endsWith('_expression')
  )
    throw new Obstacle('otherCommand');
  return `${receiver.text}.toMillis(${unit ? amount.text : ''})`;
}
