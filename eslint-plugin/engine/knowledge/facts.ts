/** The facts that a violation rests on. Each stands alone: a blind DEL is wrong wherever the reply of the acquire goes. */
import type { GapName } from './basis.js';
import type { Defect } from './defects.js';

/** A defect that a checker names, or the gap under which the monitor knows a broken invariant. */
export type ViolationName = Defect | GapName;

const RESTING_ON = {
  /** A request goes on although its acquire was refused. */
  refusalIgnored: [
    'cannotFail',
    'followerWorks',
    'invertedCheck',
    'refusalNotTested',
    'refusedRequestWorks',
    'releaseOfNothing',
    'releaseWithoutAcquire',
    'uncheckedAcquire',
  ],
  /** A holder goes on although a renewal or a read has told it that the key is another's. */
  lossIgnored: [
    'deleteAfterLost',
    'deposedLeaderWorks',
    'droppedRenewal',
    'lateOwnerWorks',
    'lostHoldWorks',
    'retakenKey',
    'swallowedLoss',
  ],
  /** The later request of a hold does not ask who owns the key. */
  ownerUnchecked: ['lateOwnerWorks', 'lostHoldWorks'],
  /** Nothing looks at the reply of a release. */
  releaseUnchecked: ['uncheckedRelease'],
  /** Nothing releases the lock. */
  neverReleased: [
    'abandonedWait',
    'endsHeld',
    'exitsLocked',
    'leavesLocked',
    'neverReleased',
    'throwsLocked',
  ],
  /** Nothing stops a timer. */
  timerRuns: ['deposedLeaderWorks', 'endlessRenewal'],
  /** A release is given another key or value than the acquire. */
  operandsDiffer: ['failedRelease', 'otherKeyReleased', 'otherValueCompared'],
  /** The stored value is what the run has seen being made. */
  valueKnown: ['businessValue', 'fixedValue', 'sharedToken', 'weakToken'],
  /** The request that acquires also ends the lock. A hold or a leadership would not have these defects. */
  isSection: ['businessValue', 'uncheckedRelease', 'unrenewedLease'],
  /** The release is sent before the work has ended. */
  releasedEarly: [
    'releaseBeforeCommit',
    'releasedOnTimeout',
    'returnedWork',
    'unawaitedWork',
    'workOutsideLock',
  ],
} satisfies Record<string, readonly ViolationName[]>;

export type Fact = keyof typeof RESTING_ON;

const ROWS = Object.entries(RESTING_ON) as [Fact, readonly ViolationName[]][];

export const listFactsOf = (violation: ViolationName): Fact[] =>
  ROWS.flatMap(([fact, violations]) => (violations.includes(violation) ? fact : []));
