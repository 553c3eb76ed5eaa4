/** A file's locks and unpaired commands as plain data, to be paired with those of other files. */
import { isDeliberateRelease, isHold, isOwnerCheck } from 'lockproof-engine';
import type { CommandGroup, GroupedCommand } from './pairing.js';
import type { Range } from '../support/types.js';
import type { LockCall, Locks } from './index.js';

/** @param reports the reported ranges of the file */
export function groupCommands(
  { locks, unpaired, analysis }: Locks,
  reports: readonly Range[] = [],
): CommandGroup[] {
  const describe = (
    role: GroupedCommand['role'],
    lockCall: LockCall,
    ttlMs: number | null = null,
  ): GroupedCommand => {
    const { call, key, compares, names, words } = lockCall;
    const isUnsafe = reports.some(([start, end]) => start < call.range[1] && call.range[0] < end);
    return { role, range: call.range, key, ttlMs, isUnsafe, compares, names, words };
  };
  const describeUnpaired = (
    role: GroupedCommand['role'],
    lockCall: LockCall,
    isOfHold: boolean,
    ttlMs?: number,
  ): CommandGroup => ({
    isLock: false,
    pattern: lockCall.pattern,
    acts: [{ ...describe(role, lockCall, ttlMs), ...(isOfHold && { isOfHold }) }],
  });
  const holds = analysis.summary.acquiredOnly.filter(
    ({ keyState, baselineTrace }) => !baselineTrace.context.hasThreads && isHold(keyState),
  );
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
    ...unpaired.acquires.map(({ lockCall, ttl }) =>
      describeUnpaired(
        'acquire',
        lockCall,
        holds.some(({ keyState }) => keyState.acquire.callStack.includes(lockCall.call)),
        ttl?.ms,
      ),
    ),
    ...unpaired.deletes
      .filter(({ command, trace }) => !isDeliberateRelease(command, trace, analysis.traces))
      .map(({ lockCall, effect, trace }) =>
        describeUnpaired(
          'release',
          lockCall,
          trace.commands.some((read) => isOwnerCheck(read, effect.key)),
        ),
      ),
  ];
}
