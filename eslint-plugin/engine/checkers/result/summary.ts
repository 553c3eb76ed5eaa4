/** Turns classified keys into the records of an analysis result. */
import { isExcluded, isLock, sitesOf, type ClassifiedKey } from '../../classify/index.ts';
import { creationKind } from '../../explore/commands.ts';
import { blameSite, localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import { distinct } from '../../groups.ts';
import { mutationsOf } from '../../lock/key-on-path.ts';
import { hasEffect } from '../../lock/uses.ts';
import { isSpecificPattern } from '../../models/redis/keys.ts';
import { timeToLive } from '../ends/time-to-live.ts';
import type { LifeOf } from '../lifetime/index.ts';
import type { AnalysisResult, FileSummary, LockOnPath } from './findings.ts';

export function describeLocks(keys: readonly ClassifiedKey[], lifeOf: LifeOf): LockOnPath[] {
  const renewed = new Set(keys.filter(isRenewed).map(({ keyState }) => keyState.acquire.site));
  return keys.map(({ verdict, ...key }) => ({
    ...key,
    ...lifeOf(key),
    confidence: verdict === 'notALock' ? 'undecided' : verdict,
    ttl: timeToLive(key.baselineTrace, key.keyState),
    renewed: renewed.has(key.keyState.acquire.site),
  }));
}

const isRenewed = (key: ClassifiedKey): boolean =>
  key.keyState.renews || mutationsOf(key).some((use) => hasEffect(use, 'extend'));

/** Lists each call once, under the first verdict that it got, unless it belongs to a lock. */
export function describeOtherKeys(
  keys: readonly ClassifiedKey[],
  lifeOf: LifeOf,
): Pick<AnalysisResult, 'undecided' | 'undecidedCalls' | 'rejected'> {
  const lockSites = sitesOf(keys.filter(isLock), localSite);
  const unlisted = keys.filter(({ keyState }) => !lockSites.has(localSite(keyState.acquire)));
  // A forced delete says nothing about the key's acquire, so any other verdict goes first.
  const others = uniqueBySite([
    ...unlisted.filter(({ evidence }) => evidence[0]?.name !== 'deliberateRelease'),
    ...unlisted,
  ]);
  const undecided = others.filter(({ verdict }) => verdict === 'undecided');
  const rejected = others
    .filter(({ verdict }) => verdict === 'notALock')
    .map(({ keyState, evidence }) => ({ keyState, evidence }));
  const undecidedCalls = unlisted
    .filter(({ verdict }) => verdict === 'undecided')
    .flatMap(({ keyState }) => keyState.acquire.callStack);
  return { undecided: describeLocks(undecided, lifeOf), undecidedCalls, rejected };
}

/** Collects the keys that this file only acquires or only deletes. Together with another file they may form a lock. */
export function summarizeFile(
  traces: readonly Trace[],
  keys: readonly ClassifiedKey[],
  lifeOf: LifeOf,
): FileSummary {
  const decided = keys.filter((key) => isLock(key) || isExcluded(key));
  const settled = sitesOf(decided, ({ site }) => site);
  const acquired = keys.filter(
    ({ keyState, verdict }) =>
      !settled.has(keyState.acquire.site) &&
      (creationKind(keyState) === 'acquire' ||
        (creationKind(keyState) === 'increment' && verdict === 'undecided')),
  );
  const deleted = traces
    .flatMap(({ commands }) => commands)
    .filter(
      ({ site, effects }) =>
        !settled.has(site) && effects.some(({ kind, keyState }) => kind === 'miss' && !keyState),
    );
  return {
    acquiredOnly: describeLocks(
      uniqueBySite(acquired).map((key) => ({ ...key, uses: [] })),
      lifeOf,
    ),
    deletedOnly: [...new Map(deleted.map((command) => [command.site, command])).values()],
  };
}

const uniqueBySite = (keys: readonly ClassifiedKey[]): ClassifiedKey[] =>
  distinct(keys, ({ keyState: { acquire, key, pattern } }) => {
    // The callers of another file's helper each name their own key.
    const isOfCaller = localSite(acquire) !== acquire.site && isSpecificPattern(pattern);
    return isOfCaller ? localSite(acquire) : blameSite(acquire, key);
  });
