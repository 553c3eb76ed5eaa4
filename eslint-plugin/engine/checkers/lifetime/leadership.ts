/** Recognises a leadership: a process keeps its key beyond the call that acquires it, and renews it by itself. */
import { isHeartbeat } from '../../classify/behaviour.ts';
import { callStack, entryCallOf } from '../../explore/call-stack.ts';
import { callerNames } from '../../explore/names.ts';
import { isCallResult, somePart, type Value } from '../../interpreter/values.ts';
import { isElectionName } from '../../knowledge/concurrency.ts';
import type { Course } from '../../lock/course.ts';
import { mutationsOf, type KeyOnPath } from '../../lock/key-on-path.ts';
import { inputsOf } from '../../lock/stored-value.ts';
import { hasEffect } from '../../lock/uses.ts';
import { dependsOnInput } from '../../models/redis/keys.ts';
import type { Command } from '../../models/redis/server.ts';
import { lastName } from '../../syntax.ts';
import { findUnreadCaller } from '../guesses/handed-functions.ts';
import { makerOf } from '../../lock/token-sources.ts';
import { isMainLoop, runsInPool } from '../spares-successor/two-requests/concurrency.ts';

interface Paths {
  readonly courses: readonly Course[];
  readonly kept: Course | undefined;
  /** The paths of all functions that use the key. */
  readonly onKey: readonly KeyOnPath[];
}

export function isLeadership({ keyState }: KeyOnPath, { courses, kept, onKey }: Paths): boolean {
  const { acquire, key, pattern } = keyState;
  const renewals = [...courses.map(({ path }) => path), ...onKey]
    .flatMap(mutationsOf)
    .filter((use) => hasEffect(use, 'extend'));
  const [hasProcessId, hasOneKey] = [makerOf(keyState) === 'process', !dependsOnInput(key)];
  const hasTerms = hasProcessId && renewals.some(({ command }) => isRenewedInTerms(acquire, command));
  if (hasTerms && !dependsOnResult(key)) return true;
  const isKeptAlive = hasProcessId && hasOneKey && renewals.some(isHeartbeat);
  if (isKeptAlive && courses.every(leavesTimerRunning)) return true;
  const isElection = [pattern, ...callerNames(acquire)].some(isElectionName);
  // A call that never ends keeps its key too, and so does a candidate that only hands its release to unread code, as in `onShutdown({ stop })`.
  const ends = ({ release, path }: Course): boolean =>
    release ? !(isElection && findUnreadCaller(release, path.keyState.acquire)) : !path.baselineTrace.stopped;
  if (!kept && courses.some(ends)) return false;
  // `acquire`, `renew` and `release` without a caller may be a mutex as well. Only their names tell.
  if (isElection) return true;
  // A process that keeps a timer running and resigns in another function leads, even if it has forgotten to renew.
  const resigns = onKey.some(({ uses, baselineTrace }) =>
    uses.some((use) => hasEffect(use, 'delete') && baselineTrace.plan.steps.length > 1),
  );
  if (hasProcessId && hasOneKey && resigns && kept?.path.baselineTrace.run.activeIntervals.size) return true;
  const ownRenewals = renewals.filter(({ command }) => shareFunction(command, acquire));
  // The owner of a hold may come back to extend it too, but not from a timer.
  const isOfProcess = hasProcessId || (hasOneKey && !dependsOnResult(key));
  return isKeptAlive || ownRenewals.some((use) => isOfProcess || isSentByTimer(use.command));
}

const isSentByTimer = (command: Command): boolean =>
  callStack(command).some(({ site }) => !!site && /^set(?:Interval|Timeout)$/.test(lastName(site)));

/** A worker's loop takes the key of each job from a call. A leader's loop keeps to one key. */
const dependsOnResult = (key: Value): boolean =>
  somePart(key, (part) => part.kind === 'reply' || isCallResult(part), inputsOf);

/** A section stops its renewals when its work is over. */
function leavesTimerRunning({ path: { baselineTrace, keyState, uses } }: Course): boolean {
  const around = callStack(keyState.acquire).map(({ site }) => site);
  return uses
    .filter(isHeartbeat)
    .flatMap(({ command }) => callStack(command))
    .some(({ site }) => site && !around.includes(site) && baselineTrace.run.activeIntervals.has(site));
}

/** True for a `tick` that acquires the key in one call and renews it in the next. */
function shareFunction(renewal: Command, acquire: Command): boolean {
  const callers = callStack(acquire);
  return callStack(renewal).some(
    (call) => call.fn && callers.some((other) => other.fn === call.fn && other !== call),
  );
}

/** True for `while (running) { if (await acquire()) await leadAndRenew(); }`, whose terms follow each other. */
function isRenewedInTerms(acquire: Command, renewal: Command): boolean {
  const entry = entryCallOf(acquire);
  return !!entry && isMainLoop(acquire, renewal, entry) && !runsInPool(acquire);
}
