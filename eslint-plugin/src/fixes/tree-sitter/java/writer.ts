/** Writes one Java draft. */
import type { Node as Syntax } from 'web-tree-sitter';
import { isStatic } from '../../../frontends/java/file.ts';
import { childrenOf, contains, field } from '../../../frontends/syntax.ts';
import { Obstacle } from '../../draft/index.ts';
import { obstacleAt, type Command, type LoggingWriter, type Source } from '../dialect.ts';
import { indentUnit, insertAt, reindent } from '../edits.ts';
import { Helpers } from '../helpers.ts';
import { isNull, nameOf } from '../nodes.ts';
import { JavaImports } from './imports.ts';
import { javaGuardTemplate } from './templates.ts';
import { typeOfExpression } from './types.ts';

export interface JavaWriter extends LoggingWriter {
  readonly imports: JavaImports;
}

export function createJavaWriter(source: Source): JavaWriter {
  const { root, text, finding } = source;
  const home = childrenOf(root).find(({ endIndex }) => endIndex >= finding.site.range[1]);
  if (home?.type !== 'class_declaration') throw new Obstacle('outsideClass');
  const imports = new JavaImports(root);
  const helpers = new Helpers(home.text);
  const writer: JavaWriter = {
    imports,
    warn: (message) => `${warningMethod(home, text, imports)}(${message});`,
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
    finish(edits) {
      const code = helpers
        .list()
        .map((each) => `\n${reindent(each, indentUnit(text))}\n`)
        .join('');
      const added = /\n\s*\n\}$/.test(home.text) ? code.slice(1) : code;
      return [...imports.list(), ...edits, ...(added ? [insertAt(home.endIndex - 1, added)] : [])];
    },
  };
  return writer;
}

function warningMethod(home: Syntax, text: string, imports: JavaImports): string {
  if (/@(?:Slf4j|Log4j2?|CommonsLog)\b/.test(home.firstNamedChild?.text ?? '')) return 'log.warn';
  const logger = childrenOf(field(home, 'body'))
    .filter((member) => member.type === 'field_declaration' && isStatic(member))
    .find((member) => /^Log(?:ger)?$/.test(field(member, 'type')?.text ?? ''));
  const name = logger && nameOf(field(logger, 'declarator'));
  const library = /^import (java\.util|org\.slf4j|org\.apache)\.[\w.]*Log(?:ger)?;/m.exec(text)?.[1];
  if (name && library) return `${name}.${library === 'java.util' ? 'warning' : 'warn'}`;
  return library === 'org.slf4j'
    ? `${imports.use('org.slf4j.LoggerFactory')}.getLogger(${nameOf(home)}.class).warn`
    : `${imports.use('java.util.logging.Logger')}.getLogger(${nameOf(home)}.class.getName()).warning`;
}

/** Other templates serialise the TTL argument, and the type of Jedis's and Lettuce's EXPIRE depends on the version. */
function ttlInMilliseconds({ client, args: [amount, unit] }: Command): string {
  const receiver = unit ?? amount;
  const isPlain = amount && receiver && !receiver.type.endsWith('_expression');
  if (typeOfExpression(client) !== 'StringRedisTemplate' || !isPlain) throw new Obstacle('otherCommand');
  return `${receiver.text}.toMillis(${unit ? amount.text : ''})`;
}
