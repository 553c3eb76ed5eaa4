/** Recognises a lock without a release by what it does when Redis fails. */
import { catchAround } from '../explore/failures.ts';
import { localSite } from '../explore/sites.ts';
import { listGuardedCalls } from '../lock/contended-run.ts';
import type { Facts } from './facts.ts';
import { hasLockingCaller } from './names.ts';

/** A named lock that keeps a refused request from the work, but not one whose acquire has failed. No release could mend that. */
export function worksWhenRedisFails(facts: Facts): boolean {
  const { baselineTrace, keyState, names, replay } = facts;
  const { acquire } = keyState;
  if (baselineTrace.context.hasThreads || !catchAround(localSite(acquire))) return false;
  if (!(names.lockKey || hasLockingCaller(facts)) || !facts.contended.skipsWork) return false;
  const { events } = replay({ outage: [acquire.number, acquire.number + 1] });
  return listGuardedCalls(facts.contended).every(({ id }) => events.some((event) => event.id === id));
}
