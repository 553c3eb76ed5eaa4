/** Removes the records of a baseline that a complete analysis shows to be of no further use. */
import { relativePath } from '../paths.js';
import type { FileWrite } from '../replace-files.js';
import { listRecords, type BaselineRecord } from './baseline-scope.js';
import { planFormatted, type BaselineUpdate, type Comparison } from './baseline.js';
import type { RunContext } from './run.js';

/**
 * @param before the comparison before a fix. What was unused then stays, since it may be meant for a run with another preset.
 */
export async function planPruning(
  compared: Comparison,
  before: Comparison | null,
  context: RunContext,
): Promise<BaselineUpdate> {
  const { removed, kept } = await sortUnused(compared, before, context);
  const summary = { ...compared.result.baseline, ...(kept.length > 0 && { kept }) };
  if (!before) summary.repaired = compared.entries.reduce((sum, entry) => sum + (removed.get(entry) ?? 0), 0);
  const writes: FileWrite[] = [];
  for (const file of compared.files) {
    const text = context.model.pruneBaseline(file, removed);
    if (text !== null) writes.push(await planFormatted(file, text, context));
  }
  return { summary: writes.length > 0 ? { ...summary, pruned: true } : summary, writes };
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
