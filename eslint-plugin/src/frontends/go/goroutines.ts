/** Lowers `go` statements, and the `WaitGroup.Wait` calls that join them. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.ts';
import { lowerExpression } from './expressions.ts';
import type { GoFile } from './file.ts';
import { enclosingFunction } from './scopes.ts';

/** True for a `wg.Wait()` after a `go` statement of the same function that calls `wg.Done()` or passes `&wg`. */
function joins(wait: Syntax, start: Syntax): boolean {
  const group = /^([\w.]+)\.Wait\(\)$/.exec(wait.text)?.[1];
  return (
    group !== undefined &&
    start.endIndex < wait.startIndex &&
    enclosingFunction(start)?.id === enclosingFunction(wait)?.id &&
    [`${group}.Done()`, `&${group}`].some((use) => start.text.includes(use))
  );
}

const taskOf = (start: Syntax, at: Syntax, { tree }: GoFile): Node =>
  tree.name(at, `task@${tree.idOf(start)}`);

/** A call that is not awaited. Its promise is kept if a later `Wait` joins it. */
export function lowerGo(start: Syntax, call: Syntax, file: GoFile): Node {
  const { tree } = file;
  const lowered = lowerExpression(call, file);
  const started = lowered.type === 'AwaitExpression' ? lowered.argument : lowered;
  const calls = enclosingFunction(start)?.descendantsOfType('call_expression') ?? [];
  return calls.some((wait) => joins(wait, start))
    ? tree.declare(start, taskOf(start, start, file), started, 'var')
    : tree.run(start, started);
}

/** Null if the call joins no goroutine. */
export function lowerWait(wait: Syntax, file: GoFile): Node | null {
  const { tree } = file;
  if (!wait.text.endsWith('.Wait()')) return null;
  const starts = enclosingFunction(wait)?.descendantsOfType('go_statement') ?? [];
  const waits = starts
    .filter((start) => joins(wait, start))
    .map((start) => tree.run(wait, tree.wait(wait, taskOf(start, wait, file))));
  return waits.length > 0 ? tree.block(wait, waits) : null;
}
