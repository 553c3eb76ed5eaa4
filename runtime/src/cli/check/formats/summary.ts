/** The end of every text format: the files that were not analysed, the baseline, the fixes and the counts. */
import { EXIT } from '../../command.js';
import { countFiles, countLocks, exitCodeOf, listIncomplete, type FileOutcome } from '../result.js';
import type { Run } from '../run.js';
import { printFixes } from './fixes.js';
import { formatPosition } from './wording.js';

/** @param separator stands between the count of findings and the count of locks */
export function printSummary(run: Run, separator: string): void {
  const {
    result,
    terminal,
    texts: { check },
  } = run;
  const { findings, baseline, plan } = result;
  printSkipped(run);
  const incomplete = listIncomplete(result);
  for (const outcome of incomplete) {
    terminal.say(
      `${terminal.styled('yellow', '!')} ${formatPosition(outcome)}: ${check.statuses[outcome.status]}: ${outcome.message}`,
    );
  }
  if (baseline) {
    const { file, written, old, repaired } = baseline;
    terminal.say(written === null ? check.baselineKnows(file, old) : check.baselineWritten(file, written));
    if (repaired > 0) terminal.say(check.baselineRepaired(file, repaired));
  } else printOutside(run);
  if (plan) printFixes(plan, run);

  const files = countFiles(result);
  const fixable = findings.filter(({ fix }) => fix.kind === 'safe').length;
  const failed = incomplete.filter(({ status }) => status === 'failed').length;
  const { pass, wrong, undecided } = countLocks(result);
  const counts = [
    (findings.length > 0 || incomplete.length + wrong + undecided === 0) &&
      check.found(findings.length, files, fixable),
    result.locks.length + incomplete.length > 0 &&
      check.lockCount(pass, wrong, undecided) + check.incompleteCount(failed, incomplete.length - failed),
  ];
  const color = exitCodeOf(result, run.options) === EXIT.fine ? 'green' : 'red';
  terminal.say(terminal.styled(color, counts.filter(Boolean).join(separator)));
}

/** One line for each reason. */
function printSkipped({ result, terminal, texts }: Run): void {
  const groups = new Map<string, { first: FileOutcome; count: number }>();
  for (const outcome of result.outcomes.filter(({ status }) => status === 'skipped')) {
    const { first = outcome, count = 0 } = groups.get(outcome.message) ?? {};
    groups.set(outcome.message, { first, count: count + 1 });
  }
  for (const [reason, { first, count }] of groups) {
    terminal.say(terminal.styled('dim', texts.check.skipped(count, formatPosition(first), reason)));
  }
}

/** Explains a lock that counts as wrong although the checked files have no finding for it. */
function printOutside({ result, terminal, texts }: Run): void {
  const reported = new Set(result.findings.map(({ path }) => path));
  const outside = result.locks.flatMap(({ findings }) => findings.filter(({ path }) => !reported.has(path)));
  const files = new Set(outside.map(({ path }) => formatPosition({ path })));
  if (files.size > 0) terminal.say(texts.check.findingsOutside([...files].join(', ')));
}
