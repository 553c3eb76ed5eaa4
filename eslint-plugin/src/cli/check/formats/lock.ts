/** One entry of `--locks`. A passing lock has one line and its assumptions; any other also its commands, evidence and obligations. */
import type { Basis, Finding, Gap, Lock, ObligationRow } from '../../../api/index.ts';
import { wrapped } from '../../shared/terminal.ts';
import { ruleName, verdictOf } from '../result.ts';
import type { Run } from '../run.ts';
import { describeSettling, formatPosition, locateLock, nameLock, paragraph } from './wording.ts';

const COLORS = {
  pass: 'green',
  suppressed: 'yellow',
  unchecked: 'yellow',
  wrong: 'red',
  undecided: 'yellow',
} as const;

export function formatLock(lock: Lock, run: Run): string {
  const {
    terminal,
    texts: { check },
  } = run;
  const { ttlMs, lifetime, confidence, uses } = lock;
  const verdict = verdictOf(lock, run.options);
  const facts = [
    ttlMs === null ? check.unknownTtl : `TTL ${ttlMs} ms`,
    lifetime !== 'section' && check.lifetimes[lifetime],
    confidence !== 'confirmed' &&
      (verdict !== 'wrong' || confidence === 'likely') &&
      check.confidence[confidence],
  ];
  const heading = [
    terminal.styled(COLORS[verdict], check.verdicts[verdict]),
    terminal.styled('bold', nameLock(lock)),
    facts.filter(Boolean).join(check.comma),
  ];
  const location = locateLock(lock);
  if (verdict === 'pass' && location) {
    const assumptions = lock.basis.filter(({ isAssumption }) => isAssumption);
    const lines = new Set(assumptions.map((each) => paragraph(describeBasis(each), run)));
    return [[...heading, formatPosition(location)].join('  '), ...lines].join('\n');
  }
  return [
    heading.join('  '),
    ...new Set(uses.map((use) => `  ${check.roles[use.role]}  ${formatPosition(use)}`)),
    ...listReasons(lock, run),
    '',
  ].join('\n');
}

function listReasons(lock: Lock, run: Run): string[] {
  const { evidence, basis, gaps, findings, suppressed, verdict } = lock;
  const { check } = run.texts;
  // With `--rule`, the other rules have not run. A key that may be no lock has not been checked at all.
  const table = run.options.rules || lock.confidence === 'undecided' ? [] : lock.obligations;
  const listed = new Set<unknown>(table.flatMap((row) => [...row.gaps, ...row.findings]));
  const isUnlisted = (entry: unknown): boolean => !listed.has(entry);
  // What two requests did says nothing about a lock that has a finding, or may have one under another rule.
  const hasBasis = table.length === 0 && verdict !== 'wrong' && !run.options.rules;
  const action = verdict === 'undecided' ? describeSettling(lock, run) : null;
  const isInTable = table.some((row) => row.remedy === action && row.gaps.length > 0);
  return [
    ...evidence.map(({ message }) => paragraph(`· ${message}`, run)),
    ...table.flatMap((row) => formatObligation(row, run)),
    ...[
      ...(hasBasis ? basis : []).map(describeBasis),
      ...describeGaps(gaps.filter(isUnlisted)).map((gap) => `? ${gap}`),
      ...findings.filter(isUnlisted).map((each) => `× ${describeFinding(each)}`),
      ...suppressed.map(
        (each) =>
          `! ${formatPosition(each)}: ${(each.isRuleOff ? check.ruleOff : check.disabledRule)(each.rule)}`,
      ),
      ...(action === null || isInTable ? [] : [`→ ${action}`]),
    ]
      .filter((line, index, all) => all.indexOf(line) === index)
      .map((line) => paragraph(line, run)),
  ];
}

const MARKS: Readonly<Record<ObligationRow['status'], string>> = {
  shown: '✓',
  assumed: '~',
  refuted: '×',
  notShown: '?',
  notApplicable: '-',
};

/** One line for the obligation, and below it what its status rests on. */
function formatObligation(row: ObligationRow, run: Run): string[] {
  const { title, status, basis, gaps, remedy } = row;
  const { check } = run.texts;
  const details = [
    ...(status === 'notShown' ? describeGaps(gaps) : basis.map(({ message }) => message)),
    ...row.findings.map(describeFinding),
    ...(remedy !== null && gaps.length > 0 ? [`→ ${remedy}`] : []),
  ];
  return [
    paragraph(`${MARKS[status]} ${title}${check.colon}${check.obligationStatuses[status]}`, run),
    ...[...new Set(details)].map((line) => wrapped(line, '      ', run.terminal.width)),
  ];
}

const describeBasis = ({ isAssumption, message }: Basis): string => `${isAssumption ? '~' : '✓'} ${message}`;

const describeFinding = (finding: Finding): string => `${formatPosition(finding)}: ${ruleName(finding)}`;

const describeGaps = (gaps: readonly Gap[]): string[] =>
  [...Map.groupBy(gaps, ({ message }) => message)].map(
    ([message, places]) => `${[...new Set(places.map(formatPosition))].join(', ')}: ${message}`,
  );
