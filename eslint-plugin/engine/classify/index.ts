/** Finds the keys on the explored paths and classifies each with the evidence table. */
import { entryOf, hasSameCalls } from '../explore/call-stack.ts';
import { deletesOnlyOtherKeys } from '../lock/cache-deletes.ts';
import { annotationOf, matchesSetting } from '../explore/candidates.ts';
import { comparesToken, creationKind } from '../explore/commands.ts';
import { lastCallCaughtBy } from '../explore/failures.ts';
import type { Paths } from '../explore/index.ts';
import { callerNames, isPassThrough } from '../explore/names.ts';
import { withLockBudget } from '../explore/path.ts';
import { scanOf } from '../explore/prescan/scanned-files.ts';
import { blameSite, localSite } from '../explore/sites.ts';
import type { AnalysisContext, Trace } from '../explore/trace.ts';
import { hasLockWord } from '../knowledge/vocabulary.ts';
import { isAnyKeyOfWrapper } from '../lock/key.ts';
import { commandsOn, keyOnPath, mutationsOf, type KeyOnPath } from '../lock/key-on-path.ts';
import { isSpecificPattern, patternOf, sharedPattern } from '../models/redis/keys.ts';
import type { Command, Effect, KeyState } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';
import { fileWithPattern, findPreheldKeys, selectInCallers } from './acquired-elsewhere.ts';
import { isDeliberateRelease } from './deliberate-release.ts';
import type { Classification } from './evidence.ts';
import { collectFacts } from './facts.ts';
import { isHold } from './holds.ts';
import { isOtherWriteOfScript } from './script-writes.ts';
import { classify } from './table.ts';
import { isUnacquiredData } from './unacquired.ts';

export interface ClassifiedKey extends KeyOnPath, Classification {}

export const isLock = ({ verdict }: Classification): boolean =>
  verdict === 'confirmed' || verdict === 'likely';

/** True if the user has declared that the key is not a lock. */
export const isDeclaredNoLock = ({ acquire, key }: KeyState, trace: Trace): boolean =>
  annotationOf(acquire, trace) === 'not-a-lock' || matchesSetting(key, 'ignoreKeys', trace);

/** True if such a declaration has decided a key's verdict. */
export const isExcluded = ({ evidence }: Classification): boolean =>
  evidence.some(({ name }) => name === 'annotatedNotALock' || name === 'ignoredKey');

/** The sites of all commands on these keys. */
export const sitesOf = (keys: readonly KeyOnPath[], siteOf: (command: Command) => Node): ReadonlySet<Node> =>
  new Set(keys.flatMap(commandsOn).map(siteOf));

/** Maximum classification attempts per set of call sites. */
const MAX_ATTEMPTS = 3;

/** @param assumedLocks key patterns to confirm without evidence, as when a fixed program is verified */
export function classifyKeys(
  context: AnalysisContext,
  paths: Paths,
  assumedLocks: ReadonlySet<string>,
): ClassifiedKey[] {
  const traces = paths.single.map(({ trace }) => trace);
  const keysOn = (trace: Trace): KeyOnPath[] =>
    [...new Set(trace.commands.flatMap(keysSetBy))]
      .map((keyState) => keyOnPath(trace, keyState, traces))
      .filter((key) => !isOtherWriteOfScript(key));
  const keys = traces.flatMap(keysOn);
  const pairs = [...paths.pairs()];
  const paired = classifyPaired(
    [
      ...keys,
      ...keys.flatMap(failurePaths).flatMap(keysOn),
      ...pairs.flatMap(keysOn).filter((key) => !isOfCache(key, [key]) && !isOfRepeatedCall(key)),
    ],
    assumedLocks,
  );
  const releaseOnly = classifyReleaseOnly(context, traces, paired);
  return [
    ...paired,
    ...releaseOnly,
    ...classifyAcquireOnly(context, keys, paired, confirmedPatterns(releaseOnly), pairs),
  ];
}

/** True for a key that a pair's second call takes as the first has taken its own. That call's own runs, failures included, classify it. */
const isOfRepeatedCall = ({ baselineTrace: { server }, keyState: { acquire } }: KeyOnPath): boolean =>
  server.acquired.some(
    ({ acquire: first }) =>
      first.number < acquire.number && entryOf(first) !== entryOf(acquire) && hasSameCalls(first, acquire),
  );

/** True if the only use of a key is a delete that never gets it from a caller. @param acquired the keys that the file acquires */
function isOfCache({ keyState, uses, baselineTrace }: KeyOnPath, acquired: readonly KeyOnPath[]): boolean {
  const alike = acquired.map((key) => key.keyState).filter(({ pattern }) => pattern === keyState.pattern);
  return (
    uses.length > 0 &&
    uses.every(({ command }) => deletesOnlyOtherKeys(command, alike, baselineTrace.context))
  );
}

function classifyKey(key: KeyOnPath, isKnownLock: boolean, isAlone = false): ClassifiedKey {
  const classification = withLockBudget(key.baselineTrace.context, key.keyState, () =>
    classify(collectFacts(key, isKnownLock, isAlone)),
  );
  return { ...key, ...(classification ?? { verdict: 'undecided', evidence: [] }) };
}

/** For a key that the path leaves set, the runs in which its work fails and an enclosing `catch` may release it. */
function failurePaths(key: KeyOnPath): Trace[] {
  const { baselineTrace, keyState, replay } = key;
  const { context, plan } = baselineTrace;
  const isLeftSet = creationKind(keyState) === 'acquire' && mutationsOf(key).length === 0;
  if (!isLeftSet || plan.branchOverrides || plan.failingCall) return [];
  return selectInCallers(keyState.acquire, scanOf(context).catches).flatMap((clause) => {
    const failingCall = lastCallCaughtBy(clause, baselineTrace, [keyState.acquire]);
    return failingCall === null
      ? []
      : (withLockBudget(context, keyState, () => replay({ failingCall })) ?? []);
  });
}

function classifyPaired(keys: readonly KeyOnPath[], assumedLocks: ReadonlySet<string>): ClassifiedKey[] {
  const attempts = new Map<string, number>();
  const classified: ClassifiedKey[] = [];
  for (const key of keys.filter((each) => mutationsOf(each).length > 0)) {
    const signature = callSiteSignature(key);
    const count = attempts.get(signature) ?? 0;
    if (count >= MAX_ATTEMPTS) continue;
    const result = classifyKey(key, assumedLocks.has(key.keyState.pattern));
    attempts.set(signature, result.verdict === 'confirmed' ? MAX_ATTEMPTS : count + 1);
    classified.push(result);
  }
  const results = classified.map((key) => deferToCallers(key, classified));
  const confirmed = confirmedPatterns(results);
  const acquires = new Set(results.filter(({ verdict }) => verdict === 'confirmed').map(acquireId));
  const isOtherExit = (key: KeyOnPath): boolean =>
    key.baselineTrace.plan.steps.length === 1 && acquires.has(acquireId(key));
  return results.map((key) =>
    key.verdict !== 'confirmed' &&
    confirmed.has(key.keyState.pattern) &&
    (targetsSameLock(key) || isOtherExit(key))
      ? classifyKey(key, true)
      : key,
  );
}

/** An `acquire` and a `release` are a lock by name only. If every caller releases only after a failure, they manage a marker. */
function deferToCallers(key: ClassifiedKey, all: readonly ClassifiedKey[]): ClassifiedKey {
  if (key.evidence[0]?.name !== 'pairedRelease') return key;
  const callers = all.filter(
    ({ keyState, baselineTrace }) =>
      keyState.acquire.site === key.keyState.acquire.site &&
      keyState.pattern === key.keyState.pattern &&
      baselineTrace.plan.steps.length === 1,
  );
  const isMarker = callers.every(
    ({ verdict, evidence }) => verdict === 'notALock' && evidence[0]?.name === 'releasedOnlyOnFailure',
  );
  return isMarker && callers[0]
    ? { ...key, row: 'deferToCallers', verdict: 'notALock', evidence: callers[0].evidence }
    : key;
}

function classifyReleaseOnly(
  context: AnalysisContext,
  traces: readonly Trace[],
  paired: readonly ClassifiedKey[],
): ClassifiedKey[] {
  const confirmed = confirmedPatterns(paired.filter(({ keyState }) => !isAnyKeyOfWrapper(keyState.key)));
  const excluded = new Set(paired.filter(isExcluded).map(({ keyState }) => keyState.pattern));
  const isKnownLock = (pattern: string): boolean =>
    isSpecificPattern(pattern) &&
    (confirmed.has(pattern) ||
      confirmed.has(sharedPattern(pattern) ?? '') ||
      fileWithPattern(context.crossFile?.taken, pattern) !== null);
  const classified = [...findPreheldKeys(traces, isKnownLock)]
    .filter(({ keyState: { pattern } }) => confirmed.has(pattern) || !excluded.has(pattern))
    .map(({ baselineTrace, keyState }) => keyOnPath(baselineTrace, keyState, traces))
    .filter((key) => !isOfCache(key, paired) && !repeatsPairedRelease(key, paired))
    .map((key) =>
      classifyKey(
        key,
        (isKnownLock(key.keyState.pattern) && targetsSameLock(key)) ||
          key.uses.some(({ command }) => context.isConfirmedByCaller?.(command.site)),
      ),
    );
  return classified.map((key) => rejectUnacquired(key, classified));
}

/** True for a `release(handle)` whose key is unknown by itself, and whose commands a run has already shown together with their acquire. */
function repeatsPairedRelease(key: KeyOnPath, paired: readonly ClassifiedKey[]): boolean {
  if (key.keyState.pattern !== '*') return false;
  const changes = mutationsOf(key).map(({ command }) => command);
  return paired.some(
    ({ verdict, uses }) =>
      verdict === 'confirmed' &&
      changes.every((change) => uses.some(({ command }) => hasSameCalls(command, change))),
  );
}

/** A test of the stored value before a delete suggests a lock, unless the key is known to hold data. */
function rejectUnacquired(key: ClassifiedKey, all: readonly ClassifiedKey[]): ClassifiedKey {
  const [reason] = key.evidence;
  return reason?.name === 'ownerCompared' && isUnacquiredData(key, all)
    ? { ...key, row: 'rejectUnacquired', verdict: 'notALock', evidence: [{ ...reason, name: 'storesData' }] }
    : key;
}

function classifyAcquireOnly(
  context: AnalysisContext,
  keys: readonly KeyOnPath[],
  paired: readonly ClassifiedKey[],
  releasedApart: ReadonlySet<string>,
  pairs: readonly Trace[],
): ClassifiedKey[] {
  const covered = sitesOf(paired.filter(isLock), ({ site }) => site);
  const results = new Map<string, ClassifiedKey>();
  for (const key of keys) {
    const { acquire, pattern } = key.keyState;
    const id = acquireId(key);
    if (results.has(id) || mutationsOf(key).length > 0) continue;
    if (covered.has(acquire.site) && !isOtherLockOfHelper(key, paired)) continue;
    const isReleasedElsewhere =
      (releasedApart.has(pattern) && isHold(key.keyState)) ||
      fileWithPattern(context.crossFile?.released, pattern) !== null ||
      !!context.isConfirmedByCaller?.(acquire.site);
    const isAlone = paired.every(({ keyState }) => keyState.acquire.site !== acquire.site);
    const runsWithoutRelease = [...key.traces, ...pairs];
    results.set(id, classifyKey({ ...key, runsWithoutRelease }, isReleasedElsewhere, isAlone));
  }
  const confirmed = confirmedPatterns([...paired, ...results.values()]);
  return [...results.values()].map((key) => {
    const { pattern } = key.keyState;
    return key.verdict !== 'confirmed' && isSpecificPattern(pattern) && confirmed.has(pattern)
      ? classifyKey(key, true)
      : key;
  });
}

/** True if a caller names a key of its own, and no run has paired that call with a release. It must stay on the list. */
function isOtherLockOfHelper(
  { keyState: { acquire, pattern } }: KeyOnPath,
  paired: readonly ClassifiedKey[],
): boolean {
  const call = localSite(acquire);
  return (
    call !== acquire.site &&
    isSpecificPattern(pattern) &&
    paired.every(({ keyState }) => localSite(keyState.acquire) !== call)
  );
}

const acquireId = ({ keyState: { acquire, pattern } }: KeyOnPath): string =>
  `${acquire.callStack.map(({ range }) => range[0]).join()} ${pattern}`;

const confirmedPatterns = (keys: readonly ClassifiedKey[]): ReadonlySet<string> =>
  new Set(keys.flatMap(({ verdict, keyState }) => (verdict === 'confirmed' ? keyState.pattern : [])));

/** A confirmed lock extends to a third function only if that function names its key: `expire(key)` may serve any key. */
function targetsSameLock({ keyState: { pattern }, uses, baselineTrace, traces }: KeyOnPath): boolean {
  const namesKey = isSpecificPattern(pattern) ? isSpecificPattern : hasLockWord;
  return (
    uses.every(({ effect }) => namesKey(patternOf(effect.key))) &&
    (hasLockWord(pattern) || !uses.every(({ command }) => isPassThrough(callerNames(command).at(-1)))) &&
    !uses.every(({ command }) => isDeliberateRelease(command, baselineTrace, traces))
  );
}

/** Skips what a script writes beside the key that it acquires or checks, such as a result or a fencing counter. */
function keysSetBy({ effects }: Command): KeyState[] {
  const read = effects.filter(({ kind }) => kind === 'read').map(({ key }) => key.id);
  const isWritten = ({ kind, key }: Effect): boolean =>
    (kind === 'increment' || kind === 'write') && (read.length === 0 || read.includes(key.id));
  const acquires = effects.filter(({ kind }) => kind === 'acquire');
  return (acquires.length > 0 ? acquires : effects.filter(isWritten)).flatMap(
    ({ keyState }) => keyState ?? [],
  );
}

/** Equal for two paths on which the checkers would find the same defects. */
function callSiteSignature({ baselineTrace, keyState, uses }: KeyOnPath): string {
  const sites = commandsOn({ keyState, uses })
    .flatMap((command) => [command.site, localSite(command), blameSite(command, keyState.key)])
    .map(({ range }) => range[0]);
  // Each caller of an acquire or a guarded release may ignore its result.
  const callers = [keyState.acquire, ...uses.map(({ command }) => command).filter(comparesToken)].flatMap(
    ({ activation }) => activation.site?.range[0] ?? [],
  );
  // `code ?? '1'` is a token on one path and a constant on the other.
  return [
    ...new Set([...sites, ...callers]),
    keyState.value.kind,
    !keyState.expiry && !baselineTrace.plan.branchOverrides,
  ].join();
}
