/** `--format github`: workflow commands, which GitHub Actions shows as annotations on a pull request. */
import type { Location } from '../../../api/index.ts';
import { relativePath } from '../../shared/paths.ts';
import { mapRepairs } from '../repairs.ts';
import { listIncomplete, listUndecided } from '../result.ts';
import type { Run } from '../run.ts';
import { listAnnotations } from './annotations.ts';
import { summarizeRepair } from './repair.ts';
import { printSummary } from './summary.ts';
import {
  describeCommentFault,
  describeDoubt,
  describeNextStep,
  describeSettling,
  locateLock,
  type Position,
} from './wording.ts';

type Span = Position & Partial<Pick<Location, 'endLine' | 'endColumn'>>;

const escapeData = (text: string): string => text.replace(/[%\r\n]/g, encodeURIComponent);
const escapeProperty = (text: string): string => escapeData(text).replace(/[:,]/g, encodeURIComponent);

export function printForGithub(run: Run): void {
  const {
    result,
    options,
    terminal,
    texts: { check },
  } = run;
  const annotate = (level: string, span: Span, title: string, ...lines: string[]): void => {
    const { path, line, endLine, column, endColumn } = span;
    const file = relativePath(path, run.analyzer.setup.root);
    // GitHub accepts columns only within one line.
    const properties = Object.entries({
      file,
      line,
      endLine,
      ...(line === endLine && { col: column, endColumn }),
      title,
    }).flatMap(([name, value]) => (value ? `${name}=${escapeProperty(String(value))}` : []));
    terminal.say(`::${level} ${properties.join(',')}::${escapeData(lines.join('\n'))}`);
  };
  const repairs = mapRepairs(run);
  for (const { finding, place, message } of listAnnotations(run)) {
    const repair = repairs.get(finding);
    const step = describeNextStep(finding, run);
    const advice = repair ? check.next.withHelp(summarizeRepair(repair, finding, run), step) : step;
    annotate(finding.severity, place, finding.rule, message, advice);
  }
  const undecidedLevel = options.failOn === 'undecided' ? 'error' : 'notice';
  for (const lock of listUndecided(result)) {
    const location = locateLock(lock);
    if (!location) continue;
    const lines = [describeDoubt(lock, run), describeSettling(lock, run)];
    annotate(undecidedLevel, location, check.verdicts.undecided, ...lines);
  }
  for (const outcome of listIncomplete(result)) {
    const level = outcome.status === 'failed' ? 'error' : undecidedLevel;
    annotate(level, outcome, check.statuses[outcome.status], outcome.message);
  }
  for (const fault of result.commentFaults)
    annotate('notice', fault, 'lockproof', describeCommentFault(fault, run));
  printSummary(run);
}
