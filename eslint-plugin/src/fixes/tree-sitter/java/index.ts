/** Fixes in Java, for Spring's templates, Jedis, Lettuce and Redisson. */
import type { Node as Syntax } from 'web-tree-sitter';
import { COMMANDS } from '../../../frontends/java/clients.ts';
import { clientOf } from '../../../frontends/java/commands.ts';
import { argumentsOf, closest, field } from '../../../frontends/syntax.ts';
import { obstacleAt, REWRITABLE, type Command, type Dialect, type Source } from '../dialect.ts';
import { methodName, scopeOf, statementOf } from '../nodes.ts';
import { fixJavaCall } from './calls.ts';
import { encodingOf, isString, libraryOf, typeOfExpression } from './types.ts';
import { createJavaWriter } from './writer.ts';

function readCommand(call: Syntax): Command | null {
  const receiver = field(call, 'object');
  const name = REWRITABLE.get(COMMANDS.get(methodName(call).toLowerCase())?.name);
  const [key, ...args] = argumentsOf(call);
  if (!receiver || !name || !key) return null;
  const { client, key: boundKey } = clientOf(receiver);
  return boundKey ? null : { call, name, client, key, args };
}

export function createJavaDialect(source: Source): Dialect {
  return {
    ...source,
    commandOf: readCommand,
    checkClient({ call, client, key }) {
      if (!libraryOf(client)) throw obstacleAt(source, 'otherClient', client);
      if (/\.(?:multi|executePipelined)\(/.test(scopeOf(call).text))
        throw obstacleAt(source, 'inPipeline', call);
      // Clients also accept byte arrays and collections, but the helper does not.
      const hasStringKeys =
        /^String|<String,/.test(typeOfExpression(client)) &&
        source.lock.acquire?.key === key.text &&
        typeOfExpression(key) === '';
      if (!isString(key) && !hasStringKeys) throw obstacleAt(source, 'otherCommand', key);
      return [];
    },
    encodingOf,
    tokenNames: ['token', 'lockToken', 'ownerToken'],
    declareToken: (name, value) => `String ${name} = ${value};`,
    tokenParameter: (name) => `String ${name}`,
    acceptsString: (value) => isString(value) && !/^Object\b/.test(statementOf(value).text),
    isToken: isString,
    testReply: ({ client }, reply, expected) =>
      libraryOf(client) === 'spring' ? `${expected ? '' : '!'}${reply}` : `${reply} == ${Number(expected)}`,
    visibility(name) {
      const modifiers =
        closest(name, ['field_declaration', 'method_declaration'])?.firstNamedChild?.text ?? '';
      if (/\b(?:public|protected)\b/.test(modifiers)) return 'public';
      return /\bprivate\b/.test(modifiers) ? 'file' : 'project';
    },
    createWriter: () => createJavaWriter(source),
    fixCall: fixJavaCall,
  };
}
