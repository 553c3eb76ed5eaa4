/** The result of a watch, for the terminal and as JSON. */
import type { Output } from '../command.ts';
import { formatCommand, singleLine, wrapped } from '../shared.ts';
import type { Distribution } from '../../metrics.ts';
import { drawTimeline } from '../../testing/draw.ts';
import type { Texts } from '../texts.ts';
import { formatDuration } from '../ttl/draw.ts';
import type { Finding } from './finding.ts';
import type { Findings } from './findings.ts';
import type { Measured, Measures } from './measures.ts';
import { toTimeline } from './race.ts';

/** The JSON output has all patterns. */
export const MAX_PATTERNS_SHOWN = 20;

export interface WatchResult {
  readonly redis: string;
  /** Describes the keys and databases that were watched. */
  readonly scope: string;
  readonly startedAt: Date;
  readonly durationMs: number;
  readonly commands: number;
  readonly findings: Findings;
  readonly locks: readonly Measured[];
  readonly undecided: Measures['undecided'];
  /** The reasons why accidents may have been missed. */
  readonly gaps: readonly string[];
}

export function describeFinding(finding: Finding, { watch }: Texts): string {
  return (
    singleLine(watch.faults[finding.fault](finding)) + (finding.db === 0 ? '' : watch.inDatabase(finding.db))
  );
}

/** Draws a race as `prove` does. Other findings have no drawing. */
export function drawFinding(finding: Finding, { watch, prove }: Texts): string[] {
  const race = toTimeline(finding);
  return race ? [watch.actors(finding), ...drawTimeline(race, { note: prove.step })].map(singleLine) : [];
}

export function printFinding({ terminal, texts }: Output, finding: Finding): void {
  const { watch } = texts;
  const mark = finding.isSure
    ? terminal.styled('red', `✗ ${watch.surely}`)
    : terminal.styled('yellow', `! ${watch.probably}`);
  terminal.say(`${mark}  ${describeFinding(finding, texts)}`);
  for (const line of drawFinding(finding, texts)) terminal.say(`    ${line}`);
  terminal.say(`${wrapped(`→ ${watch.repairs[finding.fault]}`, '    ', terminal.width)}\n`);
}

export const formatPercentiles = (values: Distribution | null): string[] =>
  [values?.p50, values?.p95, values?.p99].map((ms) => (ms === undefined ? '–' : formatDuration(ms)));

export function summarize(
  { findings, gaps, undecided, commands }: WatchResult,
  { watch }: Texts,
): { color: 'red' | 'yellow' | 'green'; text: string } {
  if (findings.total > 0) return { color: 'red', text: watch.found(findings.total, formatCommand('check')) };
  if (gaps.length > 0) return { color: 'yellow', text: watch.incomplete(commands) };
  if (undecided.length > 0) return { color: 'yellow', text: watch.unconfirmed(commands) };
  return { color: 'green', text: watch.clean(commands) };
}

export function listNotes(
  { locks, undecided, findings }: WatchResult,
  { watch }: Texts,
  mask = (kind: string) => kind,
): string[] {
  const reported = new Set(findings.groups.map(({ kind }) => kind));
  const notes = undecided
    .filter(({ kind }) => !reported.has(kind))
    .slice(0, MAX_PATTERNS_SHOWN)
    .map(({ kind, count }) => watch.undecided(singleLine(mask(kind)), count));
  const omitted = Math.max(locks.length, undecided.length) - MAX_PATTERNS_SHOWN;
  if (omitted > 0) notes.push(watch.morePatterns(omitted));
  if (locks.length === 0) notes.push(watch.noHolds);
  return notes;
}

export function printSummary({ terminal, texts }: Output, result: WatchResult): void {
  const { watch } = texts;
  if (result.findings.notShown > 0) terminal.say(`${watch.moreFindings(result.findings.notShown)}\n`);
  for (const lock of result.locks.slice(0, MAX_PATTERNS_SHOWN)) {
    terminal.say(`${terminal.styled('bold', singleLine(lock.kind))}  ${watch.usageOf(lock)}`);
    terminal.say(`    ${watch.waited}  P50, P95, P99: ${formatPercentiles(lock.waitMs).join(', ')}`);
    terminal.say(`    ${watch.held}  P50, P95, P99: ${formatPercentiles(lock.holdMs).join(', ')}\n`);
  }
  for (const note of listNotes(result, texts)) terminal.say(note);
  const { color, text } = summarize(result, texts);
  terminal.say(terminal.styled(color, text));
}

/** Omits stored values: a token is enough to release its lock. */
export function toJson(
  { redis, commands, startedAt, durationMs, findings, locks, undecided, gaps }: WatchResult,
  texts: Texts,
): object {
  return {
    redis,
    commands,
    startedAt,
    durationMs,
    complete: gaps.length === 0,
    gaps,
    totalFindings: findings.total,
    findings: findings.kept.map((finding) => {
      const { fault, isSure, key, db, atMs, command, by, holder, hold } = finding;
      const wording = { text: describeFinding(finding, texts), repair: texts.watch.repairs[fault] };
      const { takenAtMs, ttlMs } = hold;
      return { fault, isSure, key, db, atMs, command, by, holder, takenAtMs, ttlMs, ...wording };
    }),
    undecided,
    locks,
  };
}
