/** Tells a lock that is meant to expire from one whose release is missing. */
import { isHeartbeat } from '../../classify/behaviour.ts';
import { fileWithPattern } from '../../classify/acquired-elsewhere.ts';
import type { Report } from '../../checkers/context.ts';
import { carriesLock } from '../../checkers/exits/handover.ts';
import { findMisdirectedRelease } from '../../checkers/releases/other-key.ts';
import { describeOrder, siteIn, type Section } from '../../checkers/section/section.ts';
import { callStack, commonCall, locateEvent } from '../../explore/call-stack.ts';
import { listUnreached } from '../../explore/path.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { isSettled } from '../../explore/trace-queries.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import type { Value } from '../../interpreter/values.ts';
import { compareKeys, readKey } from '../../lock/key.ts';
import { runContended } from '../../lock/contended-run.ts';
import { listAcquisitions, mutationsOf } from '../../lock/key-on-path.ts';
import { hasEffect, listUses, triesToRelease } from '../../lock/uses.ts';
import { workUnder } from '../../lock/work.ts';
import type { KeyState } from '../../models/redis/server.ts';
import { findFailedRelease } from '../releases.ts';

/** True if the holder keeps the key alive while it works: by a timer, or between two steps. A cool-down is set once. */
export function isRenewedDuringWork(path: Section): boolean {
  const { events } = path.baselineTrace;
  const work = listSettledWork(path).map((event) => events.indexOf(event));
  const isBetweenSteps = (index: number): boolean =>
    work.some((start) => start < index) && work.some((start) => start > index);
  return mutationsOf(path).some(
    (use) => isHeartbeat(use) || (hasEffect(use, 'extend') && isBetweenSteps(use.command.eventIndex)),
  );
}

const listSettledWork = ({ keyState, baselineTrace }: Section): TraceEvent[] =>
  workUnder(keyState, baselineTrace).filter(isSettled);

/** The finding for a request that renews its lock until its work is over, and then leaves it to expire. */
export function describeAbandonedLock(path: Section): Report | undefined {
  const { baselineTrace, keyState } = path;
  const { run, context, stepResults } = baselineTrace;
  const isOver = run.activeIntervals.size === 0 && !run.isStuck && stepResults.every(({ threw }) => !threw);
  const work = listSettledWork(path).at(-1);
  if (context.hasThreads || !work || !isOver || !isRenewedDuringWork(path) || mayBeReleased(path))
    return undefined;
  const site = siteIn(commonCall(keyState.acquire, locateEvent(work)), keyState.acquire);
  return runContended(path).changesBehaviour
    ? describeOrder(path, { defect: 'neverReleased', site }, { acquire: site })
    : undefined;
}

/** True if the project has a release that may be meant for this lock, even one that fails, or the lock reaches a caller or unread code. */
export function mayBeReleased(path: Section): boolean {
  const { baselineTrace, keyState, traces } = path;
  const { crossFile, isConfirmedByCaller } = baselineTrace.context;
  const calls = callStack(keyState.acquire).flatMap(({ module }) => scanOf(module).releaseCalls);
  return (
    fileWithPattern(crossFile?.released, keyState.pattern) !== null ||
    !!isConfirmedByCaller?.(keyState.acquire.site) ||
    listUnreached(traces, calls).length > 0 ||
    !!findFailedRelease(path) ||
    !!findMisdirectedRelease(path, new Set()) ||
    traces.some(({ commands }) =>
      commands.flatMap(listUses).some((use) => triesToRelease(use) && mayNameKey(use.effect.key, keyState)),
    ) ||
    listAcquisitions(path).some(({ baselineTrace: trace, keyState: held }) =>
      [
        ...trace.stepResults.map(({ result }) => result),
        ...trace.events.flatMap(({ kind, values }) => (kind === 'call' ? values : [])),
      ].some((value) => carriesLock(value, held, trace)),
    )
  );
}

const mayNameKey = (key: Value, held: KeyState): boolean =>
  compareKeys(held, readKey(key)).value !== 'different';
