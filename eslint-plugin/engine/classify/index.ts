/**
 * Is it meant to keep others out? SET NX also marks events as seen, throttles, holds seats and locks accounts out. No run can tell
 * for sure, so this question has one home.
 */
import { isToken, mayBeLock, readsReply, storesCallResult } from '../explore/candidates.js';
import { runContended } from '../explore/contended-run.js';
import {
  comparesToken,
  hasEffect,
  isPartOfAcquire,
  readBeforeAcquire,
  type KeyContext,
  type LockContext,
} from '../explore/key-context.js';
import { callerNames, entryNames, wordsOf } from '../explore/names.js';
import type { Trace } from '../explore/trace.js';
import { hasFresh, leavesOf } from '../interpreter/values.js';
import { canonicalName } from '../knowledge/command-aliases.js';
import {
  hasLockWord,
  isBusyWord,
  isFailureName,
  isGenericName,
  isMarkerWord,
  isStartAndEnd,
} from '../knowledge/vocabulary.js';
import { isCommand } from '../models/redis/commands.js';
import { isSpecificPattern, patternOf } from '../models/redis/keys.js';
import type { KeyState } from '../models/redis/server.js';
import {
  isForFailures,
  isHeartbeat,
  isInFinally,
  isKeptAfterWork,
  isSwept,
  pollsKey,
  rejectsCompetitor,
} from './behaviour.js';
import { collectEvidence, type Evidence } from './evidence.js';
import {
  isAboutAnother,
  isClaim,
  isConsumed,
  isData,
  isDocument,
  isForAnotherKey,
  isNumber,
  isOwnKey,
  isProtected,
  isRecord,
  isSentAway,
  isSwitch,
  isWrittenLast,
} from './look-alikes.js';
import { hasLockKey, isSetByAcquire } from './names.js';
import { containsFreshRandom, namesOwner, storesFlag, storesHeartbeat } from './stored-value.js';

export function isLock(key: KeyContext): boolean {
  const { keyState, uses, traces } = key;
  if (keyState.acquire.library) return true;
  const acting = uses.filter(
    (use) => hasEffect(use, 'delete', 'extend', 'miss') && !isPartOfAcquire(use, keyState),
  );
  if (
    acting.length === 0 ||
    !mayBeLock(key.baselineTrace, keyState) ||
    isRecord(keyState, traces) ||
    isNumber(keyState, traces) ||
    isOwnKey(keyState)
  )
    return false;
  const contended = runContended(key);
  const evidence = { ...key, contended };
  const clues = collectEvidence(evidence, acting);
  const { creation, hasLockName, comparesOwner, checksReply, inOneRequest, deletes } = clues;
  // Where nobody is kept out, only a word, an owner or a test of the reply tells that somebody should be.
  if (
    !contended.changesBehaviour &&
    !contended.replyEscapes &&
    !comparesOwner &&
    !hasLockName &&
    !checksReply
  )
    return false;
  // A first value for a counter or a cache.
  if (!contended.changesBehaviour && !hasLockName && storesCallResult(keyState)) return false;
  if (!inOneRequest && !comparesOwner && isSwitch(keyState)) return false;
  if (isDocument(evidence, clues)) return false;
  if (isProtected(evidence, clues) || (inOneRequest && !comparesOwner && isClaim(evidence, clues)))
    return false;
  // A counter keeps others out if the second one leaves the work to the first, or if it says so and is taken back afterwards.
  if (
    creation === 'increment' &&
    !contended.skipsWork &&
    !(hasLockName && contended.changesBehaviour && inOneRequest && deletes)
  )
    return false;
  if (creation === 'write') return isLockWithoutNx(evidence, clues);
  return inOneRequest ? isLockOfOneRequest(evidence, clues) : isLockOfTwoEntries(evidence, clues);
}

/** What is a lock for two functions is one for a third, if that names the key: `expire(key)` may be called for any. */
export function meansLock(key: KeyContext): boolean {
  const { keyState, uses } = key;
  const servesAny = (name: string): boolean => isGenericName(name) || isCommand(canonicalName(name));
  const isOfStore =
    !hasLockWord(keyState.pattern) &&
    uses.every(({ command }) => servesAny(callerNames(command).at(-1) ?? ''));
  const isNamed = isSpecificPattern(keyState.pattern) ? isSpecificPattern : hasLockWord;
  return uses.every(({ effect }) => isNamed(patternOf(effect.key))) && !isOfStore && !isSwept(key);
}

/** A plain SET is mostly a cache. */
function isLockWithoutNx(lock: LockContext, evidence: Evidence): boolean {
  const { keyState, contended } = lock;
  const {
    mutations,
    hasLockName,
    hasMarkerName,
    comparesOwner,
    checksReply,
    inOneRequest,
    hasAcquireName,
    deletes,
    onlyGenericDeletes,
  } = evidence;
  if (
    hasMarkerName ||
    storesHeartbeat(keyState) ||
    (!comparesOwner && isData(lock) && !contended.changesBehaviour)
  )
    return false;
  if (!hasAcquireName && isWrittenLast(lock)) return false;
  const isNew = containsFreshRandom(keyState.value) && !isAboutAnother(lock);
  const isOwned =
    (isToken(keyState.value) && comparesOwner) ||
    ((isNew || checksReply) && hasAcquireName) ||
    (inOneRequest && hasLockKey(keyState) && readsReply(keyState));
  if (contended.overwrites && !isOwned && !pollsKey(lock)) return false;
  // Whoever is locked out is only marked; a lock names its holder.
  const isMeant =
    hasAcquireName || (hasLockKey(keyState) && contended.skipsWork && leavesOf(keyState.value).length > 1);
  if (inOneRequest && isOwned && comparesOwner) return true;
  if (!hasLockName)
    return (
      contended.skipsWork &&
      deletes &&
      (inOneRequest ? storesFlag(keyState) : hasAcquireName && evidence.hasReleaseName)
    );
  return (
    inOneRequest ||
    ((contended.changesBehaviour || isOwned) &&
      isMeant &&
      !onlyGenericDeletes &&
      !isForAnotherKey(mutations, lock))
  );
}

/** One request takes the key, works, and gives it back, also when all went well. */
function isLockOfOneRequest(
  { keyState, contended, traces }: LockContext,
  { mutations, hasLockName, comparesOwner }: Evidence,
): boolean {
  if (comparesOwner) return true;
  if (hasLockName) return !(isMarkerWord(keyState.pattern) && isKeptAfterWork(keyState, traces));
  const isFinal = mutations.some(({ command }) => isInFinally(command.site));
  if (isFinal && isBusyWord(keyState.pattern)) return true;
  if (isMarkerWord(wordsOf({ key: keyState.key }))) return false;
  if (mutations.some(isHeartbeat)) return true;
  const works = contended.changesBehaviour || contended.eventsIfAcquired.some(({ kind }) => kind === 'call');
  return (
    works &&
    (contended.replyEscapes || !isKeptAfterWork(keyState, traces)) &&
    !isForFailures(keyState, mutations, traces)
  );
}

/** The work between the two can't be seen, so it takes one more sign: an owner that is compared, or names. */
function isLockOfTwoEntries(lock: LockContext, evidence: Evidence): boolean {
  const { keyState, contended } = lock;
  const {
    mutations,
    hasLockName,
    hasMarkerName,
    comparesOwner,
    hasAcquireName,
    hasReleaseName,
    onlyGenericDeletes,
  } = evidence;
  const isMarker = isMarkerWord(keyState.pattern) && !hasLockWord(keyState.pattern) && !hasAcquireName;
  if ((hasMarkerName && !hasLockName) || isMarker || onlyGenericDeletes) return false;
  if (
    comparesOwner &&
    hasFresh(keyState.value) &&
    mutations.some((use) => comparesToken(use.command) && hasEffect(use, 'delete')) &&
    !isSentAway(lock)
  )
    return true;
  // Nobody asks whether it was set, and nothing is done under it: an account is locked out.
  if (
    !hasAcquireName &&
    !comparesOwner &&
    !contended.changesBehaviour &&
    !contended.eventsIfAcquired.some(({ kind }) => kind === 'call')
  )
    return false;
  if ((hasReleaseName && (hasLockName || hasAcquireName)) || (hasAcquireName && comparesOwner)) return true;
  if (!hasReleaseName && !comparesOwner && isData(lock)) return false;
  if (hasLockName) return comparesOwner || !hasMarkerName;
  if (!hasReleaseName && (isSentAway(lock) || !rejectsCompetitor(contended))) return false;
  return isBusyFlag(lock, evidence) || (comparesOwner && !mutations.some((use) => isConsumed(use, lock)));
}

/** It keeps others out for a time, and says only that somebody is at work. */
function isBusyFlag(lock: LockContext, { creation, releaserNames }: Evidence): boolean {
  const { keyState, contended } = lock;
  if (
    creation !== 'acquire' ||
    !keyState.expiry ||
    !storesFlag(keyState) ||
    !rejectsCompetitor(contended) ||
    releaserNames.some(isFailureName)
  )
    return false;
  const starter = callerNames(keyState.acquire).at(-1) ?? '';
  return (
    isBusyWord(keyState.pattern) ||
    releaserNames.some((name) => isStartAndEnd(starter, name)) ||
    namesOwner(lock)
  );
}

/**
 * Nobody gives it back, but it is called a lock, and it is looked for and set before any work. An account is locked out after the
 * work, when the password was wrong.
 */
export function isGuard(baselineTrace: Trace, keyState: KeyState): boolean {
  const isCalledSo =
    (hasLockKey(keyState) && storesFlag(keyState)) ||
    (isSetByAcquire(keyState) && !storesCallResult(keyState) && !storesHeartbeat(keyState));
  const isThrottle = entryNames(baselineTrace).some(isMarkerWord);
  const look = isCalledSo && !isThrottle && readBeforeAcquire(baselineTrace, keyState);
  return (
    !!look &&
    !baselineTrace.events
      .slice(look.eventIndex, keyState.acquire.eventIndex)
      .some(({ kind }) => kind === 'call')
  );
}
