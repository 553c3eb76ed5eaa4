/** `--update-baseline`: records the baselines anew, unless that would drop what this run has not looked at. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { CONFIG_FILE } from '../../api/index.ts';
import { Problem } from '../shared/command.ts';
import { formatCommand } from '../shared/invocation.ts';
import { relativePath } from '../shared/paths.ts';
import { listRecords } from './baseline-scope.ts';
import { planRecording, readFollowed, type BaselineUpdate } from './baseline.ts';
import type { CheckResult, ReportedFinding } from './result.ts';
import type { RunContext } from './run.ts';
import type { Selection } from './select.ts';

interface Recording extends BaselineUpdate {
  /** The findings whose configuration names no baseline. */
  readonly unrecorded: readonly ReportedFinding[];
}

/** @throws Problem if there is no baseline, or the run is incomplete */
export async function planUpdate(
  result: CheckResult,
  selection: Selection,
  context: RunContext,
): Promise<Recording> {
  const { analyzer, options, texts } = context;
  const failed = result.outcomes.find(({ status }) => status === 'failed');
  if (failed)
    throw new Problem(`${texts.check.cannotUpdateAfter(relativePath(failed.path))} (${failed.message})`);
  if (result.unmatched[0] !== undefined) throw new Problem(texts.check.noMatch(result.unmatched[0]));

  const baselineOf = (path: string): string | undefined =>
    options.baseline === undefined ? analyzer.project.baselineOf(path)?.file : resolve(options.baseline);
  // The configuration and the nature of a file leave it out of every run, whereas a flag leaves it out of this one.
  const settled = result.outcomes
    .map(({ path }) => path)
    .filter((path) => !selection.isLeftOut(path) || analyzer.project.isExcluded(path));
  const covered = new Set([...result.analysed, ...settled]);
  const withFindings = new Set(result.findings.map(({ path }) => path));
  const paths = [resolve(CONFIG_FILE), ...result.analysed, ...withFindings];
  const files = [...new Set(paths.flatMap((path) => baselineOf(path) ?? []))];
  if (files.length === 0) throw new Problem(texts.check.noBaseline(formatCommand('init', '--ci')));

  const writes = [];
  for (const file of files) {
    // A helper outside the checked paths is recorded through its callers.
    const missed = (readFollowed(file, result.analysed, context) ?? [])
      .flatMap((entry) => listRecords(entry).slice(withFindings.has(entry.file) ? 1 : 0))
      .find((record) => !covered.has(record.file) && existsSync(record.file));
    if (missed) throw new Problem(texts.check.updateMisses(relativePath(file), relativePath(missed.file)));
    const findings = result.findings.filter(({ path }) => baselineOf(path) === file);
    writes.push(...(await planRecording(file, { ...result, findings }, context)).writes);
  }
  const unrecorded = result.findings.filter(({ path }) => baselineOf(path) === undefined);
  const written = result.findings.length - unrecorded.length;
  const file = files.map((each) => relativePath(each)).join(', ');
  return { writes, unrecorded, summary: { file, written, old: 0, repaired: 0 } };
}
