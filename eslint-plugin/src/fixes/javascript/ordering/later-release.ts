/** Tells a release that ends the work of a function from one that a `finally` in that function would send too early. */
import { alwaysExits, ancestorsInFunction, contains } from 'lockproof-engine/syntax';
import { outcomeAt } from '../../../semantic/flow/reply-uses.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { fileOf, nodesOfType, textOf } from '../../../semantic/sources.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { statementsAfter } from '../../../semantic/syntax/statements.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { isScript } from '../../../workspace/languages.ts';

/** True if the function that acquires may return with its lock after a success. */
export function isReleasedLater(acquire: Node | undefined, release: Node | null | undefined): boolean {
  if (acquire?.type !== 'CallExpression' || release?.type !== 'CallExpression') return false;
  if (!isScript(fileOf(acquire).path)) return false;
  return (
    functionOf(release) !== functionOf(acquire) || registersRelease(release) || isOnSideExit(acquire, release)
  );
}

/** As in `onExit(unlock)`. The callback of a command only gets its reply. */
const registersRelease = (call: CallExpression): boolean =>
  !fileOf(call).facts().commandOf.has(call) && call.arguments.some((argument) => targetOf(argument));

/** As in `if (!row) return unlock()`, if the holder's other way has no such call. */
function isOnSideExit(acquire: CallExpression, release: CallExpression): boolean {
  const fork = ancestorsInFunction(release).find((node) => {
    if (node.type === 'TryStatement') return !!node.handler && contains(node.handler, release);
    if (node.type !== 'IfStatement' || !contains(node.consequent, release)) return false;
    const testsAcquire = outcomeAt(node, acquire) !== outcomeAt(node.consequent, acquire);
    return !testsAcquire && !contains(node, acquire) && alwaysExits(node.consequent);
  });
  const releasesToo = (call: CallExpression): boolean =>
    call !== release && functionOf(call) === functionOf(release) && textOf(call) === textOf(release);
  return (
    !!fork &&
    ![fork, ...statementsAfter(fork)].flatMap((one) => nodesOfType(one, 'CallExpression')).some(releasesToo)
  );
}
