/** Lowers redis-py pipelines, which are transactions by default and can watch keys. */
import type { Node } from '../../support/types.ts';
import { field, type Syntax } from '../syntax.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { effectiveArguments, type PythonFile } from './file.ts';

const isPlain = (arg: Syntax): boolean => /^(?:transaction\s*=\s*)?False$/.test(arg.text);

/** `client.pipeline()`, `pipe.execute()`, `client.transaction(release, key)`; null for anything else. */
export function lowerTransaction(call: Syntax, on: Syntax, method: string, file: PythonFile): Node | null {
  const { tree } = file;
  const args = effectiveArguments(call);
  const send = (name: string): Node => tree.send(call, lowerExpression(on, file), name, []);
  if (method === 'pipeline') return send(args.some(isPlain) ? 'pipeline' : 'multi');
  if (method === 'execute') return send('exec');
  const [run, ...keys] = args.filter((arg) => !field(arg, 'name'));
  if (method !== 'transaction' || !run || keys.length === 0) return null;
  return tree.withTemporary(call, send('multi'), (pipe) => [
    tree.run(call, tree.send(call, pipe(), 'watch', lowerAll(keys, file))),
    tree.run(call, tree.wait(call, tree.call(run, lowerExpression(run, file), [pipe()]))),
    tree.returns(call, tree.send(call, pipe(), 'exec', [])),
  ]);
}
