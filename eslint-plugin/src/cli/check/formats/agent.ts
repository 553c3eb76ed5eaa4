/** `--format agent`: one line per finding, for coding agents and scripts. The steps of a repair are indented below its last finding. */
import { mapRepairs } from '../repairs.ts';
import { ruleName, verdictOf } from '../result.ts';
import type { Run } from '../run.ts';
import { formatSteps, summarizeRepair } from './repair.ts';
import { printSummary } from './summary.ts';
import {
  describeDoubt,
  describeNextStep,
  describeSettling,
  formatPosition,
  locateLock,
  nameLock,
} from './wording.ts';

export function printForAgent(run: Run): void {
  const { result, options, terminal } = run;
  const printLine = (text: string): void => {
    terminal.say(text.replace(/\r?\n\s*/g, ' '));
  };
  const repairs = mapRepairs(run);
  const findings = options.fix === 'preview' ? [] : result.findings;
  const lastOf = new Map(findings.map((finding) => [repairs.get(finding), finding]));
  for (const finding of findings) {
    const repair = repairs.get(finding);
    const step = repair ? summarizeRepair(repair, finding, run) : describeNextStep(finding, run);
    printLine(`${formatPosition(finding)} ${ruleName(finding)}: ${finding.headline} → ${step}`);
    if (repair && lastOf.get(repair) === finding)
      for (const line of formatSteps(repair, run)) terminal.say(line);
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
