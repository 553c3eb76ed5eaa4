/** The compound conditions of the evidence table, each named after the idiom that it recognises. */
import { entryOf } from '../explore/call-stack.ts';
import { mayBeLock, mayStandForAcquire, readsReply, storesCallResult } from '../explore/candidates.ts';
import { comparesToken, initialValue } from '../explore/commands.ts';
import { readsValue } from '../explore/control-dependence.ts';
import { callerNames } from '../explore/names.ts';
import { listUnreached } from '../explore/path.ts';
import { scanOf } from '../explore/prescan/scanned-files.ts';
import { passesToCall } from '../explore/trace-queries.ts';
import { isParameter } from '../interpreter/values.ts';
import {
  hasLockSegment,
  hasLockWord,
  isAttemptName,
  isMarkerWord,
  isRenewName,
  namesLockKey,
} from '../knowledge/vocabulary.ts';
import {
  containsFreshRandom,
  storesFlag,
  storesHeartbeat,
  storesOwner,
  storesUnreadToken,
} from '../lock/stored-value.ts';
import { tracesWithKey } from '../lock/trace-index.ts';
import { hasEffect, isCompareAndDelete } from '../lock/uses.ts';
import { msOfTtl } from '../models/redis/commands.ts';
import { isSpecificPattern, patternOf, sharedPattern } from '../models/redis/keys.ts';
import { isInFinally } from '../syntax.ts';
import {
  backsOff,
  hasCall,
  hasSeparateExpiry,
  isCheckedBeforeWork,
  isCheckedFlag,
  isRefusalInvisible,
  isRespectedElsewhere,
  noticesContention,
} from './behaviour.ts';
import { isPauseMarker, isSetThroughHelper } from './cooldown.ts';
import { hasOnlyDeliberateDeletes } from './deliberate-release.ts';
import type { Facts } from './facts.ts';
import {
  cachesAnswer,
  isDocument,
  isKeyPassedOn,
  isReplacedAtEnd,
  isReplacedByResult,
} from './look-alikes.ts';
import { hasLockingCaller, isReadAsLock, isSetByLockFunction, releaserName } from './names.ts';
import {
  isDeletedInFinally,
  isDeletedOnlyInCatch,
  isKeptAfterWork,
  isReleasedAfterWork,
} from './success-path.ts';

/** One request stores a fresh token with NX and later compares it. */
export const isOwnedByRequest = (facts: Facts): boolean =>
  facts.creation === 'acquire' &&
  facts.inOneRequest &&
  containsFreshRandom(initialValue(facts.keyState)) &&
  facts.comparesOwner;

/** The code expects its SET to be refused, and removes the key by an atomic compare-and-delete. Only a lock needs both. */
export const isReleasedByComparison = (facts: Facts): boolean =>
  (readsReply(facts.keyState) || facts.checksReply) && facts.mutations.some(isCompareAndDelete);

/** The same signs, but the SET's reply goes to a caller that was not run. It may as well record the latest owner of something. */
export const isComparedWithoutNx = ({ baselineTrace, keyState, mutations }: Facts): boolean =>
  !mayBeLock(baselineTrace, keyState) &&
  mayStandForAcquire(baselineTrace, keyState) &&
  mutations.some(isCompareAndDelete);

/** The textbook lock: a tested conditional acquire, work, and a release. */
export const isCriticalSection = (facts: Facts): boolean =>
  facts.creation === 'acquire' && facts.contended.changesBehaviour && isReleasedAfterWork(facts);

/** A flag around work, whose SET lacks NX or has its reply ignored. Its value must carry no data. */
export const isFlagAroundWork = (facts: Facts): boolean =>
  storesFlag(facts.keyState) &&
  (facts.creation === 'acquire' ||
    (facts.creation === 'write' && readsReply(facts.keyState) && !isProbe(facts)) ||
    (facts.contended.skipsWork && !facts.contended.overwrites)) &&
  isReleasedAfterWork(facts) &&
  !cachesAnswer(facts);

/** A health check reads its own value back, and deletes the key whatever it finds. */
const isProbe = (facts: Facts): boolean =>
  facts.uses.some(({ command }) => readsValue(command)) && !facts.comparesOwner;

/** Test, set, work, and delete in a `finally`. Whatever the key stores, it lives only to exclude other requests. */
export const isScopedCheckThenSet = (facts: Facts): boolean =>
  facts.creation === 'write' &&
  isDeletedInFinally(facts) &&
  isCheckedBeforeWork(facts) &&
  facts.contended.skipsWork &&
  backsOff(facts) &&
  isReleasedAfterWork(facts);

/** A record that outlives its request, and that a timer or an event removes. */
export const isTimedRecord = (facts: Facts): boolean =>
  isDocument(facts) &&
  !facts.names.lock &&
  !containsFreshRandom(facts.keyState.value) &&
  facts.mutations.every(({ command }) => command.activation.background);

export const ignoresContention = (facts: Facts): boolean =>
  !noticesContention(facts) && !(facts.comparesOwner && storesOwner(facts.keyState)) && !facts.names.lock;

export const isCacheFill = (facts: Facts): boolean =>
  (!facts.contended.changesBehaviour && !facts.names.lock && storesCallResult(facts.keyState)) ||
  cachesAnswer(facts);

/** An idempotency marker, which a `catch` deletes to allow a retry. */
export const isUndoneInCatch = (facts: Facts): boolean =>
  facts.inOneRequest &&
  !facts.comparesOwner &&
  isDeletedOnlyInCatch(facts) &&
  isKeptAfterWork(facts) &&
  !isKeyPassedOn(facts);

/** A key named as a lock, which successful work releases, renews or passes on. */
export const isNamedAndReleased = (facts: Facts): boolean =>
  facts.names.lock && (!isKeptAfterWork(facts) || !facts.deletes || isKeyPassedOn(facts));

/** True for a key with a marker word. One that also has a lock or busy word is no marker if its holder releases it or changes its TTL. */
export const isKeptAsMarker = (facts: Facts): boolean =>
  facts.names.markerKey &&
  (!facts.names.lock || isKeptAfterWork(facts)) &&
  !((hasLockSegment(facts.keyState.pattern) || facts.names.busyKey) && !facts.deletes);

export const isNamedAsMarker = (facts: Facts): boolean =>
  (facts.names.marker && !facts.names.lock) ||
  (facts.names.markerKey && !facts.names.acquire && !namesLockKey(facts.keyState.pattern));

/** An account lockout ignores the reply and does no work under the key. */
export const isLockout = (facts: Facts): boolean =>
  !facts.names.acquire &&
  !facts.comparesOwner &&
  !facts.contended.changesBehaviour &&
  !hasCall(facts.contended.eventsIfAcquired);

/** An expiring flag such as `import:running`, or one between `startImport` and `finishImport`. */
export const isBusyFlag = (facts: Facts): boolean =>
  !!facts.keyState.expiry &&
  storesFlag(facts.keyState) &&
  (facts.names.busyKey || facts.names.startAndEnd || storesUnreadToken(facts));

/** Only its random value suggests a lock, and it is deleted along with a change of other keys, as when a state is reset. */
export const isFlagByValueAlone = (facts: Facts): boolean =>
  isBusyFlag(facts) &&
  !(facts.names.busyKey || facts.names.startAndEnd || facts.names.release) &&
  facts.mutations.every(({ command }) =>
    facts.baselineTrace.commands.some(
      (other) =>
        entryOf(other) === entryOf(command) &&
        other.effects.some(
          ({ kind, keyState }) => (kind === 'write' || kind === 'extend') && keyState !== facts.keyState,
        ),
    ),
  );

export const resemblesCriticalSection = (facts: Facts): boolean =>
  facts.inOneRequest &&
  (facts.names.lock ||
    (facts.contended.skipsWork && facts.deletes && storesFlag(facts.keyState) && isCheckedBeforeWork(facts)));

/** A `lock()` function without NX that still tries to refuse a second request or to track an owner. */
export const isRefusableLockFunction = (facts: Facts): boolean =>
  facts.names.lock &&
  facts.names.acquire &&
  (facts.checksReply || facts.comparesOwner || (facts.names.release && backsOff(facts)));

export const isNamedAsAcquire = (facts: Facts): boolean =>
  facts.names.acquire && (facts.names.lock || (facts.names.release && facts.contended.skipsWork));

/** A lockout stores a constant, whereas a lock records its holder. */
export const recordsHolder = (facts: Facts): boolean =>
  facts.names.lockKey && facts.contended.skipsWork && facts.keyState.value.kind !== 'constant';

/** A key named as a lock that is tested, set and left to expire. */
export const isCheckThenSetLock = (facts: Facts): boolean =>
  facts.creation === 'write' &&
  !facts.names.marker &&
  ((facts.names.lockKey && storesFlag(facts.keyState)) ||
    (isSetByLockFunction(facts.keyState) &&
      !storesCallResult(facts.keyState) &&
      !storesHeartbeat(facts.keyState))) &&
  isCheckedBeforeWork(facts);

export const isCheckThenSetFlag = (facts: Facts): boolean =>
  facts.creation === 'write' &&
  !facts.names.marker &&
  (facts.names.busyKey || facts.names.lock) &&
  isCheckedFlag(facts);

/** A named lock whose acquire is wrong however the key is released. */
export const isFaultyWithoutRelease = (facts: Facts): boolean =>
  (facts.names.lockKey || hasLockingCaller(facts)) &&
  (isRespectedElsewhere(facts) ||
    ((facts.checksReply || worksAfterAttempt(facts)) && isRefusalInvisible(facts) && !isPauseMarker(facts)) ||
    (hasSeparateExpiry(facts.keyState) && !storesMarker(facts.keyState)));

/** A value such as `'processed'` records finished work. If such a key misses its TTL, no request is blocked. */
const storesMarker = ({ value }: Facts['keyState']): boolean =>
  value.kind === 'constant' && isMarkerWord(String(value.value));

const worksAfterAttempt = ({ keyState, contended }: Facts): boolean =>
  callerNames(keyState.acquire).slice(0, -1).some(isAttemptName) && hasCall(contended.eventsIfRefused);

/** One caller of an `acquire()` respects its refusal, and this one does not. */
export const ignoresRespectedAcquire = (facts: Facts): boolean =>
  facts.names.acquire && !facts.names.marker && isRespectedElsewhere(facts);

/** An expiring claim that its result replaces, and that only its owner may abandon. A token under a lock's name shows that intent too. */
export const isOwnedClaim = (facts: Facts): boolean =>
  facts.creation === 'acquire' &&
  !!facts.keyState.expiry &&
  storesOwner({ ...facts.keyState, value: initialValue(facts.keyState) }) &&
  facts.mutations.some((use) => hasEffect(use, 'delete') && !comparesToken(use.command)) &&
  isReplacedByResult(facts) &&
  (facts.comparesOwner || (facts.names.lockKey && containsFreshRandom(facts.keyState.token)));

/** Work may well outlast a TTL up to this. */
const MAX_CLAIM_MS = 30_000;

/** A claim that a failure deletes, and that a result with a longer TTL replaces. Its short TTL bounds the work, so it is a lease and no deduplication window. */
export const isShortClaim = (facts: Facts): boolean =>
  facts.creation === 'acquire' &&
  !facts.baselineTrace.context.hasThreads &&
  msOfTtl(facts.keyState.ttl) <= MAX_CLAIM_MS &&
  facts.inOneRequest &&
  facts.deletes &&
  isReplacedAtEnd(facts) &&
  isKeptLongerOnSuccess(facts) &&
  facts.contended.skipsWork;

const isKeptLongerOnSuccess = ({ traces, keyState: { pattern, ttl: claimed } }: Facts): boolean =>
  tracesWithKey(traces, pattern)
    .flatMap(({ commands }) => commands.flatMap(({ effects }) => effects))
    .some(
      ({ kind, keyState, ttl }) =>
        kind === 'write' &&
        keyState?.pattern === pattern &&
        !!ttl &&
        ttl.unit !== 'KEEPTTL' &&
        !(msOfTtl(ttl) <= msOfTtl(claimed)),
    );

/** The key is named as a lock, and is acquired or deleted like one. */
export const isPresentedAsLock = ({ names, keyState, creation, deletes }: Facts): boolean =>
  (creation === 'acquire' ||
    (creation === 'write' &&
      (deletes || readsReply(keyState) || isAttemptName(callerNames(keyState.acquire)[0])))) &&
  ((names.lockKey && hasLockSegment(keyState.pattern)) ||
    (isSetByLockFunction(keyState) && !(names.markerKey && isSetThroughHelper(keyState))));

/** A random value that never expires and is never deleted is a generated setting, such as a secret. */
export const hasAnySignOfLock = (facts: Facts): boolean =>
  facts.names.lock ||
  facts.names.acquire ||
  facts.names.busyKey ||
  (!!facts.keyState.expiry && storesUnreadToken(facts));

/** An EXPIRE of a key that is spelt without a lock word. Only a function such as `renewLock` makes that a renewal. */
export const isExpiryOfData = ({ keyState: { pattern }, deletes, mutations }: Facts): boolean =>
  !deletes &&
  isSpecificPattern(pattern) &&
  !hasLockWord(pattern) &&
  !mutations.map(releaserName).some((name) => hasLockWord(name) && isRenewName(name));

/** The key keeps a second request from the work, and a `finally` passes it to code that was not read. */
export const mayBeReleasedExternally = ({ keyState, contended }: Facts): boolean =>
  contended.skipsWork &&
  contended.eventsIfAcquired.some((event) => isInFinally(event.site) && passesToCall(event, keyState.key));

/** The holder reads its key in a `finally`, as before a release, but no path goes on to one. */
export const isReadInCleanUp = ({ uses, contended }: Facts): boolean =>
  uses.some(({ command }) => readsValue(command) && isInFinally(command.site)) && contended.skipsWork;

/** The file deletes a key that is spelt like this one, in code that no path has reached. */
export const hasUnreachedRelease = ({ keyState, traces, baselineTrace }: Facts): boolean =>
  listUnreached(traces, scanOf(baselineTrace.context).releaseCalls).some((call) => {
    const [key] = call.type === 'CallExpression' ? call.arguments : [];
    const parts = key?.type === 'TemplateLiteral' ? key.quasis.map(({ value }) => value.cooked) : [];
    return (key?.type === 'Literal' ? key.value : parts.join('*')) === sharedPattern(keyState.pattern);
  });

/** A helper acquires any key for its caller's value, and a script of the file looks for a key that no run has set. */
export const hasUnpairedComparison = ({ keyState, traces, baselineTrace }: Facts): boolean =>
  !baselineTrace.context.hasThreads &&
  keyState.pattern === '*' &&
  isParameter(keyState.value) &&
  traces.some(
    ({ commands }) =>
      commands.length > 0 &&
      commands.every(
        (command) =>
          comparesToken(command) &&
          command.effects.some(({ kind, key }) => kind === 'miss' && patternOf(key) !== '*'),
      ),
  );

/** A general-purpose `del(key)` beside the acquire is excluded: its caller is reported instead. */
export const isConfirmedByCaller = (facts: Facts): boolean =>
  !!facts.baselineTrace.context.isConfirmedByCaller?.(facts.keyState.acquire.site) &&
  !hasOnlyDeliberateDeletes(facts);

/** A random key cannot be contended. If it is used as a lock all the same, that is a defect for the checkers. */
export const isScratchKey = (facts: Facts): boolean =>
  containsFreshRandom(facts.keyState.key) &&
  !(isCriticalSection(facts) && (facts.names.lock || facts.comparesOwner));

/** A flag that the code treats as a lock is tested and set, and a request that finds it set skips the work. */
export const guardsWorkWithoutNx = (facts: Facts): boolean =>
  facts.creation === 'write' &&
  !facts.names.marker &&
  ((facts.names.lockKey && hasLockSegment(facts.keyState.pattern)) || isReadAsLock(facts)) &&
  isCheckedFlag(facts) &&
  facts.contended.skipsWork;
