/** The results of the project model. All of them are plain data, so they can be cached and sent between threads. */
import type { Obligation } from 'lockproof-engine';
import type { ClientLibrary } from 'lockproof-engine/clients';
import type { Lifetime } from 'lockproof-engine/lifetimes';
import type { LockOutline } from '../../locks/outline-steps.ts';
import type { LockRace } from '../../locks/race-diagram.ts';
import type { Location } from '../../frontends/parse/lines.ts';
import type { Span } from '../../support/types.ts';

export type { Lifetime, Location, Obligation };

export type SkipReason = 'excluded' | 'generated' | 'test' | 'unsupported';
export type FailureReason =
  'encoding' | 'internal' | 'searchTooLarge' | 'syntax' | 'tooLarge' | 'unknownSyntax' | 'unreadable';

/** A file that the prefilter rules out counts as analysed. A file fails only if it may contain a lock. */
export type Outcome =
  | { readonly status: 'analysed' }
  | OutcomeWithReason<'partial', string>
  | OutcomeWithReason<'skipped', SkipReason>
  | OutcomeWithReason<'failed', FailureReason>;

interface OutcomeWithReason<Status, Reason> {
  readonly status: Status;
  /** For a partly analysed file, the kind of its first gap. */
  readonly reason: Reason;
  readonly message: string;
  readonly line: number | null;
}

export interface Finding extends Location {
  /** With its prefix: `lockproof/no-blind-release`. */
  readonly rule: string;
  readonly messageId: string;
  readonly severity: 'error' | 'warning';
  /** Set on a suppressed finding whose rule is turned off. */
  readonly isRuleOff?: true;
  /** Without advice on fixing, which depends on a fix plan. */
  readonly message: string;
  /** The message's first clause, which says what is wrong. */
  readonly headline: string;
  /** The rest of the message, as sentences of their own; may be empty. */
  readonly harm: string;
  /** Null if the lock's key has no literal part, or its code serves several keys. */
  readonly keyPattern: string | null;
  /** The name of the enclosing function. */
  readonly within: string | null;
  /** Null for a finding about a single command or script. */
  readonly lockId: string | null;
  /** The lock's commands in this file. */
  readonly outline: LockOutline | null;
  readonly race: LockRace | null;
  /** The line that causes this finding in many locks: where a shared token is made or kept, or the `catch` that swallows a refusal. */
  readonly origin?: Location | null;
  /** The command of another file that makes this call wrong: that of a helper which gets no token, or of a `.lua` script. */
  readonly cause?: Location;
  /** Set if a shutdown hook of the helper sends this blind command. That harms every lock which the helper holds. */
  readonly isAtShutdown?: true;
  /** The other place that the fault needs, such as the work that follows a refusal, or the call that may throw. */
  readonly counterpart?: Location;
  /** The places that a repair changes. Absent for a `.lua` file. */
  readonly written?: WrittenFinding;
}

/** A command that changes a lock. It is located at the call that sends it. */
export interface WrittenCommand extends Location {
  readonly role: 'acquire' | 'release' | 'renew';
  /** In lower case, such as `setnx`. Null for a call of a lock library. */
  readonly name: string | null;
  /** If the enclosing function is a general wrapper, such as `cache.del`: the lock's call of it. */
  readonly wrapperCall: Location | null;
  /** Each is null unless the call spells it out. */
  readonly operands: {
    /** The function around the call. */
    readonly scope: Location | null;
    readonly client: Location | null;
    readonly key: Location | null;
    /** The value that is stored or compared. */
    readonly value: Location | null;
    /** The same value in the lock's own call, which differs for a wrapper. */
    readonly passed: Location | null;
    readonly ttl: (Location & { readonly unit: 'ms' | 's' }) | null;
  };
  /** The separate command that gives an acquire its TTL. */
  readonly expiry: Location | null;
  /** Null except for an acquire. */
  readonly stored: StoredValue | null;
  /** True if Redis compares the owner. */
  readonly isCompared: boolean;
  readonly isScript: boolean;
}

export interface StoredValue {
  /** `given` comes from a caller, and may be a token. An `id` is any other value that is neither constant nor random. */
  readonly kind: 'constant' | 'given' | 'id' | 'random';
  /** True for an object that is stored as JSON. */
  readonly isRecord: boolean;
  readonly ownerField: string | null;
}

export interface WrittenFinding {
  /** The command that the reported code sends. */
  readonly command: WrittenCommand | null;
  /** True if it is a helper's branch for calls without a token. */
  readonly isFallback: boolean;
  /** The calls by which the finding's request acquires and releases the lock. */
  readonly acquire: Location | null;
  readonly release: Location | null;
  readonly style: CodeStyle;
}

/** What new code beside a finding may use. */
export interface CodeStyle {
  /** Null if it is unknown. */
  readonly library: ClientLibrary | 'jedis' | 'lettuce' | 'redigo' | 'spring' | null;
  /** False if the commands go to an object that may be no client, such as a cache. */
  readonly isClient: boolean;
  readonly hasPromises: boolean;
  /** False on a platform without EVAL. */
  readonly hasScripts: boolean;
}

export type Confidence = 'confirmed' | 'likely' | 'undecided';

export type Role =
  | 'acquire'
  | 'compareOwner'
  | 'forceRelease'
  | 'overwrite'
  | 'readValue'
  | 'release'
  | 'renew'
  | 'testExists'
  | 'unknown';

/** What a use means for a fix: its role, or something more exact. */
export type UseFact =
  | Role
  | 'expectsOldValue'
  | 'handsValueOn'
  | 'logsValue'
  | 'notFollowed'
  | 'notSearched'
  | 'spellsKey'
  | 'unresolvedCall';

export interface LockUse extends Span {
  readonly role: Role;
  /** Defaults to the role. */
  readonly fact?: UseFact | undefined;
}

/** A command on a lock's key, located in the file that names the key. */
export interface Use extends Location {
  readonly role: Role;
  /** The name of the enclosing function. */
  readonly within: string | null;
  /** For a release or renewal without an atomic comparison: the helper's file, if its defects are reported there. */
  readonly checkedIn?: string;
  /** Set for a command of `sendCommand`, if its client may have a `keyPrefix`. */
  readonly skipsPrefix?: true;
  /** The call that sends the command, then its callers. */
  readonly callStack: readonly Location[];
}

/** A place where a lock uses a helper. */
export interface HelperReference extends Location {
  readonly keyPattern: string | null;
  /** The name of the enclosing function. */
  readonly within: string | null;
  /** The same for all places of one lock in a function, such as its two releases. */
  readonly anchor: Pick<Location, 'path' | 'range'>;
}

/** A call through which a lock sends a command in another function. */
export interface HelperCall extends HelperReference {
  /** The call that sends the command, then its callers below this one. */
  readonly reaches: readonly Location[];
  /** True for an acquire whose value does not tell two requests apart. */
  readonly hasWrongToken: boolean;
}

/** A function that acquires a lock, by itself or through others. Outside any function, it is the call. */
export interface Acquirer extends Span {
  readonly keyPattern: string | null;
}

/** One of the classifier's reasons. */
export interface Evidence {
  readonly name: string;
  readonly message: string;
  readonly location: Location | null;
}

/** A place that the analysis could not finish or explain. */
export interface Gap extends Location {
  readonly kind: string;
  readonly message: string;
  /** The obligation that it leaves open, where that does not follow from `kind`. */
  readonly obligation?: Obligation | undefined;
}

/** What the absence of a finding rests on: a run, or an assumption. */
export interface Basis extends Location {
  readonly kind: string;
  readonly isAssumption: boolean;
  readonly message: string;
}

/** A defect that one of the lock's own runs shows, whether or not a rule reports it. */
export interface Refutation extends Location {
  readonly defect: string;
  readonly isRuleOff: boolean;
}

/** What is known about one of the five things that a lock has to do. */
export interface ObligationRow {
  readonly name: Obligation;
  readonly title: string;
  /**
   * - `shown`: runs have shown it
   * - `assumed`: it holds if the assumptions in `basis` do
   * - `refuted`: a finding shows that it fails
   * - `notShown`: the analysis could not tell
   * - `notApplicable`: it concerns the acquire, which is not in the project
   */
  readonly status: 'assumed' | 'notApplicable' | 'notShown' | 'refuted' | 'shown';
  readonly basis: readonly Basis[];
  readonly gaps: readonly Gap[];
  /** The findings that refute it. */
  readonly findings: readonly Finding[];
  /** For `notShown`: the change of the code that lets a run show it. */
  readonly remedy: string | null;
}

/** One file's share of a lock. */
export interface LockFragment {
  /** Equal for the same key in every file, and in every checkout. */
  readonly id: string;
  /** Such as `order:lock:*`; null if the key has no literal part. */
  readonly keyPattern: string | null;
  /** The key expression as written. */
  readonly key: string;
  readonly ttlMs: number | null;
  /** Whether one request holds it, a later request ends it, or a process keeps it. */
  readonly lifetime: Lifetime;
  readonly confidence: Confidence;
  readonly evidence: readonly Evidence[];
  /** Acquires first. */
  readonly uses: readonly Use[];
  readonly acquirers: readonly Acquirer[];
  readonly helperCalls: readonly HelperCall[];
  readonly written: readonly WrittenCommand[];
  /** Runs first. A lock that passes has at least one. */
  readonly basis: readonly Basis[];
  readonly gaps: readonly Gap[];
  /** The defects that its own runs show, wherever they are reported. Null if no run has both acquired and released it. */
  readonly defects: readonly string[] | null;
  readonly refutations: readonly Refutation[];
}

export interface Lock extends LockFragment {
  /** `wrong`: it has a finding. `undecided`: it may not be a lock, or an obligation is not shown. */
  readonly verdict: 'pass' | 'undecided' | 'wrong';
  /** In the order of a lock's life. Empty for Go, Java and Python. */
  readonly obligations: readonly ObligationRow[];
  /** Includes the findings of helpers that harm this lock; their `lockId` names the helper's own record. */
  readonly findings: readonly Finding[];
  /** The findings that a comment, an exclusion or the level `off` hides. They do not change the verdict. */
  readonly suppressed: readonly Finding[];
}

export interface FileSummary {
  readonly path: string;
  readonly outcome: Outcome;
  /** In source order, after rule levels and disable comments. */
  readonly findings: readonly Finding[];
  /** The findings that a comment, an exclusion or the level `off` hides. */
  readonly suppressed: readonly Finding[];
  readonly locks: readonly LockFragment[];
  /** Gaps that belong to no lock. */
  readonly gaps: readonly Gap[];
  /** By lock id, every place in this file that names the lock's key. With these, the join need not analyse the file again. */
  readonly references: readonly (readonly [id: string, found: readonly (Use | Gap)[]])[];
  /** The other source files that the result depends on. */
  readonly dependencies: readonly string[];
}
