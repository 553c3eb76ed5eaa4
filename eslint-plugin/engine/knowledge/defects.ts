/** The kinds of lock defect that the checkers report. */
import type { Node } from '../syntax.js';

type Trait =
  /** A release cannot tell A's lock from B's, or is not sent. */
  | 'token'
  /** The defect lies in the command itself, so it does not depend on the caller. */
  | 'ofCommand'
  /** It is about the code around the commands, and most correct locks have it. */
  | 'ofSection'
  /** The lock still has one holder at a time. */
  | 'keepsExclusion'
  /** The fix of another defect may uncover it, or it depends on which paths were explored. It fails no fix. */
  | 'followUp';

/** Named as the messages of the rules are. */
const DEFECTS = {
  abandonedWait: ['keepsExclusion', 'followUp'],
  blindDelete: ['ofCommand'],
  blindRenew: ['ofCommand'],
  businessValue: ['token'],
  cancellableRelease: ['followUp'],
  cannotFail: [],
  checkThenSet: [],
  clearedExpiry: [],
  compareInClient: ['ofCommand'],
  compareThenRenew: ['ofCommand'],
  deafLoop: ['keepsExclusion', 'followUp'],
  deleteAfterLost: [],
  droppedRenewal: ['followUp'],
  endlessRenewal: [],
  errorCountsAsAcquired: ['ofSection', 'followUp'],
  exitsLocked: ['keepsExclusion', 'followUp'],
  failingRelease: ['ofSection', 'keepsExclusion', 'followUp'],
  fixedValue: ['token'],
  floatingRelease: ['keepsExclusion', 'followUp'],
  handWritten: ['followUp'],
  invertedCheck: [],
  invertedReply: [],
  leavesLocked: ['keepsExclusion', 'followUp'],
  lockOrder: ['followUp'],
  loggedToken: ['keepsExclusion', 'followUp'],
  lostRelease: ['token'],
  missingExpiry: [],
  missingMethod: [],
  nestedAcquire: [],
  neverReleased: ['keepsExclusion', 'followUp'],
  neverSent: [],
  nonAtomicExpiry: [],
  otherKeyReleased: ['keepsExclusion', 'followUp'],
  otherValueCompared: ['keepsExclusion'],
  outdatedLock: [],
  privateKey: ['followUp'],
  purgedLock: ['followUp'],
  refusedTtl: ['followUp'],
  rejectingRelease: ['ofSection', 'followUp'],
  releaseBeforeCommit: ['followUp'],
  releaseByNonHolder: [],
  releasedTwice: [],
  releaseOfNothing: [],
  releaseWithoutAcquire: [],
  setWithoutNx: [],
  sharedSlot: ['token'],
  sharedToken: ['token'],
  sharedWatch: [],
  staleRead: ['followUp'],
  swallowedLoss: [],
  throwsLocked: ['keepsExclusion', 'followUp'],
  timestampTtl: ['keepsExclusion', 'followUp'],
  unawaitedWork: [],
  uncheckedAcquire: [],
  uncheckedRelease: ['ofCommand', 'keepsExclusion', 'followUp'],
  unguardedScript: [],
  unguardedWrite: ['ofSection', 'keepsExclusion', 'followUp'],
  unrenewedLease: ['ofSection', 'keepsExclusion', 'followUp'],
  waitExceedsTtl: ['followUp'],
  weakToken: ['token'],
  workOutsideLock: [],
  wrongUnit: ['keepsExclusion', 'followUp'],
} as const satisfies Record<string, readonly Trait[]>;

export type Defect = keyof typeof DEFECTS;

type DefectWith<T extends Trait> = {
  [D in Defect]: T extends (typeof DEFECTS)[D][number] ? D : never;
}[Defect];

const TRAITS = new Map<string, readonly Trait[]>(Object.entries(DEFECTS));

/** False for a message that only a rule reports. */
export const hasTrait = (messageId: string, trait: Trait): boolean =>
  !!TRAITS.get(messageId)?.includes(trait);

export const defectsWith = <T extends Trait>(trait: T): DefectWith<T>[] =>
  [...TRAITS.keys()].filter((defect): defect is DefectWith<T> => hasTrait(defect, trait));

export const TOKEN_DEFECTS = defectsWith('token');

export const isTokenDefect = (messageId: string): boolean => hasTrait(messageId, 'token');

/** What an ordering defect's message and race refer to. All nodes are in the analysed file. */
export interface DefectDetails {
  /** The calls through which this request acquires and releases the lock. */
  readonly acquire: Node;
  readonly release: Node | null;
  /** The other event in the wrong order, such as the write, the commit or the opposite acquire. */
  readonly counterpart?: Node;
  /** For a leak, true if refused requests wait for the lock. */
  readonly isWaitedFor?: boolean;
  /** For a private key, true if the requests of one process share it. */
  readonly isOfProcess?: boolean;
  /** The duration of a wait. */
  readonly ms?: number;
  readonly ttlMs?: number;
  /** How the lock reads a TTL in the wrong unit: 1000 for seconds, 1 for milliseconds. */
  readonly msPerUnit?: number;
  /** The unit that was meant, in the same terms. */
  readonly meantMsPerUnit?: number;
}

/** The expressions whose values a release finds unequal, in any file. Each is null if no argument spells it out. */
export interface ComparedValues {
  readonly stored: Node | null;
  readonly compared: Node | null;
}
