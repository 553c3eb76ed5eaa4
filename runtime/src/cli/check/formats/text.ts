/** The default output: one entry per defect, then one line per undecided lock. `--locks` lists every lock first. */
import type { Lock } from 'eslint-plugin-lockproof/project';
import { groupBy } from '../../groups.js';
import { listUndecided, ruleName, verdictOf } from '../result.js';
import type { Run } from '../run.js';
import { formatDefect } from './defect.js';
import { printSummary } from './summary.js';
import {
  describeDoubt,
  describeSettling,
  formatPosition,
  locateLock,
  nameLock,
  paragraph,
} from './wording.js';

const COLORS = {
  pass: 'green',
  suppressed: 'yellow',
  unchecked: 'yellow',
  wrong: 'red',
  undecided: 'yellow',
} as const;
/** More previews would bury the other entries; `--fix-dry-run` prints them all. */
const MAX_PREVIEWS = 2;

export async function printText(run: Run): Promise<void> {
  const { options, result, terminal } = run;
  // A preview prints the patch in place of the findings, so that `git apply` can read the output.
  if (options.fix !== 'preview') {
    if (options.listsLocks) for (const lock of result.locks) terminal.say(formatLock(lock, run));
    const defects = run.model.groupDefects(result.findings, result.locks);
    const previewed = defects
      .filter(({ findings }) => findings[0].fix.kind !== 'declined')
      .slice(0, MAX_PREVIEWS);
    for (const defect of defects)
      terminal.say([...(await formatDefect(defect, previewed.includes(defect), run)), ''].join('\n'));
    if (!options.listsLocks) printUndecided(run);
  }
  printSummary(run);
}

function printUndecided(run: Run): void {
  const { result, options, terminal, texts } = run;
  // `--rule` asks about one defect, not about the state of each lock.
  const locks = options.rules && options.failOn !== 'undecided' ? [] : listUndecided(result);
  for (const lock of locks) {
    const location = locateLock(lock);
    const level = terminal.styled('yellow', texts.check.levels.undecided);
    if (location) terminal.say(`${formatPosition(location)}  ${level}  ${describeDoubt(lock, run)}`);
  }
  if (locks.length > 0) terminal.say(terminal.styled('dim', `  ${texts.check.next.seeLocks}\n`));
}

function formatLock(lock: Lock, run: Run): string {
  const {
    terminal,
    texts: { check },
  } = run;
  const { ttlMs, confidence, uses } = lock;
  const verdict = verdictOf(lock, run.options);
  const facts = [
    ttlMs === null ? check.unknownTtl : `TTL ${ttlMs} ms`,
    confidence !== 'confirmed' &&
      (verdict !== 'wrong' || confidence === 'likely') &&
      check.confidence[confidence],
  ];
  const heading = [
    terminal.styled(COLORS[verdict], check.verdicts[verdict]),
    terminal.styled('bold', nameLock(lock)),
    facts.filter(Boolean).join(check.comma),
  ];
  return [
    heading.join('  '),
    ...new Set(uses.map((use) => `  ${check.roles[use.role]}  ${formatPosition(use)}`)),
    ...[...new Set(listReasons(lock, run))].map((line) => paragraph(line, run)),
    '',
  ].join('\n');
}

function listReasons(lock: Lock, run: Run): string[] {
  const { evidence, basis, gaps, findings, suppressed, verdict } = lock;
  const { check } = run.texts;
  return [
    ...evidence.map(({ message }) => `· ${message}`),
    // What two requests did says nothing about a lock that has a finding, or may have one under another rule.
    ...(verdict === 'wrong' || run.options.rules ? [] : basis).map(
      ({ isAssumption, message }) => `${isAssumption ? '~' : '✓'} ${message}`,
    ),
    ...[...groupBy(gaps, ({ message }) => message)].map(
      ([message, places]) => `? ${[...new Set(places.map(formatPosition))].join(', ')}: ${message}`,
    ),
    ...findings.map((each) => `× ${formatPosition(each)}: ${ruleName(each)}`),
    ...suppressed.map((each) => `! ${formatPosition(each)}: ${check.disabledRule(each.rule)}`),
    ...(verdict === 'undecided' ? [`→ ${describeSettling(lock, run)}`] : []),
  ];
}
