/** Recognises a request that leaves the release of its lock to other code. */
import type { Trace } from '../../explore/trace.js';
import { leavesOf, type Value } from '../../interpreter/values.js';
import type { KeyState } from '../../models/redis/server.js';

/** True if the token or a release function is returned or stored. */
export function isOwnershipPassedOn({ events, run }: Trace, { acquire, value }: KeyState): boolean {
  const releases = (given: Value): boolean =>
    leavesOf(given).some(
      (leaf) =>
        (value.kind !== 'constant' && leaf.id === value.id) ||
        (leaf.kind === 'function' && run.externals.reachesLock(leaf)),
    );
  return events
    .slice(acquire.eventIndex)
    .some(({ kind, values }) => (kind === 'return' || kind === 'write') && values.some(releases));
}
