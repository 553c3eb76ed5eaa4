/** Lowers WATCH, MULTI and EXEC for go-redis and redigo. */
import type { Node } from '../../support/types.ts';
import { closest, type Syntax } from '../syntax.ts';
import { methodOf, type LoweredCommand } from './commands.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { type GoFile } from './file.ts';

/** Methods that pass a command queue to a callback. */
const QUEUE_METHODS: Readonly<Record<string, string>> = {
  TxPipelined: 'multi',
  Pipelined: 'pipeline',
};

/** `pipe := client.TxPipeline()`, `client.Watch(ctx, func(tx *redis.Tx) error { … }, key)`; null for anything else. */
export function lowerTransaction(call: Syntax, file: GoFile): Node | null {
  const { tree } = file;
  const method = methodOf(call, file);
  const [run, ...keys] = method?.args ?? [];
  if (!method) return null;
  if (method.name === 'TxPipeline') return tree.send(call, lowerExpression(method.on, file), 'multi', []);
  if (method.name !== 'Watch' || !run || keys.length === 0 || !isTransactionCallback(run, file)) return null;
  // `Watch` uses a dedicated connection.
  return tree.withTemporary(
    call,
    tree.send(call, lowerExpression(method.on, file), 'duplicate', []),
    (tx) => [
      tree.run(call, tree.send(call, tx(), 'watch', lowerAll(keys, file))),
      tree.returns(call, tree.wait(call, tree.call(run, lowerExpression(run, file), [tx()]))),
    ],
  );
}

/** `func(tx *redis.Tx) error { … }`, inline or by name */
const isTransactionCallback = ({ type, text }: Syntax, { typeOf }: GoFile): boolean =>
  type === 'func_literal'
    ? /^func\(\w* ?\*?[\w.]*Tx\b/.test(text)
    : type === 'identifier' && [...typeOf.values()].some((each) => each.endsWith('.Tx'));

/** `pipe.Exec(ctx)` and `tx.TxPipelined(ctx, func…)` return all replies or an error. */
export function lowerExec(call: Syntax, file: GoFile): LoweredCommand | null {
  const { tree } = file;
  const method = methodOf(call, file);
  if (!method) return null;
  const { name, on, args } = method;
  const [run] = args;
  if (name === 'Exec' && !run && /pipe|tx/i.test(on.text))
    return { node: tree.send(call, lowerExpression(on, file), 'exec', []), failsOnNil: true };
  const collects = run?.type === 'func_literal' ? QUEUE_METHODS[name] : undefined;
  if (!run || collects === undefined) return null;
  const node = tree.withTemporary(call, tree.send(call, lowerExpression(on, file), collects, []), (pipe) => [
    tree.run(call, tree.wait(call, tree.call(run, lowerExpression(run, file), [pipe()]))),
    tree.returns(call, tree.send(call, pipe(), 'exec', [])),
  ]);
  return { node, failsOnNil: true };
}

/** redigo's commands from `conn.Send("MULTI")` to `conn.Do("EXEC")`, and the WATCH before them; null for all others. */
export function lowerQueuedCommand(
  call: Syntax,
  on: Syntax,
  args: readonly Syntax[],
  file: GoFile,
): Node | null {
  const { tree } = file;
  const word = args[0]?.text.toUpperCase();
  const queue = tree.name(call, `queue of ${on.text}`);
  const send = (to: Node): Node => tree.send(call, to, 'customCommand', lowerAll(args, file));
  const made = (by: string): Node => tree.send(call, lowerExpression(on, file), by, []);
  // A pooled connection is not shared between requests.
  if (word === '"WATCH"') return send(made('duplicate'));
  if (word === '"MULTI"') return tree.assign(call, queue, made('multi'));
  if (word === '"EXEC"') return tree.send(call, queue, 'exec', []);
  const fn = closest(call, ['function_declaration', 'method_declaration']);
  const before = fn?.text.slice(0, call.startIndex - fn.startIndex).toUpperCase() ?? '';
  return before.lastIndexOf('"MULTI"') > before.lastIndexOf('"EXEC"') ? send(queue) : null;
}
