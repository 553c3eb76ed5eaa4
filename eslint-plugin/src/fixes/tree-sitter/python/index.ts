/** Fixes in Python, for redis-py with and without asyncio. */
import type { Node as Syntax } from 'web-tree-sitter';
import { CACHE, COMMANDS } from '../../../frontends/python/clients.ts';
import { argumentFor } from '../../../frontends/python/commands.ts';
import { argumentsOf, field } from '../../../frontends/syntax.ts';
import { obstacleAt, REWRITABLE, spanOf, type Command, type Dialect, type Source } from '../dialect.ts';
import { methodName } from '../nodes.ts';
import { fixPythonCall } from './calls.ts';
import { classifyReceiver } from './client.ts';
import { awaitPrefix, createPythonWriter } from './writer.ts';

function readCommand(call: Syntax): Command | null {
  const client = field(field(call, 'function') ?? call, 'object');
  const name = REWRITABLE.get(COMMANDS.get(methodName(call))?.name ?? methodName(call));
  const written = argumentsOf(call);
  // `get=True` returns the stored value.
  if (!client || !name || written.some(({ text }) => /^(?:get\s*=|\*\*)/.test(text))) return null;
  const params = COMMANDS.get(methodName(call))?.params ?? ['name'];
  const [key, ...args] = params.flatMap(
    (param) => argumentFor(param.replace(/\|.*/, ''), params, written) ?? [],
  );
  return key ? { call, name, client, key, args: name === 'del' ? written.slice(1) : args } : null;
}

export function createPythonDialect(source: Source): Dialect {
  return {
    ...source,
    commandOf: readCommand,
    checkClient({ call, client }) {
      const kind = classifyReceiver(client, source);
      if (kind === 'redis') return [];
      if (/pipe/i.test(client.text)) throw obstacleAt(source, 'inPipeline', call);
      if (kind !== 'untyped' || CACHE.test(client.text) || methodName(call) === 'add')
        throw obstacleAt(source, 'otherClient', client);
      return [{ change: 'unknownClient', at: spanOf(source, client) }];
    },
    tokenNames: ['token', 'lock_token', 'owner_token'],
    declareToken: (name, value) => `${name} = ${value}`,
    tokenParameter: (name) => name,
    acceptsString: ({ parent }) => ((parent && field(parent, 'type')?.text) ?? 'str') === 'str',
    isToken: () => true,
    testReply: ({ call }, reply, expected) => `${expected ? '' : 'not '}${awaitPrefix(call)}${reply}`,
    visibility: ({ text }) => (text.startsWith('_') ? 'project' : 'public'),
    createWriter: () => createPythonWriter(source),
    fixCall: fixPythonCall,
  };
}
