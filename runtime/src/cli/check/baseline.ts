/** Applies and records baselines. The plugin reads and matches them, for ESLint and the editor too. */
import type { BaselineEntry } from 'eslint-plugin-lockproof/project';
import { groupBy } from '../groups.js';
import { relativePath } from '../paths.js';
import type { Model } from '../plugin.js';
import { writeInto } from '../project.js';
import type { BaselineSummary, CheckResult } from './result.js';
import type { RunContext } from './run.js';

export interface Baseline {
  /** As the output names it. */
  readonly file: string;
  readonly entries: readonly BaselineEntry[];
}

/** Each source file has the baseline of its nearest configuration, as under ESLint. Null if none names one. */
export function findConfiguredBaseline(
  { analysed, findings }: CheckResult,
  { model, analyzer: { project } }: RunContext,
): Baseline | null {
  const paths = [...analysed, ...findings.map(({ path }) => path)];
  const named = paths.flatMap((path) => project.baselineOf(path) ?? []);
  const baselines = [...groupBy(named, ({ file }) => file).values()].map(([first]) => first);
  if (baselines.length === 0) return null;
  return {
    file: baselines.map(({ file }) => relativePath(file)).join(', '),
    entries: baselines.flatMap((baseline) =>
      model
        .readConfiguredBaseline({ baseline })
        .filter((entry) => project.baselineOf(entry.file)?.file === baseline.file),
    ),
  };
}

export function applyBaseline(
  result: CheckResult,
  { file, entries }: Baseline,
  { model, options, texts }: RunContext,
): CheckResult {
  const { fresh, repaired } = model.subtractBaseline(result, entries, options.rules);
  return {
    ...result,
    findings: result.findings.flatMap((finding) => {
      const newCalls = fresh.get(finding);
      if (!newCalls?.length) return newCalls ? finding : [];
      const note = texts.check.newCallers(newCalls.map(({ path, line }) => `${relativePath(path)}:${line}`));
      return { ...finding, message: finding.message + note, harm: finding.harm + note };
    }),
    baseline: { file, written: null, old: result.findings.length - fresh.size, repaired },
  };
}

export function writeBaseline(file: string, result: CheckResult, model: Model): BaselineSummary {
  writeInto(file, model.formatBaseline(file, result));
  return { file, written: result.findings.length, old: 0, repaired: 0 };
}
