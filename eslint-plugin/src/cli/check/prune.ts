/** Removes the records of a baseline that a complete analysis shows to be of no further use, and replaces its outdated entries. */
import { isRenamed, pruneBaseline } from '../../api/index.ts';
import { relativePath } from '../shared/paths.ts';
import type { FileWrite } from '../shared/replace-files.ts';
import { listRecords, type BaselineRecord } from './baseline-scope.ts';
import { planFormatted, type BaselineUpdate, type Comparison } from './baseline.ts';
import type { RunContext } from './run.ts';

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
  const upgrades = !before && kept.length === 0 && canUpgrade(compared, context);
  const { entries, findings } = upgrades ? compared.outdated : { entries: [], findings: [] };
  const dropped = [...removed, ...entries.map((entry) => [entry, entry.count] as const)];
  const stored = new Map(dropped.map(([record, count]) => [record.origin ?? record, count]));
  const renames = listConfirmedRenames(before ?? compared);
  const writes: FileWrite[] = [];
  for (const file of compared.files) {
    const own = findings.filter(
      ({ path }) =>
        !context.options.usesConfiguredBaseline ||
        relativePath(context.analyzer.project.baselineOf(path)?.file ?? path) === file,
    );
    const text = pruneBaseline(file, stored, renames, { ...compared.result, findings: own });
    if (text !== null) writes.push(await planFormatted(file, text, context));
  }
  if (writes.length > 0 && removed.size > 0) summary.pruned = true;
  if (upgrades) summary.outdated = 'replaced';
  if (renames.size > 0) summary.renamed = renames.size;
  return { summary, writes };
}

/** A new entry accepts only the callers that it lists, so the run must have checked every rule, and every file that may have one. */
function canUpgrade(
  { outdated, scope }: Comparison,
  { analyzer: { project }, options }: RunContext,
): boolean {
  const { entries, findings } = outdated;
  if (entries.length === 0 || options.rules) return false;
  const isInScope = (path: string): boolean => scope.has(path) || project.isExcluded(path);
  return (
    entries.flatMap(listRecords).every(({ file }) => isInScope(file)) &&
    findings.every(
      (finding) => scope.has(finding.path) && project.baselines.listUsers(finding).every(isInScope),
    )
  );
}

/** The new paths of files by their old ones. A file is only likely to be the renamed one until a finding there has claimed a record. */
function listConfirmedRenames({ entries, scope, unused }: Comparison): Map<string, string> {
  const claimed = entries
    .flatMap(listRecords)
    .filter(
      (record) =>
        scope.has(record.file) && (unused.get(record) ?? 0) < ('count' in record ? record.count : 1),
    );
  return new Map(claimed.filter(isRenamed).map(({ file, origin }) => [origin?.file ?? file, file]));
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
