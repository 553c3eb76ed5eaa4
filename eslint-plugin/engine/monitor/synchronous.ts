/** Follows a call that nothing awaits into other files, to learn whether it leaves any work running. */
import { followCalls, replayHolder } from '../checkers/section/replays.ts';
import { openSection, type Section } from '../checkers/section/section.ts';
import { listSites } from '../explore/call-stack.ts';
import { flipBranch } from '../explore/plan.ts';
import { promiseUseOf } from '../lock/promise-use.ts';
import { listWork, type Work } from '../lock/work.ts';
import { isBlockingCall } from '../models/platform.ts';
import type { Node } from '../syntax.ts';

const MAX_RUNS = 8;

/** True if, on each of its branches, the call only changes state in the process and makes blocking calls. */
export function isSynchronous(call: Node, path: Section): boolean {
  const runs = [followCalls(path, [call])];
  const followed = new Set([call]);
  const flipped = new Set(path.baselineTrace.run.branches.map(({ id }) => id));
  for (const holder of runs) {
    if (!holder || holder.baselineTrace.stopped || runs.length > MAX_RUNS) return false;
    const { baselineTrace: trace, keyState } = holder;
    const { end } = openSection(holder);
    const isOver = ({ kind, start, isInBackground }: Work): boolean => {
      const event = trace.events[start];
      return start < end && !isInBackground && (kind === 'write' || (!!event && isBlockingCall(event)));
    };
    const open = listWork(trace, keyState.acquire, keyState).filter(
      (work) => listSites(work.site, work).includes(call) && !isOver(work),
    );
    const canFollow = ({ kind, site }: Work): boolean =>
      kind === 'call' && promiseUseOf(site) !== 'awaited' && !followed.has(site);
    if (!open.every(canFollow)) return false;
    const calls = open.map(({ site }) => site);
    for (const site of calls) followed.add(site);
    if (calls.length > 0) runs.push(followCalls(holder, calls));
    else
      for (const guess of trace.run.branches.filter(({ id, loading }) => !loading && !flipped.has(id))) {
        flipped.add(guess.id);
        runs.push(replayHolder(holder, flipBranch(trace.plan, guess)));
      }
  }
  return true;
}
