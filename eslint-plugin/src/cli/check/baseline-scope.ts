/** An entry may lie in another file than its finding. A run over a part analyses those files too, so that it agrees with a run over all. */
import { existsSync } from 'node:fs';
import type { BaselineEntry } from '../../api/index.ts';
import type { FileReport } from './analyzer.ts';
import { analyzeFiles } from './pool.ts';
import { toSourceFile } from './related.ts';
import type { CheckResult } from './result.ts';
import type { RunContext } from './run.ts';

export type BaselineRecord = BaselineEntry | NonNullable<BaselineEntry['callers']>[number];

/** An entry, and each of its callers and references. */
export const listRecords = (entry: BaselineEntry): BaselineRecord[] => [
  entry,
  ...(entry.callers ?? []),
  ...(entry.references ?? []),
];

/** The reports of the unchecked files that the comparison needs, even if the user has left them out. */
export async function analyzeRecordedFiles(
  result: CheckResult,
  checked: ReadonlySet<string>,
  entries: readonly BaselineEntry[],
  context: RunContext,
): Promise<FileReport[]> {
  const outside = entries.filter(({ file }) => !checked.has(file));
  // A record may be pruned only if the other files of its entry do not need it.
  const prunable = (context.options.prunesBaseline ? entries : [])
    .map((entry) => listRecords(entry).map(({ file }) => file))
    .filter((files) => files.some((file) => checked.has(file)));
  const wanted = [
    ...prunable.flat(),
    ...context.analyzer.project.baselines.listUsedHelpers(outside, checked),
    ...(result.plan?.sources ?? []).map(({ path }) => path),
  ];
  const reports: FileReport[] = [];
  const seen = new Set(checked);
  let last: Analysed = result;
  for (;;) {
    wanted.push(...(await listNeededFiles(last, entries, seen, context)));
    const paths = [...new Set(wanted)].filter((path) => !seen.has(path) && existsSync(path));
    if (paths.length === 0) return reports;
    for (const path of paths) seen.add(path);
    const added = await analyzeFiles(paths.map(toSourceFile), context);
    reports.push(...added);
    last = {
      findings: added.flatMap(({ findings }) => findings),
      fragments: added.flatMap(({ locks }) => locks),
    };
  }
}

type Analysed = Pick<CheckResult, 'findings' | 'fragments'>;

/** The helpers that these locks use, and the callers that may have the entries of these findings. */
async function listNeededFiles(
  { findings, fragments }: Analysed,
  entries: readonly BaselineEntry[],
  seen: ReadonlySet<string>,
  { analyzer }: RunContext,
): Promise<string[]> {
  const { baselines } = analyzer.project;
  const calls = fragments.flatMap(({ uses }) => uses).flatMap(({ callStack }) => callStack);
  const helpers = new Set([...findings, ...calls].map(({ path }) => path));
  const inHelpers = entries.filter(({ file }) => helpers.has(file));
  // Only an outdated entry without references may stand for a finding in another file.
  const old = entries.filter(({ references }) => !references);
  if (old.length === 0) return inHelpers.map(({ file }) => file);
  return [
    ...helpers,
    ...(old.every(({ file }) => seen.has(file))
      ? []
      : await baselines.listRecordingCallers(entries, findings)),
    ...inHelpers.flatMap(({ file, callers }) => (callers ? [] : baselines.listLockImporters(file))),
  ];
}
