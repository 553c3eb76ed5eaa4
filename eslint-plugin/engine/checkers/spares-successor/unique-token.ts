/** Reports a value that is fixed, weak or a business id. A token that is shared is found by running two requests. */
import { fileWithPattern } from '../../classify/acquired-elsewhere.ts';
import { isDeliberateTakeover } from '../../classify/deliberate-release.ts';
import { listExpectedValues } from '../../classify/lone-release.ts';
import { findNamedFunction } from '../../classify/names.ts';
import { comparesToken, creationKind, meetsKey, valueArgument } from '../../explore/commands.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import type { Trace } from '../../explore/trace.ts';
import { isParameter, leavesOf, type Value } from '../../interpreter/values.ts';
import type { Caveat } from '../../knowledge/basis.ts';
import { isOwnerName } from '../../knowledge/vocabulary.ts';
import { isOfHolder, keyOnPath, listAcquisitions } from '../../lock/key-on-path.ts';
import { containsFreshRandom, isGivenAway, isRecord } from '../../lock/stored-value.ts';
import {
  commandsWith,
  hasEffect,
  isCompareAndDelete,
  isPartOfAcquire,
  type KeyUse,
} from '../../lock/uses.ts';
import { dependsOnInput, isSpecificPattern, patternOf } from '../../models/redis/keys.ts';
import { isAcquiredElsewhere, type Command, type KeyState } from '../../models/redis/server.ts';
import { contains } from '../../syntax.ts';
import type { KeyContext, Report } from '../context.ts';
import { isReentry } from '../excludes/non-atomic-acquire.ts';
import { storesOwnerId } from '../lifetime/hold.ts';
import { isGuardedByDeadline } from './deadline-guard.ts';
import { isOwnedByProcess } from './process-owner.ts';
import { findTokenSite } from './token-site.ts';
import { isTokenAdvice, makerOf, tokenOf, valueDefectOf } from '../../lock/token-sources.ts';

export function checkUniqueToken(lock: KeyContext): void {
  const defect = valueDefectOf(lock.keyState);
  if (defect && defect !== 'sharedToken' && !findTokenExemption(lock)) reportToken(lock, { defect });
  else if (comparesFixedField(lock)) reportToken(lock, { defect: 'fixedValue' });
}

/** Reports a value by which no release could tell two holders apart, in a lock that has no release yet. */
export function checkLoneAcquire(lock: KeyContext): void {
  const { keyState, baselineTrace } = lock;
  const defect = valueDefectOf(keyState);
  if (
    defect &&
    !isTokenAdvice(defect, keyState) &&
    !baselineTrace.context.hasThreads &&
    !findTokenExemption(lock)
  )
    reportToken(lock, { defect: 'acquireWithoutToken' });
}

/** Reports a release without an acquire in sight that expects a constant. Every holder has to store that value, so it is no token. */
export function checkLoneRelease(lock: KeyContext): void {
  const { keyState, baselineTrace, traces, uses, lifetime, report } = lock;
  const { hasThreads, crossFile, usageOf } = baselineTrace.context;
  if (hasThreads || lifetime !== 'section' || fileWithPattern(crossFile?.taken, keyState.pattern)) return;
  const isOwnAcquire = (held: KeyState): boolean =>
    !isAcquiredElsewhere(held) && held.pattern === keyState.pattern;
  if (traces.some(({ server }) => server.acquired.some(isOwnAcquire))) return;
  for (const release of commandsWith(uses, 'delete')) {
    // The run of a caller in another file may show the acquire, which then gets the finding.
    const own = findNamedFunction(release.site);
    if (!contains(baselineTrace.context.program, release.site) || (own && usageOf?.(own).isRunElsewhere))
      continue;
    const [expected, other] = listExpectedValues(release, lock);
    if (expected?.kind === 'constant' && typeof expected.value === 'string' && expected.value && !other)
      report({ defect: 'fixedValue', site: release.site });
  }
}

/** The other fields of a record may differ for each request, but do not count if the release compares only a fixed one. */
function comparesFixedField({ keyState, uses }: KeyContext): boolean {
  const checks = uses.filter(isCompareAndDelete).flatMap(({ command }) => command.ownerChecks);
  return (
    isRecord(keyState.token) && checks.length > 0 && checks.every(({ stored }) => stored.kind === 'constant')
  );
}

/**
 * The lock expires before A's next command on it, and B stores the same value. The run only illustrates a finding, so it is made
 * for the one that is shown, not for each caller of a helper.
 */
export function replayWithEqualValue(baselineTrace: Trace, keyState: KeyState): Trace | null {
  const { uses, replay } = keyOnPath(baselineTrace, keyState, []);
  const next = uses.find((use) => !isPartOfAcquire(use, keyState) && !hasEffect(use, 'extend', 'refused'));
  return next
    ? replay({ interleaving: { at: next.command.number, when: 'expiredAndTaken', isAlike: true } })
    : null;
}

/** Reports a defect of the token at the acquire, and at each retry that stores the same value. */
export function reportToken(lock: KeyContext, report: Omit<Report, 'site'>): void {
  const { keyState, baselineTrace } = lock;
  for (const acquire of [keyState.acquire, ...findRetries(lock)])
    lock.report({ ...report, ...findTokenSite({ ...keyState, acquire }, baselineTrace.context.program) });
}

/** The assumption or gap under which this lock does not need a token for each acquisition, if there is one. */
export function findTokenExemption(lock: KeyContext): Caveat | null {
  const { baselineTrace, keyState, uses, lifetime } = lock;
  const releases = uses.filter((use) => hasEffect(use, 'delete'));
  if (isDeliberateTakeover(lock) || isDoneMark(lock)) return 'forcedChange';
  if (releases.length > 0 && releases.every((use) => isGuardedByDeadline(use, keyState, baselineTrace)))
    return 'releasedInTime';
  if (releases.length > 0 && releases.every((use) => cannotGetToken(use, lock))) return 'notReleased';
  if (isOwnedByProcess(lock)) return 'singleHolder';
  const isOwnersWrite = creationKind(keyState) === 'write' && (isReentry(lock) || isCopied(keyState.value));
  if (isOwnersWrite) return 'stableOwner';
  // What a hold gets from its request, as by `getUserId(request)`, is right both as a token and as the id of its owner.
  if (lifetime === 'hold' && makerOf(keyState) === 'unknown' && dependsOnInput(keyState.value))
    return 'stableOwner';
  if (lifetime === 'section' || !storesOwnerId(keyState, [lock])) return null;
  // All competitors for a key are the same owner if the key names it.
  return tokenOf(keyState).followsFromKey ? 'overlapNotFollowed' : 'stableOwner';
}

/**
 * True for the `driver` of `assign(ride, driver)`, which the request stores and also hands to its work. A caller's callback does not
 * count, because it may need the token itself.
 */
export function isInputOfWork(lock: KeyContext, release: Command): boolean {
  const { value } = lock.keyState;
  return (
    value.kind === 'unknown' &&
    isParameter(value) &&
    !isOwnerName(value.name) &&
    isOfHolder(release, lock) &&
    lock.baselineTrace.events.some(
      ({ kind, callee, values }) =>
        kind === 'call' && !isParameter(callee) && values.flatMap(leavesOf).some(({ id }) => id === value.id),
    )
  );
}

/** True for a function that only overwrites the random token of the real acquire with a word such as `'done'`. */
const isDoneMark = (lock: KeyContext): boolean =>
  creationKind(lock.keyState) === 'write' &&
  lock.keyState.token.kind === 'constant' &&
  isSpecificPattern(lock.keyState.pattern) &&
  !lock.uses.some(({ command }) => isOfHolder(command, lock)) &&
  listAcquisitions(lock).some(
    ({ keyState }) => creationKind(keyState) === 'acquire' && containsFreshRandom(keyState.token),
  );

/** True if another function compares its caller's token, and the acquire lets no caller learn the value that it generated. */
function cannotGetToken({ command }: KeyUse, lock: KeyContext): boolean {
  const { acquire, value } = lock.keyState;
  const generated = leavesOf(value).filter((part) => part.kind === 'fresh' && part.created === 'perRequest');
  const isKept = generated.length > 0 && !isGivenAway(generated, lock.baselineTrace, [acquire]);
  return isKept && comparesToken(command) && !isOfHolder(command, lock);
}

/** `JSON.stringify({ ...lock, expiresAt })` keeps the token that was there. */
const isCopied = (value: Value): boolean =>
  value.kind === 'unknown' && value.from.some((part) => part.kind === 'object' && part.spread);

/** The other calls with which a refused request retries, storing the same value. */
function findRetries({ keyState, replay }: KeyContext): Command[] {
  const { number, name, site } = keyState.acquire;
  const { acquireCalls } = scanOf(keyState.acquire.activation.module);
  const { fn } = keyState.acquire.activation;
  if (!fn || !acquireCalls.some((call) => call !== site && contains(fn, call))) return [];
  const stored = (command: Command): string => patternOf(valueArgument(command) ?? keyState.key);
  return replay({ interleaving: { at: number, when: 'heldBriefly' } }).commands.filter(
    (command) =>
      command.name === name &&
      command.site !== site &&
      stored(command) === stored(keyState.acquire) &&
      meetsKey(command, keyState, 'acquire'),
  );
}
