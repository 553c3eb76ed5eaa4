/** The default output: one entry per lock. */
import type { Location, Lock, Use } from 'eslint-plugin-lockproof/project';
import { wrapped } from '../../terminal.js';
import { findingId, listUndecided, verdictOf, type ReportedFinding } from '../result.js';
import type { Run } from '../run.js';
import { drawFrame } from './frame.js';
import { printSummary } from './summary.js';
import { describeFix, describeSettling, formatExplainCommand, formatPosition, nameLock } from './wording.js';

const COLORS = {
  pass: 'green',
  suppressed: 'yellow',
  wrong: 'red',
  undecided: 'yellow',
  error: 'red',
  warning: 'yellow',
} as const;
/** A shared helper can have hundreds of callers; `--locks` lists them all. */
const MAX_FRAMES_PER_ROLE = 2;

export function printText(run: Run): void {
  const { options, result } = run;
  // A preview prints the patch in place of the findings, so that `git apply` can read the output.
  if (options.fix !== 'preview') {
    if (options.listsLocks)
      for (const lock of result.locks) if (lock.verdict === 'pass') printLock(lock, [], run);
    for (const lock of listUndecided(result))
      printLock(lock, [paragraph(`→ ${describeSettling(lock, run)}`, run)], run);
    printWrongLocks(run);
  }
  printSummary(run, '\n');
}

/** A finding in a shared helper is printed with its first lock; the other locks refer to it. */
function printWrongLocks(run: Run): void {
  const { result, options, terminal, texts } = run;
  const reported = new Map(result.findings.map((finding) => [findingId(finding), finding]));
  const pending = new Set(result.findings);
  for (const lock of result.locks.filter(({ verdict }) => verdict === 'wrong')) {
    const findings = lock.findings.flatMap((finding) => reported.get(findingId(finding)) ?? []);
    if (findings.length === 0 && !options.listsLocks) continue;
    const printed = new Set(findings.filter((finding) => !pending.has(finding)).map(formatPosition));
    const lines = formatFindings(
      findings.filter((finding) => pending.delete(finding)),
      [...selectFramedUses(lock)],
      run,
    );
    if (printed.size > 0)
      lines.push(paragraph(`→ ${texts.check.next.seeAbove([...printed].join(', '))}`, run));
    printLock(lock, lines, run);
  }
  for (const finding of pending) terminal.say([...formatFindings([finding], [], run), ''].join('\n'));
}

function printLock(lock: Lock, conclusion: readonly string[], run: Run): void {
  const {
    terminal,
    options,
    texts: { check },
  } = run;
  const { ttlMs, confidence } = lock;
  const verdict = verdictOf(lock);
  const facts = [
    ttlMs === null ? options.listsLocks && check.unknownTtl : `TTL ${ttlMs} ms`,
    confidence !== 'confirmed' &&
      (verdict !== 'wrong' || confidence === 'likely') &&
      check.confidence[confidence],
  ];
  const heading = [
    terminal.styled(COLORS[verdict], check.verdicts[verdict]),
    terminal.styled('bold', nameLock(lock)),
    facts.filter(Boolean).join(', '),
  ];
  const reasons = options.listsLocks || verdict === 'undecided' ? formatReasons(lock, run) : [];
  terminal.say(
    [heading.join('  ').trimEnd(), ...formatUses(lock, run), ...reasons, ...conclusion, ''].join('\n'),
  );
}

function selectFramedUses({ uses, verdict }: Lock): Set<Use> {
  const framed = new Set(
    (verdict === 'wrong' ? ['acquire', 'compareOwner', 'renew', 'release'] : []).flatMap((wanted) =>
      uses.filter(({ role }) => role === wanted).slice(0, MAX_FRAMES_PER_ROLE),
    ),
  );
  if (verdict !== 'pass' && uses[0]) framed.add(uses[0]);
  return framed;
}

function formatUses(lock: Lock, run: Run): string[] {
  const framed = selectFramedUses(lock);
  return lock.uses
    .filter((use) => run.options.listsLocks || framed.has(use))
    .flatMap((use) => [
      `  ${run.texts.check.roles[use.role]}  ${formatPosition(use)}`,
      ...(framed.has(use) ? drawFrame(use, run) : []),
    ]);
}

function formatReasons({ evidence, gaps, suppressed }: Lock, run: Run): string[] {
  const lines = [
    ...evidence.map(({ message }) => `· ${message}`),
    ...gaps.map(({ message }) => {
      const places = gaps.filter((gap) => gap.message === message).map(formatPosition);
      return `? ${[...new Set(places)].join(', ')}: ${message}`;
    }),
    ...suppressed.map((each) => `! ${formatPosition(each)}: ${run.texts.check.disabledRule(each.rule)}`),
  ];
  return [...new Set(lines)].map((line) => paragraph(line, run));
}

/**
 * Each finding starts with `FILE:LINE:COLUMN  LEVEL  RULE`, which problem matchers and scripts rely on. Consecutive findings with the
 * same fix share their next step.
 *
 * @param framed the code that the entry shows already
 */
function formatFindings(
  findings: readonly ReportedFinding[],
  framed: readonly Location[],
  run: Run,
): string[] {
  const { terminal, texts } = run;
  const fixIds = findings.map(({ fix }) => JSON.stringify(fix.kind === 'safe' || fix));
  return findings.flatMap((finding, index) => {
    const { severity, rule, message } = finding;
    const level = terminal.styled(COLORS[severity], texts.check.levels[severity]);
    const isFramed = [...framed, findings[index - 1]].some(
      (other) => other?.path === finding.path && other.line === finding.line,
    );
    const lastError = findings.findLast(
      (other, at) => at <= index && fixIds[at] === fixIds[index] && other.severity === 'error',
    );
    return [
      `${formatPosition(finding)}  ${level}  ${terminal.styled('dim', rule)}`,
      ...(isFramed ? [] : drawFrame(finding, run)),
      paragraph(message, run),
      ...formatRace(finding, run),
      ...(fixIds[index] === fixIds[index + 1] ? [] : formatNextStep(lastError ?? finding, run)),
    ];
  });
}

function formatNextStep(finding: ReportedFinding, run: Run): string[] {
  const { fix } = finding;
  const changes = fix.kind === 'unsafe' ? fix.changes.map((change) => `! ${change}`) : [];
  const help = fix.kind === 'safe' ? [] : [`→ ${formatExplainCommand(finding, run)}`];
  return [`→ ${describeFix(finding, run)}`, ...changes, ...help].map((line) => paragraph(line, run));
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

const paragraph = (text: string, { terminal }: Run): string => wrapped(text, '  ', terminal.width);
