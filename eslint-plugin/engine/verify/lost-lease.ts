/** Verifies a renewal fix on one path of the fixed program: with the lease held, with the acquire refused, and with the lease lost. */
import type { Section } from '../checkers/section/section.ts';
import { expressionAt, sectionOf } from '../checkers/section/traced-work.ts';
import { listSites } from '../explore/call-stack.ts';
import { startRun } from '../explore/execute.ts';
import { runSteps } from '../explore/steps.ts';
import { isSettled } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { runContended } from '../lock/contended-run.ts';
import { keptLeasesOf } from '../models/libraries/kept-lease.ts';
import { leaseChecksOf } from '../models/libraries/lease.ts';
import type { KeyState } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';

interface RenewalFault {
  readonly kind:
    'acquireTooDeep' | 'checksAfterRelease' | 'notRenewed' | 'renewsWhenRefused' | 'writesAfterLoss';
  readonly site: Node | null;
}

/** Each costs one run. */
const MAX_LOSSES = 8;

/**
 * @param original the lock on the same path before the fix
 * @param isChecked true for a write, or a call that leads to one, in front of which the fix has put a check
 */
export function findRenewalFault(
  fixed: Trace,
  original: KeyState,
  isChecked: (site: Node) => boolean,
): RenewalFault | null {
  const keyState = fixed.server.acquired.find(
    ({ pattern, renews }) => renews && pattern === original.pattern,
  );
  if (!keyState) return { kind: 'notRenewed', site: null };
  const section = sectionOf({ baselineTrace: fixed, keyState });
  if (mayEndBeforeKept(section)) return { kind: 'acquireTooDeep', site: keyState.acquire.site };
  const late = leaseChecksOf(keyState).find(({ eventIndex }) => eventIndex > section.end);
  if (late) return { kind: 'checksAfterRelease', site: late.site };
  const unheld = keptLeasesOf(runContended(section).trace.run).started.find((one) => !one.keyState);
  if (unheld) return { kind: 'renewsWhenRefused', site: unheld.site };
  const firstEvents = new Map<Node, number>();
  for (const [index, event] of fixed.events.entries())
    for (const site of section.start < index && index < section.end
      ? listSites(expressionAt(event.site), event.scope)
      : [])
      if (isChecked(site) && !firstEvents.has(site)) firstEvents.set(site, index);
  const [site] =
    [...firstEvents].slice(0, MAX_LOSSES).find(([, index]) => happensAfterLoss(section, index)) ?? [];
  return site ? { kind: 'writesAfterLoss', site } : null;
}

/** True if a fix that stops the work after a loss also stops it on a path where no lease is lost. */
export function failsHealthyWork(original: Trace, fixed: Trace): boolean {
  const count = ({ events }: Trace, kind: TraceEvent['kind']): number =>
    events.filter((event) => event.kind === kind).length;
  return count(fixed, 'throw') > count(original, 'throw') || count(fixed, 'call') < count(original, 'call');
}

/** The runtime forgets a lease that has ended, so `keepLease` would give the work nothing to check after a long wait. */
function mayEndBeforeKept({ baselineTrace: { run, events, commands }, keyState, start }: Section): boolean {
  const { acquire } = keyState;
  const kept = keptLeasesOf(run).started.find((one) => one.keyState === keyState);
  if (!kept || !acquire.library) return false;
  const waits = [...commands, ...run.delays].some(
    ({ eventIndex }) => start < eventIndex && eventIndex < kept.eventIndex,
  );
  return waits || events.slice(start + 1, kept.eventIndex).some(isSettled);
}

/** Gives the lock to another request during the holder's last wait before an event, and tells whether the event still happens. */
function happensAfterLoss({ baselineTrace, keyState }: Section, index: number): boolean {
  const { context, plan, events } = baselineTrace;
  const lastWait = Math.max(...[...baselineTrace.run.settledAt.values()].filter((at) => at <= index));
  const { module, environment, run } = startRun(context, plan);
  const findKey = (): KeyState | undefined =>
    environment.server.acquired.find(({ acquire }) => acquire.number === keyState.acquire.number);
  run.scheduler.interruptWhen(
    () => run.events.length >= lastWait,
    () => {
      const lost = findKey();
      if (lost && run.events.length <= index) lost.holder = 'B';
    },
  );
  runSteps(plan, module, environment);
  return findKey()?.holder === 'B' && run.events[index]?.id === events[index]?.id;
}
