/** Recognises a request that is written to go on without the lock, as opposed to one whose `return` is missing. */
import { callStack, commonCall } from '../../explore/call-stack.ts';
import { comparesToken, namesKey } from '../../explore/commands.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { commandsWith } from '../../lock/uses.ts';
import type { Command } from '../../models/redis/server.ts';
import { contains, isInCatch, listFinalizedTries } from '../../syntax.ts';
import type { LockContext } from '../context.ts';
import { findReplyConsumer } from './refusal.ts';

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
  if (releases.length === 0 || confirmsLock || contended.trace.commands.some(touchesKey)) return false;
  // A request that goes on to use its missing handle was not meant to get that far.
  if (contended.trace.run.nullReads.length > lock.baselineTrace.run.nullReads.length) return false;
  const work = findWorkAfterLog(lock);
  if (!work) return false;
  // No missing `return` explains a second call of the work, which only a refused request reaches.
  const isOwnCall = !lock.baselineTrace.events.some(
    ({ site, scope }) => site === work.site && scope.activation.callPath === work.scope.activation.callPath,
  );
  return isOwnCall || !releases.some((release) => alsoFollowsEarlyExit(release, acquire));
}

/** A `finally` around the acquire needs its condition even if a refused request returns. */
const alsoFollowsEarlyExit = (release: Command, acquire: Command): boolean =>
  release.callStack
    .flatMap(listFinalizedTries)
    .some(({ block }) => acquire.callStack.some((call) => contains(block, call)));

/**
 * The last work of a refused request, if it has logged the refusal before.
 * A log line of the acquiring helper does not count, nor does one in a `catch`: neither shows that the result was tested.
 */
function findWorkAfterLog({
  baselineTrace,
  uses,
  keyState: { acquire },
  contended: { trace },
}: LockContext): TraceEvent | undefined {
  // A `withLock` acts on the reply itself, although its result may differ after a refusal.
  const owners = commandsWith(uses, 'delete').flatMap((release) => commonCall(acquire, release) ?? []);
  const consumers = [findReplyConsumer(acquire, trace), ...owners];
  const callPaths = callStack(acquire).map(({ callPath }) => callPath);
  const isInConsumer = ({ scope }: TraceEvent): boolean => {
    const call = callStack(scope).find(({ callPath }) => callPaths.includes(callPath));
    return consumers.some(({ callPath }) => callPath === call?.callPath);
  };
  const isInHandler = ({ site, scope }: TraceEvent): boolean =>
    isInCatch(site) ||
    callStack(scope).some((call) => !callPaths.includes(call.callPath) && call.site && isInCatch(call.site));
  const usual = new Set(baselineTrace.events.map(({ site }) => site));
  const callees = new Set(
    baselineTrace.events.slice(acquire.eventIndex + 1).flatMap(({ callee }) => callee?.id ?? []),
  );
  const events = trace.events.slice(acquire.eventIndex + 1);
  const isAsUsual = ({ kind, site, callee }: TraceEvent): boolean =>
    kind !== 'log' && (usual.has(site) || callees.has(callee?.id ?? ''));
  const logged = events.findIndex(
    (event) => event.kind === 'log' && isInConsumer(event) && !usual.has(event.site) && !isInHandler(event),
  );
  const work = logged < 0 ? [] : events.slice(logged).filter(isAsUsual);
  // A helper that returns a release which does nothing leaves the work to its caller.
  return work.findLast(isInConsumer) ?? work.at(-1);
}
