/** Time is a choice: work may take longer than any timer, and a timer may fire after the release. The key has to cover the work either way. */
import { timeToLive } from '../checkers/ends/time-to-live.ts';
import { isAwaitedChange } from '../checkers/excludes/refusal.ts';
import { isRenewed } from '../checkers/protection/long-wait.ts';
import { combinatorAround } from '../checkers/section/async-calls.ts';
import { areRelated } from '../checkers/section/related-durations.ts';
import { replayHolder } from '../checkers/section/replays.ts';
import {
  describeOrder,
  isUnderLock,
  openSection,
  siteIn,
  type Section,
} from '../checkers/section/section.ts';
import { callsBelow, commonCall, locateEvent, sitesBelow, siteWithin } from '../explore/call-stack.ts';
import { localSite } from '../explore/sites.ts';
import type { Delay } from '../interpreter/run.ts';
import { derivesFrom } from '../interpreter/values.ts';
import { isNamedWrite } from '../knowledge/writes.ts';
import { isDetached, promiseUseOf } from '../lock/promise-use.ts';
import { isInHelper, listWork, mayChangeData, selectChanges, type Work } from '../lock/work.ts';
import { isTimingCall } from '../models/platform.ts';
import { lastName, type Node } from '../syntax.ts';
import type { Invariant, Outcome, Violation } from './invariant.ts';

/** Stalls a call until all timers have fired. If the release is sent meanwhile, something has won against the work. */
export const releaseWaitsForSlowWork: Invariant = ({ paths }) => {
  const tried = new Set<Node>();
  return paths.flatMap((path) => {
    const { baselineTrace: trace, keyState, release, lifetime } = path;
    if (!release || lifetime !== 'section' || trace.stopped || trace.plan.failingCall) return [];
    const changes = listChanges(path);
    return changes.flatMap((work) => {
      const race = findRace(work, path);
      const stalledCall = trace.events[work.start]?.result?.id;
      if (!race || !stalledCall || tried.has(race) || !mayLose(work, race, path)) return [];
      tried.add(race);
      // A task that is left running beside other work has lost no race.
      if (isDetached(race) && (changes.length > 1 || (work.end ?? 0) > path.end)) return [];
      const holder = replayHolder(path, { stalledCall });
      if (!holder) return [];
      const stalled = listWork(holder.baselineTrace, holder.keyState.acquire, keyState).find(
        ({ start }) => holder.baselineTrace.events[start]?.result?.id === stalledCall,
      );
      return stalled ? judgeStalled(stalled, race, openSection(holder), path) : [];
    });
  });
};

/** The changes that the holder starts under the lock and waits for. */
function listChanges(path: Section): Work[] {
  const { baselineTrace, keyState, owner, release } = path;
  const commands = release ? [keyState.acquire, release] : [];
  const own = listWork(baselineTrace, keyState.acquire, keyState).filter(
    (work) =>
      isAwaitedChange(work) && isUnderLock(path, work, work.start) && !isInHelper(work, owner, commands),
  );
  return selectChanges(own);
}

const isAwaited = (call: Node): boolean =>
  call.type !== 'NewExpression' && ['awaited', 'returned'].includes(promiseUseOf(call));

const isRace = (call: Node): boolean => ['any', 'race'].includes(lastName(call));

/** True if the work competes with another promise, or with a timer that runs beside it. */
const mayLose = (work: Work, race: Node, { baselineTrace, end }: Section): boolean =>
  race.type === 'NewExpression' ||
  isRace(race) ||
  baselineTrace.run.delays.some(
    (delay) => delay.eventIndex <= end && (delay.endedAt ?? Infinity) > work.start,
  );

/** The place at which the release may stop waiting for the work: a timer that sends it, or a promise that is not simply awaited. */
function findRace(work: Work, { baselineTrace, owner, release }: Section): Node | undefined {
  const timer = baselineTrace.run.delays.find(
    ({ site, eventIndex }) => eventIndex <= work.start && release?.callStack.includes(site),
  );
  if (timer) return timer.site;
  return sitesBelow(owner, work)
    .map((call) => (isAwaited(call) ? call : (combinatorAround(call) ?? call)))
    .findLast((call) => !isAwaited(call) || isRace(call));
}

/** @param slow the section in the run in which `work` is stalled */
function judgeStalled(work: Work, race: Node, slow: Section, path: Section): Outcome[] {
  const { baselineTrace: trace, release, end } = slow;
  if (!release || trace.stopped || (work.end ?? 0) <= end) return [];
  const timer = findTimeout(work, slow);
  const site = localSite(work);
  // Without a timer or a race, nothing has waited for the work at all. `workEndsUnderLock` judges that.
  if (timer ? outlastsTtl(timer, path) : race.type !== 'NewExpression' && !isRace(race)) return [];
  if (timer && isSleepBesideTask(timer, race, path)) return [];
  if (mayBeCancelled(work, slow)) return [{ basis: 'sideTask', path, site }];
  const setting = timer && locateEvent(timer);
  const counterpart = setting && mayChangeData(work) ? siteIn(commonCall(setting, work), setting) : undefined;
  const isDeliberate = !!timer && followsTtl(timer, slow);
  const finding = { defect: 'releasedOnTimeout', site, isLikely: isDeliberate } as const;
  const report = counterpart && describeOrder(slow, finding, { counterpart });
  const violation: Violation = { gap: 'workNotAwaited', path, site, report };
  return isDeliberate ? [{ basis: 'sideTask', path, site }, ...(report ? [violation] : [])] : [violation];
}

/** The timer that has won against stalled work. One that a wrapper's callback sets around its own work comes before the wrapper's. */
function findTimeout(work: Work, { baselineTrace, owner, end }: Section): Delay | undefined {
  const fired = baselineTrace.run.delays.filter(
    ({ endedAt }) => endedAt !== null && work.start < endedAt && endedAt <= end,
  );
  const isOfCallback = (delay: Delay): boolean => {
    const call = commonCall(locateEvent(delay), work);
    return !!call && callsBelow(owner, work).includes(call) && !isAwaited(siteWithin(call, work));
  };
  return fired.findLast(isOfCallback) ?? fired.at(-1);
}

/** A timeout that is computed from the TTL shows a decision: the author gives the work up when the lock is about to end anyway. */
const followsTtl = ({ ms }: Delay, { keyState: { ttl } }: Section): boolean =>
  !!ttl && areRelated(ms, ttl.value);

/** True if the holder sits the delay out however fast the task is, and has other work. A timeout matters only to slow work. */
function isSleepBesideTask({ site }: Delay, race: Node, path: Section): boolean {
  const { delays, reachedCalls } = path.baselineTrace.run;
  if (race === site || [...reachedCalls].some(isRace)) return false;
  const isSatOut = delays.some((usual) => usual.site === site && (usual.endedAt ?? Infinity) <= path.end);
  return isSatOut && listChanges(path).length > 1;
}

/** By then the key has expired, so the release changes nothing. */
function outlastsTtl({ ms }: Delay, path: Section): boolean {
  const { baselineTrace, keyState } = path;
  if (keyState.renews || isRenewed(path)) return false;
  const ttl = timeToLive(baselineTrace, keyState);
  return ttl && ms.kind === 'constant' ? Number(ms.value) >= ttl.ms : ms.id === keyState.ttl?.value.id;
}

/** Heuristic: the methods that end work which is under way. */
const CANCELS = /^(?:abort|cancel|close|destroy|kill|rollback|stop|terminate)/;

/** True if the request cancels something that the work has come from, as in `controller.abort()` and `browser.close()`. */
function mayBeCancelled({ start }: Work, { baselineTrace: { events }, end }: Section): boolean {
  const result = events[start]?.result;
  const cancels = events.slice(start + 1, end).filter(({ site }) => CANCELS.test(lastName(site)));
  return !!result && cancels.some(({ self }) => self && derivesFrom(result, self));
}

/** For a section that has only read by the time of its release: a change that it has handed to a timer, or has left running. */
export function findDeferredWork(all: readonly Work[], path: Section): Violation | null {
  const { baselineTrace, keyState, owner, release, start, end } = path;
  if (!release) return null;
  const reached = [...baselineTrace.run.reachedCalls];
  const underLock = reached.slice(
    reached.indexOf(keyState.acquire.site),
    reached.indexOf(siteIn(owner, release)),
  );
  const isScheduled = (work: Work): boolean =>
    sitesBelow(owner, work).some((call) => isTimingCall(call) && underLock.includes(call));
  const own = all.filter(
    (work) => work.start > start && !isInHelper(work, owner, [keyState.acquire, release]),
  );
  const changes = selectChanges(own.filter((work) => work.start < end || isScheduled(work)));
  const scheduled = changes.find((work) => isScheduled(work) && work.start > end);
  if (scheduled) {
    const site = localSite(scheduled);
    const isOnlyWork = !all.some(
      (work) => work.kind !== 'sleep' && start < work.start && work.start < end && !isScheduled(work),
    );
    const isCertain = isOnlyWork && scheduled.end !== null;
    const report = isCertain ? describeOrder(path, { defect: 'workOutsideLock', site }) : undefined;
    return { gap: 'workOutsideLock', path, site, report };
  }
  const running = changes.find(
    ({ site, start: at }) =>
      at < end && promiseUseOf(site) !== 'dropped' && isDetached(site) && isNamedWrite(lastName(site), null),
  );
  return running ? { gap: 'workNotAwaited', path, site: localSite(running) } : null;
}
