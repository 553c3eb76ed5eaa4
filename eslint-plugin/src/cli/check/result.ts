/** What a run of `check` produces, and the exit code that follows from it. */
import type {
  CommentFault,
  Finding,
  Gap,
  HelperReference,
  Lock,
  LockFragment,
  Outcome,
  quoteCode,
} from '../../api/index.ts';
import { EXIT, type Exit } from '../shared/command.ts';
import type { Replacement } from '../shared/replace-files.ts';
import type { CheckOptions } from './options.ts';

/** A file that was not fully analysed. Discovery and configuration add reasons of their own to the model's. */
export interface FileOutcome {
  readonly path: string;
  readonly status: Exclude<Outcome['status'], 'analysed'>;
  readonly reason: string;
  readonly message: string;
  readonly line: number | null;
}

export const outcomeOf = (
  path: string,
  status: FileOutcome['status'],
  reason: string,
  message: string,
): FileOutcome => ({ path, status, reason, message, line: null });

/** A fix without its edits, in the user's language. */
export interface FixDescription {
  readonly kind: 'safe' | 'unsafe';
  readonly title: string;
  readonly changes: readonly string[];
  readonly notes: readonly string[];
}

export interface ReportedFinding extends Finding, ReturnType<typeof quoteCode> {
  /** Null until it is planned. Only the text output leaves some fixes unplanned. */
  readonly fix:
    | FixDescription
    | {
        readonly kind: 'declined';
        /** The planner's name for the reason. */
        readonly id?: string;
        readonly reason: string;
      }
    | null;
  /** Set if `fix` is that of another finding, whose further steps remove this one too. */
  readonly fixedWith?: ReportedFinding;
  /** Set if the baseline has this finding of a helper: the calls that it lacks. */
  readonly newCalls?: readonly NewCall[];
}

export interface NewCall extends HelperReference {
  /** The TTL of this call's own lock; null if it is unknown. */
  readonly ttlMs: number | null;
}

export type AppliedFix = FixDescription & Pick<Finding, 'path' | 'line' | 'rule' | 'keyPattern'>;

export interface FixPlan {
  readonly fixes: readonly AppliedFix[];
  readonly sources: readonly Replacement[];
  /** The `package.json` files that gain the runtime. */
  readonly manifests: readonly Replacement[];
  /** The command that installs the added runtime; null if none was added. */
  readonly install: string | null;
}

export interface BaselineSummary {
  readonly file: string;
  /** The number of findings that this run has recorded; null if it has recorded no baseline. */
  readonly written: number | null;
  readonly old: number;
  readonly repaired: number;
  /** Present if this run has removed records from the file. */
  readonly pruned?: true;
  /** Present if this run has written the new names of this many files into it. */
  readonly renamed?: number;
  /** Present if this run has used entries that lack their callers. `replaced` if it has recorded those anew. */
  readonly outdated?: 'kept' | 'replaced';
  /** Why a prune has kept records that this run did not need. */
  readonly kept?: readonly string[];
}

export interface CheckResult {
  /** Without the findings that the baseline holds. */
  readonly findings: readonly ReportedFinding[];
  /** The findings of the selected files that the run leaves out. They have not been repaired. */
  readonly hidden: readonly ReportedFinding[];
  readonly locks: readonly Lock[];
  /** Each file's share of its locks, including the helpers that `locks` leaves out. */
  readonly fragments: readonly LockFragment[];
  /** The references in the selected files to the helper that has a finding. Only a baseline asks for them. */
  readonly referencesTo: (
    finding: Pick<Finding, 'messageId' | 'path' | 'range'>,
  ) => readonly HelperReference[];
  /** The gaps that belong to no lock. */
  readonly gaps: readonly Gap[];
  /** The disable comments that do nothing. They do not change the exit code. */
  readonly commentFaults: readonly CommentFault[];
  readonly analysed: readonly string[];
  readonly outcomes: readonly FileOutcome[];
  /** The arguments that matched no file. */
  readonly unmatched: readonly string[];
  /** True for `--since` and for named files, which may rightly select nothing. */
  readonly isNarrowed: boolean;
  readonly baseline: BaselineSummary | null;
  readonly plan: FixPlan | null;
}

export const ruleName = ({ rule }: Pick<Finding, 'rule'>): string => rule.replace('lockproof/', '');

export const findingId = ({ path, range, rule, messageId }: Finding): string =>
  [path, range, rule, messageId].join();

/** The commands of a lock, and the calls that lead to them. */
export const listCalls = ({ uses }: LockFragment) => [...uses, ...uses.flatMap(({ callStack }) => callStack)];

/** The files that may hold a lock which was not checked. */
export const listIncomplete = ({ outcomes }: CheckResult): FileOutcome[] =>
  outcomes.filter(({ status }) => status !== 'skipped');

export const listUndecided = ({ locks }: CheckResult): Lock[] =>
  locks.filter(({ verdict }) => verdict === 'undecided');

/** The `files` figure of the JSON output, which includes tests. */
export const countFiles = ({ analysed, outcomes }: CheckResult): number =>
  analysed.length + outcomes.filter(({ status, reason }) => status !== 'skipped' || reason === 'test').length;

export const countChecked = ({ analysed, outcomes }: CheckResult): number =>
  analysed.length + outcomes.filter(({ status }) => status === 'partial').length;

export type Verdict = Lock['verdict'] | 'suppressed' | 'unchecked';

/** A lock has not passed if its findings are hidden, or if `--rule` left out the rules that may have some. */
export function verdictOf({ verdict, suppressed }: Lock, { rules }: CheckOptions): Verdict {
  if (verdict !== 'pass') return verdict;
  if (suppressed.length > 0) return 'suppressed';
  return rules ? 'unchecked' : 'pass';
}

type LockCounts = Record<Exclude<Verdict, 'unchecked'>, number> & { unchecked?: number };

export function countLocks({ locks }: CheckResult, options: CheckOptions): LockCounts {
  const counts: LockCounts = { pass: 0, wrong: 0, undecided: 0, suppressed: 0 };
  for (const verdict of locks.map((lock) => verdictOf(lock, options)))
    counts[verdict] = (counts[verdict] ?? 0) + 1;
  return counts;
}

export const hasFailed = ({ outcomes, unmatched }: CheckResult): boolean =>
  unmatched.length > 0 || outcomes.some(({ status }) => status === 'failed');

/** Present if the repository has more files than are searched for the other uses of a lock. */
export const findSearchLimit = ({ locks }: CheckResult): Gap | undefined =>
  locks.flatMap(({ gaps }) => gaps).find(({ kind }) => kind === 'indexIncomplete');

export function exitCodeOf(result: CheckResult, { failOn }: CheckOptions): Exit {
  // A commit hook names the staged files, which may all be tests.
  const hasCheckedNothing = !result.isNarrowed && countChecked(result) === 0;
  if (hasFailed(result) || hasCheckedNothing) return EXIT.failed;
  if (result.findings.some(({ severity }) => severity === 'error' || failOn !== 'error')) return EXIT.found;
  const isUndecided =
    listUndecided(result).length + listIncomplete(result).length > 0 || findSearchLimit(result) !== undefined;
  return failOn === 'undecided' && isUndecided ? EXIT.found : EXIT.fine;
}
