/** `lockproof prove` finds what is wrong with a lock, whatever its functions are called. */
import type { ChildProcess } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { startRedisServer } from 'lockproof/testing';
import { describe, expect, test } from 'vitest';
import { readSignature } from '../../../runtime/src/cli/prove/signature.ts';
import { unpacked } from '../../../scripts/npm-package.mjs';
import { ownRedis } from '../../support/redis.ts';
import { until } from '../../support/until.ts';
import { lockproof, lockproofHere, project, type Run } from '../../support/hosts/command-line.ts';
import { usedKeys } from '../../eslint-plugin/cli/used-keys.ts';

const LOCKS = 'test/runtime/cli/fixtures/locks';

interface Proof {
  held: boolean;
  redis: string | null;
  ttlMs: number;
  timelines: { name: string; verdict: string; brokenBy?: { step: number; sentence: string } }[];
  thrownOutside: string[];
}

function proofOf({ stdout, stderr }: Run): Proof {
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as Proof;
}

const named = ({ timelines }: Proof, verdict: string): string[] =>
  timelines.filter((timeline) => timeline.verdict === verdict).map(({ name }) => name);

describe.concurrent('on a server that it starts', () => {
  test('the wrong order service: the step that deletes the lock of B is named', async ({ expect }) => {
    const run = await lockproof(['prove', 'examples/order-inventory/dist/proof/before.js']);
    expect(run.code).toBe(1);
    expect(run.stdout).toContain("→ step 5 broke it: A's release deletes B's lock");
    expect(run.stdout).toContain('The lock broke in 3 of 8 timelines.');
    expect(run.stderr).toBe('');
  });

  test('the repaired one', async ({ expect }) => {
    const run = await lockproof(['prove', 'examples/order-inventory/dist/proof/after.js', '--json']);
    expect(run).toMatchObject({ code: 0, stderr: '' });
    expect(named(proofOf(run), 'held')).toContain('founding');
  });

  test.for([
    ['compare-and-delete.js', []],
    ['get-then-del.js', ['overtaken-release']],
    ['service.cjs', []],
    ['own-release.js', ['founding', 'late-release']],
    ['own-ttl.js', []],
    ['not-yet-connected.js', ['overtaken-release']],
  ] as const)('%s', async ([file, broken], { expect }) => {
    const run = await lockproof(['prove', `${LOCKS}/${file}`, '--json']);
    expect(named(proofOf(run), 'broken')).toEqual(broken);
    expect(run.code).toBe(broken.length > 0 ? 1 : 0);
  });

  test('a late first reply does not shorten the TTL that a lock is held to', async ({ expect }) => {
    const run = await lockproof(['prove', `${LOCKS}/cold-start.js`, '--only', 'ttl', '--json']);
    expect(proofOf(run)).toMatchObject({ held: true });
    expect(proofOf(run).ttlMs).toBeGreaterThanOrEqual(1_950);
  });

  test('an uncaught error is reported and does not end the run', async ({ expect }) => {
    const run = await lockproof(['prove', `${LOCKS}/throws-later.js`, '--only', 'founding', '--json']);
    expect(proofOf(run)).toMatchObject({ held: true, thrownOutside: ['lost, and nobody to tell'] });
  });
});

describe('arguments that cannot be inferred', () => {
  test('unknown parameters are named, and given by the user', async () => {
    const asked = await lockproof(['prove', `${LOCKS}/slots.js`, '--arg', 'date=2026-01-01']);
    expect(asked.code).toBe(2);
    expect(asked.stderr).toContain('cannot infer what to pass for slot in lockSlot(id, date, slot)');
    expect(asked.stderr).toContain('--arg slot=…');
    const run = await lockproof([
      ...['prove', `${LOCKS}/slots.js`, '--json'],
      ...['--arg', 'date=2026-01-01', '--arg', 'slot=3'],
    ]);
    expect(named(proofOf(run), 'broken')).toEqual([]);
    expect(run.code).toBe(0);
  });

  test.for([
    ['a key with a hole in it', 'object.js', /it went to the key slot:\S+:undefined.*--arg date=…/],
    ['a release that was given something wrong', 'two-strangers.js', /left the key behind.*--arg shop=…/],
  ] as const)('%s is no verdict', async ([, file, message]) => {
    const run = await lockproof(['prove', `${LOCKS}/${file}`]);
    expect(run.code).toBe(2);
    expect(run.stderr).toMatch(message);
    expect(run.stdout).not.toMatch(/[✓✗]/);
  });
});

test.for(['{}', '{"type":"module"}'])(
  'TypeScript in a project with %s, which imports more of it',
  async (manifest) => {
    const ending = manifest.includes('module') ? '.js' : '';
    const folder = project(['ioredis'], {
      'package.json': manifest,
      'src/redis.ts':
        "import { Redis } from 'ioredis';\nexport enum Db { Main }\nexport const redis = new Redis(process.env.REDIS_URL!, { db: Db.Main });\n",
      'src/lock.ts': `import { redis } from './redis${ending}';
export const lock = async (key: string): Promise<boolean> => (await redis.set(key, 'x', 'PX', 9_000, 'NX')) === 'OK';
export const unlock = (key: string): Promise<number> => redis.del(key);\n`,
    });
    symlinkSync(await unpacked('tsx@4.23.18'), join(folder, 'node_modules/tsx'));
    const run = await lockproof(['prove', 'src/lock.ts', '--only', 'founding', '--json'], { cwd: folder });
    expect(run.stderr).toBe('');
    expect(named(proofOf(run), 'broken')).toEqual(['founding']);
  },
);

test('in memory, functions that take a client and use the runtime need no server', async () => {
  const run = await lockproof(['prove', `${LOCKS}/runtime.js`, '--memory', '--json'], { env: { PATH: '' } });
  expect(proofOf(run)).toMatchObject({ held: true, redis: null });
  expect(run.code).toBe(0);
});

/** As under `npx`, which passes on a signal that the command has already received. */
function pressCtrlC(child: ChildProcess): void {
  child.kill('SIGINT');
  setTimeout(() => child.kill('SIGINT'), 5);
}

describe('on a server of the user', async () => {
  const { server, redis } = await ownRedis();
  const args = ['prove', `${LOCKS}/get-then-del.js`, '--redis', server.url];

  test('no other key is touched, and none is left', async () => {
    await redis.set('order:lock:1', 'mine');
    const keys = await usedKeys(server.url, async () => {
      expect(proofOf(await lockproof([...args, '--json'])).redis).toBe(server.url);
    });
    expect(keys.length).toBeGreaterThan(0);
    expect(keys.filter((key) => !key.startsWith('lockproof:prove:'))).toEqual([]);
    expect(await redis.keys('*')).toEqual(['order:lock:1']);
    expect(await redis.get('order:lock:1')).toBe('mine');
  });

  test('functions that ignore the key cannot be checked, and their lock is released', async () => {
    const cwd = project(['ioredis'], {
      'lock.js': `export const acquire = (redis) => redis.set('nightly', 'x', 'NX');
        export const release = (redis) => redis.del('nightly');`,
    });
    const run = await lockproof(['prove', 'lock.js', '--redis', server.url], { cwd });
    expect(run).toMatchObject({ code: 2, stderr: expect.stringContaining('its key is not on') as string });
    expect(await redis.exists('nightly')).toBe(0);
  });

  test.each([
    ['after Ctrl-C', pressCtrlC, 130],
    ['when nobody reads on, as with | head', (child: ChildProcess) => child.stdout?.destroy(), 141],
  ])('none is left %s either', async (_when, end, code) => {
    let seen = 0;
    const onOutput = (child: ChildProcess): void => {
      void until('a key is written', async () => (seen = (await redis.keys('lockproof:*')).length) > 0).then(
        () => {
          end(child);
        },
      );
    };
    expect(await lockproof(args, { onOutput })).toMatchObject({ code });
    expect(seen).toBeGreaterThan(0);
    expect(await redis.keys('lockproof:*')).toEqual([]);
  });
});

test.each([
  [[], /name one MODULE/],
  [[`${LOCKS}/get-then-del.js`, '--ttl', '2s'], /--ttl needs an integer of milliseconds/],
  [[`${LOCKS}/get-then-del.js`, '--arg', 'date'], /--arg needs the name of a parameter and its value/],
  [[`${LOCKS}/get-then-del.js`, '--only', 'x'], /there is no timeline x; choose from founding, /],
])('%j is refused before anything is loaded', async (args, message) => {
  const { code, stderr } = await lockproofHere(['prove', ...args]);
  expect(code).toBe(2);
  expect(stderr).toMatch(message);
});

const stopped = await startRedisServer();
await stopped.stop();

test.each([
  [['no-such-file.js'], /there is no file no-such-file.js/],
  [[`${LOCKS}/nothing.js`], /no lock function .* \(orders\)\. Export acquire\(key\)/],
  [[`${LOCKS}/elsewhere.js`], /use another Redis\. They are given REDIS_URL/],
  [[`${LOCKS}/never-connected.js`], /no lock: The client is closed\. Does your program .* connect/],
  [[`${LOCKS}/elsewhere.js`, '--memory'], /--memory is for functions that take a client/],
  [[`${LOCKS}/get-then-del.js`, '--arg', 'date=1'], /no parameter is called date in lock\(key\)/],
  [
    [`${LOCKS}/get-then-del.js`, '--redis', stopped.url.replace('//', '//:secret@')],
    new RegExp(`${stopped.url}: .*ECONNREFUSED`),
  ],
])('%j is refused with a hint', async (args, message) => {
  const run = await lockproof(['prove', ...args]);
  expect(run.code).toBe(2);
  expect(run.stderr).toMatch(message);
  expect(run.stderr).not.toContain('secret');
  expect(run.stdout).not.toMatch(/[✓✗]/);
});

test('in memory, a release is also paused between GET and DEL', async () => {
  const cwd = project(['lockproof'], {
    'lock.mjs': `import { tryAcquireLease } from 'lockproof';
export const acquire = (redis, key, ttlMs) => tryAcquireLease(redis, key, { ttlMs });
export const release = async (redis, key, token) => (await redis.get(key)) === token && redis.del(key);`,
  });
  const run = await lockproof(['prove', 'lock.mjs', '--memory', '--json', '--only', 'overtaken-release'], {
    cwd,
  });
  expect(named(proofOf(run), 'broken')).toEqual(['overtaken-release']);
});

test('--only late-release checks the result and the next holder; no runnable timeline is no proof', async () => {
  const only = (name: string): Promise<Run> =>
    lockproof(['prove', `${LOCKS}/client-get-then-del.js`, '--json', '--only', name]);
  expect(named(proofOf(await only('late-release')), 'held')).toEqual(['late-release', 'founding']);
  const run = await only('revival');
  expect(proofOf(run)).toMatchObject({ held: false, complete: false });
  expect(run.code).toBe(2);
});

test.each([
  ['lock.py', 'import redis', /not a JavaScript or TypeScript file/],
  ['lock.mjs', 'export const =', /could not load lock.mjs: SyntaxError/],
  ['lock.mjs', "import './missing.js'", /could not load lock.mjs: .*missing.js/],
])('%s with %j is refused without a stack trace', async (file, text, message) => {
  const { code, stderr } = await lockproof(['prove', file, '--memory'], {
    cwd: project([], { [file]: text }),
  });
  expect(code).toBe(2);
  expect(stderr).toMatch(message);
  expect(stderr).not.toMatch(/^\s+at /m);
});

test.each([
  ["(url = 'redis://x', /* ) */ _key, test = /[,)]/) => 0", ['url', 'key', 'test']],
  ['new (class { #a; async lock(key, ttl) { super.x(this.#a); } })().lock', ['key', 'ttl']],
  ['class extends class { constructor(redis) {} } { copy() { return this.constructor(1); } }', ['redis']],
  ['((a, b) => 0).bind(null)', ['1', '2']],
])('reads the parameters of %s', (source, names) => {
  expect(readSignature(runInThisContext(`(${source})`) as () => unknown).map(({ name }) => name)).toEqual(
    names,
  );
});
