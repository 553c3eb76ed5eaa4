/** Prints the result of a golden case: its findings, the fixes, their whole diff, and why other findings are left. */
import { structuredPatch } from 'diff';
import type { Finding } from 'eslint-plugin-lockproof/project';
import type { Files } from '../../../support/project.ts';
import type { Fixed, Planned } from '../fix-project.ts';

export function printResult(before: Files, { files, found, applied, left }: Fixed): string {
  const sections = {
    // Without a fix, `left` names the same findings.
    found: applied.length > 0 ? found.map(printFinding) : [],
    applied: applied.flatMap(printPlan),
    diff: Object.entries(before).flatMap(([name, text]) => printDiff(name, text, files[name] ?? '')),
    left: left.flatMap(printPlan),
  };
  return Object.entries(sections)
    .flatMap(([name, lines]) => (lines.length > 0 ? [`== ${name} ==`, ...lines] : []))
    .map((line) => `${line}\n`)
    .join('');
}

const printFinding = ({ path, line, rule, messageId }: Finding): string =>
  `${path}:${line} ${rule.replace('lockproof/', '')}/${messageId}`;

/** Such as `safe useLease` or `declined ownerRead`. */
export const printVerdict = ({ fix }: Planned): string =>
  `${fix.kind} ${fix.kind === 'declined' ? fix.reason : fix.id}`;

function printPlan(planned: Planned): string[] {
  const { fix } = planned;
  const details = fix.kind === 'declined' ? [fix.message] : [...fix.changes, ...fix.notes];
  return [`${printFinding(planned)}: ${printVerdict(planned)}`, ...details.map(({ en }) => `  ${en}`)];
}

/** A carriage return is shown as `␍`, so that a fix cannot mix line ends unnoticed. */
function printDiff(name: string, before: string, after: string): string[] {
  const { hunks } = structuredPatch(name, name, before, after, '', '', { context: 1 });
  return hunks.flatMap(({ oldStart, lines }) => [
    `@@ ${name}:${oldStart}`,
    ...lines.map((line) => (line === ' ' ? '' : line.replace('\r', '␍'))),
  ]);
}
