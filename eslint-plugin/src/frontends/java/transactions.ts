/** Transactions and pipelines of Spring and Lettuce, which have no object of their own: the client itself queues what it is told. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, around } from '../syntax.js';
import { expression } from './expressions.js';
import type { JavaFile } from './file.js';

const OPENS = /[\n;{][ \t]*[\w.]+\.multi\(\);/g;

const queueOf = (client: Syntax, { tree }: JavaFile): Node => tree.name(client, 'open transaction');

/** `redis.multi();`, `redis.exec()`, `redis.executePipelined(connection -> …)`; null for anything else. */
export function transaction(call: Syntax, client: Syntax, method: string, file: JavaFile): Node | null {
  const { tree } = file;
  const open = (name: string): Node => tree.send(call, expression(client, file), name, []);
  if (method === 'multi' && call.parent?.type === 'expression_statement')
    return tree.make(call, 'AssignmentExpression', {
      operator: '=',
      left: queueOf(client, file),
      right: open('multi'),
    });
  if (method === 'exec') return tree.send(call, receiverOf(call, client, file), 'exec', []);
  const [run] = argumentsOf(call);
  if (method !== 'executePipelined' || !run) return null;
  return tree.lend(call, open('pipeline'), (pipe) => [
    tree.run(call, tree.wait(call, tree.call(run, expression(run, file), [pipe()]))),
    tree.make(call, 'ReturnStatement', { argument: tree.send(call, pipe(), 'exec', []) }),
  ]);
}

/** What a command is sent to: between `multi()` and `exec()`, the queue. */
export function receiverOf(call: Syntax, client: Syntax, file: JavaFile): Node {
  const before = file.tree.text.slice(
    (around(call, ['method_declaration']) ?? call).startIndex,
    call.startIndex,
  );
  // Within a `SessionCallback`, the template and what it hands in share a connection.
  const opened = [...before.matchAll(OPENS)].at(-1)?.index ?? -1;
  return opened > before.lastIndexOf('.exec()') ? queueOf(client, file) : expression(client, file);
}
