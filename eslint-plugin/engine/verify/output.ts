/** Finds what a fix prints although no other request has taken the lock. */
import { callStack } from '../explore/call-stack.ts';
import { execute } from '../explore/execute.ts';
import { catchAround, lastCallCaughtBy } from '../explore/failures.ts';
import { flipBranch } from '../explore/plan.ts';
import { isSameRequest, isSettled, stepIndexOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { leavesOf } from '../interpreter/values.ts';
import { contentionPoint, runContended } from '../lock/contended-run.ts';
import type { KeyOnPath } from '../lock/key-on-path.ts';
import { listWork } from '../lock/work.ts';
import { symbolicKeyOf } from '../models/redis/keys.ts';
import { causes, isAcquiredElsewhere, keysWith, type Command } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';
import { wordingOf } from './compare.ts';
import { listPaths, MAX_COMPARED_PATHS } from './differences.ts';
import type { FixedRuns } from './fixed-runs.ts';
import { pinBranches } from './replay.ts';

export type Output = 'notFollowed' | 'prints' | 'silent';

/** The command after which a request on its own prints something new: a second release, say, or one without an acquire. */
export const findNewOutput = (runs: FixedRuns): Node | null =>
  findOutputIfFree(runs) ?? findOutputIfRefused(runs);

function findOutputIfFree(runs: FixedRuns): Node | null {
  const paths = listUndisturbedPaths(runs).filter((trace) => isComparable(trace, runs));
  for (const before of paths
    .slice(0, MAX_COMPARED_PATHS)
    .flatMap((path) => [path, ...failAfterRelease(path)])) {
    const after = runs.replay(pinBranches(before));
    const cause =
      after && listCausesOfOutput(before, after, runs).find((one) => hasNothingToLose(one, after));
    if (cause) return cause.site;
  }
  return null;
}

/** A request that is refused and gives up has no lock to lose, but a `finally` around its acquire sends the release all the same. */
function findOutputIfRefused(runs: FixedRuns): Node | null {
  const locks = runs.analysis.locks.filter(
    ({ keyState, baselineTrace, lifetime }) =>
      lifetime !== 'leadership' && !isAcquiredElsewhere(keyState) && isComparable(baselineTrace, runs),
  );
  for (const lock of locks.slice(0, MAX_COMPARED_PATHS)) {
    const { trace: before, skipsWork } = runContended(lock);
    const givesUp = skipsWork || skipsOtherCommand(lock, before);
    const refusal = contentionPoint(lock.baselineTrace, lock.keyState);
    const later = before.commands.slice(refusal + 1).flatMap(({ callStack: calls }) => calls);
    if (!givesUp || before.stopped || !later.some(runs.fixed.isBesideEdit)) continue;
    const after = runs.replay(pinBranches(before));
    const attempt = after?.commands[refusal];
    const cause =
      attempt && listCausesOfOutput(before, after, runs).find((one) => isSameRequest(one, attempt, after));
    if (cause) return cause.site;
  }
  return null;
}

/** The work under a lock may consist of commands on other keys. */
function skipsOtherCommand({ baselineTrace, keyState }: KeyOnPath, refused: Trace): boolean {
  const count = (trace: Trace): number =>
    listWork(trace, keyState.acquire, keyState, [0, trace.events.length]).filter(
      ({ kind }) => kind === 'command',
    ).length;
  return count(refused) < count(baselineTrace);
}

const isComparable = (trace: Trace, runs: FixedRuns): boolean =>
  runs.isTouched(trace) && !runs.entersChangedHelper(trace);

/** The same path if the work fails that a `try` awaits after its release. The `catch` may release again. */
function failAfterRelease(path: Trace): Trace[] {
  const release = path.plan.failingCall ? null : path.commands.find((one) => causes(one, 'delete'));
  if (!release) return [];
  const calls = path.events.filter(({ kind }) => kind === 'call');
  return release.callStack.flatMap((call) => {
    const handler = catchAround(call);
    const failingCall = handler && lastCallCaughtBy(handler, path, [release]);
    const work = failingCall && calls[failingCall - 1];
    return work && isSettled(work) ? execute(path.context, { ...path.plan, failingCall }) : [];
  });
}

/** Whether a call that releases as a precaution prints something new when it finds the lock free. */
export function followPrecaution(call: Node, runs: FixedRuns): Output {
  const findsNoKey = ({ callStack: calls, effects }: Command): boolean =>
    calls.includes(call) && effects.every(({ keyState }) => !keyState);
  const path = listUndisturbedPaths(runs).find(({ commands }) => commands.some(findsNoKey));
  const key = path?.commands.find(findsNoKey)?.effects[0]?.key;
  // The request may look at the key first, and then leave a free one alone.
  const command = path?.commands.find(({ effects }) =>
    effects.some((one) => !one.keyState && one.key.id === key?.id),
  );
  if (!path || !key || !command) return 'notFollowed';
  const free = execute(path.context, { ...pinBranches(path).plan, absent: { at: command.number, key } });
  // A check in the client may take an unknown token for null, and pass. So its other side is run too.
  const check = free.run.branches.find(({ eventIndex }) => eventIndex === command.eventIndex + 1);
  for (const before of [free, ...(check ? [execute(path.context, flipBranch(free.plan, check))] : [])]) {
    const after = runs.replay(pinBranches(before));
    if (!after) return 'notFollowed';
    if (listCausesOfOutput(before, after, runs).length > 0) return 'prints';
  }
  return 'silent';
}

const listUndisturbedPaths = ({ analysis }: FixedRuns): Trace[] =>
  listPaths(analysis).filter(
    ({ plan, stopped }) => !stopped && !plan.interleaving && !plan.overlap && !plan.meanwhile && !plan.outage,
  );

/** For each log that changed code adds to a path, the last command before it. The runtime's report of a loss is such a log. */
function listCausesOfOutput(before: Trace, after: Trace, { fixed }: FixedRuns): Command[] {
  const countAlike = ({ events }: Trace, log: TraceEvent): number =>
    events.filter(({ kind, site }) => kind === 'log' && wordingOf(site) === wordingOf(log.site)).length;
  const isNew = (log: TraceEvent): boolean =>
    [log, ...callStack(log.scope)].some(({ site }) => site && fixed.isChanged(site)) &&
    countAlike(after, log) > countAlike(before, log);
  return after.events.flatMap((event, index) =>
    event.kind === 'log' && isNew(event)
      ? (after.commands.findLast(({ eventIndex }) => eventIndex < index) ?? [])
      : [],
  );
}

/**
 * A helper that is run by itself finds no key either, but its real caller may have held one. A request has lost nothing if its command
 * succeeds, if it has released the key already, or if it has made a token and never stored it.
 */
function hasNothingToLose(command: Command, trace: Trace): boolean {
  const earlier = trace.commands
    .slice(0, command.number)
    .filter((one) => stepIndexOf(trace, one) === stepIndexOf(trace, command));
  const released = earlier.flatMap((one) => keysWith(one, 'delete')).map((key) => symbolicKeyOf(key));
  const hasUnusedToken =
    trace.server.acquired.length === 0 &&
    command.args.flatMap(leavesOf).some((leaf) => leaf.kind === 'fresh' && leaf.created === 'perRequest');
  return (
    keysWith(command, 'acquire', 'delete', 'extend').length > 0 ||
    command.effects.some(({ key }) => released.includes(symbolicKeyOf(key))) ||
    hasUnusedToken
  );
}
