/** Classifies each key on the explored paths, and runs the checkers and then the monitor on those that are locks. */
import { findOwnRuns } from './checkers/closed-functions.ts';
import type { KeyContext } from './checkers/context.ts';
import { checkOrdering, findOtherPaths, findUnreleasedKeys } from './checkers/every-path.ts';
import { checkCallerOfClosed, runCheckers } from './checkers/index.ts';
import { decideLifetimes } from './checkers/lifetime/index.ts';
import { checkOwnReleases } from './checkers/releases/own-release.ts';
import { FindingCollector, type Observer } from './checkers/result/collector.ts';
import type { AnalysisResult } from './checkers/result/findings.ts';
import { describeLocks, describeOtherKeys, summarizeFile } from './checkers/result/summary.ts';
import { checkTwoRequests } from './checkers/spares-successor/two-requests/index.ts';
import { releaseOf } from './checkers/spares-successor/two-requests/verdict.ts';
import { checkUnknownOptions } from './checkers/unknown-options.ts';
import { classifyKeys, isLock, type ClassifiedKey } from './classify/index.ts';
import type { Paths } from './explore/index.ts';
import { withLockBudget } from './explore/path.ts';
import type { AnalysisContext } from './explore/trace.ts';
import { monitorLocks } from './monitor/index.ts';

/** What the verification of a fix takes over from the original program. */
interface Assumptions extends Pick<KeyContext, 'skips'> {
  /** The patterns of keys that are locks. */
  readonly known: ReadonlySet<string>;
}

export function checkPaths(
  context: AnalysisContext,
  paths: Paths,
  { known, skips }: Assumptions,
  observer?: Observer,
): AnalysisResult {
  const keys = classifyKeys(context, paths, known);
  const lifeOf = decideLifetimes(keys);
  const collector = new FindingCollector(context.program, skips, lifeOf, observer);
  const ownRuns = findOwnRuns(keys.filter(isLock));
  for (const key of keys.filter(isLock))
    withLockBudget(context, key.keyState, () => {
      if (ownRuns.get(key)?.verdict === 'confirmed') checkCallerOfClosed(collector.contextFor(key));
      else runCheckers(collector.contextFor(key), key.evidence);
    });
  const contextFor = (key: ClassifiedKey): KeyContext => collector.contextFor(key);
  const traces = paths.single.map(({ trace }) => trace);
  const allKeys = checkOwnReleases(traces, keys, contextFor);
  const reported = checkEveryPath(keys, collector);
  const violated = monitorLocks(allKeys, collector);
  const locks = describeLocks([...allKeys.filter(isLock), ...reported, ...violated], lifeOf);
  observer?.onKeys([...allKeys, ...reported, ...violated], lifeOf);

  return {
    findings: collector.findings(locks),
    sightings: collector.sightings,
    locks,
    bases: collector.bases,
    ...describeOtherKeys(allKeys, lifeOf),
    gaps: [],
    summary: summarizeFile(traces, keys, lifeOf),
    traces,
  };
}

/** Runs the checkers that see each path of a lock. @returns the paths that have a finding and are not among `keys` */
function checkEveryPath(keys: readonly ClassifiedKey[], collector: FindingCollector): ClassifiedKey[] {
  const others = findOtherPaths(keys);
  const unreleased = findUnreleasedKeys(keys);
  const earlier = collector.sightings.length;
  const contextFor = (key: ClassifiedKey): KeyContext => collector.contextFor(key);
  for (const key of [...keys.filter(isLock), ...others]) checkUnknownOptions(contextFor(key));
  checkTwoRequests([...keys.filter(isLock), ...others.filter(releaseOf)].map(contextFor));
  checkOrdering([...keys.filter(isLock), ...others].map(contextFor), unreleased.map(contextFor));
  const reported = new Set(collector.sightings.slice(earlier).map(({ keyState }) => keyState));
  return [...others, ...unreleased].filter(({ keyState }) => reported.has(keyState));
}
