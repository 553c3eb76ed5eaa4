/** A safe fix stops a late request from deleting another's lock, but its work may still outlast the lease. */
import type { Lock } from 'eslint-plugin-lockproof/project';
import { Analyzer } from './analyzer.js';
import type { RunContext } from './run.js';

export const RENEWAL_RULE = 'require-renewal';

/** A plan may take seconds, and this is only a hint. */
const MAX_PLANS = 3;

/**
 * Runs the rule alone on the files of the locks, as they are on disk. A lock that is still wrong needs its own fix first.
 * @returns 0 unless one of the locks has a fix
 */
export async function countUnrenewed(
  locks: readonly Lock[],
  { model, analyzer }: RunContext,
): Promise<number> {
  const { project } = new Analyzer(model, { ...analyzer.setup, rules: [RENEWAL_RULE] });
  const wrong = new Set(locks.flatMap(({ id, verdict }) => (verdict === 'wrong' ? id : [])));
  const uses = locks.flatMap((lock) => (wrong.has(lock.id) ? [] : lock.uses));
  const paths = new Set(uses.flatMap(({ role, path }) => (role === 'acquire' ? path : [])));
  const summaries = [];
  for (const path of paths) summaries.push(await project.summarize(path));
  const unrenewed = (await project.locks(summaries)).flatMap(({ id, findings }) =>
    wrong.has(id) ? [] : (findings.find(({ messageId }) => messageId === 'unrenewedLease') ?? []),
  );
  for (const finding of unrenewed.slice(0, MAX_PLANS))
    if ((await project.previewFix(finding)).kind !== 'declined') return unrenewed.length;
  return 0;
}
