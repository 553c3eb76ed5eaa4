/** Applies, records and prunes baselines. The plugin reads and matches them, for ESLint and the editor too. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { BaselineEntry } from 'eslint-plugin-lockproof/project';
import { groupBy } from '../groups.js';
import { readOrEmpty, relativePath } from '../paths.js';
import type { Model } from '../plugin.js';
import { writeInto } from '../project.js';
import { analyzeFiles } from './pool.js';
import { toSourceFile } from './related.js';
import { findingId, type BaselineSummary, type CheckResult } from './result.js';
import type { RunContext } from './run.js';
import type { Selection } from './select.js';

interface Baseline {
  /** As the output names them. */
  readonly files: readonly string[];
  readonly entries: readonly BaselineEntry[];
}

/** Each source file has the baseline of its nearest configuration, as under ESLint. Null if none names one. */
function findConfiguredBaseline(
  paths: readonly string[],
  { model, analyzer: { project } }: RunContext,
): Baseline | null {
  const named = paths.flatMap((path) => project.baselineOf(path) ?? []);
  const baselines = [...groupBy(named, ({ file }) => file).values()].map(([first]) => first);
  if (baselines.length === 0) return null;
  return {
    files: baselines.map(({ file }) => relativePath(file)),
    entries: baselines.flatMap((baseline) =>
      model
        .readConfiguredBaseline({ baseline })
        .filter((entry) => project.baselineOf(entry.file)?.file === baseline.file),
    ),
  };
}

/** The baseline of the flag, or else the configured one of these files. */
export function findBaseline(paths: readonly string[], context: RunContext): Baseline | null {
  const { baseline, usesConfiguredBaseline } = context.options;
  if (usesConfiguredBaseline) return findConfiguredBaseline(paths, context);
  const entries = baseline && context.model.readBaseline(baseline);
  return entries ? { files: [baseline], entries } : null;
}

interface Comparison {
  readonly files: Baseline['files'];
  /** Without the findings that the baseline accepts. */
  readonly result: CheckResult & { readonly baseline: BaselineSummary };
  readonly unused: Parameters<Model['pruneBaseline']>[1];
}

/** Null if no baseline applies. */
export async function applyBaseline(
  result: CheckResult,
  selection: Selection,
  context: RunContext,
): Promise<Comparison | null> {
  const { model, options, texts } = context;
  const { baselines } = context.analyzer.project;
  const partial = result.outcomes.filter(
    ({ status, reason }) => status === 'partial' && reason !== 'unknownSyntax',
  );
  const checked = new Set([...result.analysed, ...partial.map(({ path }) => path)]);
  const baseline = findBaseline([...checked, ...result.findings.map(({ path }) => path)], context);
  if (!baseline) return null;
  const { files, entries } = baseline;
  // A run over some files also needs the callers that have its helpers' entries, the recorded helpers that it uses, and the files
  // that its fixes have changed.
  const outside = entries.filter(({ file }) => !checked.has(file) && !selection.isLeftOut(file));
  const formerPlaces = outside.length > 0 ? await baselines.listFormerPlaces(entries, result.findings) : [];
  const further = new Set([
    ...formerPlaces.filter((path) => outside.some(({ file }) => file === path)),
    ...baselines.listUsedHelpers(outside, checked),
    ...(result.plan?.sources ?? []).map(({ path }) => path),
  ]);
  const reports = await analyzeFiles(
    [...further].filter((path) => !checked.has(path)).map(toSourceFile),
    context,
  );
  const shown = new Set(result.findings.map(findingId));
  const others = reports
    .flatMap(({ findings }) => findings)
    .filter((finding) => !shown.has(findingId(finding)));
  const deleted = entries
    .flatMap((entry) => [entry, ...(entry.callers ?? []), ...(entry.references ?? [])])
    .flatMap(({ file }) => (checked.has(file) || existsSync(file) ? [] : file));
  const seen = new Set([
    ...checked,
    ...reports.flatMap(({ path, outcome }) => (outcome.status === 'analysed' ? path : [])),
  ]);
  const { fresh, repaired, unused } = model.subtractBaseline(
    {
      findings: [...result.findings, ...others],
      fragments: [...result.fragments, ...reports.flatMap(({ locks }) => locks)],
      referencesTo: (finding) => baselines.listReferences(finding, seen),
      mayHaveBeenUnseen: (lock, recorded) => baselines.mayHaveBeenUnseen(lock, recorded),
      analysed: [...seen, ...deleted],
      isChecked: (entry) => baselines.isChecked(entry),
    },
    entries,
    options.rules,
  );
  const newlyUsed = others.filter((finding) => fresh.get(finding)?.some(({ path }) => checked.has(path)));
  const findings = [...result.findings, ...newlyUsed].flatMap((finding) => {
    const newCalls = fresh.get(finding);
    if (!newCalls?.length) return newCalls ? finding : [];
    const note = texts.check.newCallers([
      ...new Set(newCalls.map(({ path, line }) => `${relativePath(path)}:${line}`)),
    ]);
    const lockId = shown.has(findingId(finding)) ? finding.lockId : null;
    return { ...finding, lockId, message: finding.message + note, harm: finding.harm + note };
  });
  const old = result.findings.filter((finding) => !fresh.has(finding)).length;
  return {
    files,
    unused,
    result: { ...result, findings, baseline: { file: files.join(', '), written: null, old, repaired } },
  };
}

/**
 * @param before the comparison before a fix. What was unused then stays, since it may be meant for a run with another preset.
 */
export async function pruneBaselines(
  { files, unused, result }: Comparison,
  before: Comparison | null,
  context: RunContext,
): Promise<BaselineSummary> {
  const removed = new Map(
    Array.from(unused, ([record, count]) => [record, Math.max(0, count - (before?.unused.get(record) ?? 0))]),
  );
  let summary = result.baseline;
  for (const file of files) {
    const text = context.model.pruneBaseline(file, removed);
    if (text === null) continue;
    await writeFormatted(file, text, context);
    summary = { ...summary, pruned: true };
  }
  return summary;
}

export async function writeBaseline(
  file: string,
  result: CheckResult,
  context: RunContext,
): Promise<BaselineSummary> {
  await writeFormatted(file, context.model.formatBaseline(file, result), context);
  return { file, written: result.findings.length, old: 0, repaired: 0 };
}

/** A baseline is committed, so the project's Prettier or Biome checks it too. */
async function writeFormatted(file: string, text: string, { model, options }: RunContext): Promise<void> {
  const change = { path: resolve(file), before: readOrEmpty(file), after: text, edits: [] };
  writeInto(file, options.trustsProject ? (await model.formatChange(change)).after : text);
}
