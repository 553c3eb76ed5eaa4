/** What a checker receives, and what it may report. */
import type { ReplyComparison } from '../explore/reply-flow.ts';
import type { Trace } from '../explore/trace.ts';
import type { Value } from '../interpreter/values.ts';
import type { Caveat } from '../knowledge/basis.ts';
import type { ComparedValues, Defect, DefectDetails } from '../knowledge/defects.ts';
import type { Fact } from '../knowledge/facts.ts';
import type { Lifetime } from '../knowledge/lifetimes.ts';
import type { ContendedRun } from '../lock/contended-run.ts';
import type { KeyOnPath } from '../lock/key-on-path.ts';
import type { Command, Effect } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';

export interface KeyContext extends KeyOnPath {
  readonly lifetime: Lifetime;
  /** Defects that the caller does not need. Checkers skip the replays for them. */
  readonly skips: ReadonlySet<Defect>;
  /** Reports a violation. If it rests on a guess, the lock gets a gap that names the guess instead. */
  readonly report: (finding: Report, witness?: Witness) => void;
  /** Suppresses a defect at a site, whatever other paths report. */
  readonly clear: (finding: Report) => void;
  /** Records an assumption or a gap that a verdict without a finding rests on. The site defaults to the acquire. */
  readonly restOn: (basis: Caveat, site?: Node) => void;
  /** As `restOn`, but only for the table of obligations, which Go, Java and Python do not have. */
  readonly restOnInTable: (basis: Caveat, site?: Node) => void;
  /** Hands the monitor a run of two requests in which the checker has found no defect. */
  readonly submitOverlap: (trace: Trace) => void;
}

/** A lock that this file acquires. */
export interface LockContext extends KeyContext {
  /** The same path, with B holding the lock. */
  readonly contended: ContendedRun;
}

/** The runs that show a violation, where they are not the lock's baseline and the `faultTrace` of its report. */
export interface Witness {
  readonly usual?: Trace;
  readonly faulted?: Trace;
  /** The index of the event of the faulted run that should not have happened. */
  readonly offence?: number;
  /** The index of the command whose reply is ignored. Unread code that has run before it knows nothing of that reply. */
  readonly refusal?: number;
  /** The keys and values of the acquire, each with what the release has in its place. */
  readonly operands?: readonly (readonly [Value, Value])[];
  /** Further facts than those of the violation's kind. */
  readonly facts?: readonly Fact[];
}

export interface Report {
  readonly defect: Defect;
  readonly site: Node;
  /** The offending subexpression of `site`. */
  readonly part?: Node | null;
  /** Where a shared token is made or kept, in any file. */
  readonly origin?: Node | undefined;
  /** The place in a helper that has to change, if the caller at `site` adds nothing to the fault. */
  readonly home?: Node | undefined;
  readonly range?: Effect['range'];
  /** True if the run shows that the script's comparison does not protect the command at `range`. */
  readonly passesGuard?: boolean;
  readonly related?: Command | null;
  readonly compared?: ReplyComparison | null;
  readonly details?: DefectDetails;
  readonly values?: ComparedValues;
  readonly faultTrace?: Trace | null;
  /** True if the defect is only likely, even in a confirmed lock. */
  readonly isLikely?: boolean;
}
