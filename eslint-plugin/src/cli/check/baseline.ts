/** Applies and records baselines. The plugin reads and matches them, for ESLint and the editor too. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  formatBaseline,
  formatChange,
  readBaseline,
  readConfiguredBaseline,
  subtractBaseline,
  type BaselineEntry,
  type HelperReference,
  type Outdated,
  type pruneBaseline,
} from '../../api/index.ts';
import { distinct } from '../../support/groups.ts';
import { readOrNull, relativePath } from '../shared/paths.ts';
import type { FileWrite } from '../shared/replace-files.ts';
import { analyzeRecordedFiles, listRecords } from './baseline-scope.ts';
import { createHiddenTest } from './hidden.ts';
import {
  findingId,
  type BaselineSummary,
  type CheckResult,
  type NewCall,
  type ReportedFinding,
} from './result.ts';
import type { RunContext } from './run.ts';
import type { Selection } from './select.ts';

interface Baseline {
  /** As the output names them. */
  readonly files: readonly string[];
  readonly entries: readonly BaselineEntry[];
}

/** Each source file has the baseline of its nearest configuration, as under ESLint. Null if none names one. */
function findConfiguredBaseline(
  paths: readonly string[],
  { analyzer: { project } }: RunContext,
): Baseline | null {
  const named = paths.flatMap((path) => {
    const baseline = project.baselineOf(path);
    return baseline ? { baseline, path } : [];
  });
  const baselines = distinct(named, ({ baseline }) => baseline.file);
  if (baselines.length === 0) return null;
  return {
    files: baselines.map(({ baseline }) => relativePath(baseline.file)),
    entries: baselines.flatMap(({ baseline, path }) =>
      project.baselines
        .followRenames(readConfiguredBaseline({ baseline }), path)
        .filter((entry) => project.baselineOf(entry.file)?.file === baseline.file),
    ),
  };
}

/** The entries of a baseline, with the present names of their files. Null if it does not exist. */
export function readFollowed(
  file: string,
  [from]: readonly string[],
  { analyzer }: RunContext,
): readonly BaselineEntry[] | null {
  const entries = readBaseline(file);
  return entries && from !== undefined ? analyzer.project.baselines.followRenames(entries, from) : entries;
}

/** The baseline of the flag, or else the configured one of these files. */
export function findBaseline(paths: readonly string[], context: RunContext): Baseline | null {
  const { baseline, usesConfiguredBaseline } = context.options;
  if (usesConfiguredBaseline) return findConfiguredBaseline(paths, context);
  const entries = baseline && readFollowed(baseline, paths, context);
  return entries ? { files: [baseline], entries } : null;
}

export interface Comparison extends Baseline {
  /** The checked, fixed and deleted files, whose records may be pruned. */
  readonly scope: ReadonlySet<string>;
  /** Without the findings that the baseline accepts. */
  readonly result: CheckResult & { readonly baseline: BaselineSummary };
  readonly unused: Parameters<typeof pruneBaseline>[1];
  readonly outdated: Outdated;
}

/** Null if no baseline applies. */
export async function applyBaseline(
  result: CheckResult,
  selection: Selection,
  context: RunContext,
): Promise<Comparison | null> {
  const { options } = context;
  const { baselines } = context.analyzer.project;
  const partial = result.outcomes.filter(({ status }) => status === 'partial');
  const checked = new Set([...result.analysed, ...partial.map(({ path }) => path)]);
  const baseline = findBaseline([...checked, ...result.findings.map(({ path }) => path)], context);
  if (!baseline) return null;
  const { files, entries } = baseline;
  const reports = await analyzeRecordedFiles(result, checked, entries, context);
  const shown = new Set(result.findings.map(findingId));
  const others = [...result.hidden, ...reports.flatMap(({ findings }) => findings)].filter(
    (finding) => !shown.has(findingId(finding)),
  );
  const deleted = entries
    .flatMap(listRecords)
    .flatMap(({ file }) => (checked.has(file) || existsSync(file) ? [] : file));
  const scope = new Set([...checked, ...deleted, ...(result.plan?.sources ?? []).map(({ path }) => path)]);
  const seen = new Set([
    ...checked,
    ...reports.flatMap(({ path, outcome }) => (outcome.status === 'analysed' ? path : [])),
  ]);
  const { fresh, repaired, unused, outdated } = subtractBaseline(
    {
      findings: [...result.findings, ...others],
      fragments: [...result.fragments, ...reports.flatMap(({ locks }) => locks)],
      referencesTo: (finding) => baselines.listReferences(finding, seen),
      standsForHelper: (entry, finding) => baselines.standsForHelper(entry, finding),
      analysed: [...[...seen].filter((path) => !selection.isLeftOut(path)), ...deleted],
      isChecked: (entry) => baselines.isChecked(entry),
    },
    entries,
    options.rules,
  );
  const newlyUsed = others.filter((finding) => fresh.get(finding)?.some(({ path }) => checked.has(path)));
  const isHidden = await createHiddenTest(newlyUsed, selection, context);
  const findings: ReportedFinding[] = [];
  for (const finding of [...result.findings, ...newlyUsed.filter((each) => !isHidden(each))]) {
    const calls = fresh.get(finding)?.filter(({ path }) => scope.has(path)) ?? [];
    const lockId = shown.has(findingId(finding)) ? finding.lockId : null;
    if (fresh.get(finding)?.length === 0) findings.push(finding);
    else if (calls.length > 0) findings.push(await withNewCalls({ ...finding, lockId }, calls, context));
  }
  const old = result.findings.length - findings.filter((finding) => shown.has(findingId(finding))).length;
  const summary = {
    file: files.join(', '),
    written: null,
    old,
    repaired,
    ...(outdated.entries.length > 0 && { outdated: 'kept' as const }),
  };
  return {
    ...baseline,
    scope,
    unused,
    outdated,
    result: { ...result, findings, baseline: summary },
  };
}

async function withNewCalls(
  finding: ReportedFinding,
  calls: readonly HelperReference[],
  { analyzer, progress, texts }: RunContext,
): Promise<ReportedFinding> {
  const placeOf = ({ path, line }: HelperReference): string => `${relativePath(path)}:${line}`;
  const byLine = Map.groupBy(calls, placeOf);
  const newCalls: NewCall[] = [];
  for (const [call] of byLine.values()) {
    const own = await analyzer.project.callerRace(call, finding.messageId, progress.request);
    newCalls.push({ ...call, ttlMs: own?.outline.ttlMs ?? null });
  }
  const note = texts.check.newCallers([...byLine.keys()]);
  return { ...finding, newCalls, message: finding.message + note, harm: finding.harm + note };
}

/** What a run reports of its baselines, and the writes that make it true. */
export interface BaselineUpdate {
  readonly summary: BaselineSummary;
  readonly writes: readonly FileWrite[];
}

export async function planRecording(
  file: string,
  result: CheckResult,
  context: RunContext,
): Promise<BaselineUpdate> {
  return {
    summary: { file, written: result.findings.length, old: 0, repaired: 0 },
    writes: [await planFormatted(file, formatBaseline(file, result), context)],
  };
}

/** A baseline is committed, so the project's Prettier or Biome checks it too. */
export async function planFormatted(file: string, text: string, { options }: RunContext): Promise<FileWrite> {
  const [path, before] = [resolve(file), readOrNull(file)];
  const change = { path, before: before?.toString() ?? null, after: text };
  const after = options.trustsProject ? await formatChange(change) : text;
  return { path, before, after: Buffer.from(after) };
}
