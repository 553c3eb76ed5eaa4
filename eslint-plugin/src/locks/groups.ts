/** A file's locks and unpaired commands as plain data, to be paired with those of other files. */
import { comparesToken, isDeliberateRelease, isHold, isOwnerCheck, tokenOf } from 'lockproof-engine';
import type { CommandGroup, GroupedCommand } from './pairing.js';
import type { Range } from '../support/types.js';
import type { FileLock, LockCall, Locks } from './index.js';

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
    more: Pick<GroupedCommand, 'isOfHold' | 'keptAs'>,
    ttlMs?: number,
  ): CommandGroup => ({
    isLock: false,
    pattern: lockCall.pattern,
    acts: [{ ...describe(role, lockCall, ttlMs), ...more }],
  });
  const holds = analysis.summary.acquiredOnly.filter(
    ({ keyState, baselineTrace, isKept }) =>
      !baselineTrace.context.hasThreads && (isHold(keyState) || (isKept && tokenOf(keyState).isUnique)),
  );
  return [
    ...locks.map(({ acquire, releases, renewals, ttl, ...life }) => ({
      isLock: true,
      pattern: (acquire ?? releases[0] ?? renewals[0])?.pattern ?? null,
      acts: [
        ...(acquire
          ? [
              {
                ...describe('acquire', acquire, ttl?.ms),
                ...describeLife(life),
                ...(life.isKept && { isOfHold: true }),
              },
            ]
          : []),
        ...releases.map((release) => describe('release', release)),
        ...renewals.map((renewal) => describe('renewal', renewal)),
      ],
    })),
    ...unpaired.acquires.map(({ lockCall, ttl, ...life }) =>
      describeUnpaired(
        'acquire',
        lockCall,
        {
          ...describeLife(life),
          ...(holds.some(({ keyState }) => keyState.acquire.callStack.includes(lockCall.call)) && {
            isOfHold: true,
          }),
        },
        ttl?.ms,
      ),
    ),
    ...unpaired.deletes
      .filter(({ command, trace }) => !isDeliberateRelease(command, trace, analysis.traces))
      .map(({ lockCall, command, effect, trace }) =>
        describeUnpaired(
          'release',
          lockCall,
          comparesToken(command) || trace.commands.some((read) => isOwnerCheck(read, effect.key))
            ? { isOfHold: true }
            : {},
        ),
      ),
  ];
}

const describeLife = ({
  lifetime,
  isKept,
}: Pick<FileLock, 'isKept' | 'lifetime'>): Pick<GroupedCommand, 'keptAs'> =>
  isKept ? { keptAs: 'hold' } : lifetime === 'leadership' ? { keptAs: lifetime } : {};
