/** Sorts a lock's basis, gaps and findings into the five obligations. The verdict follows from that table. */
import {
  BASES,
  OBLIGATION_NAMES,
  obligationRefutedBy,
  OBLIGATIONS,
  type BasisName,
  type Obligation,
} from 'lockproof-engine';
import { distinct } from '../../support/groups.ts';
import { annotationFor } from '../../semantic/syntax/annotations.ts';
import { fill, type Text } from '../../support/text.ts';
import { createBasis } from './basis.ts';
import type {
  Basis,
  Finding,
  Gap,
  Location,
  Lock,
  LockFragment,
  ObligationRow,
  Refutation,
} from '../records/index.ts';
import { GAP_REMEDIES, SAY_WHETHER_LOCK } from '../records/remedies.ts';
import { createGap, isAdvisory, isAssumption, obligationsOfGap, wordGap } from '../records/texts.ts';

type Table = Pick<Lock, 'basis' | 'gaps' | 'obligations' | 'verdict'>;

interface Reports extends Pick<Lock, 'findings' | 'suppressed'> {
  readonly language: keyof Text;
}

/** A release that is checked without its acquire cannot show these. */
const OF_ACQUIRE: ReadonlySet<Obligation> = new Set(['excludes', 'ends', 'exits']);

const obligationsOf = ({ kind, obligation }: Pick<Gap, 'kind' | 'obligation'>): readonly Obligation[] =>
  kind in BASES ? BASES[kind as BasisName].obligations : obligation ? [obligation] : obligationsOfGap(kind);

/** A lock's own `basis` sums up the table: all assumptions, and the run of two requests. Every lock that passes has the other runs. */
const isInSummary = (basis: Basis): boolean =>
  basis.isAssumption || obligationsOf(basis).includes('sparesSuccessor');

/** Go, Java and Python have no table: their locks pass unless a finding or a gap objects. */
export function judgeWithoutTable(
  { confidence, basis, gaps }: LockFragment,
  findings: readonly Finding[],
): Table {
  const isChecked = confidence !== 'undecided' && gaps.every(({ kind }) => isAdvisory(kind));
  return {
    basis,
    gaps,
    obligations: [],
    verdict: findings.length > 0 ? 'wrong' : isChecked ? 'pass' : 'undecided',
  };
}

/** @param place where an obligation that nothing bears on is reported */
export function judgeLock(fragment: LockFragment, place: Location, reports: Reports): Table {
  const lock = withDoubtAsGap(fragment, place, reports);
  const obligations = OBLIGATION_NAMES.map((name) => judgeObligation(name, lock, place, reports));
  const isEarned =
    lock.confidence !== 'undecided' && obligations.every(({ status }) => status !== 'notShown');
  return {
    basis: distinct(
      [...lock.basis, ...obligations.flatMap(({ basis }) => basis)].filter(isInSummary),
      ({ kind }) => kind,
    ),
    gaps: [...new Set([...lock.gaps, ...obligations.flatMap(({ gaps }) => gaps)])],
    obligations,
    verdict: reports.findings.length > 0 ? 'wrong' : isEarned ? 'pass' : 'undecided',
  };
}

/** A key that may be no lock is not checked. Its gap gives the reason for that doubt. */
function withDoubtAsGap(lock: LockFragment, place: Location, { language }: Reports): LockFragment {
  const [reason] = lock.evidence;
  if (lock.confidence !== 'undecided' || !reason || lock.gaps.some(({ kind }) => !isAdvisory(kind)))
    return lock;
  const gap = createGap('mayNotBeLock', place, language, reason.message.replace(/[.。]$/, ''));
  return { ...lock, gaps: [...lock.gaps, { ...gap, obligation: 'releases' }] };
}

/** @param gap the obligation's own gap, or else the one that has kept the runs from it */
function findRemedy(name: Obligation | undefined, gap: Gap | undefined): Text {
  const open = gap ? obligationsOf(gap) : [];
  const obligation = open.find((each) => each === name) ?? open[0] ?? name;
  return GAP_REMEDIES[gap?.kind ?? ''] ?? (obligation ? OBLIGATIONS[obligation].remedy : SAY_WHETHER_LOCK);
}

/** Writes the comments in the syntax of the file's language. */
const wordRemedy = (remedy: Text, path: string, language: keyof Text): string =>
  fill(remedy[language], { lock: annotationFor(path, 'lock'), notALock: annotationFor(path, 'not-a-lock') });

interface Doubt {
  /** What the analysis cannot tell, without a full stop. */
  readonly reason: string;
  /** The code that the reason speaks of. Null if it speaks of the key. */
  readonly place: Location | null;
  /** What the user should do, without a full stop. */
  readonly action: string;
}

/** Why a lock is undecided and what to do about it. The command line, ESLint and the editor all print this. */
export function explainUndecided(lock: Lock, language: keyof Text): Doubt {
  const path = (lock.uses[0] ?? lock.gaps[0])?.path ?? '';
  const open = lock.gaps.filter(({ kind }) => !isAdvisory(kind) && kind !== 'mayNotBeLock');
  // A likely finding comes first, and then a gap that no comment closes.
  const gap =
    open.find(({ kind }) => kind === 'unconfirmed') ??
    open.find(({ kind }) => !isAssumption(kind)) ??
    open[0];
  const row = lock.obligations.find(({ gaps }) => gap && gaps.includes(gap));
  const remedy = lock.confidence === 'undecided' ? SAY_WHETHER_LOCK : findRemedy(row?.name, gap);
  const reason = gap?.message ?? wordGap('mayNotBeLock', language, lock.evidence[0]?.message);
  return {
    reason: reason.replace(/[.。]\s*$/, ''),
    place: gap ?? null,
    action: wordRemedy(remedy, path, language),
  };
}

function judgeObligation(
  name: Obligation,
  lock: LockFragment,
  place: Location,
  reports: Reports,
): ObligationRow {
  const { findings, language } = reports;
  const { title, unseen } = OBLIGATIONS[name];
  const refuting = findings.filter(({ messageId }) => obligationRefutedBy(messageId) === name);
  const row = (
    status: ObligationRow['status'],
    basis: readonly Basis[] = [],
    gaps: readonly Gap[] = [],
  ): ObligationRow => ({
    name,
    title: title[language],
    status,
    basis,
    gaps,
    findings: refuting,
    remedy:
      status === 'notShown'
        ? wordRemedy(
            findRemedy(name, gaps[0] ?? lock.gaps.find(({ kind }) => !isAdvisory(kind))),
            place.path,
            language,
          )
        : null,
  });
  if (refuting.length > 0) return row('refuted');
  const unreported = explainUnreported(name, lock.refutations, reports);
  const bearsOn = (entry: Gap): boolean => !isAdvisory(entry.kind) && obligationsOf(entry).includes(name);
  const basis = [...lock.basis.filter(bearsOn), ...unreported.basis];
  const known = lock.gaps.filter(bearsOn);
  const gaps = known.length > 0 ? known : unreported.gaps;
  if (gaps.length > 0 || lock.confidence === 'undecided') return row('notShown', basis, gaps);
  if (OF_ACQUIRE.has(name) && lock.uses.every(({ role }) => role !== 'acquire')) return row('notApplicable');
  if (basis.length > 0) return row(basis.some((each) => each.isAssumption) ? 'assumed' : 'shown', basis);
  if (lock.evidence.some((each) => each.name === 'annotatedLock'))
    return row('assumed', [createBasis('annotated', place, language)]);
  // A finding or another gap explains why the runs ended before they got here.
  const isExplained = findings.length > 0 || lock.gaps.some(({ kind }) => !isAdvisory(kind));
  return row(
    'notShown',
    [],
    isExplained ? [] : [{ ...createGap('notShown', place, language, unseen[language]), obligation: name }],
  );
}

/** The defects that may be left to an option or to `strict`, each with what is assumed meanwhile. */
const OPTIONAL_DEFECTS: Readonly<Record<string, BasisName>> = {
  releasedOnTimeout: 'sideTask',
  throwsLocked: 'retryDelay',
  unawaitedWork: 'sideTask',
};

/** A defect that the lock's own runs show, and that has no finding, must have been accepted by the user. Otherwise it is a gap. */
function explainUnreported(
  name: Obligation,
  refutations: readonly Refutation[],
  { suppressed, findings, language }: Reports,
): { basis: Basis[]; gaps: Gap[] } {
  const disabled = suppressed.find(({ messageId }) => obligationRefutedBy(messageId) === name);
  if (disabled) return { basis: [createBasis('accepted', disabled, language)], gaps: [] };
  const own = refutations.filter(({ defect }) => obligationRefutedBy(defect) === name);
  const excuseOf = ({ defect, isRuleOff }: Refutation): BasisName | null =>
    OPTIONAL_DEFECTS[defect] ?? (isRuleOff ? 'accepted' : null);
  return {
    basis: own.flatMap((each) => {
      const excuse = excuseOf(each);
      return excuse ? createBasis(excuse, each, language) : [];
    }),
    gaps: own.flatMap((each) =>
      excuseOf(each) || findings.length > 0
        ? []
        : {
            ...createGap('defectNotReported', each, language, OBLIGATIONS[name].failure[language]),
            obligation: name,
          },
    ),
  };
}
