/** The end of every text format: the files that were not analysed, the baseline, the fixes and the counts. */
import { EXIT } from '../../command.js';
import { countChecked, countLocks, exitCodeOf, listIncomplete, type FileOutcome } from '../result.js';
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
  const unreached = incomplete.find(({ reason }) => reason === 'unreachedAcquire');
  if (unreached)
    terminal.say(`  → ${check.next.dismiss(run.model.annotationFor(unreached.path, 'not-a-lock'))}`);
  if (baseline) {
    const { file, written, old, repaired } = baseline;
    if (written !== null) terminal.say(check.baselineWritten(file, written));
    else if (old > 0) terminal.say(check.baselineKnows(file, old));
    if (repaired > 0) terminal.say(check.baselineRepaired(file, repaired));
  } else printOutside(run);
  if (plan) printFixes(plan, run);

  const files = countChecked(result);
  const failed = incomplete.filter(({ status }) => status === 'failed').length;
  const { pass, wrong, undecided, suppressed } = countLocks(result);
  const isClean = incomplete.length + wrong + undecided === 0;
  const hasLocks = result.locks.length + incomplete.length > 0;
  if (!hasLocks && files > 0 && findings.length === 0 && run.options.format === 'text')
    terminal.say(check.noLocks);
  const counts = [
    (findings.length > 0 || isClean) && check.found(findings.length, files) + describeFixable(run),
    hasLocks &&
      check.lockCount(pass, wrong, undecided, suppressed) +
        check.incompleteCount(failed, incomplete.length - failed),
  ];
  const isFine = exitCodeOf(result, run.options) === EXIT.fine;
  const color = !isFine ? 'red' : isClean && files > 0 ? 'green' : 'yellow';
  terminal.say(terminal.styled(color, counts.filter(Boolean).join(separator)));
}

function describeFixable({ result: { findings }, options, texts: { check } }: Run): string {
  const fixable = findings.filter(({ fix }) => fix.kind === 'safe').length;
  // The fixes that `--fix` has left edit an excluded file.
  if (fixable === 0 || options.fix === 'write') return '';
  return options.fix === 'preview' ? check.fixable(fixable) : check.maybeFixable(fixable);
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
