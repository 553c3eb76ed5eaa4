/** A file's locks and unpaired commands as plain data, to be paired with those of other files. */
import { isForcedName, isRemovalName } from 'lockproof-engine/vocabulary';
import type { CommandGroup, GroupedCommand } from '../project/pairing.js';
import type { Range } from '../types.js';
import type { Act, Locks } from './index.js';

/** @param reports the reported ranges of the file */
export function groupCommands({ locks, halves }: Locks, reports: readonly Range[] = []): CommandGroup[] {
  const describe = (role: GroupedCommand['role'], act: Act, ttlMs: number | null = null): GroupedCommand => {
    const { call, key, compares, names, words } = act;
    const isUnsafe = reports.some(([start, end]) => start < call.range[1] && call.range[0] < end);
    return { role, range: call.range, key, ttlMs, isUnsafe, compares, names, words };
  };
  const unpaired = (role: GroupedCommand['role'], act: Act, ttlMs?: number): CommandGroup => ({
    isLock: false,
    pattern: act.pattern,
    acts: [describe(role, act, ttlMs)],
  });
  return [
    ...locks.map(({ acquire, releases, renewals, ttl }) => ({
      isLock: true,
      pattern: (acquire ?? releases[0] ?? renewals[0])?.pattern ?? null,
      acts: [
        ...(acquire ? [describe('acquire', acquire, ttl?.ms)] : []),
        ...releases.map((release) => describe('release', release)),
        ...renewals.map((renewal) => describe('renewal', renewal)),
      ],
    })),
    ...halves.taken.map(({ act, ttl }) => unpaired('acquire', act, ttl?.ms)),
    ...halves.ended.filter(isOrdinaryRelease).map((act) => unpaired('release', act)),
  ];
}

/** False for a forced release, and for the removal of a record together with its lock. */
function isOrdinaryRelease({ command, names }: Act): boolean {
  const removesRecord = (command?.keys.length ?? 0) > 1 && names.some(isRemovalName);
  return !names.some(isForcedName) && !removesRecord;
}
