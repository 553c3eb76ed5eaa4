/** Transactions of go-redis and redigo: WATCH, MULTI and EXEC, each in the words of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { around } from '../syntax.js';
import { methodOf, type Sending } from './commands.js';
import { expression } from './expressions.js';
import { type GoFile } from './file.js';

/** They hand what collects commands to a function; those of a transaction run as one. */
const COLLECTS: Readonly<Record<string, string>> = {
  TxPipelined: 'multi',
  Pipelined: 'pipeline',
};

/** `pipe := client.TxPipeline()`, `client.Watch(ctx, func(tx *redis.Tx) error { … }, key)`; null for anything else. */
export function transaction(call: Syntax, file: GoFile): Node | null {
  const { tree } = file;
  const method = methodOf(call, file);
  const [run, ...keys] = method?.args ?? [];
  if (!method) return null;
  if (method.name === 'TxPipeline') return tree.send(call, expression(method.on, file), 'multi', []);
  if (method.name !== 'Watch' || !run || keys.length === 0 || !isOfTransaction(run, file)) return null;
  // It has a connection of its own.
  return tree.lend(call, tree.send(call, expression(method.on, file), 'duplicate', []), (tx) => [
    tree.run(
      call,
      tree.send(
        call,
        tx(),
        'watch',
        keys.map((key) => expression(key, file)),
      ),
    ),
    tree.make(call, 'ReturnStatement', {
      argument: tree.wait(call, tree.call(run, expression(run, file), [tx()])),
    }),
  ]);
}

/** `func(tx *redis.Tx) error { … }`, where it stands or by its name */
const isOfTransaction = ({ type, text }: Syntax, { typeOf }: GoFile): boolean =>
  type === 'func_literal'
    ? /^func\(\w* ?\*?[\w.]*Tx\b/.test(text)
    : type === 'identifier' && [...typeOf.values()].some((each) => each.endsWith('.Tx'));

/** `pipe.Exec(ctx)`, `tx.TxPipelined(ctx, func(pipe redis.Pipeliner) error { … })`: all answers, or an error. */
export function executed(call: Syntax, file: GoFile): Sending | null {
  const { tree } = file;
  const method = methodOf(call, file);
  if (!method) return null;
  const { name, on, args } = method;
  const [run] = args;
  if (name === 'Exec' && !run && /pipe|tx/i.test(on.text))
    return { node: tree.send(call, expression(on, file), 'exec', []), failsOnNil: true };
  const collects = run?.type === 'func_literal' ? COLLECTS[name] : undefined;
  if (!run || collects === undefined) return null;
  const node = tree.lend(call, tree.send(call, expression(on, file), collects, []), (pipe) => [
    tree.run(call, tree.wait(call, tree.call(run, expression(run, file), [pipe()]))),
    tree.make(call, 'ReturnStatement', { argument: tree.send(call, pipe(), 'exec', []) }),
  ]);
  return { node, failsOnNil: true };
}

/** redigo's commands from `conn.Send("MULTI")` to `conn.Do("EXEC")`, and the WATCH before them; null for all others. */
export function queued(call: Syntax, on: Syntax, args: readonly Syntax[], file: GoFile): Node | null {
  const { tree } = file;
  const word = args[0]?.text.toUpperCase();
  const queue = tree.name(call, `queue of ${on.text}`);
  const send = (to: Node): Node =>
    tree.send(
      call,
      to,
      'customCommand',
      args.map((arg) => expression(arg, file)),
    );
  const made = (by: string): Node => tree.send(call, expression(on, file), by, []);
  // A connection from a pool is nobody else's.
  if (word === '"WATCH"') return send(made('duplicate'));
  if (word === '"MULTI"')
    return tree.make(call, 'AssignmentExpression', { operator: '=', left: queue, right: made('multi') });
  if (word === '"EXEC"') return tree.send(call, queue, 'exec', []);
  const fn = around(call, ['function_declaration', 'method_declaration']);
  const before = fn?.text.slice(0, call.startIndex - fn.startIndex).toUpperCase() ?? '';
  return before.lastIndexOf('"MULTI"') > before.lastIndexOf('"EXEC"') ? send(queue) : null;
}
