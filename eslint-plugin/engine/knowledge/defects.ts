/** The kinds of lock defect that the checkers report. */
import type { Node } from '../syntax.ts';
import type { GapName } from './basis.ts';
import type { Fact } from './facts.ts';
import type { Obligation } from './obligations.ts';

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
  /** What unread code or a cut run could make untrue. It is empty only if the commands that the run has seen are wrong whatever else happens. */
  readonly facts: readonly Fact[];
  readonly traits: readonly Trait[];
}

/** Named as the messages of the rules are. */
const DEFECTS = {
  abandonedWait: { refutes: 'exits', facts: ['neverReleased'], traits: ['keepsExclusion', 'followUp'] },
  acquireWithoutToken: {
    refutes: 'sparesSuccessor',
    facts: ['valueKnown', 'runsEnded'],
    traits: ['token', 'followUp'],
  },
  blindDelete: { refutes: 'sparesSuccessor', facts: [], traits: ['ofCommand'] },
  blindRenew: { refutes: 'sparesSuccessor', facts: [], traits: ['ofCommand'] },
  businessValue: { refutes: 'sparesSuccessor', facts: ['valueKnown', 'isSection'], traits: ['token'] },
  cancellableRelease: { refutes: null, facts: [], traits: ['followUp'] },
  cannotFail: { refutes: 'excludes', facts: ['optionsRead', 'refusalIgnored'], traits: [] },
  checkThenSet: { refutes: 'excludes', facts: ['optionsRead'], traits: [] },
  clearedExpiry: { refutes: 'ends', facts: [], traits: [] },
  compareInClient: { refutes: 'sparesSuccessor', facts: [], traits: ['ofCommand'] },
  compareThenRenew: { refutes: 'sparesSuccessor', facts: [], traits: ['ofCommand'] },
  deafLoop: { refutes: null, facts: ['runsEnded'], traits: ['keepsExclusion', 'followUp'] },
  deleteAfterLost: { refutes: 'sparesSuccessor', facts: ['lossIgnored'], traits: [] },
  deposedLeaderWorks: { refutes: 'excludes', facts: ['lossIgnored', 'timerRuns'], traits: [] },
  droppedRenewal: { refutes: null, facts: ['lossIgnored'], traits: ['followUp'] },
  endlessRenewal: { refutes: 'ends', facts: ['timerRuns'], traits: [] },
  errorCountsAsAcquired: { refutes: null, facts: ['runsEnded'], traits: ['ofSection', 'followUp'] },
  exitsLocked: { refutes: 'exits', facts: ['neverReleased'], traits: ['keepsExclusion', 'followUp'] },
  failedRelease: { refutes: 'releases', facts: ['operandsDiffer'], traits: ['keepsExclusion'] },
  failingRelease: { refutes: null, facts: [], traits: ['ofSection', 'keepsExclusion', 'followUp'] },
  fixedValue: { refutes: 'sparesSuccessor', facts: ['valueKnown'], traits: ['token'] },
  floatingRelease: { refutes: null, facts: [], traits: ['keepsExclusion', 'followUp'] },
  followerWorks: { refutes: 'excludes', facts: ['optionsRead', 'refusalIgnored'], traits: [] },
  handWritten: { refutes: null, facts: [], traits: ['followUp'] },
  invertedCheck: { refutes: 'excludes', facts: ['optionsRead', 'refusalIgnored'], traits: [] },
  invertedReply: { refutes: 'excludes', facts: ['runsEnded'], traits: [] },
  leavesLocked: { refutes: 'exits', facts: ['neverReleased'], traits: ['keepsExclusion', 'followUp'] },
  lockOrder: { refutes: null, facts: [], traits: ['followUp'] },
  loggedToken: { refutes: null, facts: [], traits: ['keepsExclusion', 'followUp'] },
  lostHoldWorks: { refutes: 'excludes', facts: ['lossIgnored', 'ownerUnchecked'], traits: [] },
  lostRelease: { refutes: 'releases', facts: [], traits: ['token'] },
  missingExpiry: { refutes: 'ends', facts: ['optionsRead'], traits: [] },
  missingMethod: { refutes: 'releases', facts: [], traits: [] },
  missingTtl: { refutes: 'ends', facts: [], traits: ['followUp'] },
  nestedAcquire: { refutes: null, facts: ['runsEnded'], traits: [] },
  neverReleased: { refutes: 'exits', facts: ['neverReleased'], traits: ['keepsExclusion', 'followUp'] },
  neverSent: { refutes: 'releases', facts: [], traits: [] },
  nonAtomicExpiry: { refutes: 'ends', facts: [], traits: [] },
  otherKeyReleased: {
    refutes: 'releases',
    facts: ['operandsDiffer'],
    traits: ['keepsExclusion', 'followUp'],
  },
  otherValueCompared: { refutes: 'releases', facts: ['operandsDiffer'], traits: ['keepsExclusion'] },
  outdatedLock: { refutes: 'releases', facts: [], traits: [] },
  privateKey: { refutes: 'excludes', facts: [], traits: ['followUp'] },
  purgedLock: { refutes: 'excludes', facts: [], traits: ['followUp'] },
  refusedTtl: { refutes: 'ends', facts: [], traits: ['followUp'] },
  rejectingRelease: { refutes: null, facts: ['runsEnded'], traits: ['ofSection', 'followUp'] },
  releaseBeforeCommit: { refutes: null, facts: ['releasedEarly'], traits: ['followUp'] },
  releaseByNonHolder: { refutes: 'sparesSuccessor', facts: [], traits: [] },
  releasedOnTimeout: {
    refutes: 'excludes',
    facts: ['releasedEarly'],
    traits: ['mayBeDeliberate', 'followUp'],
  },
  releasedTwice: { refutes: 'sparesSuccessor', facts: [], traits: [] },
  releaseOfNothing: { refutes: null, facts: ['refusalIgnored'], traits: [] },
  releaseWithoutAcquire: { refutes: 'sparesSuccessor', facts: ['optionsRead', 'refusalIgnored'], traits: [] },
  retakenKey: { refutes: 'excludes', facts: ['lossIgnored'], traits: ['followUp'] },
  returnedWork: { refutes: 'excludes', facts: ['releasedEarly'], traits: ['followUp'] },
  setWithoutNx: { refutes: 'excludes', facts: ['optionsRead'], traits: [] },
  sharedSlot: { refutes: 'sparesSuccessor', facts: [], traits: ['token'] },
  sharedToken: { refutes: 'sparesSuccessor', facts: ['valueKnown'], traits: ['token'] },
  sharedWatch: { refutes: 'sparesSuccessor', facts: [], traits: [] },
  staleRead: { refutes: null, facts: [], traits: ['followUp'] },
  swallowedLoss: { refutes: null, facts: ['lossIgnored'], traits: [] },
  throwsLocked: { refutes: 'exits', facts: ['neverReleased'], traits: ['keepsExclusion', 'followUp'] },
  timestampTtl: { refutes: 'ends', facts: [], traits: ['keepsExclusion', 'followUp'] },
  unawaitedWork: { refutes: 'excludes', facts: ['releasedEarly'], traits: [] },
  uncheckedAcquire: {
    refutes: 'excludes',
    facts: ['optionsRead', 'refusalIgnored'],
    traits: ['mayBeDeliberate'],
  },
  uncheckedRelease: {
    refutes: null,
    facts: ['releaseUnchecked', 'isSection'],
    traits: ['ofCommand', 'keepsExclusion', 'followUp'],
  },
  unguardedScript: { refutes: 'sparesSuccessor', facts: [], traits: [] },
  unguardedWrite: { refutes: null, facts: [], traits: ['ofSection', 'keepsExclusion', 'followUp'] },
  unrenewedLease: {
    refutes: null,
    facts: ['isSection', 'runsEnded'],
    traits: ['ofSection', 'keepsExclusion', 'followUp'],
  },
  waitExceedsTtl: { refutes: null, facts: [], traits: ['followUp'] },
  weakToken: { refutes: 'sparesSuccessor', facts: ['valueKnown'], traits: ['token'] },
  workOutsideLock: { refutes: 'excludes', facts: ['releasedEarly'], traits: [] },
  wrongUnit: { refutes: null, facts: [], traits: ['keepsExclusion', 'followUp'] },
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

/** A defect that a checker names, or the gap under which the monitor knows a broken invariant. */
export type ViolationName = Defect | GapName;

/** A gap is no finding, so its facts only decide whether the lock names a guess in its place. */
const FACTS_OF_GAPS = new Map<ViolationName, readonly Fact[]>([
  ['endsHeld', ['neverReleased']],
  ['lateOwnerWorks', ['lossIgnored', 'ownerUnchecked']],
  ['refusalNotTested', ['refusalIgnored']],
  ['refusedRequestWorks', ['optionsRead', 'refusalIgnored']],
]);

export const listFactsOf = (violation: ViolationName): readonly Fact[] =>
  SPECS.get(violation)?.facts ?? FACTS_OF_GAPS.get(violation) ?? [];

export const TOKEN_DEFECTS = defectsWith('token');

export const isTokenDefect = (messageId: string): boolean => hasTrait(messageId, 'token');

/** What an ordering defect's message and race refer to. All nodes are in the analysed file. */
export interface DefectDetails {
  /** The calls through which this request acquires and releases the lock. */
  readonly acquire: Node;
  readonly release: Node | null;
  /** The other event in the wrong order, such as the write, the commit or the opposite acquire. */
  readonly counterpart?: Node;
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
