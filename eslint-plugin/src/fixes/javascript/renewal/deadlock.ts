/** Work that waits without a limit for a lock that it holds goes on once the TTL has passed. With a renewing lease it never would. */
import { tracked } from 'lockproof-engine/caches';
import { ancestorsOf, functionName, isJump, isLoop } from 'lockproof-engine/syntax';
import { findConsumer, listFunctions } from '../../../locks/work/calls.ts';
import { listOutlines, type WorkSection } from '../../../locks/work/index.ts';
import { calleeName, functionOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { outcomeAt, testsOf } from '../../../semantic/flow/reply-uses.ts';
import { nodesIn, nodesOfType } from '../../../semantic/sources.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';

/** How many helpers may lie between the work and the acquire. */
const MAX_DEPTH = 3;

/** The call in the work that may wait so. Keys are not compared: two requests that nest two keys in opposite orders wait too. */
export function findNestedWait({ key, work }: WorkSection): Node | undefined {
  const { site } = key.keyState.acquire;
  const leadsToWait = (call: CallExpression, isWaiting: boolean, depth: number): boolean => {
    const waits = isWaiting || waitsForEver(call);
    if (call === site) return waits;
    const targets = depth < MAX_DEPTH ? listFunctions(call.callee, work.fn) : [];
    return targets.some((fn) => listAwaitedCalls(fn).some((inner) => leadsToWait(inner, waits, depth + 1)));
  };
  const calls = listOutlines(work).flatMap((outline) =>
    outline === work ? [...work.waits].map(unwrap) : listAwaitedCalls(outline.fn),
  );
  return calls.find((call) => call.type === 'CallExpression' && leadsToWait(call, false, 0));
}

const listAwaitedCalls = tracked((fn: FunctionNode): CallExpression[] =>
  nodesOfType(fn, 'CallExpression').filter((call) => findConsumer(call)),
);

/** The jumps that may end a loop. */
export const listExits = (loop: Node): Node[] =>
  nodesIn(loop).filter((node) => isJump(node) && node.type !== 'ContinueStatement');

/** True in a loop that only the call's success ends, and in a function that calls itself. */
function waitsForEver(call: CallExpression): boolean {
  const fn = functionOf(call);
  const isEndless = (loop: Node): boolean =>
    'test' in loop &&
    (!loop.test || loop.test.type === 'Literal' || testsOf(call).some(({ node }) => node === loop.test)) &&
    listExits(loop).every((exit) => functionOf(exit) !== fn || outcomeAt(exit, call) === true);
  if (ancestorsOf(call).filter(isLoop).some(isEndless)) return true;
  const namesakes = fn ? listAwaitedCalls(fn).filter((other) => calleeName(other) === functionName(fn)) : [];
  return namesakes.flatMap(({ callee }) => listFunctions(callee)).some((target) => target === fn);
}
