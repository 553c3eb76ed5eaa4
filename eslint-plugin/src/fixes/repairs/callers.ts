/** The callers of a lock's helpers that a repair has to name. */
import { contains } from 'lockproof-engine/syntax';
import { idOfLocation } from '../../project/verdict/fragments.ts';
import type { Location } from '../../project/records/index.ts';
import { functionOf, functionsAround } from '../../semantic/syntax/ast.ts';
import { findOptionalToken } from '../../semantic/redis/optional-token.ts';
import { callersOf } from '../../semantic/resolution/references.ts';
import { argumentFor, type Input } from '../../semantic/syntax/inputs.ts';
import type { Node } from '../../support/types.ts';
import { isOnTimer } from '../javascript/command/match/work-failure.ts';
import type { Site } from './sites.ts';
import type { Subject } from './step.ts';
import { homeOf } from './syntax.ts';

/** How many helpers may lie between a request and its command. */
const MAX_DEPTH = 2;

function withCallers(nodes: readonly Node[], depth = MAX_DEPTH): readonly Node[] {
  if (depth === 0) return nodes;
  const above = nodes.flatMap((node) => homeOf(node) ?? []).flatMap((fn) => callersOf(fn).calls);
  return [...nodes, ...withCallers(above, depth - 1)];
}

export function listCallsOmitting(input: Input | null): Node[] {
  if (!input) return [];
  const { calls, possible } = callersOf(input.fn);
  return [...calls.filter((call) => typeof argumentFor(input, call) === 'string'), ...possible];
}

/** The calls that leave out a helper's optional token. Without any, the command itself. */
export function listCallsWithoutToken({ own }: Site): Node[] {
  const omitting = listCallsOmitting(findOptionalToken(own));
  return omitting.length > 0 ? omitting : [own];
}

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
  const starts = withCallers(acquires.map(({ own }) => own));
  const ends = withCallers(later.map(({ own }) => own));
  return starts.filter((call) => {
    const [tick, ...outer] = functionsAround(call);
    if (!tick || !isOnTimer(call) || ends.some((end) => contains(tick, end))) return false;
    return [...starts, ...ends].some((other) => outer.some((fn) => functionOf(other) === fn));
  });
}
