/** Fixes in Go, for go-redis and redigo. */
import type { Node as Syntax } from 'web-tree-sitter';
import { readNeighbours } from '../../../frontends/files.ts';
import { COMMANDS } from '../../../frontends/go/clients.ts';
import { methodOf } from '../../../frontends/go/commands.ts';
import { indexFile, type GoFile } from '../../../frontends/go/file.ts';
import { packagesFor } from '../../../frontends/go/module.ts';
import { packageOf } from '../../../frontends/go/package.ts';
import { closest } from '../../../frontends/syntax.ts';
import { createTree } from '../../../frontends/tree.ts';
import { obstacleAt, REWRITABLE, type Command, type Dialect, type Source } from '../dialect.ts';
import { hasWord } from '../edits.ts';
import { methodName, scopeOf } from '../nodes.ts';
import { fixGoCall } from './calls.ts';
import { identifyGoClient } from './client.ts';
import { createGoWriter } from './writer.ts';

function readCommand(call: Syntax, file: GoFile): Command | null {
  const method = methodOf(call, file);
  if (!method) return null;
  const isRaw = method.name === 'Do';
  const written = isRaw ? (method.args[0]?.text.slice(1, -1) ?? '') : method.name;
  const name = REWRITABLE.get(COMMANDS[written.toLowerCase()]?.name);
  const [key, ...args] = method.args.slice(isRaw ? 1 : 0);
  const returnsOldValue = args.some(({ text }) => /\bGet:|"GET"/i.test(text));
  return name && key && !returnsOldValue ? { call, name, client: method.on, key, args } : null;
}

export function createGoDialect(source: Source): Dialect {
  const { root, text } = source;
  const neighbours = readNeighbours(source, '.go');
  const file = indexFile(root, createTree(text), packageOf(neighbours), packagesFor(root, source));
  return {
    ...source,
    commandOf: (call) => readCommand(call, file),
    checkClient({ client }) {
      if (!identifyGoClient(client, source, file)) throw obstacleAt(source, 'otherClient', client);
      return [];
    },
    tokenNames: ['token', 'lockToken', 'ownerToken'],
    declareToken(name, value, before) {
      // A `goto` may not jump over a declaration.
      const jump = scopeOf(before)
        .descendantsOfType('goto_statement')
        .find(({ startIndex }) => startIndex < before.startIndex);
      if (jump) throw obstacleAt(source, 'jumpsOver', jump);
      return `${name} := ${value}`;
    },
    tokenParameter: (name) => `${name} string`,
    acceptsString: (value) =>
      /^(?:"|strconv\.(?:Itoa|Format)|fmt\.Sprint)|\.String\(\)$/.test(value.text) &&
      !closest(value, ['var_spec']),
    isToken: () => true,
    testReply({ call, name }, reply, expected) {
      if (methodName(call) === 'Do') return null;
      return name === 'del'
        ? `${reply}.Val() == ${Number(expected)}`
        : `${expected ? '' : '!'}${reply}.Val()`;
    },
    visibility({ text: name }) {
      if (/^[A-Z]/.test(name)) return 'public';
      return [...neighbours.values()].some((other) => hasWord(other, name)) ? 'project' : 'file';
    },
    createWriter: () => createGoWriter(source, file),
    fixCall: (call, dialect) => fixGoCall(call, dialect, file),
  };
}
