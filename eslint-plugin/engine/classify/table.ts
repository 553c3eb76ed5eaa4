/**
 * The evidence table, for every language. SET NX also deduplicates, throttles and initialises, so each key is classified before it is
 * checked. The first matching row decides: the user's declarations, then behaviour, then names. Evidence has to be the key's own, so a
 * caller's lock word describes only the lock that it takes first.
 */
import { annotationOf, isToken, matchesSetting, mayBeLock } from '../explore/candidates.ts';
import { localSite } from '../explore/sites.ts';
import { containsFreshRandom, storesFlag, storesHeartbeat } from '../lock/stored-value.ts';
import { isCompareAndDelete } from '../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.ts';
import { isAcquiredElsewhere } from '../models/redis/server.ts';
import { isUnlockFunction } from './acquired-elsewhere.ts';
import {
  backsOff,
  hasGuardedMutation,
  hasSeparateExpiry,
  isCheckedFlag,
  isHeartbeat,
  noticesContention,
  rejectsCompetitor,
  releasesWithToken,
} from './behaviour.ts';
import { isCooldownThroughHelper } from './cooldown.ts';
import { hasOnlyDeliberateDeletes, isClearedByNonHolder } from './deliberate-release.ts';
import type { Classification, EvidenceName, Verdict } from './evidence.ts';
import type { Facts } from './facts.ts';
import { hasIdleRelease, isHold, isOwnedHold } from './holds.ts';
import {
  guardsWorkWithoutNx,
  hasAnySignOfLock,
  hasUnpairedComparison,
  hasUnreachedRelease,
  ignoresContention,
  ignoresRespectedAcquire,
  isBusyFlag,
  isCacheFill,
  isCheckThenSetFlag,
  isCheckThenSetLock,
  isComparedWithoutNx,
  isConfirmedByCaller,
  isCriticalSection,
  isExpiryOfData,
  isFaultyWithoutRelease,
  isFlagAroundWork,
  isFlagByValueAlone,
  isKeptAsMarker,
  isLockout,
  isNamedAndReleased,
  isNamedAsAcquire,
  isNamedAsMarker,
  isOwnedByRequest,
  isOwnedClaim,
  isPresentedAsLock,
  isReadInCleanUp,
  isRefusableLockFunction,
  isReleasedByComparison,
  isScopedCheckThenSet,
  isScratchKey,
  isShortClaim,
  isTimedRecord,
  isUndoneInCatch,
  mayBeReleasedExternally,
  recordsHolder,
  resemblesCriticalSection,
} from './idioms.ts';
import { isNamedLoneLock } from './lone-acquire.ts';
import {
  isCounter,
  isDocument,
  isFirstTimestamp,
  isForAnotherKey,
  isInitialValue,
  isLastingHash,
  isOneTimeCode,
  isPlainOverwrite,
  isReplacedByResult,
  isStateFlag,
  isValueUsed,
  isWrittenAfterWork,
  isWrittenUnderLock,
} from './look-alikes.ts';
import { hasLockingCaller, isSetNxWrapper } from './names.ts';
import { worksWhenRedisFails } from './redis-failure.ts';
import { isResetWithState } from './state-claim.ts';
import {
  hasOnlyFailingPaths,
  isCutShortAfterWork,
  isDeletedInFinally,
  isDeletedOnlyAtStepLimit,
  isDeletedOnlyByFailureHandler,
  isKeptAfterWork,
  isReleasedAfterWork,
} from './success-path.ts';

/** Users see the evidence, which several rows may share. The row's own name is for `explain-lock`. */
type Ruling = readonly [row: string, verdict: Verdict, evidence: EvidenceName];
type Test = (facts: Facts) => boolean;
type Row = readonly [...Ruling, applies: Test];

interface RowGroup {
  readonly rows: readonly Row[];
  readonly otherwise: Ruling;
}

const hasComment = (word: 'lock' | 'not-a-lock') => (f: Facts) =>
  annotationOf(f.keyState.acquire, f.baselineTrace) === word;
const isInSetting = (name: 'ignoreKeys' | 'lockKeys') => (f: Facts) =>
  matchesSetting(f.keyState.key, name, f.baselineTrace);
const isComparedHold: Test = (f) => f.mutations.some(isCompareAndDelete) && isOwnedHold(f);
const isRenewedByTimer: Test = (f) => f.mutations.some(isHeartbeat) && !f.names.markerKey;
const isKeptOnSuccess: Test = (f) => isKeptAfterWork(f) && !f.contended.replyEscapes;
const stopsOrSucceeds: Test = (f) => noticesContention(f) && !hasOnlyFailingPaths(f);
const isNamedAndCompared: Test = (f) => f.comparesOwner && (f.names.acquire || f.names.lock);
const admitsCompetitor: Test = (f) => !f.names.release && !rejectsCompetitor(f.contended);
const isOnlyReadAsData: Test = (f) => !f.comparesOwner && isValueUsed(f) && !f.contended.changesBehaviour;
const isNamedFlag: Test = (f) => f.names.lockKey && storesFlag(f.keyState) && isReleasedAfterWork(f);
const comparesOwnToken: Test = (f) => f.inOneRequest && isToken(f.keyState.value) && f.comparesOwner;
const hasNoOwnDelete: Test = (f) => hasOnlyDeliberateDeletes(f) || isForAnotherKey(f);
const isOfKnownLibrary: Test = (f) => ![null, OPAQUE_WRAPPER].includes(f.keyState.acquire.library);
const isSetNxThenExpire: Test = (f) => isSetNxWrapper(f.keyState) && hasSeparateExpiry(f.keyState);
const isOwnedWithIdleRelease: Test = (f) =>
  (isHold(f.keyState) || (f.names.lockKey && containsFreshRandom(f.keyState.value))) && hasIdleRelease(f);

const DECLARED: readonly Row[] = [
  ['commentDenies', 'notALock', 'annotatedNotALock', hasComment('not-a-lock')],
  ['commentConfirms', 'confirmed', 'annotatedLock', hasComment('lock')],
  ['settingDenies', 'notALock', 'ignoredKey', isInSetting('ignoreKeys')],
  ['settingConfirms', 'confirmed', 'configuredKey', isInSetting('lockKeys')],
];

/** Shared by all keys that are set and then deleted or renewed. */
const PAIRED: readonly Row[] = [
  ['library', 'confirmed', 'lockLibrary', (f) => f.keyState.acquire.library !== null],
  ['knownPair', 'confirmed', 'sameKeyAsLock', (f) => f.isKnownLock],
  ['callerConfirms', 'confirmed', 'confirmedByCaller', isConfirmedByCaller],
  ['comparedPlainSet', 'undecided', 'comparedWithoutNx', isComparedWithoutNx],
  ['noCandidate', 'notALock', 'unconditionalWrite', (f) => !mayBeLock(f.baselineTrace, f.keyState)],
  ['scratchKey', 'notALock', 'privateKey', isScratchKey],
  ['counter', 'notALock', 'counter', isCounter],
  ['initialValue', 'notALock', 'storesData', isInitialValue],
  ['timedRecord', 'notALock', 'storesData', isTimedRecord],
  ['firstTimestamp', 'notALock', 'storesData', isFirstTimestamp],
  ['ownedByRequest', 'confirmed', 'ownerCompared', isOwnedByRequest],
  ['ownedClaim', 'confirmed', 'ownerCompared', isOwnedClaim],
  ['shortClaim', 'confirmed', 'releasedByHolder', isShortClaim],
  ['replacedByResult', 'notALock', 'replacedByResult', isReplacedByResult],
  ['resetWithState', 'likely', 'unclearDelete', isResetWithState],
  ['criticalSection', 'confirmed', 'releasedAfterWork', isCriticalSection],
  ['writtenUnderLock', 'notALock', 'writtenUnderLock', isWrittenUnderLock],
  ['flagAroundWork', 'confirmed', 'releasedAfterWork', isFlagAroundWork],
  ['scopedCheckThenSet', 'confirmed', 'releasedAfterWork', isScopedCheckThenSet],
  ['comparedHold', 'confirmed', 'ownerCompared', isComparedHold],
  ['ignoredContention', 'notALock', 'excludesNoRequest', ignoresContention],
  ['cacheFill', 'notALock', 'storesData', isCacheFill],
  ['documentOrState', 'notALock', 'storesData', (f) => isDocument(f) || isStateFlag(f)],
  ['undoneInCatch', 'notALock', 'releasedOnlyOnFailure', isUndoneInCatch],
];

/** A conditional acquire that the same request deletes or renews, though not plainly after successful work. */
const ONE_REQUEST: RowGroup = {
  rows: [
    ...PAIRED,
    ['requestCompares', 'confirmed', 'ownerCompared', (f) => f.comparesOwner],
    ['heartbeat', 'confirmed', 'renewedDuringWork', isRenewedByTimer],
    ['cutShort', 'confirmed', 'releasedAfterWork', (f) => isCutShortAfterWork(f) && f.contended.skipsWork],
    ['keptMarker', 'notALock', 'markerName', isKeptAsMarker],
    ['deletedOnFailure', 'undecided', 'unclearDelete', isDeletedOnlyByFailureHandler],
    ['busyInFinally', 'confirmed', 'releasedByHolder', (f) => f.names.busyKey && isDeletedInFinally(f)],
    ['namedAndReleased', 'confirmed', 'releasedByHolder', isNamedAndReleased],
    ['namedButKept', 'likely', 'keptOnSuccess', (f) => f.names.lock],
    ['keptAfterWork', 'notALock', 'releasedOnlyOnFailure', isKeptOnSuccess],
    ['deletedAtStepLimit', 'undecided', 'unclearDelete', isDeletedOnlyAtStepLimit],
    ['noticedContention', 'confirmed', 'releasedByHolder', stopsOrSucceeds],
    ['requestMarker', 'notALock', 'markerName', (f) => f.names.marker],
  ],
  otherwise: ['otherRequest', 'undecided', 'unclearDelete'],
};

/** A conditional acquire that another function deletes or renews. The work between them is not visible. */
const TWO_FUNCTIONS: RowGroup = {
  rows: [
    ...PAIRED,
    ['tokenRelease', 'confirmed', 'ownerCompared', (f) => releasesWithToken(f) && !isOneTimeCode(f)],
    ['namedMarker', 'notALock', 'markerName', isNamedAsMarker],
    ['forcedOnly', 'notALock', 'deliberateRelease', (f) => hasOnlyDeliberateDeletes(f) && !isOwnedHold(f)],
    ['lockout', 'notALock', 'excludesNoRequest', isLockout],
    ['namedComparison', 'confirmed', 'ownerCompared', isNamedAndCompared],
    ['namedPair', 'confirmed', 'pairedRelease', (f) => f.names.release && (f.names.acquire || f.names.lock)],
    ['usedValue', 'notALock', 'storesData', (f) => !f.names.release && !f.comparesOwner && isValueUsed(f)],
    ['pairMarker', 'notALock', 'markerName', (f) => f.names.marker],
    ['namedLock', 'confirmed', 'pairedRelease', (f) => f.names.lock],
    ['ownedHold', 'confirmed', 'ownerCompared', isOwnedHold],
    ['oneTimeCode', 'notALock', 'oneTimeCode', isOneTimeCode],
    ['noRejection', 'notALock', 'excludesNoRequest', admitsCompetitor],
    ['pairCompares', 'confirmed', 'ownerCompared', (f) => f.comparesOwner],
    ['namedFailure', 'notALock', 'releasedOnlyOnFailure', (f) => f.names.failure],
    ['incrementedPair', 'notALock', 'counter', (f) => f.creation === 'increment'],
    ['flagByValue', 'likely', 'pairedRelease', isFlagByValueAlone],
    ['busyFlag', 'confirmed', 'pairedRelease', isBusyFlag],
  ],
  otherwise: ['otherPair', 'undecided', 'unclearDelete'],
};

/** A plain SET, which is usually a cache. */
const WITHOUT_NX: RowGroup = {
  rows: [
    ['plainHash', 'notALock', 'storesData', isLastingHash],
    ...PAIRED,
    ['plainComparison', 'confirmed', 'brokenAcquire', isReleasedByComparison],
    ['plainMarker', 'notALock', 'markerName', (f) => f.names.marker || storesHeartbeat(f.keyState)],
    ['plainUsedValue', 'notALock', 'storesData', isOnlyReadAsData],
    ['writtenAfterWork', 'notALock', 'storesData', (f) => !f.names.acquire && isWrittenAfterWork(f)],
    ['plainFlag', 'confirmed', 'brokenAcquire', isNamedFlag],
    ['overwrite', 'notALock', 'unconditionalWrite', isPlainOverwrite],
    ['plainToken', 'confirmed', 'ownerCompared', comparesOwnToken],
    ['plainHeartbeat', 'confirmed', 'renewedDuringWork', (f) => backsOff(f) && f.mutations.some(isHeartbeat)],
    ['plainNamedLock', 'confirmed', 'brokenAcquire', (f) => f.names.lock && isReleasedAfterWork(f)],
    ['sectionLookAlike', 'likely', 'nonAtomicAcquire', resemblesCriticalSection],
    ['plainForcedOnly', 'notALock', 'deliberateRelease', hasNoOwnDelete],
    ['refusableFunction', 'confirmed', 'brokenAcquire', isRefusableLockFunction],
    ['namedAcquire', 'likely', 'nonAtomicAcquire', isNamedAsAcquire],
    ['recordedHolder', 'likely', 'nonAtomicAcquire', recordsHolder],
    ['checkedFlag', 'undecided', 'unclearDelete', (f) => f.deletes && isCheckedFlag(f)],
  ],
  otherwise: ['otherPlainSet', 'notALock', 'storesData'],
};

const hasSignOfRelease = (facts: Facts): boolean =>
  [mayBeReleasedExternally, hasUnreachedRelease, hasUnpairedComparison, isReadInCleanUp].some((test) =>
    test(facts),
  );

/** A key that this file sets, and neither deletes nor renews. */
const ACQUIRE_ONLY: RowGroup = {
  rows: [
    ['loneHash', 'notALock', 'storesData', isLastingHash],
    ['plainGuard', 'confirmed', 'excludesCompetitor', guardsWorkWithoutNx],
    ['checkThenSetLock', 'likely', 'nonAtomicAcquire', isCheckThenSetLock],
    ['checkThenSetFlag', 'undecided', 'noReleaseFound', isCheckThenSetFlag],
    ['loneWrite', 'notALock', 'unconditionalWrite', (f) => f.creation === 'write'],
    ['loneIncrement', 'notALock', 'counter', (f) => f.creation === 'increment' && !hasLockingCaller(f)],
    ['knownAcquire', 'confirmed', 'sameKeyAsLock', (f) => f.isKnownLock],
    ['libraryAcquire', 'confirmed', 'lockLibrary', isOfKnownLibrary],
    ['loneInitialValue', 'notALock', 'storesData', isInitialValue],
    ['faultyAcquire', 'confirmed', 'excludesCompetitor', isFaultyWithoutRelease],
    ['ignoredAcquire', 'confirmed', 'excludesCompetitor', ignoresRespectedAcquire],
    ['setNxWrapper', 'confirmed', 'conditionalAcquire', isSetNxThenExpire],
    ['loneMarker', 'notALock', 'markerName', (f) => f.names.marker && !f.names.lockKey],
    ['idleRelease', 'confirmed', 'ownerCompared', isOwnedWithIdleRelease],
    ['namedLoneLock', 'confirmed', 'namedWithoutRelease', isNamedLoneLock],
    ['signOfRelease', 'undecided', 'noReleaseFound', hasSignOfRelease],
    ['cooldown', 'notALock', 'leftToExpire', isCooldownThroughHelper],
    ['failsOpen', 'likely', 'excludesCompetitor', worksWhenRedisFails],
    ['signOfLock', 'undecided', 'noReleaseFound', hasAnySignOfLock],
  ],
  otherwise: ['otherAcquire', 'notALock', 'leftToExpire'],
};

/** A key that a function deletes or renews without having set it. */
const RELEASE_ONLY: RowGroup = {
  rows: [
    ['knownRelease', 'confirmed', 'sameKeyAsLock', (f) => f.isKnownLock && !isClearedByNonHolder(f)],
    ['unlockFunction', 'confirmed', 'pairedRelease', (f) => isUnlockFunction(f.baselineTrace, f.traces)],
    ['libraryRelease', 'confirmed', 'lockLibrary', (f) => f.keyState.acquire.library !== null],
    ['loneComparison', 'confirmed', 'ownerCompared', (f) => f.comparesOwner || hasGuardedMutation(f)],
    ['clearedByOther', 'notALock', 'deliberateRelease', isClearedByNonHolder],
    ['namedInFinally', 'likely', 'lockName', (f) => f.names.lockKey && isDeletedInFinally(f)],
    ['dataExpiry', 'notALock', 'leftToExpire', isExpiryOfData],
  ],
  otherwise: ['otherRelease', 'undecided', 'noAcquireFound'],
};

function sectionFor({ keyState, mutations, creation, inOneRequest }: Facts): RowGroup {
  if (isAcquiredElsewhere(keyState)) return RELEASE_ONLY;
  if (mutations.length === 0) return ACQUIRE_ONLY;
  if (creation === 'write') return WITHOUT_NX;
  return inOneRequest ? ONE_REQUEST : TWO_FUNCTIONS;
}

/** Evidence that is located at the release. The rest is located at the acquire. */
const AT_RELEASE: ReadonlySet<EvidenceName> = new Set<EvidenceName>([
  'deliberateRelease',
  'ownerCompared',
  'pairedRelease',
  'releasedAfterWork',
  'releasedByHolder',
  'releasedOnlyOnFailure',
  'unclearDelete',
]);

/** Heuristics against a lock. If the code calls the key a lock all the same, the user has to decide. */
const DISPUTABLE: ReadonlySet<EvidenceName> = new Set<EvidenceName>([
  'counter',
  'excludesNoRequest',
  'markerName',
  'releasedOnlyOnFailure',
  'replacedByResult',
  'storesData',
  'unconditionalWrite',
]);

export function classify(facts: Facts): Classification {
  const { rows, otherwise } = sectionFor(facts);
  const [row, decided, reason] =
    [...DECLARED, ...rows].find(([, , , applies]) => applies(facts)) ?? otherwise;
  const verdict = DISPUTABLE.has(reason) && isPresentedAsLock(facts) ? 'undecided' : decided;
  const reasons = new Set([reason]);
  if (verdict !== 'notALock' && facts.creation === 'acquire') reasons.add('conditionalAcquire');
  if (verdict !== 'notALock' && facts.names.lock) reasons.add('lockName');
  // An earlier row may have confirmed the lock for another fault.
  if (verdict === 'confirmed' && isNamedLoneLock(facts)) reasons.add('namedWithoutRelease');
  const { acquire } = facts.keyState;
  const release = facts.mutations.at(-1)?.command ?? acquire;
  return {
    row,
    verdict,
    evidence: [...reasons].map((name) => ({
      name,
      site: localSite(AT_RELEASE.has(name) ? release : acquire),
    })),
  };
}
