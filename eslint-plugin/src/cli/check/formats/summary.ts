/** The end of every text format: the files that were not analysed, the baseline, the fixes and the counts. */
import { annotationFor } from '../../../api/index.ts';
import { EXIT } from '../../shared/command.ts';
import { countChecked, countLocks, exitCodeOf, findSearchLimit, listIncomplete } from '../result.ts';
import type { Run } from '../run.ts';
import { printFixes } from './fixes.ts';
import { formatRerun } from './hints.ts';
import { describeCommentFault, formatPosition } from './wording.ts';

export function printSummary(run: Run, { offersFix = true } = {}): void {
  const { result, options, terminal } = run;
  printSkipped(run);
  printIncomplete(run);
  for (const fault of result.commentFaults)
    terminal.warn(`${formatPosition(fault)}: ${describeCommentFault(fault, run)}`);
  printBaseline(run);
  if (result.plan) printFixes(result.plan, run);
  if (offersFix) printNextFix(run);

  const { wrong, undecided } = countLocks(result, options);
  const isClean = listIncomplete(result).length + wrong + undecided === 0 && countChecked(result) > 0;
  const color = exitCodeOf(result, options) !== EXIT.fine ? 'red' : isClean ? 'green' : 'yellow';
  terminal.say(terminal.styled(color, describeCounts(run)));
}

/** Offers the next kind of fix. One of a kind that this run has applied is left because it edits an excluded file. */
function printNextFix({ result, options, terminal, texts: { check } }: Run): void {
  const hasFix = (kind: 'safe' | 'unsafe'): boolean => result.findings.some(({ fix }) => fix?.kind === kind);
  if (options.fix !== 'write') {
    if (hasFix('safe')) terminal.say(check.fixable(formatRerun(options, '--fix')));
  } else if (!options.unsafeFixes && hasFix('unsafe'))
    terminal.say(check.unsafeLeft(formatRerun(options, '--fix', '--unsafe-fixes')));
  // No fix is planned for a finding that the baseline hides.
  else if (!options.unsafeFixes && result.baseline?.old)
    terminal.say(check.unsafeForBaseline(formatRerun(options, '--fix-dry-run', '--unsafe-fixes')));
}

function describeCounts({ result, options, texts: { check } }: Run): string {
  const { findings, locks, baseline } = result;
  const files = countChecked(result);
  const incomplete = listIncomplete(result);
  if (files + incomplete.length === 0) return check.noFiles;
  const failed = incomplete.filter(({ status }) => status === 'failed').length;
  const { pass, wrong, undecided, suppressed } = countLocks(result, options);
  const hasNoLocks = locks.length + findings.length + incomplete.length === 0;
  const known = baseline?.written ?? baseline?.old ?? 0;
  // An undecided lock may well be wrong, so only the count of locks speaks then.
  const isOpen = findings.length + known === 0 && undecided > 0 && !options.rules;
  const found =
    known > 0 ? check.newFindingCount(findings.length, known) : check.findingCount(findings.length);
  return check.checked(
    files,
    [
      hasNoLocks ? check.noLocks : isOpen ? '' : found,
      // With `--rule`, a lock without a finding has not passed.
      locks.length > 0 && !options.rules ? check.lockCount(pass, wrong, undecided, suppressed) : '',
      failed > 0 ? check.failedCount(failed) : '',
      incomplete.length > failed ? check.partialCount(incomplete.length - failed) : '',
    ].filter(Boolean),
  );
}

/** One line for each reason. Every project has tests, so they are mentioned only on request, or if nothing else was found. */
function printSkipped({ result, options, terminal, texts }: Run): void {
  const namesTests = options.listsLocks || countChecked(result) === 0;
  const skipped = result.outcomes.filter(
    ({ status, reason }) => status === 'skipped' && (namesTests || reason !== 'test'),
  );
  for (const [reason, files] of Map.groupBy(skipped, ({ message }) => message))
    terminal.say(terminal.styled('dim', texts.check.skipped(files.length, formatPosition(files[0]), reason)));
}

function printIncomplete({ result, terminal, texts: { check } }: Run): void {
  const incomplete = listIncomplete(result);
  for (const outcome of incomplete)
    terminal.warn(`${formatPosition(outcome)}: ${check.statuses[outcome.status]}: ${outcome.message}`);
  const unreached = incomplete.find(({ reason }) => reason === 'unreachedAcquire');
  if (unreached) terminal.say(`  → ${check.next.dismiss(annotationFor(unreached.path, 'not-a-lock'))}`);
  const limit = findSearchLimit(result);
  if (limit) terminal.warn(limit.message);
}

function printBaseline({ result: { baseline }, terminal, texts: { check } }: Run): void {
  if (!baseline) return;
  const { file, written, old, repaired, pruned, renamed, outdated, kept = [] } = baseline;
  if (written !== null) terminal.say(check.baselineUpdated(file, written));
  else if (old > 0) terminal.say(check.baselineKnows(file, old));
  if (renamed) terminal.say(check.baselineRenamed(file, renamed));
  if (pruned) terminal.say(check.baselinePruned(file));
  else if (repaired > 0) terminal.say(check.baselineFixed(file, repaired));
  if (outdated === 'kept') terminal.warn(check.baselineOutdated(file));
  if (outdated === 'replaced') terminal.say(check.baselineUpgraded(file));
  for (const reason of kept) terminal.say(reason);
}
