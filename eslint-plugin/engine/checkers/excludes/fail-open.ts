/** Recognises a request that is written to go on without the lock, as opposed to one whose `return` is missing. */
import { isInCatch } from '../../classify/success-path.js';
import { commandsWith, namesKey } from '../../classify/trace-queries.js';
import { callStack, comparesToken, type LockContext } from '../../explore/key-context.js';
import type { TraceEvent } from '../../interpreter/run.js';
import type { Command } from '../../models/redis/server.js';
import { contains, listFinalizedTries } from '../../syntax.js';
import { findReplyConsumer } from './refusal.js';

/**
 * True if a refused request logs that before the work, and skips the release after it. A release that only the holder can reach
 * needs no such condition, so the condition shows that the author expects the others there.
 */
export function failsOpen(lock: LockContext): boolean {
  const { keyState, uses, contended } = lock;
  const { acquire } = keyState;
  const releases = commandsWith(uses, 'delete');
  const touchesKey = (command: Command): boolean =>
    command.number > acquire.number && command.site !== acquire.site && namesKey(command, keyState);
  // A holder that makes sure of its lock in the middle of the work shows that the work needs it.
  const confirmsLock = commandsWith(uses, 'extend').some(
    (renewal) => comparesToken(renewal) && !renewal.activation.background,
  );
  return (
    releases.length > 0 &&
    !confirmsLock &&
    !contended.trace.commands.some(touchesKey) &&
    !releases.some((release) => alsoFollowsEarlyExit(release, acquire)) &&
    logsRefusal(lock)
  );
}

/** A `finally` around the acquire needs its condition even if a refused request returns. */
const alsoFollowsEarlyExit = (release: Command, acquire: Command): boolean =>
  release.callStack
    .flatMap(listFinalizedTries)
    .some(({ block }) => acquire.callStack.some((call) => contains(block, call)));

/** A log line of the acquiring helper does not count, nor does one in a `catch`: neither shows that the result was tested. */
function logsRefusal({ baselineTrace, keyState: { acquire }, contended: { trace } }: LockContext): boolean {
  const consumer = findReplyConsumer(acquire, trace).callPath;
  const callPaths = callStack(acquire).map(({ callPath }) => callPath);
  const isInConsumer = ({ scope }: TraceEvent): boolean =>
    callStack(scope).find(({ callPath }) => callPaths.includes(callPath))?.callPath === consumer;
  const isInHandler = ({ site, scope }: TraceEvent): boolean =>
    isInCatch(site) ||
    callStack(scope).some((call) => !callPaths.includes(call.callPath) && call.site && isInCatch(call.site));
  const usual = new Set(baselineTrace.events.map(({ site }) => site));
  const events = trace.events.slice(acquire.eventIndex + 1).filter(isInConsumer);
  const work = events.findLastIndex(({ kind, site }) => kind !== 'log' && usual.has(site));
  return events.some(
    (event, index) => index < work && event.kind === 'log' && !usual.has(event.site) && !isInHandler(event),
  );
}
