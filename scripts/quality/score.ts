/** Compares the output of `lockproof check --json` with the labels. */
import type { Label } from './sample.ts';

interface Span {
  readonly file: string;
  readonly line: number;
  readonly endLine: number;
}

interface Report extends Span {
  readonly rule: string;
  /** Older versions do not print it. */
  readonly messageId?: string;
  readonly lockId?: string | null;
  readonly fix?: { readonly kind: FixKind };
}

interface ListedLock {
  readonly confidence: string;
  readonly verdict: string;
  readonly uses: readonly (Span & { readonly callStack: readonly Span[] })[];
  readonly gaps: readonly Span[];
}

/** Older versions print only `findings`. */
export interface CheckOutput {
  readonly findings: readonly Report[];
  readonly locks?: readonly ListedLock[];
  readonly gaps?: readonly Span[];
}

type FixKind = 'safe' | 'unsafe' | 'declined';

interface Scored<Outcome> {
  readonly outcome: Outcome;
  readonly rule: string;
  readonly path: string;
  readonly line: number;
}

export interface Score {
  /** Every report. */
  readonly reports: readonly (Scored<'correct' | 'false alarm' | 'unlabelled'> & {
    readonly check: string;
  })[];
  /** Every call that is labelled as a severe fault. */
  readonly faults: readonly Scored<'reported' | 'listed' | 'missed'>[];
  /** For each lock with findings, the weakest fix among them. */
  readonly fixes: readonly FixKind[];
  readonly undecided: number;
}

/** A label marks the start of a call, and a report may mark one of its arguments or the enclosing call. */
const MAX_LINE_DISTANCE = 3;

const isNear = (label: Label, span: Span): boolean =>
  label.path === span.file &&
  label.line >= span.line - MAX_LINE_DISTANCE &&
  label.line <= span.endLine + MAX_LINE_DISTANCE;

const ruleOf = ({ rule }: Report): string => rule.replace('lockproof/', '');

/** An ignored release result hides a lost lock, but does not itself let a second request in. */
const isSevere = ({ verdict }: Label): boolean =>
  !['right', 'unsure', 'no-unchecked-release'].includes(verdict);

/** @param reportLabels labels that were added because of a report. They would inflate recall, so they count only for precision. */
export function score(
  { findings, locks = [], gaps = [] }: CheckOutput,
  labels: readonly Label[],
  reportLabels: readonly Label[] = [],
): Score {
  const open = locks.filter(
    ({ confidence, verdict }) => confidence !== 'confirmed' || verdict === 'undecided',
  );
  const listed = [
    ...gaps,
    ...open.flatMap((lock) => [...lock.gaps, ...lock.uses.flatMap((use) => [use, ...use.callStack])]),
  ];
  return {
    reports: findings.map((report) => scoreReport(report, [...labels, ...reportLabels])),
    faults: labels.filter(isSevere).map((label) => scoreFault(label, findings, listed)),
    fixes: weakestFixes(findings),
    undecided: locks.filter(({ verdict }) => verdict === 'undecided').length + gaps.length,
  };
}

function scoreReport(report: Report, labels: readonly Label[]): Score['reports'][number] {
  const rule = ruleOf(report);
  const place = { rule, check: `${rule} ${report.messageId ?? ''}`, path: report.file, line: report.line };
  const verdicts = labels.filter((label) => isNear(label, report)).map(({ verdict }) => verdict);
  if (verdicts.includes(place.rule)) return { ...place, outcome: 'correct' };
  return { ...place, outcome: verdicts.includes('right') ? 'false alarm' : 'unlabelled' };
}

function scoreFault(
  label: Label,
  findings: readonly Report[],
  listed: readonly Span[],
): Score['faults'][number] {
  const place = { rule: label.verdict, path: label.path, line: label.line };
  if (findings.some((report) => ruleOf(report) === label.verdict && isNear(label, report)))
    return { ...place, outcome: 'reported' };
  return { ...place, outcome: listed.some((span) => isNear(label, span)) ? 'listed' : 'missed' };
}

function weakestFixes(findings: readonly Report[]): FixKind[] {
  return [...new Set(findings.flatMap(({ lockId }) => lockId ?? []))].map((id) => {
    const kinds = findings.filter(({ lockId }) => lockId === id).map(({ fix }) => fix?.kind ?? 'declined');
    return (['declined', 'unsafe'] as const).find((kind) => kinds.includes(kind)) ?? 'safe';
  });
}
