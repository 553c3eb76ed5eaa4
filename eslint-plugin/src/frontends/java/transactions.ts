/** Lowers Spring and Lettuce transactions and pipelines, in which the client itself queues commands. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, closest, field, type Syntax } from '../syntax.ts';
import { lowerExpression } from './expressions.ts';
import { declaredType, initializerOf, type JavaFile } from './file.ts';

const OPENS = /[\n;{][ \t]*[\w.]+\.multi\(\);/g;

const queueOf = (client: Syntax, { tree }: JavaFile): Node => tree.name(client, 'open transaction');

/** `redis.multi();`, `redis.exec()`, `redis.executePipelined(connection -> …)`; null for anything else. */
export function lowerTransaction(call: Syntax, client: Syntax, method: string, file: JavaFile): Node | null {
  const { tree } = file;
  const open = (name: string): Node => tree.send(call, lowerExpression(client, file), name, []);
  if (method === 'multi' && call.parent?.type === 'expression_statement')
    return tree.assign(call, queueOf(client, file), open('multi'));
  if (method === 'exec') return tree.send(call, receiverOf(call, client, file), 'exec', []);
  const [run] = argumentsOf(call);
  if (method !== 'executePipelined' || !run) return null;
  return tree.withTemporary(call, open('pipeline'), (pipe) => [
    tree.run(call, tree.wait(call, tree.call(run, lowerExpression(run, file), [pipe()]))),
    tree.returns(call, tree.send(call, pipe(), 'exec', [])),
  ]);
}

/** The receiver of a command: the queue between `multi()` and `exec()`, otherwise the client. */
export function receiverOf(call: Syntax, client: Syntax, file: JavaFile): Node {
  // A `Jedis` is not thread-safe, so a request that has one in a local variable has it to itself.
  if (
    field(call, 'name')?.text === 'watch' &&
    declaredType(client, file) === 'Jedis' &&
    initializerOf(client)
  )
    return file.tree.send(call, lowerExpression(client, file), 'duplicate', []);
  const before = file.tree.text.slice(
    (closest(call, ['method_declaration']) ?? call).startIndex,
    call.startIndex,
  );
  // Within a `SessionCallback`, the template and the callback argument share a connection.
  const opened = [...before.matchAll(OPENS)].at(-1)?.index ?? -1;
  return opened > before.lastIndexOf('.exec()') ? queueOf(client, file) : lowerExpression(client, file);
}
