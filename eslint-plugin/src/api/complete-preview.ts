/** Stores the result of `completeFix` for showing. Its steps change the project's texts, so their inputs are collected one by one. */
import { markRead, type Read } from 'lockproof-engine/reads';
import { findAffectedLocks } from '../fixes/affected-locks.ts';
import type { Fix, Rewrite } from '../fixes/result.ts';
import type { Finding } from '../project/records/index.ts';
import { Interruption } from '../workspace/errors.ts';
import { listInputs } from '../workspace/inputs.ts';
import type { CompletionOptions } from './complete-fix.ts';
import { withoutTexts, withTexts, type StoredFix } from './fix-preview.ts';
import type { RequestOptions } from './options.ts';
import { recallFix, withRequest } from './plans.ts';
import type { Session } from './session.ts';
import { summarizeFile } from './summarize.ts';

export interface CompletePreview extends Rewrite {
  /** The findings that the edited files still have. Their lines have moved, so each is named by its function and its key. */
  readonly left: readonly Pick<Finding, 'keyPattern' | 'path' | 'rule' | 'within'>[];
}

type StoredPreview = Pick<CompletePreview, 'left'> & { readonly fix: StoredFix };

/** A helper with many callers may take minutes to fix, which a check that only shows the fix must not spend. */
const MAX_PREVIEW_PLANS = 16;

class NotStored extends Interruption {}

class TooManyPlans extends Interruption {}

type Complete = (options: RequestOptions & CompletionOptions) => Promise<Rewrite | null>;

export async function previewCompleteFix(
  session: Session,
  finding: Finding,
  complete: Complete,
): Promise<CompletePreview | null> {
  const { path, messageId, range } = finding;
  const recall = (compute: () => StoredPreview | null): Promise<CompletePreview | null> =>
    session.run(path, {}, () => {
      const stored = session.model.store('fixed', `preview ${messageId} ${range[0]}`, path, compute);
      if (!stored) return null;
      const fix = withTexts(stored.fix, session.workspace.store);
      return fix.kind === 'declined' ? null : { ...fix, left: stored.left };
    });
  try {
    return await recall(() => {
      throw new NotStored();
    });
  } catch (error) {
    if (!(error instanceof NotStored)) throw error;
  }
  const inputs = new Set([path]);
  const preview = await session.cache.keepResultsAcross(() =>
    planPreview(session, finding, complete, inputs),
  );
  return recall(() => {
    markRead(inputs);
    return preview;
  });
}

/** @param inputs collects what the steps read, and the files that they edit */
async function planPreview(
  session: Session,
  finding: Finding,
  complete: Complete,
  inputs: Set<string>,
): Promise<StoredPreview | null> {
  const reads = new Set<Read>();
  const edited = new Set<string>();
  const left: CompletePreview['left'][number][] = [];
  let plans = 0;
  // A query forgets what it has read when the next step makes it run again.
  const noteInputs = (fix?: Fix): void => {
    if (fix && fix.kind !== 'declined') for (const { path } of fix.files) edited.add(path);
    for (const input of [...listInputs(reads), ...edited]) inputs.add(input);
    reads.clear();
  };
  const onPlan = (_: Finding, fix: Fix): void => {
    noteInputs(fix);
    if (++plans > MAX_PREVIEW_PLANS) throw new TooManyPlans();
  };
  const onFixed = async (): Promise<void> => {
    for (const path of edited) {
      const { findings } = await session.run(path, { reads }, () => summarizeFile(session.requestFor(path)));
      left.push(...findings.map(({ keyPattern, rule, within }) => ({ keyPattern, path, rule, within })));
    }
  };
  try {
    const planned = await session.run(finding.path, { reads }, () => recallFix(session, finding).fix);
    if (planned.kind === 'declined') return null;
    // Callers that move one by one take a plan each, so it is known beforehand if there will be too many.
    const callers =
      planned.id === 'passToken' && !finding.cause ? await countCallers(session, finding, reads) : 0;
    const fix = callers > MAX_PREVIEW_PLANS ? null : await complete({ planned, reads, onPlan, onFixed });
    return fix && { fix: withoutTexts(fix), left };
  } catch (error) {
    if (error instanceof TooManyPlans) return null;
    throw error;
  } finally {
    noteInputs();
    // The model has to notice the restored texts before it gets its earlier results back.
    await session.run(finding.path, {}, () => undefined);
  }
}

const countCallers = (session: Session, finding: Finding, reads: Set<Read>): Promise<number> =>
  session.run(finding.path, { reads }, () => {
    const affected = withRequest(session, finding, findAffectedLocks);
    return !affected || affected instanceof Error ? 0 : affected.count;
  });
