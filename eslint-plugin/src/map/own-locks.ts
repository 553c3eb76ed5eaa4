/** The locks of one file as plain data, which can be put together with that of other files. */
import { isForcedName, isRemovalName } from 'lockproof-engine/vocabulary';
import type { Act, Locks } from '../locks/index.js';
import type { Range } from '../types.js';
import type { ActGroup, FileLocks, LockAct } from './file-locks.js';

type Role = LockAct<Range>['role'];

/** @param reports where rules speak of the file */
export function ownLocks(locks: Locks, reports: readonly Range[]): FileLocks {
  const isReported = ({ call }: Act): boolean =>
    reports.some(([start, end]) => start < call.range[1] && call.range[0] < end);
  const plain = (role: Role, act: Act, ttlMs: number | null = null): LockAct<Range> => {
    const { call, key, compares, names, words } = act;
    return { role, range: call.range, key, ttlMs, isUnsafe: isReported(act), compares, names, words };
  };
  const half = (role: Role, act: Act, ttlMs?: number): ActGroup<Range> => ({
    isLock: false,
    pattern: act.pattern,
    acts: [plain(role, act, ttlMs)],
  });
  return {
    groups: [
      ...locks.locks.map(({ acquire, releases, renewals, ttl }) => ({
        isLock: true,
        pattern: (acquire ?? releases[0] ?? renewals[0])?.pattern ?? null,
        acts: [
          ...(acquire ? [plain('acquire', acquire, ttl?.ms)] : []),
          ...releases.map((release) => plain('release', release)),
          ...renewals.map((renewal) => plain('renewal', renewal)),
        ],
      })),
      ...locks.halves.taken.map(({ act, ttl }) => half('acquire', act, ttl?.ms)),
      ...locks.halves.ended.filter(endsLock).map((act) => half('release', act)),
    ],
  };
}

/** Not what an administrator takes away, and not a record that is removed together with its lock. */
export function endsLock({ command, names }: Act): boolean {
  const isRecord = (command?.keys.length ?? 0) > 1 && names.some(isRemovalName);
  return !names.some(isForcedName) && !isRecord;
}
