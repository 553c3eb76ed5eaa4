/** A file's locks and unpaired commands as plain data, to be paired with those of other files. */
import {
  comparesToken,
  followsOwnerComparison,
  isDeliberateRelease,
  isHold,
  tokenOf,
} from 'lockproof-engine';
import type { CommandGroup, GroupedCommand } from './pairing.ts';
import type { FileLock, LockCall, Locks } from './index.ts';

type Life = Pick<FileLock, 'isKept' | 'lifetime'>;

export function groupCommands({ locks, undecided, unpaired, analysis }: Locks): CommandGroup[] {
  const describe = (role: GroupedCommand['role'], { compares, names, words }: LockCall): GroupedCommand => ({
    role,
    compares,
    names,
    words,
  });
  const unpairedGroup = ({ pattern }: LockCall, act: GroupedCommand): CommandGroup => ({
    isLock: false,
    pattern,
    acts: [act],
  });
  const describeAcquire = (call: LockCall, life: Life, isOfHold: boolean): GroupedCommand => ({
    ...describe('acquire', call),
    ...describeLife(life),
    ...(isOfHold && { isOfHold }),
  });
  const holds = unpaired.acquires.filter(
    ({ keyState, baselineTrace, isKept }) =>
      !baselineTrace.context.hasThreads && (isHold(keyState) || (isKept && tokenOf(keyState).isUnique)),
  );
  // This file has seen both halves of an idempotency key, so the names in another file cannot make that a lock.
  const claims = undecided.flatMap(({ evidence: [reason], acquire }) =>
    reason?.name === 'replacedByResult' ? [acquire?.pattern] : [],
  );
  return [
    ...locks.map(({ acquire, releases, renewals, ...life }) => ({
      isLock: true,
      pattern: (acquire ?? releases[0] ?? renewals[0])?.pattern ?? null,
      acts: [
        ...(acquire
          ? [describeAcquire(acquire, life, life.isKept || (releases.length === 0 && storesOwner(life)))]
          : []),
        ...releases.map((release) => ({
          ...describe('release', release),
          ...(!acquire && comparesOwner(life) && { isOfHold: true }),
        })),
        ...renewals.map((renewal) => describe('renewal', renewal)),
      ],
    })),
    ...unpaired.acquires.map(({ lockCall, ...life }) => {
      const isOfHold = holds.some(({ keyState }) => keyState.acquire.callStack.includes(lockCall.call));
      return unpairedGroup(lockCall, describeAcquire(lockCall, life, isOfHold));
    }),
    ...unpaired.deletes
      .filter(({ lockCall }) => !claims.includes(lockCall.pattern))
      .filter(({ command, trace }) => !isDeliberateRelease(command, trace, analysis.traces))
      .map(({ lockCall, command, effect, trace }) => {
        const isOfHold = comparesToken(command) || followsOwnerComparison(command, effect.key, trace);
        return unpairedGroup(lockCall, { ...describe('release', lockCall), ...(isOfHold && { isOfHold }) });
      }),
  ];
}

const describeLife = ({ lifetime, isKept }: Life): Pick<GroupedCommand, 'keptAs'> =>
  isKept ? { keptAs: 'hold' } : lifetime === 'leadership' ? { keptAs: lifetime } : {};

type Runs = Pick<FileLock, 'commands' | 'evidence'>;

/** A half that is a lock by itself may still belong to a hold. */
const storesOwner = ({ commands, evidence }: Runs): boolean =>
  evidence.some(({ name }) => name === 'namedWithoutRelease') &&
  commands.some(({ effect }) => effect.keyState && isHold(effect.keyState));

const comparesOwner = ({ commands, evidence }: Runs): boolean =>
  evidence[0]?.name === 'ownerCompared' && commands.every(({ trace }) => !trace.context.hasThreads);
