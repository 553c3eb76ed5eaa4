/** Recognises a path on which the winner gives its lock back unused, as in `if (!won || isLate()) return cleanUp()`. */
import { hasSameCalls } from '../../explore/call-stack.ts';
import { flipBranch } from '../../explore/plan.ts';
import { isSettled } from '../../explore/trace-queries.ts';
import { eventIds, runContended } from '../../lock/contended-run.ts';
import { triesToRelease } from '../../lock/uses.ts';
import { workUnder } from '../../lock/work.ts';
import type { KeyContext, LockContext } from '../context.ts';
import { replayHolder } from '../section/replays.ts';

const MAX_FLIPS = 2;

/**
 * On such a path, the holder and a refused request do the same, but that is no work. The other side of the condition shows it: there
 * the holder does not come to this release, while a refused request does just what it does here.
 * @returns that other side, or null if the holder does not give up
 */
export function findKeepingPath(lock: LockContext): KeyContext | null {
  const { baselineTrace, keyState, uses, contended } = lock;
  const release = uses.find(triesToRelease)?.command;
  if (!release || contended.skipsWork) return null;
  const work = workUnder(keyState, baselineTrace, release);
  if (work.some((event) => event.kind === 'command' || isSettled(event))) return null;
  const branches = baselineTrace.run.branches.filter(
    ({ eventIndex }) => keyState.acquire.eventIndex < eventIndex && eventIndex <= release.eventIndex,
  );
  for (const branch of branches.slice(0, MAX_FLIPS)) {
    const holder = replayHolder(lock, flipBranch(baselineTrace.plan, branch));
    if (!holder || holder.uses.some(({ command }) => hasSameCalls(command, release))) continue;
    const { eventsIfRefused, changesBehaviour } = runContended(holder);
    if (changesBehaviour && eventIds(eventsIfRefused).join() === eventIds(contended.eventsIfRefused).join())
      return holder;
  }
  return null;
}
