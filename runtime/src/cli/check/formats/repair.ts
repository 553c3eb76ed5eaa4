/** A repair by hand: its summary, then numbered steps with the code to write. */
import type { Repair, RepairStep } from 'eslint-plugin-lockproof/project';
import { wrapped } from '../../terminal.js';
import type { ReportedFinding } from '../result.js';
import type { Run } from '../run.js';
import { formatPlaces, paragraph } from './wording.js';

const STEP_INDENT = '       ';

/** One sentence, without its full stop. The planner's reason follows only if the user has something to decide. */
export function summarizeRepair(repair: Repair, { fix }: ReportedFinding, { model, texts }: Run): string {
  const isDecision = fix?.kind === 'declined' && model.leavesDecision(fix.id, repair);
  return texts.check.byHand(repair.summary, isDecision ? fix.reason : null);
}

const describeStep = (step: RepairStep, { texts }: Run): string =>
  step.places.length > 0 ? texts.check.withNote(step.text, formatPlaces(step.places)) : step.text;

/** Java has nothing but imports outside its classes. */
const describeHeader = ({ header, places }: RepairStep, { texts: { check } }: Run): string =>
  places[0]?.path.endsWith('.java') && !header.startsWith('import') ? check.atTopOfClass : check.atTop;

/** Code is neither wrapped nor cut, and has no gutter, so that it can be copied. */
export function formatSteps({ steps, unless }: Repair, run: Run): string[] {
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
    ...(unless ? [paragraph(describeStep(unless, run), run), ...formatCode(unless.code)] : []),
  ];
}
