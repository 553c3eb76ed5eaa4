/** The kinds of lock defect that the checkers report. */
import type { Node } from '../syntax.js';
import type { Obligation } from './obligations.js';

type Trait =
  /** A release cannot tell A's lock from B's, or is not sent. */
  | 'token'
  /** The defect lies in the command itself, so it does not depend on the caller. */
  | 'ofCommand'
  /** It is about the code around the commands, and most correct locks have it. */
  | 'ofSection'
  /** The code may show that its author has decided on it. The finding is then only likely, which leaves it to `strict`. */
  | 'mayBeDeliberate'
  /** The lock still has one holder at a time. */
  | 'keepsExclusion'
  /** The fix of another defect may uncover it, or it depends on which paths were explored. It fails no fix. */
  | 'followUp';

interface DefectSpec {
  /** Null for a defect that leaves all five obligations intact, such as a stale read. */
  readonly refutes: Obligation | null;
  readonly traits: readonly Trait[];
}

/** Named as the messages of the rules are. */
const DEFECTS = {
  abandonedWait: { refutes: 'exits', traits: ['keepsExclusion', 'followUp'] },
  blindDelete: { refutes: 'sparesSuccessor', traits: ['ofCommand'] },
  blindRenew: { refutes: 'sparesSuccessor', traits: ['ofCommand'] },
  businessValue: { refutes: 'sparesSuccessor', traits: ['token'] },
  cancellableRelease: { refutes: null, traits: ['followUp'] },
  cannotFail: { refutes: 'excludes', traits: [] },
  checkThenSet: { refutes: 'excludes', traits: [] },
  clearedExpiry: { refutes: 'ends', traits: [] },
  compareInClient: { refutes: 'sparesSuccessor', traits: ['ofCommand'] },
  compareThenRenew: { refutes: 'sparesSuccessor', traits: ['ofCommand'] },
  deafLoop: { refutes: null, traits: ['keepsExclusion', 'followUp'] },
  deleteAfterLost: { refutes: 'sparesSuccessor', traits: [] },
  deposedLeaderWorks: { refutes: 'excludes', traits: [] },
  droppedRenewal: { refutes: null, traits: ['followUp'] },
  endlessRenewal: { refutes: 'ends', traits: [] },
  errorCountsAsAcquired: { refutes: null, traits: ['ofSection', 'followUp'] },
  exitsLocked: { refutes: 'exits', traits: ['keepsExclusion', 'followUp'] },
  failedRelease: { refutes: 'releases', traits: ['keepsExclusion'] },
  failingRelease: { refutes: null, traits: ['ofSection', 'keepsExclusion', 'followUp'] },
  fixedValue: { refutes: 'sparesSuccessor', traits: ['token'] },
  floatingRelease: { refutes: null, traits: ['keepsExclusion', 'followUp'] },
  followerWorks: { refutes: 'excludes', traits: [] },
  handWritten: { refutes: null, traits: ['followUp'] },
  invertedCheck: { refutes: 'excludes', traits: [] },
  invertedReply: { refutes: 'excludes', traits: [] },
  leavesLocked: { refutes: 'exits', traits: ['keepsExclusion', 'followUp'] },
  lockOrder: { refutes: null, traits: ['followUp'] },
  loggedToken: { refutes: null, traits: ['keepsExclusion', 'followUp'] },
  lostHoldWorks: { refutes: 'excludes', traits: [] },
  lostRelease: { refutes: 'releases', traits: ['token'] },
  missingExpiry: { refutes: 'ends', traits: [] },
  missingMethod: { refutes: 'releases', traits: [] },
  nestedAcquire: { refutes: null, traits: [] },
  neverReleased: { refutes: 'exits', traits: ['keepsExclusion', 'followUp'] },
  neverSent: { refutes: 'releases', traits: [] },
  nonAtomicExpiry: { refutes: 'ends', traits: [] },
  otherKeyReleased: { refutes: 'releases', traits: ['keepsExclusion', 'followUp'] },
  otherValueCompared: { refutes: 'releases', traits: ['keepsExclusion'] },
  outdatedLock: { refutes: 'releases', traits: [] },
  privateKey: { refutes: 'excludes', traits: ['followUp'] },
  purgedLock: { refutes: 'excludes', traits: ['followUp'] },
  refusedTtl: { refutes: 'ends', traits: ['followUp'] },
  rejectingRelease: { refutes: null, traits: ['ofSection', 'followUp'] },
  releaseBeforeCommit: { refutes: null, traits: ['followUp'] },
  releaseByNonHolder: { refutes: 'sparesSuccessor', traits: [] },
  releasedOnTimeout: { refutes: 'excludes', traits: ['mayBeDeliberate', 'followUp'] },
  releasedTwice: { refutes: 'sparesSuccessor', traits: [] },
  releaseOfNothing: { refutes: null, traits: [] },
  releaseWithoutAcquire: { refutes: 'sparesSuccessor', traits: [] },
  retakenKey: { refutes: 'excludes', traits: ['followUp'] },
  returnedWork: { refutes: 'excludes', traits: ['followUp'] },
  setWithoutNx: { refutes: 'excludes', traits: [] },
  sharedSlot: { refutes: 'sparesSuccessor', traits: ['token'] },
  sharedToken: { refutes: 'sparesSuccessor', traits: ['token'] },
  sharedWatch: { refutes: 'sparesSuccessor', traits: [] },
  staleRead: { refutes: null, traits: ['followUp'] },
  swallowedLoss: { refutes: null, traits: [] },
  throwsLocked: { refutes: 'exits', traits: ['keepsExclusion', 'followUp'] },
  timestampTtl: { refutes: 'ends', traits: ['keepsExclusion', 'followUp'] },
  unawaitedWork: { refutes: 'excludes', traits: [] },
  uncheckedAcquire: { refutes: 'excludes', traits: ['mayBeDeliberate'] },
  uncheckedRelease: { refutes: null, traits: ['ofCommand', 'keepsExclusion', 'followUp'] },
  unguardedScript: { refutes: 'sparesSuccessor', traits: [] },
  unguardedWrite: { refutes: null, traits: ['ofSection', 'keepsExclusion', 'followUp'] },
  unrenewedLease: { refutes: null, traits: ['ofSection', 'keepsExclusion', 'followUp'] },
  waitExceedsTtl: { refutes: null, traits: ['followUp'] },
  weakToken: { refutes: 'sparesSuccessor', traits: ['token'] },
  workOutsideLock: { refutes: 'excludes', traits: [] },
  wrongUnit: { refutes: null, traits: ['keepsExclusion', 'followUp'] },
} as const satisfies Record<string, DefectSpec>;

export type Defect = keyof typeof DEFECTS;

type DefectWith<T extends Trait> = {
  [D in Defect]: T extends (typeof DEFECTS)[D]['traits'][number] ? D : never;
}[Defect];

const SPECS = new Map<string, DefectSpec>(Object.entries(DEFECTS));

/** False for a message that only a rule reports. */
export const hasTrait = (messageId: string, trait: Trait): boolean =>
  !!SPECS.get(messageId)?.traits.includes(trait);

export const defectsWith = <T extends Trait>(trait: T): DefectWith<T>[] =>
  [...SPECS.keys()].filter((defect): defect is DefectWith<T> => hasTrait(defect, trait));

/** The messages that a rule reports from the syntax, without a run, and that refute an obligation. */
const REFUTED_BY_RULE = new Map<string, Obligation>([
  ['builtKey', 'sparesSuccessor'],
  ['earlyRelease', 'excludes'],
  ['missingArgument', 'releases'],
  ['otherScriptKeys', 'releases'],
  ['syntax', 'releases'],
  ['undefinedVariable', 'releases'],
]);

/** Undefined for a finding about the work under a lock, such as a stale read. */
export const obligationRefutedBy = (messageId: string): Obligation | undefined =>
  SPECS.get(messageId)?.refutes ?? REFUTED_BY_RULE.get(messageId);

export const TOKEN_DEFECTS = defectsWith('token');

export const isTokenDefect = (messageId: string): boolean => hasTrait(messageId, 'token');

/** What an ordering defect's message and race refer to. All nodes are in the analysed file. */
export interface DefectDetails {
  /** The calls through which this request acquires and releases the lock. */
  readonly acquire: Node;
  readonly release: Node | null;
  /** The other event in the wrong order, such as the write, the commit or the opposite acquire. */
  readonly counterpart?: Node;
  /** For a leak, true if the TTL cannot be meant to delay the retry. */
  readonly isUnintended?: boolean;
  /** For a private key, true if the requests of one process share it. */
  readonly isOfProcess?: boolean;
  /** True if a later request of a hold has the defect. */
  readonly isLater?: boolean;
  /** Why a release leaves its key. */
  readonly fault?: ReleaseFault;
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

export interface ReleaseFault {
  readonly kind:
    | 'deletesNothing'
    | 'getsOtherKey'
    | 'getsOtherValue'
    | 'getsTokenAsKey'
    | 'namesOtherKey'
    | 'sharesKeyVariable'
    | 'skipsDelete';
  /** For `namesOtherKey`, the script's command that does so. */
  readonly code?: string;
}
