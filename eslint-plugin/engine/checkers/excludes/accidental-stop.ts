/** Finds a refused request that stops although nothing has tested the reply of its acquire. Such a run does not show that the lock excludes. */
import { readsKey } from '../../explore/commands.ts';
import { eventIds } from '../../lock/contended-run.ts';
import { isWork } from '../../lock/work.ts';
import type { LockContext } from '../context.ts';

export function isStoppedByAccident(lock: LockContext): boolean {
  const { baselineTrace, contended } = lock;
  if (baselineTrace.context.hasThreads || !contended.changesBehaviour) return false;
  const [acquired, refused] = [eventIds(contended.eventsIfAcquired), eventIds(contended.eventsIfRefused)];
  const parting = acquired.findIndex((id, index) => id !== refused[index]);
  return parting >= 0 && (failsOnNull(lock, parting) || worksUntilOwnerCheck(lock, parting));
}

/**
 * True if the two runs part where the refused one reads a property of its missing lease.
 *
 * @param parting the number of events after the acquire that both runs share
 */
function failsOnNull({ baselineTrace, keyState, contended }: LockContext, parting: number): boolean {
  const { events, run, commands } = contended.trace;
  const [shared, own] = [contended.eventsIfRefused[parting - 1], contended.eventsIfRefused[parting]];
  const from = shared ? events.indexOf(shared) : (commands[keyState.acquire.number]?.eventIndex ?? Infinity);
  const to = own ? events.indexOf(own) : events.length;
  return baselineTrace.run.nullReads.length === 0 && run.nullReads.some((at) => at > from && at <= to);
}

/** True if both runs do the same work and then read the key, so the reply has kept the refused one from nothing. */
function worksUntilOwnerCheck({ keyState, contended }: LockContext, parting: number): boolean {
  const { events, commands } = contended.trace;
  const refused = commands[keyState.acquire.number];
  if (!refused) return false;
  const shared = contended.eventsIfRefused.slice(0, parting);
  const check = commands.find((command) => command.number > refused.number && readsKey(command, keyState));
  const checkedAt = shared.findIndex((event) => event === events[check?.eventIndex ?? -1]);
  return shared.slice(0, Math.max(checkedAt, 0)).some((event) => event.kind === 'call' && isWork(event));
}
