/** Recognises a request that leaves the release of its lock to other code. */
import type { Trace } from '../../explore/trace.js';
import { leavesOf, type Value } from '../../interpreter/values.js';
import type { Command, KeyState } from '../../models/redis/server.js';
import { isInFinally } from '../../syntax.js';

/**
 * True if the token or a release function is returned or stored.
 * @param release the release on the usual path. If a `finally` makes it, the request keeps the duty although it stores its token.
 */
export function isOwnershipPassedOn(
  { events, run }: Trace,
  { acquire, value }: KeyState,
  release: Command | null = null,
): boolean {
  const countsStored = !release?.callStack.some(isInFinally);
  const releases = (given: Value): boolean =>
    leavesOf(given).some(
      (leaf) =>
        (value.kind !== 'constant' && leaf.id === value.id) ||
        (leaf.kind === 'function' && run.externals.reachesLock(leaf)),
    );
  return events
    .slice(acquire.eventIndex)
    .some(
      ({ kind, values }) =>
        (kind === 'return' || (kind === 'write' && countsStored)) && values.some(releases),
    );
}
