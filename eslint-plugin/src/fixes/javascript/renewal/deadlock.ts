/** Work that waits without a limit for a lock that it holds goes on once the TTL has passed. With a renewing lease it never would. */
import { ancestorsOf, isFunction, isLoop } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/ast.js';
import { targetOf, valuesOf } from '../../../semantic/definitions.js';
import { nodesIn, textOf } from '../../../semantic/sources.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { decline } from '../../plan/draft.js';
import { isAcquiredAt, type Acquire } from './outcome.js';
import type { RenewingLease } from './section.js';

const MAX_SEARCHED_FUNCTIONS = 300;

/** Keys are not compared: two requests that nest two keys in opposite orders wait for each other too. */
export function assertNoNestedWait(acquires: readonly Acquire[], leases: readonly RenewingLease[]): void {
  const waiting = new Set<Node>(acquires.filter(waitsForEver).map(({ call }) => call));
  if (waiting.size === 0) return;
  const searched = new Set<Node>();
  const leadsToWait = (call: CallExpression): boolean =>
    waiting.has(call) ||
    valuesOf(call.callee).some(({ node }) => {
      if (!node || !isFunction(node) || searched.has(node)) return false;
      if (searched.add(node).size > MAX_SEARCHED_FUNCTIONS) decline('tooLarge', call);
      return callsIn(node).some(leadsToWait);
    });
  const nested = leases
    .flatMap(({ acquire, work }) => work.flatMap(callsIn).filter((call) => call !== acquire))
    .find(leadsToWait);
  if (nested) decline('waitsForItself', nested);
}

const callsIn = (code: Node): CallExpression[] =>
  nodesIn(code).filter((node) => node.type === 'CallExpression');

/** True in a loop that only the lock ends, and in a function that calls itself. */
function waitsForEver(acquire: Acquire): boolean {
  const { call, tests } = acquire;
  const fn = functionOf(call);
  const isEndless = (loop: Node): boolean =>
    'test' in loop &&
    (!loop.test || textOf(loop.test) === 'true' || tests.some(({ node }) => node === loop.test)) &&
    !nodesIn(loop).some(
      (node) =>
        /^(?:Break|Return|Throw)Statement$/.test(node.type) &&
        functionOf(node) === fn &&
        !isAcquiredAt(node, acquire),
    );
  return (
    ancestorsOf(call).some((node) => isLoop(node) && isEndless(node)) ||
    (!!fn && nodesIn(fn).some((node) => node.type === 'CallExpression' && targetOf(node.callee) === fn))
  );
}
