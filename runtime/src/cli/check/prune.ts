/** Removes the records of a baseline that a complete analysis shows to be of no further use. */
import { relativePath } from '../paths.js';
import { listRecords, type BaselineRecord } from './baseline-scope.js';
import { writeFormatted, type Comparison } from './baseline.js';
import type { BaselineSummary } from './result.js';
import type { RunContext } from './run.js';

/**
 * @param before the comparison before a fix. What was unused then stays, since it may be meant for a run with another preset.
 */
export async function pruneBaselines(
  compared: Comparison,
  before: Comparison | null,
  context: RunContext,
): Promise<BaselineSummary> {
  const { removed, kept } = await sortUnused(compared, before, context);
  let summary = { ...compared.result.baseline, ...(kept.length > 0 && { kept }) };
  if (!before) summary.repaired = compared.entries.reduce((sum, entry) => sum + (removed.get(entry) ?? 0), 0);
  for (const file of compared.files) {
    const text = context.model.pruneBaseline(file, removed);
    if (text === null) continue;
    await writeFormatted(file, text, context);
    summary = { ...summary, pruned: true };
  }
  return summary;
}

async function sortUnused(
  { entries, unused, scope, result }: Comparison,
  before: Comparison | null,
  { analyzer, texts }: RunContext,
): Promise<{ removed: Comparison['unused']; kept: string[] }> {
  const undecided = result.locks.flatMap(({ verdict, uses }) => (verdict === 'undecided' ? uses : []));
  const removed = new Map<BaselineRecord, number>();
  const kept = new Set<string>();
  for (const entry of entries) {
    const [, ...callers] = listRecords(entry);
    let isInDoubt = false;
    // An entry takes its callers with it, so it comes last, and stays if one of them has to.
    for (const record of [...callers, entry]) {
      const count = (unused.get(record) ?? 0) - (before?.unused.get(record) ?? 0);
      if (count <= 0 || !scope.has(record.file) || (record === entry && isInDoubt)) continue;
      const isRepairedByFix = before?.scope.has(record.file);
      const doubt = isRepairedByFix
        ? null
        : await analyzer.project.baselines.findDoubt(entry, record, undecided);
      isInDoubt ||= doubt !== null;
      if (doubt)
        kept.add(texts.check.baselineKept(texts.check.pruneDoubts[doubt.kind](relativePath(doubt.path))));
      else removed.set(record, count);
    }
  }
  return { removed, kept: [...kept] };
}
