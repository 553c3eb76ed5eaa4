/** Compares the work of a request that holds a lock with that of a request which is refused it. */
import {
  callStack,
  commonCall,
  enclosingHandler,
  hasSameCalls,
  runsAtExit,
} from '../../explore/call-stack.ts';
import { comparesToken, meetsCompetitor } from '../../explore/commands.ts';
import { callsReturningReply } from '../../explore/reply-flow.ts';
import { commandsOfStep, stepIndexOf } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { contentionPoint } from '../../lock/contended-run.ts';
import { isDetached, promiseUseOf } from '../../lock/promise-use.ts';
import { commandsWith, hasEffect, isPartOfAcquire, listKeyUses } from '../../lock/uses.ts';
import { isExternal, isInHelper, listWork, mayChangeData, type Work } from '../../lock/work.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import type { LockContext } from '../context.ts';
import { findReleaseInStep } from '../section/section.ts';

export interface Refusal {
  /** The refused command. */
  readonly attempt: Command;
  /** What the holder does under the lock. */
  readonly guarded: readonly Work[];
  /** The part of it that the refused request leaves out, however it would have been called. */
  readonly omitted: readonly Work[];
  /** The part of it that the refused request does too: the caller's callback, or the same call with the same arguments. */
  readonly repeated: readonly Work[];
  /** True if the refused request repeats all that the holder does under the lock, however minor, or all up to its first renewal. */
  readonly isIgnored: boolean;
  /** What only the refused request does, apart from waiting for its next attempt. */
  readonly instead: readonly Work[];
}

/** Null if the refused run does not reach the acquire. */
export function compareWithRefusal(lock: LockContext): Refusal | null {
  const { baselineTrace, keyState } = lock;
  const { trace } = lock.contended;
  const point = contentionPoint(baselineTrace, keyState);
  const [acquire, attempt] = [baselineTrace.commands[point], trace.commands[point]];
  if (!acquire || !attempt) return null;
  const after = (command: Command, run: Trace): Work[] =>
    listWork(run, command, keyState).filter(({ start }) => start > command.eventIndex);
  const ofHolder = after(acquire, baselineTrace);
  const substitutes = listSubstitutes(lock);
  const ofRefused = after(attempt, trace).filter(
    (work) => !substitutes.some((other) => isWhileHeld(work, other, trace)),
  );
  const underLock = selectOwn(
    ofHolder.filter((work) => isWhileHeld(work, keyState, baselineTrace)),
    lock,
  );
  // Both requests answer through one function, as in `return res.sendStatus(…)`. The release does not wait for such a call.
  const isAnswer = ({ end, id, site, target }: Work): boolean =>
    promiseUseOf(site) === 'returned' &&
    !isWhileHeld({ start: end ?? Infinity }, keyState, baselineTrace) &&
    ofRefused.some((other) => other.target === target && other.id !== id && other.site !== site);
  const besidesAnswer = underLock.filter((work) => !isAnswer(work));
  const guarded = selectEssential(besidesAnswer.length > 0 ? besidesAnswer : underLock);
  // Work is counted, because the next item of a loop repeats it under its own lock.
  const isDone = (isSame: (other: Work) => boolean): boolean =>
    ofRefused.filter(isSame).length >= ofHolder.filter(isSame).length;
  const isOmitted = (work: Work): boolean => !isDone(({ target }) => target === work.target);
  const isRepeated = (work: Work): boolean => !isOmitted(work) && isDone((other) => isSameCall(work, other));
  const visible = underLock.filter((work) => !work.isInBackground && isExternal(work));
  const lastAttempt = commandsOfStep(trace, attempt).findLast(({ site }) => site === attempt.site) ?? attempt;
  const waiting = ofRefused.filter(({ start }) => start <= lastAttempt.eventIndex);
  return {
    attempt,
    guarded,
    omitted: guarded.filter(isOmitted),
    repeated: guarded.filter(isRepeated),
    isIgnored:
      (showsIgnoring(visible, lock) && visible.every(isRepeated)) ||
      isRepeatedUntilRenewal(visible, ofRefused, lock),
    instead: ofRefused.filter(
      (work) =>
        isAwaitedChange(work) && [...ofHolder, ...waiting].every(({ target }) => target !== work.target),
    ),
  };
}

/** A request may look something up before it tests its reply. So a call that is named as a read counts only if no path does more. */
function showsIgnoring(all: readonly Work[], { contended, keyState, traces }: LockContext): boolean {
  if (all.length === 0) return false;
  if (!contended.changesBehaviour || contended.trace.context.hasThreads) return true;
  // Beside a read, a synchronous call whose result is used builds its key or parses its reply.
  const isComputation = ({ end, site }: Work): boolean => end === null && !isDetached(site);
  const work = all.some(({ isRead }) => isRead) ? all.filter((each) => !isComputation(each)) : all;
  if (work.some(mayChangeData)) return true;
  if (work.every(({ isRead }) => isRead)) return false;
  const changesUnder = (held: KeyState, trace: Trace): boolean =>
    hasSameCalls(held.acquire, keyState.acquire) &&
    listWork(trace, held.acquire, held).some((each) => mayChangeData(each) && isWhileHeld(each, held, trace));
  return !traces.some((trace) => trace.server.acquired.some((held) => changesUnder(held, trace)));
}

const isSameCall = (work: Work, { id, site }: Work): boolean =>
  id === work.id && (work.kind === 'callback' || site === work.site);

/** A renewal that compares the token stops a refused request too, but only after the work that comes before it. */
function isRepeatedUntilRenewal(
  ofHolder: readonly Work[],
  ofRefused: readonly Work[],
  lock: LockContext,
): boolean {
  const { keyState, uses, contended } = lock;
  const renewal = commandsWith(uses, 'extend').find(
    (command) => comparesToken(command) && enclosingHandler(command) === enclosingHandler(keyState.acquire),
  );
  if (!renewal) return false;
  const failed = contended.trace.commands.find(
    (other) => hasSameCalls(other, renewal) && meetsCompetitor(other),
  );
  if (!failed) return false;
  const first = ofHolder.filter(({ start }) => start < renewal.eventIndex);
  const done = ofRefused.filter(({ start }) => start < failed.eventIndex);
  return showsIgnoring(first, lock) && first.every((work) => done.some((other) => isSameCall(work, other)));
}

/** One step may run several jobs, of which only the one that receives the reply depends on this lock. Its helpers do no work. */
function selectOwn(work: readonly Work[], { baselineTrace, keyState, uses, contended }: LockContext): Work[] {
  const { acquire } = keyState;
  const step = stepIndexOf(baselineTrace, acquire);
  const later = uses
    .filter((use) => hasEffect(use, 'delete', 'extend', 'miss') && !isPartOfAcquire(use, keyState))
    .map(({ command }) => command)
    .filter((command) => stepIndexOf(baselineTrace, command) === step && !runsAtExit(command));
  const release = later.findLast(({ effects }) => effects.every(({ kind }) => kind !== 'extend'));
  const owner = (release && commonCall(acquire, release)) ?? findReplyConsumer(acquire, contended.trace);
  const isOwn = (each: Work): boolean => !isInHelper(each, owner, [acquire, ...later]);
  const ofOwner = work.filter((each) => callStack(each).includes(owner));
  // A function that renews or releases may do the work as well.
  const ofHelpers = ofOwner.filter((each) => each.kind === 'call' && isAwaitedChange(each));
  return [ofOwner.filter(isOwn), ofHelpers].find(({ length }) => length > 0) ?? work.filter(isOwn);
}

/** The call that receives the acquire's reply and does not return it. */
export function findReplyConsumer(acquire: Command, refused: Trace): Activation {
  const refusedAcquire = refused.commands[acquire.number];
  const last = refusedAcquire && callsReturningReply(acquire, refusedAcquire).at(-1);
  return last?.caller ?? acquire.activation;
}

/** The keys that only the refused request acquires: the same one after a takeover, or the next slot that it tries. */
export function listSubstitutes({ keyState: lock, baselineTrace, contended }: LockContext): KeyState[] {
  const later = ({ server }: Trace): KeyState[] =>
    server.acquired.filter(({ acquire }) => acquire.number > lock.acquire.number);
  const usual = new Set(later(baselineTrace).map(({ symbolicKey }) => symbolicKey));
  return later(contended.trace).filter(
    ({ symbolicKey, acquire }) =>
      !usual.has(symbolicKey) && (symbolicKey === lock.symbolicKey || acquire.site === lock.acquire.site),
  );
}

/** True if the work starts between the acquire of a key and its release, or the end of the request. */
export function isWhileHeld({ start }: Pick<Work, 'start'>, held: KeyState, trace: Trace): boolean {
  const release = findReleaseInStep(trace, held, listKeyUses(trace, held));
  return held.acquire.eventIndex < start && start <= (release?.eventIndex ?? Infinity);
}

/** True for work that the request waits for, and that may change something outside the process. */
export const isAwaitedChange = ({ end, isInBackground, isRead, kind }: Work): boolean =>
  end !== null && !isInBackground && !isRead && kind !== 'write';

/** From the work that a lock is most surely there for, down to any. */
const RANKS: readonly ((work: Work) => boolean)[] = [
  isAwaitedChange,
  ({ isInBackground, kind }) => !isInBackground && kind !== 'write',
  () => true,
];

/** A holder also counts, logs and answers. A refused request that omits only that has not stayed out of the work. */
const selectEssential = (work: readonly Work[]): Work[] =>
  RANKS.map((isOfRank) => work.filter(isOfRank)).find(({ length }) => length > 0) ?? [];
