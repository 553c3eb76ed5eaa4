/** `--format agent`: one line per finding, for coding agents and scripts. */
import { ruleName, verdictOf } from '../result.js';
import type { Run } from '../run.js';
import { printSummary } from './summary.js';
import {
  describeDoubt,
  describeNextStep,
  describeSettling,
  formatPosition,
  locateLock,
  nameLock,
} from './wording.js';

export function printForAgent(run: Run): void {
  const { result, options, terminal } = run;
  const printLine = (text: string): void => {
    terminal.say(text.replace(/\r?\n\s*/g, ' '));
  };
  for (const finding of options.fix === 'preview' ? [] : result.findings) {
    printLine(
      `${formatPosition(finding)} ${ruleName(finding)}: ${finding.headline} → ${describeNextStep(finding, run)}`,
    );
  }
  for (const lock of result.locks) {
    const location = locateLock(lock);
    if (!location || !(options.listsLocks || lock.verdict === options.failOn)) continue;
    const text =
      lock.verdict === 'undecided'
        ? `${describeDoubt(lock, run)} → ${describeSettling(lock, run)}`
        : `\`${nameLock(lock)}\``;
    printLine(`${formatPosition(location)} ${verdictOf(lock, options)}: ${text}`);
  }
  printSummary(run);
}
