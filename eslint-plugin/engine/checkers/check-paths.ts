/** Classifies each key on the explored paths, and runs the checkers on those that are locks. */
import { fileWithPattern, findPreheldLocks } from '../classify/acquired-elsewhere.js';
import { isGuard, isLock, meansLock } from '../classify/index.js';
import { hasLockKey, isCalledLock, isOwnSetNx } from '../classify/names.js';
import { runContended } from '../explore/contended-run.js';
import type { Paths } from '../explore/index.js';
import {
  comparesToken,
  creationKind,
  hasEffect,
  isPartOfAcquire,
  type KeyContext,
  type KeyUse,
  type LockContext,
} from '../explore/key-context.js';
import { blameSite, localSite } from '../explore/sites.js';
import type { AnalysisContext, Trace } from '../explore/trace.js';
import { isIgnored, sharedPattern } from '../models/redis/keys.js';
import type { Command, Effect, KeyState } from '../models/redis/server.js';
import { FindingCollector } from './collector.js';
import { checkContendedAcquire } from './contended-acquire.js';
import { checkExpiredLease } from './expired-lease.js';
import { checkExpiry } from './expiry.js';
import type { AnalysisResult } from './findings.js';
import { checkIgnoredLoss } from './ignored-loss.js';
import { runCheckers } from './index.js';
import { checkNonAtomicAcquire } from './non-atomic-acquire.js';
import { checkSharedWatch } from './shared-watch.js';
import { summarizeFile } from './summary.js';
import { checkUniqueToken } from './unique-token.js';

const STEPS_FOR_LOCKS = 40_000;

/** Ways with more steps come last, so that they can't use up what the others need. */
const LONG_PATH_STEPS = 2_000;

/** Ways to the same key, acted on at the same places, that are asked whether it is a lock. */
const MAX_CLASSIFICATIONS = 3;

/** What a repaired program need not be asked. */
interface Assumptions extends Pick<KeyContext, 'skips'> {
  /** The patterns of keys that are locks. */
  readonly known: ReadonlySet<string>;
}

export function checkPaths(
  context: AnalysisContext,
  paths: Paths,
  { known, skips }: Assumptions,
): AnalysisResult {
  const traces = paths.single.map(({ trace }) => trace);
  const collector = new FindingCollector(context, traces, skips);
  context.budget.steps = STEPS_FOR_LOCKS;
  checkPairedLocks(collector, paths, known);
  checkUnreleasedGuards(collector);
  checkReleaseOnly(collector, paths);
  checkAcquireOnly(collector);
  return collector.result();
}

/** Locks that this file takes, and gives back or extends. */
function checkPairedLocks(collector: FindingCollector, { pairs }: Paths, known: ReadonlySet<string>): void {
  const asked = new Map<string, number>();
  const doubtful: KeyContext[] = [];
  const lookInto = (key: KeyContext): void => {
    collector.addLock(key);
    runCheckers(withContendedRun(key));
  };
  const isLong = ({ run }: Trace): boolean => run.steps > LONG_PATH_STEPS;
  for (const traces of [
    collector.traces.filter((trace) => !isLong(trace)),
    collector.traces.filter(isLong),
    pairs(),
  ])
    for (const key of keysOn(traces, collector)) {
      if (!key.uses.some(changesKey) || collector.context.budget.steps < 0) continue;
      const places = callSiteSignature(key);
      const times = asked.get(places) ?? 0;
      if (times >= MAX_CLASSIFICATIONS) continue;
      const isSure = known.has(key.keyState.pattern) || isLock(key);
      asked.set(places, isSure ? MAX_CLASSIFICATIONS : times + 1);
      if (isSure) lookInto(key);
      else doubtful.push(key);
    }
  const sure = collector.patterns();
  for (const key of doubtful) if (sure.has(key.keyState.pattern) && meansLock(key)) lookInto(key);
}

/** Left to its TTL, a lock can still be taken by two at once. */
function checkUnreleasedGuards(collector: FindingCollector): void {
  const sure = collector.patterns();
  const asked = new Set<string>();
  for (const key of keysOn(collector.traces, collector)) {
    const { baselineTrace, keyState } = key;
    const id = `${keyState.acquire.site.range[0]} ${keyState.pattern}`;
    const isLeft = key.uses.every((use) => !changesKey(use) || isPartOfAcquire(use, keyState));
    if (asked.has(id) || sure.has(keyState.pattern) || !isLeft || !isGuard(baselineTrace, keyState)) continue;
    asked.add(id);
    checkNonAtomicAcquire(asTentativeLock(key, collector));
  }
}

/** Locks that a function gives back or extends without having taken them. */
function checkReleaseOnly(collector: FindingCollector, { single }: Paths): void {
  const { context, traces } = collector;
  const taken = new Set(traces.flatMap((trace) => [...keysSetIn(trace)].map(({ pattern }) => pattern)));
  const own = collector.patterns();
  // One function gets the id as a parameter, another one reads it from a record.
  const isKnown = (pattern: string): boolean =>
    own.has(pattern) ||
    own.has(sharedPattern(pattern) ?? '') ||
    fileWithPattern(context.crossFile?.taken, pattern) !== null;
  for (const { baselineTrace, keyState, defects } of findPreheldLocks(context, single, taken, isKnown)) {
    if (isIgnored(keyState.key, context.names.ignoreKeys)) continue;
    const key = collector.contextFor(baselineTrace, keyState);
    const report: KeyContext['report'] = (finding) => {
      if (defects.has(finding.defect)) key.report(finding);
    };
    collector.addLock(key);
    for (const moment of [checkExpiredLease, checkIgnoredLoss, checkSharedWatch]) moment({ ...key, report });
  }
}

/** Locks that this file only takes. */
function checkAcquireOnly(collector: FindingCollector): void {
  const { context, traces, locks } = collector;
  for (const { baselineTrace, keyState } of summarizeFile(traces, locks).acquiredOnly) {
    const isReleased = fileWithPattern(context.crossFile?.released, keyState.pattern) !== null;
    const isTimed =
      keyState.expiry !== null &&
      keyState.expiry !== keyState.acquire &&
      (hasLockKey(keyState) || isOwnSetNx(keyState));
    const key = collector.contextFor(baselineTrace, keyState);
    if (hasLockKey(keyState) && !keyState.acquire.library && creationKind(keyState) === 'acquire')
      checkContendedAcquire(asTentativeLock(key, collector));
    if (!isReleased && !isCalledLock(keyState) && !isTimed) continue;
    collector.addLock({ ...key, uses: [] });
    checkExpiry(key);
    if (isReleased) checkUniqueToken(key);
  }
}

/** The keys that are set on some ways. */
function* keysOn(traces: Iterable<Trace>, collector: FindingCollector): Generator<KeyContext> {
  for (const trace of traces)
    for (const keyState of keysSetIn(trace))
      if (!isIgnored(keyState.key, collector.context.names.ignoreKeys))
        yield collector.contextFor(trace, keyState);
}

const keysSetIn = ({ commands }: Trace): ReadonlySet<KeyState> => new Set(commands.flatMap(keysSetBy));

/** What a script writes beside the key that it takes or checks is no lock: a result, or the counter of its fencing tokens. */
function keysSetBy({ effects }: Command): KeyState[] {
  const read = effects.filter(({ kind }) => kind === 'read').map(({ key }) => key.id);
  const isWritten = ({ kind, key }: Effect): boolean =>
    (kind === 'increment' || kind === 'write') && (read.length === 0 || read.includes(key.id));
  const taking = effects.filter(({ kind }) => kind === 'acquire');
  return (taking.length > 0 ? taking : effects.filter(isWritten)).flatMap(({ keyState }) => keyState ?? []);
}

const withContendedRun = (key: KeyContext): LockContext => ({ ...key, contended: runContended(key) });

/** A key that is listed as a lock only if something is wrong with it. */
const asTentativeLock = (key: KeyContext, collector: FindingCollector): LockContext => ({
  ...withContendedRun(key),
  report: (finding) => {
    // Nobody asks whether an account was locked out already.
    if (finding.defect === 'uncheckedAcquire') return;
    collector.addLock({ ...key, uses: [] });
    key.report(finding);
  },
});

const changesKey = (use: KeyUse): boolean => hasEffect(use, 'delete', 'extend', 'miss', 'missingMethod');

/** The same for two ways that show the same of a key. */
function callSiteSignature({ baselineTrace, keyState, uses }: KeyContext): string {
  const sites = [keyState.acquire, ...uses.map(({ command }) => command)]
    .flatMap((command) => [command.site, localSite(command), blameSite(command, keyState.key)])
    .map(({ range }) => range[0]);
  // Each caller of a release may drop its answer.
  const callers = uses.flatMap(({ command }) =>
    comparesToken(command) ? (command.activation.site?.range[0] ?? []) : [],
  );
  // `code ?? '1'` is a token on one way and none on the other.
  return [
    ...new Set([...sites, ...callers]),
    keyState.value.kind,
    !keyState.expiry && !baselineTrace.plan.branchOverrides,
  ].join();
}
