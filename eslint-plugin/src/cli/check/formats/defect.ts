/** One entry of the default output: a defect at the place to change, its harm and its fix. */
import { splitByFault, type Finding, type Role } from '../../../api/index.ts';
import { singleLine, wrapped } from '../../shared/terminal.ts';
import type { Entry } from '../repairs.ts';
import { ruleName, type ReportedFinding } from '../result.ts';
import type { Run } from '../run.ts';
import { drawFrame, type Label } from './frame.ts';
import { drawPreview } from './preview.ts';
import { formatSteps, summarizeRepair } from './repair.ts';
import { formatExplainCommand, formatPosition, paragraph } from './wording.ts';

type Place = Pick<Label, 'path' | 'range'>;
type Step = NonNullable<Finding['outline']>['steps'][number];

const COLORS = { error: 'red', warning: 'yellow' } as const;
const STEP_ROLES: Partial<Record<Step['role'], Role>> = {
  acquire: 'acquire',
  check: 'compareOwner',
  release: 'release',
  renewal: 'renew',
};
const LABELLED_ROLES: readonly Role[] = ['acquire', 'overwrite', 'compareOwner', 'renew', 'release'];
const MAX_FRAMED_FINDINGS = 3;
const MAX_CALLERS = 3;

/** The first line is `FILE:LINE:COLUMN  LEVEL  RULE`, which problem matchers and scripts rely on. */
export async function formatDefect(defect: Entry, showsPreview: boolean, run: Run): Promise<string[]> {
  const { terminal, texts } = run;
  const [main = defect.findings, ...others] = splitByFault(defect.findings);
  const [finding] = main;
  const { severity, rule, headline } = finding;
  const level = terminal.styled(COLORS[severity], texts.check.levels[severity]);
  const handler = findHandler(finding);
  // The helper's own analysis may lack the work, and so report nothing.
  const place = handler && handler.path !== finding.path ? handler : finding;
  const explain = (findings: Entry['findings'], title: string): string[] => [
    terminal.styled('bold', paragraph(title, run)),
    ...explainFault({ ...defect, findings }, place.path, run),
  ];
  const callers = describeCallers(defect, run);
  return [
    `${formatPosition(place)}  ${level}  ${rule}`,
    ...explain(main, headline),
    ...others.flatMap((other) => explain(other, texts.check.also(other[0].headline, ruleName(other[0])))),
    ...(callers ? [paragraph(callers, run)] : []),
    ...formatRepair(defect, run),
    ...formatFix(defect, run),
    ...(showsPreview ? await formatPreview(defect, run) : []),
  ];
}

/** The code of one fault, and its harm. @param home the file that the entry names */
function explainFault(fault: Entry, home: string, run: Run): string[] {
  const { findings } = fault;
  const [finding] = findings;
  const positions = findings.map(formatPosition);
  const unframed = positions.filter(
    (one, index) => index >= countFramed(finding) && positions.indexOf(one) === index,
  );
  return [
    ...drawFrame(listLabels(fault, run), home, run),
    ...(finding.harm ? [paragraph(finding.harm, run)] : []),
    ...formatRace(finding, run),
    ...(unframed.length > 0 ? [paragraph(run.texts.check.alsoAt(unframed), run)] : []),
  ];
}

/** The `catch` that swallows a refusal is the one place to change, however many callers it makes wrong. */
const findHandler = ({ messageId, origin }: Finding): Finding['origin'] =>
  messageId === 'uncheckedAcquire' ? origin : null;

const countFramed = (first: Finding): number => (findHandler(first) ? 1 : MAX_FRAMED_FINDINGS);

const startsAt = (call: Place, { path, range }: Place): boolean =>
  call.path === path && call.range[0] === range[0];

/** The findings, and as their context the acquire, the release and an owner check that a finding is about. */
function listLabels({ findings, locks }: Entry, { texts: { check } }: Run): Label[] {
  const [first] = findings;
  const calls = [
    ...findings.flatMap(({ path, outline }) =>
      (outline?.steps ?? []).map(({ role, range }) => ({ path, range, role: STEP_ROLES[role] })),
    ),
    // The other half of a lock that one file acquires and another releases.
    ...(locks.length === 1 ? (locks[0]?.uses ?? []) : []),
  ];
  // A call such as `withLock(key, work)` has several roles.
  const rolesAt = (place: Place): Role[] =>
    LABELLED_ROLES.filter((role) => calls.some((call) => call.role === role && startsAt(call, place)));
  const nameRoles = (place: Place): string =>
    rolesAt(place)
      .map((role) => check.roles[role])
      .join(check.comma);
  const labels = findings.slice(0, countFramed(first)).map((finding): Label => {
    const remark = finding.rule !== first.rule && check.withNote(finding.headline, ruleName(finding));
    const text = [nameRoles(finding), remark].filter(Boolean).join(check.colon);
    return { path: finding.path, range: finding.range, text, isReported: true };
  });
  const handler = findHandler(first);
  if (handler) labels.unshift({ ...handler, text: check.swallowsRefusal, isReported: true });
  const counterparts: Partial<Record<string, string>> = check.counterparts;
  const [cause, remark] = [first.counterpart, counterparts[first.messageId]];
  if (cause && remark && !labels.some((label) => startsAt(label, cause)))
    labels.push({ path: cause.path, range: cause.range, text: remark, isReported: true });
  const wanted: Role[] = ['acquire', 'release'];
  if (ruleName(first) === 'no-get-then-del') wanted.push('compareOwner');
  for (const role of wanted) {
    const call = calls.find((each) => each.role === role);
    if (call && !labels.some((label) => rolesAt(label).includes(role)))
      labels.push({ path: call.path, range: call.range, text: nameRoles(call), isReported: false });
  }
  return labels;
}

/** A single caller is news only if it supplies the key. */
function describeCallers({ findings: [finding], callers, locks }: Entry, { texts: { check } }: Run): string {
  const places = callers.slice(0, MAX_CALLERS).map(({ path, line }) => formatPosition({ path, line }));
  if (callers.length > 1) return check.usedBy(callers.length, places);
  const [place] = places;
  const pattern = locks.length === 1 && finding.keyPattern === null && locks[0]?.keyPattern;
  return place && pattern ? check.usedFor(singleLine(pattern), place) : '';
}

function formatRepair({ findings, repair }: Entry, run: Run): string[] {
  if (!repair) return [];
  const { check } = run.texts;
  const summary = summarizeRepair(repair, findings[0], run);
  const hasCode = repair.steps.some(({ code }) => code);
  const sentence = hasCode ? summary : check.next.withHelp(summary, formatExplainCommand(findings[0]));
  return [paragraph(hasCode ? check.sentence(sentence) : sentence, run), ...formatSteps(repair, run)];
}

function formatFix({ findings }: Entry, run: Run): string[] {
  const [{ fix }] = findings;
  const { next } = run.texts.check;
  if (!fix || fix.kind === 'declined') return [];
  if (fix.kind === 'safe' && run.options.fix === 'write') return [paragraph(`→ ${next.notApplied}`, run)];
  const offer = fix.kind === 'safe' ? next.offer(fix.title) : next.offerUnsafe(fix.title);
  const remarks = findings.flatMap(({ fix: each }) =>
    each?.kind === fix.kind ? [...each.changes, ...each.notes].map((remark) => `! ${remark}`) : [],
  );
  return [offer, ...new Set(remarks)].map((line) => paragraph(line, run));
}

async function formatPreview(defect: Entry, run: Run): Promise<string[]> {
  const fix = await run.analyzer.previews.of(defect);
  return fix ? drawPreview(fix, defect.findings, run) : [];
}

/** The steps of a race that the finding's one sentence cannot spell out. */
function formatRace({ race, path }: ReportedFinding, { analyzer, terminal, texts }: Run): string[] {
  if (!race?.costText) return [];
  const { language } = analyzer.setup;
  const source = analyzer.project.read(path)?.text ?? '';
  const steps = race.steps.map(({ who, text, range }, index) => {
    const place = range ? texts.check.atLine(source.slice(0, range[0]).split('\n').length) : '';
    return `${index + 1}. ${who} ${text?.[language] ?? ''}${place}`;
  });
  return [...steps, race.costText[language]].map((line) => wrapped(line, '    ', terminal.width));
}
