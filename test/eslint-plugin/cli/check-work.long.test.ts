/** Gates the work of `check` by counts, which are the same on every machine. `npm run bench -- work:gate` has the totals. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { recordResults, recordWork, sumWork } from '../../support/work.ts';
import { check, project } from '../../support/hosts/command-line.ts';
import { blindLock, CLIENT } from '../project/samples.ts';
import { WRONG } from './samples.ts';

const workOf = (cwd: string, ...args: string[]) =>
  recordWork(() => check(cwd, '--no-cache', '--threads', '1', ...args));

const listEmptyFiles = (length: number): Record<string, string> =>
  Object.fromEntries(Array.from({ length }, (_, index) => [`lib/${index}.js`, 'export {};']));

const withLocks = (count: number, otherFiles = 0): string =>
  project([], {
    ...listEmptyFiles(otherFiles),
    'jobs.js':
      CLIENT +
      Array.from({ length: count }, (_, index) =>
        blindLock(`'job${index}x:lock:' + id`).replace('load', `job${index}`),
      ).join(''),
  });

test.each([[[]], [['--fix']]])(
  'four times the locks in a file take about four times the work: check %j',
  async (args) => {
    const few = sumWork(await workOf(withLocks(3), ...args));
    const many = sumWork(await workOf(withLocks(12), ...args));
    for (const field of ['steps', 'runs', 'parsedCalls'] as const)
      expect(many[field] / few[field], field).toBeLessThan(4.4);
  },
);

function withFiles(length: number): string {
  const request = CLIENT + blindLock().replace('key, token,', "key, '1',");
  return project([], Object.fromEntries(Array.from({ length }, (_, index) => [`step${index}.js`, request])));
}

test('twice the files with one wrong key take about twice the work', async () => {
  const few = sumWork(await workOf(withFiles(3)));
  const many = sumWork(await workOf(withFiles(6)));
  for (const field of ['steps', 'runs', 'parsedCalls'] as const)
    expect(many[field] / few[field], field).toBeLessThan(2.5);
});

test('a plain check plans no fix for a key that dozens of requests take', async () => {
  const { stdout } = await check(withFiles(30));
  expect(stdout).toMatch(/no fix was planned\..* check --fix-dry-run --unsafe-fixes/);
});

test('a plain check of many files plans the first fixes and names the command for the rest, and --json plans all', async () => {
  const cwd = withLocks(5, 400);
  const { stdout } = await check(cwd);
  expect(stdout.match(/Fix with --fix/g)).toHaveLength(3);
  expect(stdout).toMatch(/no fix was planned for the last 2 entries.* check --fix-dry-run --unsafe-fixes/);
  expect((await check(cwd, '--json')).stdout.match(/"verified": true/g)).toHaveLength(5);
  // The cache now has all five plans.
  expect((await check(cwd)).stdout).toBe(stdout);
});

const listImporters = (length: number): Record<string, string> =>
  Object.fromEntries(Array.from({ length }, (_, index) => [`lib/${index}.js`, "import '../a.js';"]));

test('naming a file that much of the project imports is no more work than checking the project', async () => {
  const cwd = project([], { 'a.js': WRONG, ...listImporters(600) });
  const [whole, named] = [sumWork(await workOf(cwd)), sumWork(await workOf(cwd, 'a.js'))];
  for (const field of ['steps', 'runs', 'parsedCalls'] as const)
    expect(named[field], field).toBeLessThanOrEqual(whole[field]);
  expect((await check(cwd, 'a.js')).stdout).toContain('check a.js --fix-dry-run --unsafe-fixes');
});

const padding = (chars: number): string => `\n/*${'\npadding'.repeat(chars / 8)}\n*/`;

test('naming a file plans no fix that would cost more than the rest of the project', async () => {
  const cwd = project([], { 'a.js': WRONG + padding(50_000), ...listEmptyFiles(600) });
  const [whole, named] = [sumWork(await workOf(cwd)), sumWork(await workOf(cwd, 'a.js'))];
  for (const field of ['steps', 'runs', 'parses'] as const)
    expect(named[field], field).toBeLessThanOrEqual(whole[field]);
});

test('a plain check of a large file leaves out first the changes of its fix, and then the fix', async () => {
  const outputOf = async (chars: number) =>
    (await check(project([], { 'a.js': WRONG + padding(chars) }))).stdout;
  const large = await outputOf(400_000);
  expect(large).toContain('Fix with --fix');
  expect(large).toMatch(/shown without its changes.* check --fix-dry-run --unsafe-fixes/);
  expect(await outputOf(800_000)).toMatch(/no fix was planned\..* check --fix-dry-run --unsafe-fixes/);
});

const section = (index: number): string => `(id) {
  if (!(await redis.set('job${index}x:lock:' + id, '1', 'EX', 9, 'NX'))) return;
  try { await lift(id); } finally { await redis.del('job${index}x:lock:' + id); }
}\n`;

test.each<[string, (indexes: number[]) => string]>([
  ['functions', (indexes) => indexes.map((at) => `export async function job${at}${section(at)}`).join('')],
  [
    'methods',
    (indexes) => `export class Jobs {${indexes.map((at) => `async job${at}${section(at)}`).join('')}}`,
  ],
  [
    'properties',
    (indexes) => `export default {${indexes.map((at) => `async job${at}${section(at)}`).join()}};`,
  ],
])('a repair by hand does not parse the %s of the other locks', async (_, write) => {
  const parsedPerLock = async (count: number) => {
    const code = CLIENT + write([...Array(count).keys()]);
    const cwd = project([], { 'lockproof.config.json': '{ "fixes": "none" }', 'jobs.js': code });
    const checks = (await workOf(cwd)).filter(({ purpose }) => purpose === 'verify');
    expect(checks).toHaveLength(count);
    return sumWork(checks).parsedCalls / count;
  };
  expect(await parsedPerLock(8)).toBe(await parsedPerLock(2));
});

test('a plain check of very many files plans no fix, unless it is given a few of them', async () => {
  const cwd = project([], { 'a.js': WRONG, ...listEmptyFiles(1_000) });
  const { stdout } = await check(cwd);
  expect(stdout).not.toContain('Fix with --fix');
  expect(stdout).toContain('Repair by hand');
  expect(stdout).toMatch(/no fix was planned\..* check --fix-dry-run --unsafe-fixes/);
  expect((await check(cwd, 'a.js')).stdout).toContain('Fix with --fix');
});

test('no fix is planned for a finding that the baseline holds', async () => {
  const cwd = project([], { 'a.js': WRONG });
  const verifies = async (...args: string[]) =>
    (await workOf(cwd, ...args)).some(({ purpose }) => purpose === 'verify');
  expect(await verifies()).toBe(true);
  await check(cwd, '--baseline', 'known.json', '--update-baseline');
  expect(await verifies('--baseline', 'known.json')).toBe(false);
});

const WITHOUT_FINALLY = `export async function load(id) {
  if (!(await redis.set('dock:lock:' + id, '1', 'EX', 9, 'NX'))) return;
  await lift(id);
  await redis.del('dock:lock:' + id);
}`;

test('the replays of a disabled rule do not run, unless a comment enables it', async () => {
  const failsWork = async (comment: string) => {
    const files = {
      'a.js': comment + CLIENT + WITHOUT_FINALLY,
      'lockproof.config.json': '{ "fixes": "none" }',
    };
    const work = await workOf(project([], files), '--rule', 'no-blind-release');
    return work.some(({ purpose }) => purpose === 'failingCall');
  };
  expect(await failsWork('')).toBe(false);
  expect(await failsWork('/* eslint lockproof/require-release: "error" */')).toBe(true);
});

test('work is attributed to the analysis or to the plan that needs it', async () => {
  const cwd = project([], { 'a.js': WRONG });
  const work = await workOf(cwd, '--json');
  const verified = work.filter(({ purpose }) => purpose === 'verify');
  expect(verified.length).toBeGreaterThan(0);
  for (const { plan } of verified) expect(plan).toMatch(/a\.js:[46] (?:fixedValue|blindDelete)$/);
  expect(work.find(({ purpose }) => purpose === 'default path')).toMatchObject({ plan: null });
});

test('the passes of --fix and its report plan a finding that stays only once', async () => {
  const cwd = project([], {
    // The fix of a generated file is unsafe.
    'a.js': `// DO NOT EDIT\n${CLIENT}${blindLock("'tow:lock:' + id")}`,
    'z.js': CLIENT + blindLock("'dock:lock:' + id"),
  });
  const results = await recordResults(() =>
    check(cwd, '--no-cache', '--threads', '1', '--fix', '--json', 'a.js', 'z.js'),
  );
  const plans = results.map(({ key }) => key).filter((key) => /^fix .*a\.js$/.test(key));
  expect(readFileSync(join(cwd, 'z.js'), 'utf8')).not.toContain('redis.del');
  expect(plans.length).toBeGreaterThan(0);
  expect(plans).toEqual([...new Set(plans)]);
});

const RETRYING = `${CLIENT}export async function lock(key) {
  for (let attempt = 0; attempt < 3; attempt++) {
    if (await redis.setnx(key, 'busy')) return !!(await redis.expire(key, 5));
    await new Promise((wake) => setTimeout(wake, 500));
  }
  return false;
}
export const unlock = (key) => redis.del(key);`;

test('the branches of a caller add no replays for a helper that retries and sets its TTL late', async () => {
  const countReplays = async (branches: number) => {
    const cwd = project([], {
      'lockproof.config.json': '{ "fixes": "none" }',
      'locks.js': RETRYING,
      'scan.js': `import { lock, unlock } from './locks.js';
export async function scan(id, crate) {
  const isHeld = await lock('crate:lock:' + id);
  ${Array.from({ length: branches }, (_, index) => `if (crate.flag${index}) console.log(${index});`).join('\n')}
  if (!isHeld) return;
  try { await lift(id); } finally { await unlock('crate:lock:' + id); }
}`,
    });
    return (await workOf(cwd)).filter(({ purpose }) => purpose === 'interleaving').length;
  };
  expect(await countReplays(4)).toBe(await countReplays(0));
});
