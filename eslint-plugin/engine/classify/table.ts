/**
 * The evidence table, for every language. SET NX also deduplicates, throttles and initialises, so each key is classified before it is
 * checked. The first matching row decides: the user's declarations, then behaviour, then names.
 */
import { annotationOf, isToken, matchesSetting, mayBeLock } from '../explore/candidates.js';
import { localSite } from '../explore/sites.js';
import { containsFreshRandom, storesFlag, storesHeartbeat } from '../lock/stored-value.js';
import { isCompareAndDelete } from '../lock/uses.js';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.js';
import { isAcquiredElsewhere, isUnlockFunction } from './acquired-elsewhere.js';
import {
  backsOff,
  hasGuardedMutation,
  hasSeparateExpiry,
  isCheckedFlag,
  isHeartbeat,
  noticesContention,
  rejectsCompetitor,
  releasesWithToken,
} from './behaviour.js';
import { isCooldownThroughHelper } from './cooldown.js';
import { hasOnlyDeliberateDeletes, isClearedByNonHolder } from './deliberate-release.js';
import type { Classification, EvidenceName, Verdict } from './evidence.js';
import type { Facts } from './facts.js';
import { hasIdleRelease, isHold, isOwnedHold } from './holds.js';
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
} from './idioms.js';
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
} from './look-alikes.js';
import { hasLockingCaller, isSetNxWrapper } from './names.js';
import { worksWhenRedisFails } from './redis-failure.js';
import { isResetWithState } from './state-claim.js';
import {
  hasOnlyFailingPaths,
  isCutShortAfterWork,
  isDeletedInFinally,
  isDeletedOnlyByFailureHandler,
  isKeptAfterWork,
  isReleasedAfterWork,
} from './success-path.js';

type Row = readonly [verdict: Verdict, name: EvidenceName, applies: (facts: Facts) => boolean];

interface RowGroup {
  readonly rows: readonly Row[];
  readonly otherwise: readonly [Verdict, EvidenceName];
}

const DECLARED: readonly Row[] = [
  [
    'notALock',
    'annotatedNotALock',
    (f) => annotationOf(f.keyState.acquire, f.baselineTrace) === 'not-a-lock',
  ],
  ['confirmed', 'annotatedLock', (f) => annotationOf(f.keyState.acquire, f.baselineTrace) === 'lock'],
  ['notALock', 'ignoredKey', (f) => matchesSetting(f.keyState.key, 'ignoreKeys', f.baselineTrace)],
  ['confirmed', 'configuredKey', (f) => matchesSetting(f.keyState.key, 'lockKeys', f.baselineTrace)],
];

/** Shared by all keys that are set and then deleted or renewed. */
const PAIRED: readonly Row[] = [
  ['confirmed', 'lockLibrary', (f) => f.keyState.acquire.library !== null],
  ['confirmed', 'sameKeyAsLock', (f) => f.isKnownLock],
  ['confirmed', 'confirmedByCaller', isConfirmedByCaller],
  ['undecided', 'comparedWithoutNx', isComparedWithoutNx],
  ['notALock', 'unconditionalWrite', (f) => !mayBeLock(f.baselineTrace, f.keyState)],
  ['notALock', 'privateKey', isScratchKey],
  ['notALock', 'counter', isCounter],
  ['notALock', 'storesData', isInitialValue],
  ['notALock', 'storesData', isTimedRecord],
  ['notALock', 'storesData', isFirstTimestamp],
  ['confirmed', 'ownerCompared', isOwnedByRequest],
  ['confirmed', 'ownerCompared', isOwnedClaim],
  ['confirmed', 'releasedByHolder', isShortClaim],
  ['notALock', 'replacedByResult', isReplacedByResult],
  ['likely', 'unclearDelete', isResetWithState],
  ['confirmed', 'releasedAfterWork', isCriticalSection],
  ['notALock', 'writtenUnderLock', isWrittenUnderLock],
  ['confirmed', 'releasedAfterWork', isFlagAroundWork],
  ['confirmed', 'releasedAfterWork', isScopedCheckThenSet],
  ['confirmed', 'ownerCompared', (f) => f.mutations.some(isCompareAndDelete) && isOwnedHold(f)],
  ['notALock', 'excludesNoRequest', ignoresContention],
  ['notALock', 'storesData', isCacheFill],
  ['notALock', 'storesData', (f) => isDocument(f) || isStateFlag(f)],
  ['notALock', 'releasedOnlyOnFailure', isUndoneInCatch],
];

/** A conditional acquire that the same request deletes or renews, though not plainly after successful work. */
const ONE_REQUEST: RowGroup = {
  rows: [
    ...PAIRED,
    ['confirmed', 'ownerCompared', (f) => f.comparesOwner],
    ['confirmed', 'renewedDuringWork', (f) => f.mutations.some(isHeartbeat) && !f.names.markerKey],
    ['confirmed', 'releasedAfterWork', (f) => isCutShortAfterWork(f) && f.contended.skipsWork],
    ['notALock', 'markerName', isKeptAsMarker],
    ['undecided', 'unclearDelete', isDeletedOnlyByFailureHandler],
    ['confirmed', 'releasedByHolder', (f) => f.names.busyKey && isDeletedInFinally(f)],
    ['confirmed', 'releasedByHolder', isNamedAndReleased],
    ['likely', 'keptOnSuccess', (f) => f.names.lock],
    ['notALock', 'releasedOnlyOnFailure', (f) => isKeptAfterWork(f) && !f.contended.replyEscapes],
    ['confirmed', 'releasedByHolder', (f) => noticesContention(f) && !hasOnlyFailingPaths(f)],
    ['notALock', 'markerName', (f) => f.names.marker],
  ],
  otherwise: ['undecided', 'unclearDelete'],
};

/** A conditional acquire that another function deletes or renews. The work between them is not visible. */
const TWO_FUNCTIONS: RowGroup = {
  rows: [
    ...PAIRED,
    ['confirmed', 'ownerCompared', (f) => releasesWithToken(f) && !isOneTimeCode(f)],
    ['notALock', 'markerName', isNamedAsMarker],
    ['notALock', 'deliberateRelease', (f) => hasOnlyDeliberateDeletes(f) && !isOwnedHold(f)],
    ['notALock', 'excludesNoRequest', isLockout],
    ['confirmed', 'ownerCompared', (f) => f.comparesOwner && (f.names.acquire || f.names.lock)],
    ['confirmed', 'pairedRelease', (f) => f.names.release && (f.names.acquire || f.names.lock)],
    ['notALock', 'storesData', (f) => !f.names.release && !f.comparesOwner && isValueUsed(f)],
    ['notALock', 'markerName', (f) => f.names.marker],
    ['confirmed', 'pairedRelease', (f) => f.names.lock],
    ['confirmed', 'ownerCompared', isOwnedHold],
    ['notALock', 'oneTimeCode', isOneTimeCode],
    ['notALock', 'excludesNoRequest', (f) => !f.names.release && !rejectsCompetitor(f.contended)],
    ['confirmed', 'ownerCompared', (f) => f.comparesOwner],
    ['notALock', 'releasedOnlyOnFailure', (f) => f.names.failure],
    ['notALock', 'counter', (f) => f.creation === 'increment'],
    ['likely', 'pairedRelease', isFlagByValueAlone],
    ['confirmed', 'pairedRelease', isBusyFlag],
  ],
  otherwise: ['undecided', 'unclearDelete'],
};

/** A plain SET, which is usually a cache. */
const WITHOUT_NX: RowGroup = {
  rows: [
    ['notALock', 'storesData', isLastingHash],
    ...PAIRED,
    ['confirmed', 'brokenAcquire', isReleasedByComparison],
    ['notALock', 'markerName', (f) => f.names.marker || storesHeartbeat(f.keyState)],
    ['notALock', 'storesData', (f) => !f.comparesOwner && isValueUsed(f) && !f.contended.changesBehaviour],
    ['notALock', 'storesData', (f) => !f.names.acquire && isWrittenAfterWork(f)],
    [
      'confirmed',
      'brokenAcquire',
      (f) => f.names.lockKey && storesFlag(f.keyState) && isReleasedAfterWork(f),
    ],
    ['notALock', 'unconditionalWrite', isPlainOverwrite],
    ['confirmed', 'ownerCompared', (f) => f.inOneRequest && isToken(f.keyState.value) && f.comparesOwner],
    ['confirmed', 'renewedDuringWork', (f) => backsOff(f) && f.mutations.some(isHeartbeat)],
    ['confirmed', 'brokenAcquire', (f) => f.names.lock && isReleasedAfterWork(f)],
    ['likely', 'nonAtomicAcquire', resemblesCriticalSection],
    ['notALock', 'deliberateRelease', (f) => hasOnlyDeliberateDeletes(f) || isForAnotherKey(f)],
    ['confirmed', 'brokenAcquire', isRefusableLockFunction],
    ['likely', 'nonAtomicAcquire', isNamedAsAcquire],
    ['likely', 'nonAtomicAcquire', recordsHolder],
    ['undecided', 'unclearDelete', (f) => f.deletes && isCheckedFlag(f)],
  ],
  otherwise: ['notALock', 'storesData'],
};

const hasSignOfRelease = (facts: Facts): boolean =>
  [mayBeReleasedExternally, hasUnreachedRelease, hasUnpairedComparison, isReadInCleanUp].some((test) =>
    test(facts),
  );

/** A key that this file sets, and neither deletes nor renews. */
const ACQUIRE_ONLY: RowGroup = {
  rows: [
    ['notALock', 'storesData', isLastingHash],
    ['confirmed', 'excludesCompetitor', guardsWorkWithoutNx],
    ['likely', 'nonAtomicAcquire', isCheckThenSetLock],
    ['undecided', 'noReleaseFound', isCheckThenSetFlag],
    ['notALock', 'unconditionalWrite', (f) => f.creation === 'write'],
    ['notALock', 'counter', (f) => f.creation === 'increment' && !hasLockingCaller(f)],
    ['confirmed', 'sameKeyAsLock', (f) => f.isKnownLock],
    ['confirmed', 'lockLibrary', (f) => ![null, OPAQUE_WRAPPER].includes(f.keyState.acquire.library)],
    ['notALock', 'storesData', isInitialValue],
    ['confirmed', 'excludesCompetitor', isFaultyWithoutRelease],
    ['confirmed', 'excludesCompetitor', ignoresRespectedAcquire],
    ['confirmed', 'conditionalAcquire', (f) => isSetNxWrapper(f.keyState) && hasSeparateExpiry(f.keyState)],
    ['notALock', 'markerName', (f) => f.names.marker && !f.names.lockKey],
    [
      'confirmed',
      'ownerCompared',
      (f) =>
        (isHold(f.keyState) || (f.names.lockKey && containsFreshRandom(f.keyState.value))) &&
        hasIdleRelease(f),
    ],
    ['undecided', 'noReleaseFound', hasSignOfRelease],
    ['notALock', 'leftToExpire', isCooldownThroughHelper],
    ['likely', 'excludesCompetitor', worksWhenRedisFails],
    ['undecided', 'noReleaseFound', hasAnySignOfLock],
  ],
  otherwise: ['notALock', 'leftToExpire'],
};

/** A key that a function deletes or renews without having set it. */
const RELEASE_ONLY: RowGroup = {
  rows: [
    ['confirmed', 'sameKeyAsLock', (f) => f.isKnownLock && !isClearedByNonHolder(f)],
    ['confirmed', 'pairedRelease', (f) => isUnlockFunction(f.baselineTrace, f.traces)],
    ['confirmed', 'lockLibrary', (f) => f.keyState.acquire.library !== null],
    ['confirmed', 'ownerCompared', (f) => f.comparesOwner || hasGuardedMutation(f)],
    ['notALock', 'deliberateRelease', isClearedByNonHolder],
    ['likely', 'lockName', (f) => f.names.lockKey && isDeletedInFinally(f)],
    ['notALock', 'leftToExpire', isExpiryOfData],
  ],
  otherwise: ['undecided', 'noAcquireFound'],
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
  const [decided, reason] = [...DECLARED, ...rows].find(([, , applies]) => applies(facts)) ?? otherwise;
  const verdict = DISPUTABLE.has(reason) && isPresentedAsLock(facts) ? 'undecided' : decided;
  const reasons = new Set([reason]);
  if (verdict !== 'notALock' && facts.creation === 'acquire') reasons.add('conditionalAcquire');
  if (verdict !== 'notALock' && facts.names.lock) reasons.add('lockName');
  const { acquire } = facts.keyState;
  const release = facts.mutations.at(-1)?.command ?? acquire;
  return {
    verdict,
    evidence: [...reasons].map((name) => ({
      name,
      site: localSite(AT_RELEASE.has(name) ? release : acquire),
    })),
  };
}
