/** The kinds of lock defect that the checkers report. */
import type { Node } from '../syntax.js';

/** Named as the messages of the rules are. */
export type Defect =
  | 'blindDelete'
  | 'blindRenew'
  | 'businessValue'
  | 'cancellableRelease'
  | 'cannotFail'
  | 'checkThenSet'
  | 'compareInClient'
  | 'compareThenRenew'
  | 'deafLoop'
  | 'deleteAfterLost'
  | 'droppedRenewal'
  | 'endlessRenewal'
  | 'exitsLocked'
  | 'fixedValue'
  | 'floatingRelease'
  | 'handWritten'
  | 'invertedReply'
  | 'leavesLocked'
  | 'lockOrder'
  | 'loggedToken'
  | 'lostRelease'
  | 'missingExpiry'
  | 'missingMethod'
  | 'nestedAcquire'
  | 'neverReleased'
  | 'neverSent'
  | 'nonAtomicExpiry'
  | 'outdatedLock'
  | 'privateKey'
  | 'rejectingRelease'
  | 'releaseBeforeCommit'
  | 'releaseByNonHolder'
  | 'releasedTwice'
  | 'releaseOfNothing'
  | 'releaseWithoutAcquire'
  | 'setWithoutNx'
  | 'sharedSlot'
  | 'sharedToken'
  | 'sharedWatch'
  | 'staleRead'
  | 'swallowedLoss'
  | 'throwsLocked'
  | 'unawaitedWork'
  | 'uncheckedAcquire'
  | 'uncheckedRelease'
  | 'unguardedScript'
  | 'unguardedWrite'
  | 'unrenewedLease'
  | 'waitExceedsTtl'
  | 'weakToken'
  | 'wrongUnit';

/** The defects with which a release cannot tell A's lock from B's, or is not sent. */
export const TOKEN_DEFECTS = [
  'businessValue',
  'fixedValue',
  'lostRelease',
  'sharedSlot',
  'sharedToken',
  'weakToken',
] as const satisfies readonly Defect[];

export const isTokenDefect = (defect: string): boolean =>
  (TOKEN_DEFECTS as readonly string[]).includes(defect);

/** What an ordering defect's message and race refer to. All nodes are in the analysed file. */
export interface DefectDetails {
  /** The calls through which this request acquires and releases the lock. */
  readonly acquire: Node;
  readonly release: Node | null;
  /** The other event in the wrong order, such as the write, the commit or the opposite acquire. */
  readonly counterpart?: Node;
  /** The duration of a wait. */
  readonly ms?: number;
  readonly ttlMs?: number;
  /** How the lock reads a TTL in the wrong unit: 1000 for seconds, 1 for milliseconds. */
  readonly msPerUnit?: number;
  /** The unit that was meant, in the same terms. */
  readonly meantMsPerUnit?: number;
}
