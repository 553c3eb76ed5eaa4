/** The cache as `check` and ESLint use it. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { IS_DEEP } from '../../support/depth.ts';
import { anyChange, applyChange, INITIAL_FILES } from '../project/changing-project.ts';
import { recordWork } from '../../support/work.ts';
import { check, ESLINT, LINTER, lockproofHere, project } from '../../support/hosts/command-line.ts';
import { blindLock, CLIENT } from '../project/samples.ts';
import { WRONG } from './samples.ts';

const CACHE = 'node_modules/.cache/lockproof';

const analyses = async (run: () => unknown): Promise<boolean> => (await recordWork(run)).length > 0;

test('check uses the cache in node_modules, but not for an untrusted project or for edits', async () => {
  const cwd = project(['ioredis'], { 'a.js': WRONG });
  const cold = await check(cwd, '--no-cache');
  await check(cwd, '--no-eslint-config');
  expect(existsSync(join(cwd, CACHE))).toBe(false);
  await check(cwd);
  expect(await check(cwd)).toEqual(cold);
  expect(await analyses(() => check(cwd))).toBe(false);
  for (const flag of ['--no-cache', '--no-eslint-config', '--fix-dry-run'])
    expect(await analyses(() => check(cwd, flag)), flag).toBe(true);
});

test('without node_modules, only LOCKPROOF_CACHE_DIR stores anything', async () => {
  const cwd = project([], { 'a.js': WRONG });
  const env = { LOCKPROOF_CACHE_DIR: project([], {}) };
  const run = () => lockproofHere(['check', '--no-eslint-config'], { cwd, env });
  await check(cwd);
  expect([await analyses(run), await analyses(run)]).toEqual([true, false]);
  expect(readdirSync(cwd)).toEqual(['a.js', 'package.json']);
});

test("a check of one file keeps the results of the others, although it does not read ESLint's configuration for them", async () => {
  const config = `import plugin from 'eslint-plugin-lockproof';
export default [plugin.configs.recommended, { files: ['b.js'], settings: { lockproof: { ignoreKeys: ['none:'] } } }];`;
  const files = {
    'a.js': 'export {};',
    'b.js': WRONG,
    'c.js': CLIENT + blindLock(),
    'eslint.config.mjs': config,
  };
  const cwd = project(LINTER, files);
  await check(cwd);
  await check(cwd, 'c.js');
  expect(await analyses(() => check(cwd))).toBe(false);
});

test('a file with more than 200 locks gets no fixes, and says why', async () => {
  const locks = Array.from({ length: 201 }, (_, index) =>
    blindLock(`'job${index}x:lock:' + id`).replace('load', `job${index}`),
  );
  const { stdout } = await check(project([], { 'jobs.js': CLIENT + locks.join('') }));
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('the file has more than 200 locks');
});

test('a key with more than 50 acquires in a file gets no fixes, and the lock beside it does', async () => {
  const requests = Array.from({ length: 51 }, (_, index) => blindLock().replace('load', `job${index}`));
  const other = blindLock("'yard:lock:' + id");
  const cwd = project([], { 'jobs.js': CLIENT + requests.join('') + other });
  const { stdout } = await check(cwd, '--fix');
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('more than 50 commands in the file acquire this key');
  const fixed = readFileSync(join(cwd, 'jobs.js'), 'utf8');
  expect(fixed).toContain(requests.join(''));
  expect(fixed).not.toContain(other);
});

test('more than 50 callers of one helper are fixed', async () => {
  const helpers = `const take = (key) => redis.set(key, '1', 'PX', 8000, 'NX');
async function release(key) { await redis.del(key); }\n`;
  const callers = Array.from(
    { length: 51 },
    (_, index) => `export async function job${index}(work) {
  if (!(await take('dock:lock'))) return;
  try { await work(); } finally { await release('dock:lock'); }
}\n`,
  );
  const { stdout } = await check(project([], { 'jobs.js': CLIENT + helpers + callers.join('') }), '--fix');
  expect(stdout).toContain('1 pass, 0 wrong');
});

test('a function with more than 16 locks gets no fixes, and says why', async () => {
  const locks = Array.from(
    { length: 17 },
    (_, index) => `  if (await redis.set('job${index}x:lock', '1', 'PX', 8000, 'NX'))
    try { await work(); } finally { await redis.del('job${index}x:lock'); }\n`,
  );
  const code = `${CLIENT}export async function runAll(work) {\n${locks.join('')}}\n`;
  const { stdout } = await check(project([], { 'jobs.js': code }), '--fix');
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('the function has more than 16 locks');
});

const CONFIG = `import { subscribe } from 'node:diagnostics_channel';
import plugin from 'eslint-plugin-lockproof';
subscribe('lockproof:work', ({ path, runs }) => runs && console.error(path));
export default [plugin.configs[process.env.PRESET], { settings: { lockproof: { cache: process.env.CACHE === 'true' } } }];`;

test.each(['recommended', 'ci'])(
  'after any changes, ESLint with %s reports what it does without the cache',
  async (preset) => {
    const cwd = project(LINTER, { ...INITIAL_FILES, 'eslint.config.mjs': CONFIG });
    const lint = (cache: boolean) =>
      spawnSync(process.execPath, [...ESLINT, '--format', 'json'], {
        cwd,
        encoding: 'utf8',
        env: { ...process.env, PRESET: preset, CACHE: String(cache) },
      });
    const [cold, warm] = [lint(true), lint(true)];
    expect(warm.stdout).toBe(cold.stdout);
    expect(cold.stderr).toContain('end.js');
    expect(warm.stderr).not.toContain('end.js');
    // Its report has a fix, and edits are not stored.
    expect(warm.stderr).toContain('dock.js');
    const sample = {
      numRuns: Number(process.env.PROGRAMS ?? (IS_DEEP ? 50 : 2)),
      seed: Number(process.env.SEED ?? preset.length),
    };
    for (const change of await fc.sample(anyChange, sample)) {
      applyChange(cwd, change);
      expect(JSON.parse(lint(true).stdout), JSON.stringify(change)).toEqual(JSON.parse(lint(false).stdout));
    }
  },
);
