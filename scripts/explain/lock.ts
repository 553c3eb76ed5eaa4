/**
 * Prints why the keys on one line have got their verdict. The line may have a command, a call that leads to one, or a finding.
 *
 *   npm run explain-lock -- FILE:LINE
 */
import { BASES, isAcquiredElsewhere, type KeyState, type Trace } from 'lockproof-engine';
import type { Node } from 'lockproof-engine/syntax';
import { locate } from '../../eslint-plugin/src/semantic/sources.ts';
import { EVIDENCE_TEXTS } from '../../eslint-plugin/engine/classify/evidence.ts';
import type { ClassifiedKey } from '../../eslint-plugin/engine/classify/index.ts';
import { commandsOn } from '../../eslint-plugin/engine/lock/key-on-path.ts';
import { printAnswers, printUses, printWork } from './answers.ts';
import { recordDecisions, type Decisions, type RecordedReport } from './decisions.ts';
import { printBlock, printNode, printPlace, shorten } from './print.ts';
import { fail, openTarget } from './target.ts';
import { printPlan, printTrace, printUnreadParts, printValue } from './trace.ts';

const { session, summary, path, line } = await openTarget('explain-lock');

function isOnLine(node: Node): boolean {
  const place = locate(node);
  return place?.path === path && place.line <= line && line <= place.endLine;
}

const printRun = (trace: Trace, { askers }: Decisions): string[] =>
  printBlock(`Run of ${printPlan(trace)}`, [
    `asked for by ${askers.get(trace) ?? 'a checker'}`,
    ...printTrace(trace),
  ]);

const printClassification = ({ verdict, row = 'a spent budget', evidence }: ClassifiedKey): string[] => [
  `Classified as ${verdict}, by ${row} (see engine/classify/table.ts)`,
  ...evidence.map(({ name }) => `  ${name}: ${EVIDENCE_TEXTS[name].en}`),
];

function printReport(
  { report, guess, by }: RecordedReport,
  key: ClassifiedKey,
  decisions: Decisions,
): string[] {
  const { defect, site, faultTrace } = report;
  const isFinding = decisions.result.findings.some((one) => one.defect === defect && one.site === site);
  const exact = isFinding ? 'a finding' : 'exact, but left to another file or finding, or withdrawn';
  const fate = guess ? `held back by the guess ${guess.name} at ${printNode(guess.site)}` : exact;
  return printBlock(`Report ${defect} at ${printPlace(site)}: ${fate}`, [
    `by ${by}`,
    ...(faultTrace
      ? [...printRun(faultTrace, decisions), ...printUses(faultTrace, key), ...printWork(faultTrace, key)]
      : []),
  ]);
}

function printKey(key: Decisions['keys'][number], decisions: Decisions): string[] {
  const { keyState, baselineTrace } = key;
  // The checkers also take paths of the same request that the classifier has not needed.
  const isOwn = ({ keyState: other }: { readonly keyState: KeyState }): boolean =>
    other === keyState ||
    (other.acquire.callStack.at(-1) === keyState.acquire.callStack.at(-1) &&
      decisions.keys.every((each) => each.keyState !== other));
  const bases = decisions.bases.filter(isOwn).map(({ name, site, by }) => {
    const { kind } = BASES[name];
    return `${kind} ${name} at ${printPlace(site)}${kind === 'run' ? '' : `, by ${by}`}`;
  });
  const start = isAcquiredElsewhere(keyState) ? 'assumed to be held' : 'set';
  return printBlock(
    `\n# Key ${shorten(keyState.pattern)}, ${start} at ${printPlace(keyState.acquire.site)}`,
    [
      `Read as ${printValue(keyState.key)}`,
      ...printBlock('Reading stopped at:', printUnreadParts(keyState.key)),
      ...printRun(baselineTrace, decisions),
      ...printClassification(key),
      ...printAnswers(key),
      ...decisions.reports.filter(isOwn).flatMap((report) => printReport(report, key, decisions)),
      ...printBlock('Rests on:', [...new Set(bases)]),
    ],
  );
}

function printLine(decisions: Decisions): string[] {
  const { keys, reports, result } = decisions;
  const selected = keys.filter(
    (key) =>
      commandsOn(key).some(({ callStack }) => callStack.some(isOnLine)) ||
      reports.some(({ keyState, report }) => keyState === key.keyState && isOnLine(report.site)),
  );
  const gaps = printBlock(
    '\n# Gaps of this file',
    result.gaps.map(({ kind, site }) => `${kind} at ${printNode(site)}`),
  );
  if (selected.length > 0) return [...selected.flatMap((key) => printKey(key, decisions)), ...gaps];
  const reaching = result.traces.find(({ events }) => events.some(({ site }) => isOnLine(site)));
  return [
    `No key of line ${line} was classified.`,
    ...(reaching ? printRun(reaching, decisions) : ['No run has an event on that line.']),
    ...printBlock('Keys of this file:', [
      ...new Set(keys.map(({ keyState }) => printNode(keyState.acquire.site))),
    ]),
    ...gaps,
  ];
}

const lines = await session.run(path, {}, () => {
  const file = session.model.open(path);
  return file && printLine(recordDecisions(file));
});
if (!lines) fail(`${path} was not analysed: ${JSON.stringify(summary.outcome)}`);
const findings = summary.findings.map((one) => `line ${one.line}: ${one.rule} (${one.messageId})`);
console.log(
  [...lines, ...printBlock("\n# This file's findings, after the project's join", findings)].join('\n').trim(),
);
