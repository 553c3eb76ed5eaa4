/**
 * Checks whether a lock protects its work. Each checker is a condition on the order of one trace's events. The work differs
 * between the callers of a wrapper, so these checkers see every path, not one per lock.
 */
import { isAcquiredElsewhere } from '../classify/acquired-elsewhere.js';
import { isDeclaredNoLock, isLock, type ClassifiedKey } from '../classify/index.js';
import { isOtherWriteOfScript } from '../classify/script-writes.js';
import { localSite } from '../explore/sites.js';
import { keyOnPath } from '../lock/key-on-path.js';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.js';
import { sharedPattern } from '../models/redis/keys.js';
import type { KeyState } from '../models/redis/server.js';
import type { KeyContext } from './context.js';
import { checkMissingTtl } from './ends/missing-ttl.js';
import { checkRefusedTtl } from './ends/refused-ttl.js';
import { checkTimestampTtl } from './ends/timestamp-ttl.js';
import { checkTtlUnit } from './ends/ttl-unit.js';
import { checkPrivateKey } from './excludes/private-key.js';
import { checkPurge } from './excludes/purge.js';
import { checkUnawaitedWork } from './excludes/unawaited-work.js';
import { checkAbandonedWait } from './exits/abandoned-wait.js';
import { checkProcessExits } from './exits/lock-leak.js';
import { checkNeverReleased } from './exits/never-released.js';
import { checkLockOrder } from './protection/lock-order.js';
import { checkLongWait } from './protection/long-wait.js';
import { checkNestedAcquire } from './protection/nested-acquire.js';
import { checkReleaseBeforeCommit } from './protection/release-before-commit.js';
import { checkStaleRead } from './protection/stale-read.js';
import { checkFloatingRelease } from './releases/floating-release.js';
import { exploreErrorHandlers } from './section/failing-work.js';
import { openSection } from './section/section.js';

const FOR_ANY_LOCK = [checkPrivateKey, checkReleaseBeforeCommit, checkStaleRead, checkUnawaitedWork];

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
      // A key that stays set may be a marker that shares the lock's helper, unless the path never ends.
      const isLockLike = !trace.server.keyStates.includes(keyState) || trace.run.isStuck;
      const lock = byKey.get(idOf(keyState)) ?? (isLockLike ? bySite.get(keyState.acquire.site) : undefined);
      if (!lock || classified.has(keyState) || isDeclaredNoLock(keyState, trace)) return [];
      const path = keyOnPath(trace, keyState, traces);
      return isOtherWriteOfScript(path) ? [] : { ...lock, ...path };
    }),
  );
}
