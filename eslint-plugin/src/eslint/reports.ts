/** Maps an ESLint message back to its lock, because messages cannot carry extra data. */
import type { Linter, Rule } from 'eslint';
import type { Report } from '../rules/define-rule.ts';
import { describeParts, partsOf } from '../fixes/apart.ts';
import { groupCommands } from '../locks/groups.ts';
import type { FileLock } from '../locks/index.ts';
import { outlineOf } from '../locks/outline.ts';
import { raceOf } from '../locks/race.ts';
import { once } from '../support/once.ts';
import type { OpenFile } from '../project/interfaces.ts';
import type { LockOutline, LockParts } from '../locks/outline-steps.ts';
import type { FileLocks } from '../locks/pairing.ts';
import type { LockRace } from '../locks/race-diagram.ts';
import { findLintedFile } from './linted-file.ts';

type Message = Pick<Linter.LintMessage, 'ruleId' | 'line' | 'column'>;
type ReportInFile = Report & { file: OpenFile };

const rememberedIn = once<object, Map<string, ReportInFile>>(() => new Map());

const deferredIn = once<object, (() => unknown)[]>(() => []);

/** Stored reports have no lock behind them. `report` runs their rule after all, if a host asks for one. */
export function deferReports(sourceCode: object, report: () => unknown): void {
  deferredIn(sourceCode).push(report);
}

function reportsOf(sourceCode: object): ReturnType<typeof rememberedIn> {
  for (const report of deferredIn(sourceCode).splice(0)) report();
  return rememberedIn(sourceCode);
}

const idOf = ({ ruleId, line, column }: Message): string => `${ruleId ?? ''} ${line} ${column}`;

export function rememberReport(
  { id: ruleId, sourceCode }: Pick<Rule.RuleContext, 'id' | 'sourceCode'>,
  file: OpenFile,
  report: Report,
): void {
  const { line, column } = sourceCode.getLocFromIndex(report.range[0]);
  rememberedIn(sourceCode).set(idOf({ ruleId, line, column: column + 1 }), { ...report, file });
}

function findReport(sourceCode: object, message: Message): (ReportInFile & { lock: FileLock }) | null {
  const report = reportsOf(sourceCode).get(idOf(message));
  const lock = report && (report.lock ?? report.file.locks().at(report.node));
  return lock ? { ...report, lock } : null;
}

export function lockBehind(sourceCode: object, message: Message): LockOutline | null {
  const report = findReport(sourceCode, message);
  return report && outlineOf(report.lock);
}

export function raceBehind(sourceCode: object, message: Message): LockRace | null {
  const report = findReport(sourceCode, message);
  const given = reportsOf(sourceCode).get(idOf(message))?.race;
  return given ?? (report?.finding ? raceOf(report.finding, report.lock) : null);
}

export function partsBehind(sourceCode: object, message: Message, filename: string): LockParts | null {
  const report = findReport(sourceCode, message);
  return report && partsOf({ ...report.file, path: filename }, report.lock);
}

export function partsOfKey(sourceCode: object, pattern: string, filename: string): LockParts | null {
  const file = findLintedFile(sourceCode);
  if (!file) return null;
  const { unpaired, locks } = file.locks();
  const kept = locks.flatMap(({ acquire, releases }) => (acquire && releases.length === 0 ? [acquire] : []));
  const acquire = [...unpaired.acquires.map(({ lockCall }) => lockCall), ...kept].find(
    (lockCall) => lockCall.pattern === pattern,
  );
  return acquire ? describeParts({ ...file, path: filename }, acquire, []) : null;
}

export function locksIn(sourceCode: object, messages: readonly Linter.LintMessage[]): FileLocks | null {
  const file = findLintedFile(sourceCode);
  if (!file) return null;
  const reported = messages.flatMap((message) => reportsOf(sourceCode).get(idOf(message)) ?? []);
  const groups = groupCommands(
    { ...file.locks(), locks: file.locks().locks.filter((lock) => !isHalfOfCaller(file, lock)) },
    reported.map(({ range }) => range),
  );
  return groups.length > 0 ? { groups, calls: [], keys: {} } : null;
}

/** A helper's acquire or release that only its callers make a lock. The map shows that lock at the callers, which name the key. */
function isHalfOfCaller(file: OpenFile, { acquire, releases }: FileLock): boolean {
  const half = acquire ?? releases[0];
  return !(acquire && releases.length > 0) && half?.pattern === null && !file.localLocks().at(half.call);
}
