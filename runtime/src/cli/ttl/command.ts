/** `lockproof ttl`: advises a TTL from recorded hold times. */
import { createReadStream, existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { advise, type AdviceStats, type TtlAdvice } from '../../events/advice.ts';
import { deadlineOf } from '../../deadline.ts';
import { defineCommand, type Call } from '../command.ts';
import { EXIT, Problem, singleLine, writeOutput } from '../shared.ts';
import type { Texts } from '../texts.ts';
import { extendBars } from './bars.ts';
import { drawBars, type Mark } from './draw.ts';
import { LogReader } from './read-log.ts';
import type { LockRecord } from './record.ts';
import { toSvg, type Panel } from './svg.ts';

/** The JSON output has all patterns. */
const MAX_SHOWN = 8;
const MAX_COMMIT_MS = 2 ** 31 - 1;

/** An entry of `locks` in the JSON output. */
interface Advised extends TtlAdvice {
  readonly kind: string;
  /** The TTL in use, if it was recorded. */
  readonly usedMs: number | null;
  /** Without renewals, the TTL in use ends before the work does. */
  readonly tooShort: boolean;
  /** How many recorded holds outlast a lease with the advised TTL, and the TTL that covers them all. */
  readonly holdsOverAdvice: number;
  readonly coveringTtlMs: number | null;
}

export const command = defineCommand(
  { svg: { type: 'string', value: 'FILE' }, commit: { type: 'string', value: 'MS' } },
  async (call) => {
    const { texts, terminal, values, paths } = call;
    const [file] = paths;
    if (file === undefined || paths.length > 1) throw new Problem(texts.notOneFile('FILE'));
    const commitMs = values.commit === undefined ? undefined : Number(values.commit);
    if (commitMs !== undefined && !(commitMs >= 0 && commitMs <= MAX_COMMIT_MS))
      throw new Problem(texts.ttl.invalidCommit);
    terminal.sayFirst([
      [texts.reads, file === '-' ? texts.ttl.input : file],
      [texts.writes, values.svg ?? texts.nothing],
    ]);
    const { records, skippedLines } = await readLog(file, texts);
    const all = records.sorted.map(({ pattern, record }) => {
      const advice = adviseFor(pattern || texts.ttl.anyLock, record, commitMs);
      return { advice, record, panel: toPanel(advice, record, texts) };
    });
    if (all.length === 0) throw new Problem(texts.ttl.noHolds(file, skippedLines));
    const shown = all.slice(0, MAX_SHOWN);
    if (values.svg !== undefined) await writeOutput(values.svg, toSvg(shown.map(({ panel }) => panel)), call);
    if (terminal.json) terminal.result({ locks: all.map(({ advice }) => advice), skippedLines });
    for (const { advice, record, panel } of shown) printAdvice(call, advice, record, panel);
    if (all.length > MAX_SHOWN) terminal.say(texts.watch.morePatterns(all.length - MAX_SHOWN));
    if (skippedLines > 0) terminal.say(texts.ttl.skipped(skippedLines));
    if (all.some(({ advice }) => advice.tooShort)) return EXIT.found;
    return all.some(({ advice }) => advice.ttlMs !== null) ? EXIT.fine : EXIT.failed;
  },
);

async function readLog(file: string, texts: Texts): Promise<LogReader> {
  if (file !== '-' && !existsSync(file)) throw new Problem(texts.noFile(file));
  const reader = new LogReader();
  const input = file === '-' ? process.stdin : createReadStream(file);
  await reader.read(createInterface({ input, crlfDelay: Infinity }));
  return reader;
}

/** Metrics give no duration for holds above their last bucket, and then no advice is possible. */
function adviseFinite(stats: AdviceStats, commitMs: number | undefined): TtlAdvice {
  const advice = advise(stats, commitMs === undefined ? {} : { commitMs });
  return advice.ttlMs === Infinity ? { ...advice, ttlMs: null, basis: null } : advice;
}

function adviseFor(kind: string, record: LockRecord, commitMs: number | undefined): Advised {
  const { stats } = record;
  const advice = adviseFinite(stats, commitMs);
  const worstCase = { ...stats, holdMs: stats.holdMs && { ...stats.holdMs, p99: stats.holdMs.max } };
  const holdsOverAdvice = advice.ttlMs === null ? 0 : record.holds.countAbove(deadlineOf(0, advice.ttlMs));
  const coveringTtlMs = adviseFinite(worstCase, commitMs).ttlMs;
  const usedMs = record.ttlMs || null;
  const tooShort = usedMs !== null && usedMs < (advice.ttlMs ?? 0) && record.renewals === 0;
  return { kind, usedMs, tooShort, ...advice, holdsOverAdvice, coveringTtlMs };
}

function toPanel({ kind, usedMs, ttlMs }: Advised, { bars, stats }: LockRecord, { ttl }: Texts): Panel {
  const marks = [
    { name: 'P50', ms: stats.holdMs?.p50 },
    { name: 'P99', ms: stats.holdMs?.p99 },
    { name: ttl.used, ms: usedMs },
    { name: ttl.advised, ms: ttlMs },
  ].filter((mark): mark is Mark => Number.isFinite(mark.ms));
  const furthest = Math.max(...marks.map(({ ms }) => ms));
  return { title: kind, bars: extendBars(bars, furthest), marks };
}

function printAdvice(
  { terminal, texts: { ttl } }: Call,
  advice: Advised,
  record: LockRecord,
  { bars, marks }: Panel,
): void {
  const { kind, usedMs, tooShort, holdsOverAdvice, coveringTtlMs } = advice;
  terminal.say(`${terminal.styled('bold', singleLine(kind))}  ${ttl.holds(advice.holds)}`);
  for (const line of drawBars(bars, marks, Math.min(40, terminal.width - 60))) terminal.say(line);
  for (const warning of advice.warnings) terminal.warn(ttl.warning(warning));
  if (tooShort) terminal.say(`${terminal.styled('red', '✗')} ${ttl.tooShort(usedMs ?? 0)}`);
  if (advice.basis) {
    terminal.say(`${terminal.styled('green', `→ ttlMs: ${advice.ttlMs ?? ''}`)}  ${ttl.basis(advice.basis)}`);
  } else if (advice.warnings.length === 0) terminal.warn(ttl.beyondBuckets);
  if (holdsOverAdvice > 0) {
    // Of a hold that comes from metrics, only its bucket is known.
    const isBucketed = record.holdBuckets.total > 0;
    terminal.warn(ttl.uncovered(holdsOverAdvice, advice.holds, isBucketed));
    terminal.say(`  ${coveringTtlMs === null ? ttl.beyondBuckets : ttl.covering(coveringTtlMs)}`);
  }
  terminal.say();
}
