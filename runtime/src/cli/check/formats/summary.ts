/** The end of every text format: the files that were not analysed, the baseline, the fixes and the counts. */
import type { Defect } from 'eslint-plugin-lockproof/project';
import { EXIT } from '../../command.js';
import { groupBy } from '../../groups.js';
import {
  countChecked,
  countLocks,
  exitCodeOf,
  findSearchLimit,
  listIncomplete,
  type ReportedFinding,
} from '../result.js';
import { RENEWAL_RULE } from '../renewal.js';
import type { Run } from '../run.js';
import { printFixes } from './fixes.js';
import { formatPosition } from './wording.js';

/** @param separator stands between the offer to fix and the counts */
export function printSummary(run: Run, separator: string): void {
  const { model, result, options, terminal } = run;
  printSkipped(run);
  printIncomplete(run);
  printBaseline(run);
  if (result.plan) printFixes(result.plan, run);
  if (run.unrenewed > 0)
    terminal.say(
      run.texts.check.unrenewed(run.unrenewed, `lockproof check --rule ${RENEWAL_RULE} --fix --unsafe-fixes`),
    );

  const defects = model.groupDefects(result.findings, result.locks);
  const { wrong, undecided } = countLocks(result, options);
  const isClean = listIncomplete(result).length + wrong + undecided === 0 && countChecked(result) > 0;
  const color = exitCodeOf(result, options) !== EXIT.fine ? 'red' : isClean ? 'green' : 'yellow';
  const counts = terminal.styled(color, describeCounts(defects.length, run));
  terminal.say([describeFixable(defects, run), counts].filter(Boolean).join(separator));
}

function describeCounts(defects: number, { result, options, texts: { check } }: Run): string {
  const { findings, locks } = result;
  const files = countChecked(result);
  const incomplete = listIncomplete(result);
  if (files + incomplete.length === 0) return check.noFiles;
  const failed = incomplete.filter(({ status }) => status === 'failed').length;
  const { pass, wrong, undecided, suppressed } = countLocks(result, options);
  const hasNoLocks = locks.length + findings.length + incomplete.length === 0;
  return check.checked(
    files,
    [
      hasNoLocks ? check.noLocks : check.defectCount(defects, findings.length),
      // With `--rule`, a lock without a finding has not passed.
      locks.length > 0 && !options.rules ? check.lockCount(pass, wrong, undecided, suppressed) : '',
      failed > 0 ? check.failedCount(failed) : '',
      incomplete.length > failed ? check.partialCount(incomplete.length - failed) : '',
    ].filter(Boolean),
  );
}

function describeFixable(
  defects: readonly Defect<ReportedFinding>[],
  { options, texts: { check } }: Run,
): string {
  const fixable = defects.filter(({ findings }) => findings[0].fix.kind === 'safe').length;
  // The fixes that `--fix` has left edit an excluded file.
  if (fixable === 0 || options.fix === 'write') return '';
  return check.fixable(fixable);
}

/** One line for each reason. */
function printSkipped({ result, terminal, texts }: Run): void {
  const skipped = result.outcomes.filter(({ status }) => status === 'skipped');
  for (const [reason, files] of groupBy(skipped, ({ message }) => message))
    terminal.say(terminal.styled('dim', texts.check.skipped(files.length, formatPosition(files[0]), reason)));
}

function printIncomplete({ model, result, terminal, texts: { check } }: Run): void {
  const warn = (text: string): void => {
    terminal.say(`${terminal.styled('yellow', '!')} ${text}`);
  };
  const incomplete = listIncomplete(result);
  for (const outcome of incomplete)
    warn(`${formatPosition(outcome)}: ${check.statuses[outcome.status]}: ${outcome.message}`);
  const unreached = incomplete.find(({ reason }) => reason === 'unreachedAcquire');
  if (unreached) terminal.say(`  → ${check.next.dismiss(model.annotationFor(unreached.path, 'not-a-lock'))}`);
  const limit = findSearchLimit(result);
  if (limit) warn(limit.message);
}

function printBaseline({ result: { baseline }, terminal, texts: { check } }: Run): void {
  if (!baseline) return;
  const { file, written, old, repaired } = baseline;
  if (written !== null) terminal.say(check.baselineWritten(file, written));
  else if (old > 0) terminal.say(check.baselineKnows(file, old));
  if (repaired > 0) terminal.say(check.baselineFixed(file, repaired));
}
