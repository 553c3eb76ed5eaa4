/** `npm run demo` as a process of its own. */
import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { startRedisServer } from 'lockproof/testing';
import type { Result } from 'order-inventory/demo/demo.js';
import { describe as inTurn, expect, test as oneByOne } from 'vitest';
import { copyOutside } from '../support/copy-outside.ts';
import { buildProject } from '../support/project.ts';
import { V8_FLAGS } from '../support/v8-flags.ts';

const EXAMPLE = fileURLToPath(new URL('../../examples/order-inventory/', import.meta.url));
const COPY = copyOutside(EXAMPLE);
/** Each is a process of its own, which mostly starts and waits. */
const [describe, test] = [inTurn.concurrent, oneByOne.concurrent];

/** Whatever the tests themselves were started with. */
const NOTHING_SET = { REDIS_URL: '', DATABASE_URL: '' };

/** Its port refuses connections. */
const stopped = await startRedisServer();
await stopped.stop();
const REFUSING = new URL(stopped.url).host;

interface Ended {
  code: number | null;
  lines: string[];
  text: string;
  errors: string;
}

/** Runs the demo with no Redis and no database but those that are given. In `EXAMPLE` it runs as npm starts it; the copy is faster. */
function runDemo(env: Record<string, string> = {}, args: string[] = [], cwd = COPY): Promise<Ended> {
  return new Promise((resolve, reject) => {
    const flags = cwd === COPY ? V8_FLAGS : [];
    const child = spawn(process.execPath, [...flags, 'dist/demo/main.js', ...args], {
      cwd,
      env: { ...process.env, ...NOTHING_SET, INIT_CWD: cwd, ...env },
    });
    const output = { text: '', errors: '' };
    child.stdout.on('data', (chunk: Buffer) => (output.text += chunk.toString()));
    child.stderr.on('data', (chunk: Buffer) => (output.errors += chunk.toString()));
    child.once('error', reject);
    child.once('close', (code) => {
      resolve({ code, lines: output.text.trimEnd().split('\n'), ...output });
    });
  });
}

/** What stands at the place of a finding or a call. */
async function sourceLine(place: { file: string; line: number }): Promise<string> {
  const text = await readFile(join(EXAMPLE, place.file), 'utf8');
  return text.split('\n')[place.line - 1] ?? '';
}

test('starts a Redis of its own, shows everything, and ends with a line for each stage', async () => {
  const { code, lines, text, errors } = await runDemo({}, [], EXAMPLE);
  expect(errors).toBe('');
  expect(lines.slice(-3)).toEqual([
    "before: A's release deleted B's lock",
    "after: A's release returned 0, B's lock is kept",
    "renewed: A's payment outlasted the TTL and succeeded, nothing is oversold",
  ]);
  expect(code).toBe(0);
  expect(text).toMatch(/src\/before\/place-order\.ts:\d+:\d+ {2}error {2}lockproof\/require-unique-token/);
  expect(text).toMatch(/A {2}DEL inventory:lock:10086 → 1 {3}src\/before\/place-order\.ts:\d+/);
  expect(text).not.toContain('\u001b[');
  expect(text).toContain('┃ believes that it holds the lock');
  // B's token has one spelling, in its SET and in the key.
  expect(text).toMatch(/B {2}SET inventory:lock:10086 (#\w+) .*\n.* GET inventory:lock:10086 → \1\n/);
  // A token of the runtime, which must not be shown.
  expect(text).not.toMatch(/[\w-]{22}~/);
});

describe('on a Redis that has other keys', () => {
  test('touches none of them, leaves none of its own, and prints the executed lines', async () => {
    const server = await startRedisServer();
    const redis = new Redis(server.url);
    try {
      await redis.mset(
        'inventory:lock:10086',
        'somebody',
        'lockproof-demo',
        'mine',
        'lockproof-demo:x',
        'mine, too',
      );
      const keys = (await redis.keys('*')).sort();

      const { code, text, errors } = await runDemo({ REDIS_URL: server.url }, ['--json']);
      const result = JSON.parse(text) as Result;

      expect(errors).toBe('');
      expect(result.ok).toBe(true);
      expect(code).toBe(0);
      expect((await redis.keys('*')).sort()).toEqual(keys);
      expect(await redis.mget(...keys)).toEqual(['somebody', 'mine', 'mine, too']);

      expect(result.findings.after).toEqual([]);
      expect(result.findings.before.map(({ rule }) => rule)).toEqual([
        'lockproof/require-unique-token',
        'lockproof/no-blind-release',
      ]);
      const [set, del] = await Promise.all(result.findings.before.map(sourceLine));
      expect(set).toContain('redis.set(');
      expect(del).toContain('redis.del(');

      const { before, after } = result.races ?? expect.fail('no races');
      const lines = (calls: typeof before.calls): Promise<string[]> =>
        Promise.all(calls.flatMap(({ from }) => (from ? [from] : [])).map(sourceLine));
      const order = ['A', 'B', 'A', 'C', 'B', 'C'];
      expect(before.calls.map(({ who }) => who)).toEqual(order);
      expect(await lines(before.calls)).toEqual([set, set, del, set, del, del]);
      expect(after.calls.flatMap(({ who, from }) => (from ? [who] : []))).toEqual(['A', 'B', 'A', 'C', 'B']);
      expect((await lines(after.calls)).map((line) => /redis\.set|releaseLease/.exec(line)?.[0])).toEqual([
        'redis.set',
        'redis.set',
        'releaseLease',
        'redis.set',
        'releaseLease',
      ]);
    } finally {
      redis.disconnect();
      await server.stop();
    }
  });
});

describe('without a Redis', () => {
  test('lints, and says in one line how to get one', async () => {
    using empty = buildProject();
    const { code, lines, text } = await runDemo({ PATH: empty.folder });
    expect(code).toBe(1);
    expect(text).toContain('lockproof/no-blind-release');
    expect(lines.at(-1)).toMatch(/^No Redis .*npm run setup.*REDIS_URL/);
    expect(text).not.toContain('The race');
  });

  test('names the server of REDIS_URL that refuses, not its password', async () => {
    const { code, text, errors } = await runDemo({ REDIS_URL: `redis://user:secret@${REFUSING}` });
    expect(code).toBe(1);
    expect(errors).toMatch(new RegExp(`^Redis at redis://${REFUSING} can't be used: .*ECONNREFUSED`));
    expect(errors + text).not.toContain('secret');
  });
});

test('names the database of DATABASE_URL that refuses, not its password', async () => {
  const server = await startRedisServer();
  try {
    const address = `postgres://user:secret@${REFUSING}/shop`;
    const { code, text, errors } = await runDemo({ REDIS_URL: server.url, DATABASE_URL: address });
    expect(code).toBe(1);
    expect(errors).toMatch(
      new RegExp(`^PostgreSQL at postgres://${REFUSING}/shop can't be used: .*ECONNREFUSED`),
    );
    expect(errors + text).not.toContain('secret');
  } finally {
    await server.stop();
  }
});

test('refuses an argument that it does not know', async () => {
  expect(await runDemo({}, ['--jsno'])).toMatchObject({
    code: 2,
    errors: 'unknown argument --jsno; the only one is --json\n',
  });
});
