/** `lockproof ttl` advises from what was recorded: events of the runtime, logs, metrics. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLocks } from 'lockproof';
import { channelOf } from 'lockproof/events';
import { InMemoryRedis } from 'lockproof/testing';
import { expect, test } from 'vitest';
import { lockproof, lockproofHere, project } from '../../support/hosts/command-line.ts';

interface Advice {
  kind: string;
  usedMs: number | null;
  tooShort: boolean;
  ttlMs: number | null;
  holds: number;
  warnings: { code: string }[];
}

/** Writes the lines into a file, and returns the advice of `lockproof ttl`. */
async function advise(lines: readonly unknown[], ...args: string[]): Promise<Advice[]> {
  const folder = project([], { 'events.ndjson': lines.map((line) => `${JSON.stringify(line)}\n`).join('') });
  const { stdout } = await lockproofHere(['ttl', 'events.ndjson', '--json', ...args], { cwd: folder });
  return (JSON.parse(stdout) as { locks: Advice[] }).locks;
}

const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

test('the events of the runtime, as its channels publish them', async () => {
  const events: unknown[] = [];
  const hear = (event: unknown): void => void events.push(event);
  subscribe(channelOf('released'), hear);
  const redis = new InMemoryRedis();
  const locks = createLocks(redis, { ttlMs: 8_000 });
  for (const id of times(30, String)) {
    const lease = await locks.acquire(`order:lock:${id}`);
    await redis.clock.advance(340);
    await lease.release();
  }
  unsubscribe(channelOf('released'), hear);
  expect(await advise(events)).toMatchObject([
    { kind: 'order:lock:*', usedMs: 8_000, tooShort: false, ttlMs: 400, holds: 30 },
  ]);
});

test('kinds of locks have advice of their own; lines of a log are understood', async () => {
  const orders = times(40, (id) => ({
    level: 30,
    event: { key: `order:${id}:lock`, holdMs: 900, ttlMs: 500 },
  }));
  const reports = times(25, () => ({ msg: 'done', lock: 'report', durationMs: 42 }));
  const [order, report] = await advise([...orders, 'no event', ...reports], '--commit', '150');
  expect(order).toMatchObject({ kind: 'order:*:lock', ttlMs: 1_500, usedMs: 500, tooShort: true });
  expect(order?.warnings.map(({ code }) => code)).toEqual(['hold-near-ttl', 'hold-over-ttl']);
  expect(report).toMatchObject({ kind: 'report', ttlMs: 300, usedMs: null, tooShort: false });
});

test('the metrics that OpenTelemetry exports to Prometheus', async () => {
  const { code, stdout } = await lockproof(['ttl', 'test/runtime/cli/fixtures/metrics.txt']);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^order {2}40 holds$/m);
  expect(stdout).toMatch(/^ ≤ 250 ms {2}█+ 25 {3}← P50 250 ms, P99 250 ms$/m);
  expect(stdout).toContain('→ ttlMs: 300');
});

test('holds above the last bound of the metrics give no advice', async () => {
  const text = 'lock_hold_seconds_bucket{le="1"} 50\nlock_hold_seconds_bucket{le="+Inf"} 90\n';
  const folder = project([], { 'metrics.txt': text });
  const { stdout } = await lockproofHere(['ttl', 'metrics.txt'], { cwd: folder });
  expect(stdout).toContain('configure the histogram with higher bucket boundaries');
  expect(stdout).not.toContain('ttlMs');
});

test('the picture is an SVG with a bar for each range', async () => {
  const folder = project([], {});
  const lines = times(30, (id) => JSON.stringify({ key: 'a<b', holdMs: id * 10 }));
  writeFileSync(join(folder, 'events'), lines.join('\n'));
  await lockproofHere(['ttl', 'events', '--svg', 'holds.svg'], { cwd: folder });
  const svg = readFileSync(join(folder, 'holds.svg'), 'utf8');
  expect(svg).toContain('a&#60;b');
  expect(svg.match(/class="bar"/g)).toHaveLength(9);
});

test.each([
  [[], /name one FILE/],
  [['nowhere'], /there is no file nowhere/],
  [
    ['package.json'],
    /package\.json has no hold times \(lines skipped: \d+\)\. A line looks like \{"type":"released"/,
  ],
  [['package.json', '--commit', 'soon'], /--commit needs a number of milliseconds/],
])('%j is refused with a hint', async (args, message) => {
  const { code, stderr } = await lockproofHere(['ttl', ...args]);
  expect(code).toBe(2);
  expect(stderr).toMatch(message);
});

const runOn = (text: string): ReturnType<typeof lockproofHere> =>
  lockproofHere(['ttl', 'log'], { cwd: project([], { log: text }) });
const holdLines = (count: number, holdMs: number): string =>
  `{"key":"job:1","holdMs":${holdMs}}\n`.repeat(count);

test('holds that the advice would lose are counted', async () => {
  const { stdout } = await runOn(holdLines(497, 50) + holdLines(3, 2_400));
  expect(stdout).toMatch(/ttlMs: 100 .*\n! 3 of 500 recorded holds .*\n.*Without renewal, 2500 ms/);
  const metrics = await runOn('hold_seconds_bucket{le="1"} 999\nhold_seconds_bucket{le="+Inf"} 1000');
  expect(metrics.stdout).toContain('Up to 1 of 1000 recorded holds');
});

test('a lease ends a margin before its TTL, which the advice and the count include', async () => {
  expect((await runOn(holdLines(30, 90))).stdout).toMatch(/ttlMs: 200 [^!]*$/);
  expect((await runOn(holdLines(497, 50) + holdLines(3, 90))).stdout).toMatch(
    /ttlMs: 100 .*\n! 3 of 500 recorded holds .*\n.*Without renewal, 200 ms/,
  );
});

test.each([
  ['{\n  ports: [\n    3000\n  ]\n}\n', 40, 5],
  ['{\nnever closed\n', 40, 2],
  ['-5\n{"holdMs":1e999}\n{"locks":[null]}\n{"key":"job:1","hol\n', 40, 4],
  ['{\n  "key": "job:2",\n  "holdMs": 5\n}\n[12:00] INFO {"key":"job:3","holdMs":5}\na\nb\n', 42, 2],
])('reads on after %j and counts the skipped lines', async (noise, holds, skipped) => {
  const { stdout } = await runOn(`\uFEFF${holdLines(20, 50)}${noise}${holdLines(20, 900)}`);
  expect(stdout).toContain(`job:*  ${holds} holds`);
  expect(stdout).toContain(`${skipped} lines skipped`);
});

test('too few holds for any advice exit with 2', async () => {
  expect(await runOn(holdLines(3, 50))).toMatchObject({ code: 2 });
});

test('reads the first format of watch --json, also compacted and concatenated', async () => {
  const text = readFileSync(join(import.meta.dirname, 'fixtures/watch-v1.json'), 'utf8');
  expect((await runOn(text)).stdout).toContain('order:lock:*  25 holds');
  expect((await runOn(text + JSON.stringify(JSON.parse(text)))).stdout).toContain('order:lock:*  50 holds');
});
