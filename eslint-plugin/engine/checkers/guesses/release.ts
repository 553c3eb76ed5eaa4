/** The guesses behind "nothing releases the lock", "nothing stops the timer" and "the release comes too early". */
import { hasSameCalls, type Located } from '../../explore/call-stack.ts';
import { isSettled } from '../../explore/trace-queries.ts';
import { isArgument } from '../../interpreter/approximations.ts';
import type { Branch } from '../../interpreter/run.ts';
import { hasFresh, isCallResult, leavesOf, type Guess, type Value } from '../../interpreter/values.ts';
import { runContended } from '../../lock/contended-run.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { calledName } from '../../syntax.ts';
import { carriesLock } from '../exits/handover.ts';
import { findReleaseInStep } from '../section/section.ts';
import { findUnreadCaller, isKnownWrapper, listReachable } from './handed-functions.ts';
import { findRememberedReply } from './receivers.ts';
import { listBranchesOn, listExclusive, listInformed, type Runs } from './runs.ts';

/** Unread code may release a lock that it is given. It may also be what has made the run take the holder for a refused request. */
export const findUnreadReleaser = (runs: Runs): Located | undefined =>
  findRecipient(runs) ?? findMisreadReply(runs);

/** `letExpire()` on a lease of the runtime says that the key is meant to stay. */
export function findLetExpire(runs: Runs): Located | undefined {
  const recipient = runs.lock.keyState.acquire.library === 'lockproof' ? findRecipient(runs) : undefined;
  return recipient && calledName(recipient.site) === 'letExpire' ? recipient : undefined;
}

/** Work that gets the token on the releasing path too does not release it. */
function findRecipient({ usual, faulted, lock: { keyState } }: Runs): Guess | undefined {
  const held =
    faulted.server.acquired.find(({ acquire }) => hasSameCalls(acquire, keyState.acquire)) ?? keyState;
  const guesses = usual === faulted ? faulted.run.guesses : listExclusive(faulted, usual);
  // A lock without a token is released by its key alone, so unread code that gets the key may release it.
  const isKey = (value: Value): boolean =>
    !hasFresh(held.value) && !isArgument(value) && value.id === held.key.id;
  return guesses.find(
    ({ kind, inputs, eventIndex }) =>
      kind === 'call' &&
      eventIndex > held.acquire.eventIndex &&
      inputs.some((input) => isKey(input) || (input.kind !== 'promise' && carriesLock(input, held, faulted))),
  );
}

function findMisreadReply({ usual, faulted, lock }: Runs): Located | undefined {
  const failing = faulted.events.filter(({ kind }) => kind === 'call')[(faulted.plan.failingCall ?? 0) - 1];
  const isTakenToLeak = ({ id, value }: Branch): boolean =>
    usual === faulted || usual.run.branches.every((other) => other.id !== id || other.value !== value);
  const refused = runContended(lock).trace;
  const reader = listInformed(faulted, refused).find(
    (guess) =>
      guess.site === failing?.site ||
      listBranchesOn(guess, faulted).some(isTakenToLeak) ||
      (guess.kind === 'relay' && usual === faulted),
  );
  // Without a releasing run to compare with, no branch is known to cause the leak.
  return reader ?? (usual === faulted ? undefined : findRememberedReply(faulted, refused, isTakenToLeak));
}

/**
 * The run calls a callback at once, but `defer(() => release())` does not. A call that is awaited for the release alone has sent it,
 * unless work follows: `await addFinalizer(() => release())` only registers it.
 */
export function findUnreadScheduler({ faulted, lock: { keyState, uses } }: Runs): Guess | undefined {
  const release = findReleaseInStep(faulted, keyState, uses);
  const caller = release && findUnreadCaller(release, keyState.acquire);
  if (!release || caller?.kind !== 'call') return undefined;
  const tasks = caller.inputs
    .flatMap(leavesOf)
    .filter((input) => input.kind === 'function' || isCallResult(input));
  const mayRegister = !isKnownWrapper(caller) && faulted.events.slice(release.eventIndex).some(isSettled);
  return promiseUseOf(caller.site) === 'awaited' && tasks.length === 1 && !mayRegister ? undefined : caller;
}

/** Unread code that is given a timer may stop it. */
export const findTimerRecipient = ({ faulted }: Runs): Guess | undefined =>
  faulted.run.guesses.find((guess) =>
    listReachable(guess).some((input) => input.kind === 'unknown' && input.name === 'timer'),
  );
