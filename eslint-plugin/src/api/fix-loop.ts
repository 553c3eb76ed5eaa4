/** Applies fixes in memory. Each is planned and verified on the result of all earlier ones that it may depend on. */
import { areIndependent, chainFixes } from '../fixes/index.ts';
import { mapRange } from '../fixes/draft/apply.ts';
import type { Rewrite } from '../fixes/result.ts';
import type { FileSummary, Finding } from '../project/records/index.ts';
import type { Span } from '../support/types.ts';
import { isLeak } from './defects.ts';

/** A fix may uncover another finding. The bound ends two fixes that undo each other. */
export const MAX_FIXES_PER_FINDING = 4;

export interface FileToFix {
  readonly path: string;
  /** Also fixes a generated file. */
  readonly explicit: boolean;
}

export interface ProjectToFix {
  readonly summarize: (file: FileToFix) => Promise<FileSummary>;
  readonly setText: (path: string, text: string) => void;
  /** The fix that gives the request with this acquire its token. Null if it needs none, or has none that may be applied. */
  readonly planRequest: (acquire: Span) => Promise<AppliedRewrite | null>;
}

/** Plans the fix to apply to a finding; null leaves it. */
export type ChooseFix = (finding: Finding, summary: FileSummary) => Promise<Rewrite | null>;

export interface AppliedRewrite {
  readonly finding: Finding;
  readonly fix: Rewrite;
}

/** Repeats while fixes apply, because a fix in one file can unblock one in an earlier file. */
export async function* applyFixes(
  project: ProjectToFix,
  files: readonly FileToFix[],
  choose: ChooseFix,
): AsyncGenerator<AppliedRewrite> {
  const budgets = new Map<FileToFix, number>();
  const findNext = async (file: FileToFix, stuck: Set<string>): Promise<AppliedRewrite[]> => {
    const summary = await project.summarize(file);
    const budget = budgets.get(file) ?? summary.findings.length * MAX_FIXES_PER_FINDING;
    const batch: AppliedRewrite[] = [];
    const left: string[] = [];
    for (const finding of budget > 0 ? inFixOrder(summary.findings) : []) {
      if (batch.some((earlier) => earlier.finding.lockId === finding.lockId)) continue;
      const request = finding.cause && [finding.lockId, finding.within, finding.messageId].join();
      if (request && stuck.has(request)) continue;
      const fix = await choose(finding, summary);
      if (!fix && request) left.push(request);
      if (!fix) continue;
      if (!batch.every((earlier) => areIndependent(earlier.fix, fix))) break;
      batch.push({ finding, fix });
      if (!fix.footprint) break;
    }
    for (const request of left) stuck.add(request);
    // One finding of a helper may stand for any number of requests, but each request moves once, and each fallback goes once.
    if (batch.length > 0)
      budgets.set(
        file,
        budget - batch.filter(({ fix }) => fix.id !== 'passToken' && fix.id !== 'requireToken').length,
      );
    return chainFixes(batch);
  };
  // The files that have had nothing to fix since the last change.
  const settled = new Set<FileToFix>();
  const widened = new Set<FileToFix>();
  async function* fixFile(file: FileToFix): AsyncGenerator<AppliedRewrite> {
    // A caller that cannot move is tried again in the next round, not after each fix beside it.
    const stuck = new Set<string>();
    let hasSkipped = false;
    for (let batch = await findNext(file, stuck); batch.length > 0; batch = await findNext(file, stuck)) {
      hasSkipped = stuck.size > 0;
      // The last fix of a batch has the text with all of them.
      const last = batch.at(-1);
      for (const { path, after } of last?.fix.files ?? []) project.setText(path, after);
      settled.clear();
      yield* batch;
      if (last) yield* moveOtherRequests(project, last.fix);
      // A widened helper waits for one round. Its callers now have findings of their own, which are fixed a file at a time.
      if (!widened.has(file) && batch.some(movesCaller)) return void widened.add(file);
    }
    if (!hasSkipped) settled.add(file);
  }
  while (settled.size < files.length) for (const file of files) if (!settled.has(file)) yield* fixFile(file);
}

/** Follows an applied fix with those of the other requests on its key, in whichever files they are. */
export async function* moveOtherRequests(
  project: ProjectToFix,
  first: Rewrite,
): AsyncGenerator<AppliedRewrite> {
  const changes = [...first.files];
  for (const { path, range } of first.otherRequests ?? []) {
    const own = changes.filter((change) => change.path === path);
    const step = await project.planRequest({
      path,
      range: own.reduce((at, { edits }) => mapRange(at, edits), range),
    });
    if (!step || (step.fix.kind === 'unsafe' && first.kind === 'safe')) continue;
    for (const change of step.fix.files) project.setText(change.path, change.after);
    changes.push(...step.fix.files);
    yield step;
  }
}

const movesCaller = ({ finding, fix }: AppliedRewrite): boolean =>
  fix.id === 'passToken' && !finding.cause && fix.files.some(({ path }) => path !== finding.path);

type Ordered = Pick<Finding, 'lockId' | 'messageId'>;

const isCheck = ({ messageId }: Ordered): boolean =>
  messageId === 'compareInClient' || messageId === 'compareThenRenew';

const isRacingRenewal = ({ messageId }: Ordered): boolean =>
  messageId === 'blindRenew' || messageId === 'compareThenRenew';

/**
 * The fix of a client-side check may pass on the value that it read, which rules out a new token. A new TTL may end the finding of a
 * leak, which would then not get its `finally`. So these two go last. Only an ignored renewal comes later still, because the fix that makes
 * it compare the token may stop the work too.
 */
export function inFixOrder<Item extends Ordered>(findings: readonly Item[]): Item[] {
  const leaking = new Set(findings.filter(isLeak).map(({ lockId }) => lockId));
  const goesLast = (finding: Item): boolean =>
    isCheck(finding) || (finding.messageId === 'missingExpiry' && leaking.has(finding.lockId));
  const racing = new Set(findings.filter(isRacingRenewal).map(({ lockId }) => lockId));
  const rankOf = (finding: Item): number =>
    finding.messageId === 'droppedRenewal' && racing.has(finding.lockId) ? 2 : Number(goesLast(finding));
  return findings.toSorted((a, b) => rankOf(a) - rankOf(b));
}
