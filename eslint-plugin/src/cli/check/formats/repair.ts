/** A repair by hand: its summary, then numbered steps with the code to write. */
import { leavesDecision, type Repair, type RepairStep } from '../../../api/index.ts';
import { wrapped } from '../../shared/terminal.ts';
import type { ReportedFinding } from '../result.ts';
import type { Run } from '../run.ts';
import { formatPlaces, paragraph } from './wording.ts';

const STEP_INDENT = '       ';

/** One sentence, without its full stop. The planner's reason follows only if the user has something to decide. */
export function summarizeRepair(repair: Repair, { fix }: ReportedFinding, { texts }: Run): string {
  const isDecision = fix?.kind === 'declined' && leavesDecision(fix.id, repair);
  return texts.check.byHand(repair.summary, isDecision ? fix.reason : null);
}

const describeStep = (step: RepairStep, { texts }: Run): string =>
  step.places.length > 0 ? texts.check.withNote(step.text, formatPlaces(step.places)) : step.text;

/** Java has nothing but imports outside its classes. */
const describeHeader = ({ header, places }: RepairStep, { texts: { check } }: Run): string =>
  places[0]?.path.endsWith('.java') && !header.startsWith('import') ? check.atTopOfClass : check.atTop;

const shownExamples = new WeakMap<Run, Set<string>>();

/** A report prints each example once. */
function isFirstShown({ code }: RepairStep, run: Run): boolean {
  const shown = shownExamples.get(run) ?? new Set();
  const isFirst = !shown.has(code);
  shownExamples.set(run, shown.add(code));
  return isFirst;
}

/** Code is neither wrapped nor cut, and has no gutter, so that it can be copied. */
export function formatSteps({ steps, example, unless }: Repair, run: Run): string[] {
  const { terminal } = run;
  const formatCode = (code: string): string[] =>
    code ? code.split('\n').map((line) => `${STEP_INDENT}  ${terminal.styled('green', line)}`) : [];
  return [
    ...steps.flatMap((step, index) => [
      `${index + 1}. `.padStart(STEP_INDENT.length) +
        wrapped(describeStep(step, run), STEP_INDENT, terminal.width).trimStart(),
      ...formatCode(step.code),
      ...(step.header ? [STEP_INDENT + describeHeader(step, run), ...formatCode(step.header)] : []),
    ]),
    ...[example && isFirstShown(example, run) ? example : null, unless].flatMap((step) =>
      step ? [paragraph(describeStep(step, run), run), ...formatCode(step.code)] : [],
    ),
  ];
}
