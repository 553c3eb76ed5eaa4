/**
 * Reports a timeout that ends the waiting for a lock but not the retries. A later retry takes the lock for a request that has gone.
 *
 * B holds the key for the first attempt only. Each timer that is pending before the retry then gets a run in which it fires first.
 */
import { tracked } from '../../caches.ts';
import { commonCall, locateEvent } from '../../explore/call-stack.ts';
import { namesKey } from '../../explore/commands.ts';
import { withLockBudget } from '../../explore/path.ts';
import { findRetry, stepIndexOf } from '../../explore/trace-queries.ts';
import type { AnalysisContext, Trace } from '../../explore/trace.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { derivesFrom, isClock, leavesOf } from '../../interpreter/values.ts';
import { runContended } from '../../lock/contended-run.ts';
import { listKeyUses } from '../../lock/uses.ts';
import type { KeyState } from '../../models/redis/server.ts';
import type { Node } from '../../syntax.ts';
import { reportOrder, siteIn, type Section } from '../section/section.ts';
import { isOwnershipPassedOn } from './handover.ts';

export function checkAbandonedWait(section: Section): void {
  const { baselineTrace, keyState, skips } = section;
  const { context, plan } = baselineTrace;
  if (context.hasThreads || skips.has('abandonedWait') || keyState.acquire.library || plan.failingCall)
    return;
  const [cleared, id] = [clearedWays(context), idOfWay(section)];
  if (cleared.has(id)) return;
  const found = withLockBudget(context, keyState, () => listAbandonedWaits(section));
  if (found?.length === 0) cleared.add(id);
  for (const each of found ?? []) reportOrder(section, { defect: 'abandonedWait', ...each });
}

/** The timeouts after which a retry still takes the lock, each with the run that shows it. */
function listAbandonedWaits(section: Section): { site: Node; faultTrace: Trace }[] {
  const { baselineTrace, keyState } = section;
  const step = stepIndexOf(baselineTrace, keyState.acquire);
  const refused = runContended(section).trace;
  if (!hasRacingDelay(refused) || !triesAgain(refused, keyState)) return [];
  const interleaving = { at: keyState.acquire.number, when: 'heldBriefly' } as const;
  const usual = section.replay({ interleaving });
  const retry = findRetry(usual, keyState)?.acquire;
  if (!retry) return [];
  const steps = baselineTrace.plan.steps.slice(0, step + 1);
  const orders = usual.run.delays.flatMap((timer, earlyDelay) => {
    const isPending = timer.eventIndex <= retry.eventIndex && (timer.endedAt ?? Infinity) > section.start;
    // Retries that give up by themselves need no timeout to stop them.
    const endsFirst = endOf(refused, step) < (refused.run.delays[earlyDelay]?.endedAt ?? Infinity);
    if (!isPending || endsFirst) return [];
    const trace = section.replay({ interleaving, earlyDelay, steps });
    return { timer, trace, firedAt: trace.run.delays[earlyDelay]?.endedAt ?? Infinity };
  });
  // If the key is orphaned in every order, no timeout is to blame.
  if ([usual, ...orders.map(({ trace }) => trace)].every((trace) => isOrphaned(trace, step, section)))
    return [];
  return orders.flatMap(({ timer, trace: faultTrace, firedAt }) => {
    const late = findRetry(faultTrace, keyState);
    if (!late || firedAt > late.acquire.eventIndex || !isOrphaned(faultTrace, step, section)) return [];
    if (mayStopRetries(faultTrace, firedAt, late, section)) return [];
    // A helper of another file that has both the timeout and the retries is reported in that file.
    const waiter = commonCall(locateEvent(timer), keyState.acquire);
    return { site: waiter?.module.tag ? timer.site : siteIn(waiter, locateEvent(timer)), faultTrace };
  });
}

/** Many paths reach one acquire in the same way. They wait alike, so the runs of one of them clear all. */
const clearedWays = tracked<AnalysisContext, Set<string>>(() => new Set());

/** The calls that lead to the acquire, the timers of the path, and whether it releases. A recursion adds nothing. */
function idOfWay({ keyState, baselineTrace, release }: Section): string {
  const nodes = [...keyState.acquire.callStack, ...baselineTrace.run.delays.map(({ site }) => site)];
  return [!!release, ...new Set(nodes.map(({ range }) => range.join('-')))].join();
}

/** True if a refused request sends any further command on the key. */
const triesAgain = ({ commands }: Trace, keyState: KeyState): boolean =>
  commands.slice(keyState.acquire.number + 1).some((command) => namesKey(command, keyState));

/** True if a command is sent, or another delay starts, while a delay is pending. Plain sleeps between attempts have only one order. */
const hasRacingDelay = ({ run: { delays }, commands }: Trace): boolean =>
  delays.some(({ eventIndex: start, endedAt }, index) =>
    [delays[index + 1], commands.find(({ eventIndex }) => eventIndex >= start)].some(
      (next) => next && next.eventIndex < (endedAt ?? Infinity),
    ),
  );

/** The index of the event by which a step returns or throws. */
function endOf({ events, stepResults }: Trace, step: number): number {
  const [start, end] = stepResults[step]?.events ?? [0, 0];
  const offset = events.slice(start, end).findIndex(({ kind }) => kind === 'return' || kind === 'throw');
  return offset < 0 ? Infinity : start + offset;
}

/** True if the key stays, and no code learns that it holds it. A process that goes on campaigning to be the leader does learn it. */
function isOrphaned(trace: Trace, step: number, section: Section): boolean {
  const { baselineTrace, keyState, release } = section;
  const late = findRetry(trace, keyState);
  if (!late || trace.run.isStuck || listKeyUses(trace, late).some(({ effect }) => effect.kind === 'delete'))
    return false;
  const { eventIndex } = late.acquire;
  const isNotice = ({ kind }: TraceEvent): boolean => kind === 'call' || (kind === 'write' && !release);
  const notices = baselineTrace.events.slice(keyState.acquire.eventIndex).filter(isNotice);
  const ofHolder = new Set(notices.map(({ site }) => site));
  if (trace.events.slice(eventIndex).some(({ site }) => ofHolder.has(site))) return false;
  return !!release || (endOf(trace, step) < eventIndex && !isOwnershipPassedOn(trace, late));
}

/** True if the retries also watch the clock, or the timeout calls code that was not read, as in `controller.abort()`. */
function mayStopRetries({ run, events }: Trace, firedAt: number, late: KeyState, section: Section): boolean {
  const { eventIndex } = late.acquire;
  const tests = run.branches.filter((test) => test.eventIndex <= eventIndex);
  const watchesClock = tests.some(
    (test) => test.eventIndex > section.start && leavesOf(test.condition).some(isClock),
  );
  const cancels = ({ kind, scope, self, name }: TraceEvent): boolean =>
    kind === 'call' &&
    (scope.activation.background ||
      name.endsWith('abort') ||
      (!!self && tests.some(({ condition }) => derivesFrom(condition, self))));
  return watchesClock || events.slice(firedAt, eventIndex).some(cancels);
}
