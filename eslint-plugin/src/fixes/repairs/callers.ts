/** The code that relies on a SET without NX always succeeding. */
import { contains } from 'lockproof-engine/syntax';
import { idOfLocation } from '../../project/verdict/fragments.js';
import type { Location } from '../../project/records/index.js';
import { functionOf, functionsAround } from '../../semantic/syntax/ast.js';
import type { Node } from '../../support/types.js';
import { isOnTimer } from '../javascript/command/match/work-failure.js';
import { climbToRequests } from './owner.js';
import type { Site } from './sites.js';
import type { Subject } from './step.js';

/** Where each lock's request calls the helper that has one of these acquires. */
export function listCallers({ uses }: Subject, acquires: readonly Site[]): Location[] {
  // A general wrapper gets its value from the caller, whose call is then the acquire.
  const ids = acquires.flatMap(({ record, passed }) =>
    record.wrapperCall && passed ? [] : idOfLocation(record),
  );
  const isAcquire = (place: Location): boolean => ids.includes(idOfLocation(place));
  return uses
    .filter(({ role, callStack }) => role === 'acquire' && callStack.some(isAcquire))
    .flatMap((use) => (isAcquire(use) ? use.callStack.slice(1, 2) : use));
}

/** The calls by which a timer repeats an acquire, while the function around that timer holds the lock. */
export function listHeartbeats(acquires: readonly Site[], later: readonly Site[]): Node[] {
  if (acquires.length === 0) return [];
  const { acquires: starts, later: ends } = climbToRequests(acquires, later);
  return starts.filter((call) => {
    const [tick, ...outer] = functionsAround(call);
    if (!tick || !isOnTimer(call) || ends.some((end) => contains(tick, end))) return false;
    return [...starts, ...ends].some((other) => outer.some((fn) => functionOf(other) === fn));
  });
}
