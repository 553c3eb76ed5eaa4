/**
 * Checks whether a lock protects its work. Each checker is a condition on the order of one trace's events. The work differs
 * between the callers of a wrapper, so these checkers see every path, not one per lock.
 */
import { isDeclaredNoLock, isLock, type ClassifiedKey } from '../classify/index.ts';
import { isOtherWriteOfScript } from '../classify/script-writes.ts';
import { localSite } from '../explore/sites.ts';
import { keyOnPath } from '../lock/key-on-path.ts';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.ts';
import { sharedPattern } from '../models/redis/keys.ts';
import { isAcquiredElsewhere, type KeyState } from '../models/redis/server.ts';
import type { KeyContext } from './context.ts';
import { checkMissingTtl } from './ends/missing-ttl.ts';
import { checkRefusedTtl } from './ends/refused-ttl.ts';
import { checkTimestampTtl } from './ends/timestamp-ttl.ts';
import { checkTtlUnit } from './ends/ttl-unit.ts';
import { checkPrivateKey } from './excludes/private-key.ts';
import { checkPurge } from './excludes/purge.ts';
import { checkUnawaitedWork } from './excludes/unawaited-work.ts';
import { checkAbandonedWait } from './exits/abandoned-wait.ts';
import { checkProcessExits } from './exits/lock-leak.ts';
import { checkNeverReleased } from './exits/never-released.ts';
import { checkLockOrder } from './protection/lock-order.ts';
import { checkLongWait } from './protection/long-wait.ts';
import { checkNestedAcquire } from './protection/nested-acquire.ts';
import { checkReleaseBeforeCommit } from './protection/release-before-commit.ts';
import { checkStaleRead } from './protection/stale-read.ts';
import { checkFloatingRelease } from './releases/floating-release.ts';
import { checkUnawaitedUsing } from './releases/unawaited-using.ts';
import { exploreErrorHandlers } from './section/failing-work.ts';
import { openSection } from './section/section.ts';

const FOR_ANY_LOCK = [
  checkPrivateKey,
  checkReleaseBeforeCommit,
  checkStaleRead,
  checkUnawaitedUsing,
  checkUnawaitedWork,
];

/** These need to know how the lock refuses, expires and fails, which an unreadable wrapper hides. */
const FOR_READABLE_LOCK = [
  checkAbandonedWait,
  checkFloatingRelease,
  checkLongWait,
  checkMissingTtl,
  checkPurge,
  checkRefusedTtl,
  checkTimestampTtl,
  checkTtlUnit,
];

/** @param unreleased the keys that would be locks if they had a release */
export function checkOrdering(paths: readonly KeyContext[], unreleased: readonly KeyContext[]): void {
  const sections = paths.filter(({ keyState }) => !isAcquiredElsewhere(keyState)).map(openSection);
  const readable = sections.filter(({ keyState }) => keyState.acquire.library !== OPAQUE_WRAPPER);
  for (const check of FOR_ANY_LOCK) sections.forEach(check);
  for (const check of FOR_READABLE_LOCK) readable.forEach(check);
  const withFailures = [...readable, ...exploreErrorHandlers(readable)];
  withFailures.forEach(checkNestedAcquire);
  checkNeverReleased([...withFailures, ...unreleased.map(openSection)]);
  checkProcessExits(withFailures);
  checkLockOrder(sections);
}

/** The keys that are taken through a helper, and have no release. Each is confirmed in case a checker shows that it needs one. */
export function findUnreleasedKeys(keys: readonly ClassifiedKey[]): ClassifiedKey[] {
  return keys
    .filter((key) => !isLock(key) && key.keyState.acquire.callStack.length > 1)
    .filter(({ evidence: [first] }) => first?.name === 'noReleaseFound' || first?.name === 'leftToExpire')
    .map((key) => ({
      ...key,
      verdict: 'confirmed',
      evidence: [{ name: 'conditionalAcquire', site: localSite(key.keyState.acquire) }],
    }));
}

/** The classifier skips a path that repeats a lock's call sites. Such a path shares that lock's verdict. */
export function findOtherPaths(keys: readonly ClassifiedKey[]): ClassifiedKey[] {
  const locks = keys.filter((key) => isLock(key) && !isAcquiredElsewhere(key.keyState));
  const classified = new Set(keys.map(({ keyState }) => keyState));
  const idOf = ({ acquire, pattern }: KeyState): string =>
    `${acquire.site.range[0]} ${sharedPattern(pattern) ?? pattern}`;
  const byKey = new Map(locks.map((lock) => [idOf(lock.keyState), lock]));
  const bySite = new Map(locks.map((lock) => [lock.keyState.acquire.site, lock]));
  const traces = locks[0]?.traces ?? [];
  return traces.flatMap((trace) =>
    trace.server.acquired.flatMap((keyState) => {
      // A key that stays set may be a marker that shares the lock's helper, unless the path never ends or a `using` fails.
      const { isStuck, unawaitedResources } = trace.run;
      const isLockLike =
        !trace.server.keyStates.includes(keyState) || isStuck || unawaitedResources.length > 0;
      const lock = byKey.get(idOf(keyState)) ?? (isLockLike ? bySite.get(keyState.acquire.site) : undefined);
      if (!lock || classified.has(keyState) || isDeclaredNoLock(keyState, trace)) return [];
      const path = keyOnPath(trace, keyState, traces);
      return isOtherWriteOfScript(path) ? [] : { ...lock, ...path };
    }),
  );
}
