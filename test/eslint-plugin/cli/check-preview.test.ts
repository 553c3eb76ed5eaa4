/** The lines that `check` prints under a finding are those that `--fix` writes, also if it takes several steps. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { HANDED_OVER, LOCK_SERVICE, MUTEX, mutexCaller } from '../../extension/support/samples.ts';
import { recordWork, sumWork } from '../../support/work.ts';
import { check, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const listAdded = (output: string): string[] =>
  Array.from(output.matchAll(/^ +\+ \| (.*?)…?$/gm), ([, line = '']) => line.trim());

test('a preview shows the required token, not the optional one of the first step', async () => {
  const cwd = project([], LOCK_SERVICE);
  const added = listAdded((await check(cwd)).stdout);
  expect(added.join('\n')).toContain('token: string');
  await check(cwd, '--fix');
  const fixed = readFileSync(join(cwd, 'redis-locker.ts'), 'utf8');
  for (const line of added) expect(fixed).toContain(line);
});

test('a second run analyses nothing for the preview, and a new caller changes it', async () => {
  const cwd = project([], { ...LOCK_SERVICE, 'node_modules/.keep': '' });
  const { stdout } = await check(cwd);
  const work = await recordWork(async () => {
    expect((await check(cwd)).stdout).toBe(stdout);
  });
  expect(sumWork(work).runs).toBe(0);

  writeFileSync(
    join(cwd, 'webhook.ts'),
    "import type { Locker } from './locker.js';\nexport const end = (locker: Locker, id: string) => locker.free(`invoice:${id}`);\n",
  );
  const cold = (await check(cwd, '--no-cache')).stdout;
  expect(listAdded(cold)).not.toEqual(listAdded(stdout));
  expect(listAdded((await check(cwd)).stdout)).toEqual(listAdded(cold));
});

const JOBS = Array.from({ length: 20 }, (_, index) => mutexCaller(`job${index}x`));

test.each([
  ['a file each', JOBS.map((job, index) => [`job${index}.js`, job] as const)],
  [
    'one file',
    [
      [
        'jobs.js',
        JOBS.map((job, index) => (index > 0 ? job.replace(/^import.*/, '') : job)).join(''),
      ] as const,
    ],
  ],
])('a fix with very many steps gets no preview: callers in %s', async (_, callers) => {
  const cwd = project([], { 'mutex.js': MUTEX, ...HANDED_OVER, ...Object.fromEntries(callers) });
  const { stdout } = await check(cwd);
  expect(stdout).toContain('Fix with --fix');
  expect(listAdded(stdout)).toEqual([]);
});

test('a fix that sends Lua although the runtime is there says why', async () => {
  const byCallback = `import { Redis } from 'ioredis';
const redis = new Redis();
export function run(key, work) {
  redis.set(key, 'locked', 'PX', 8000, 'NX', (error, ok) => {
    if (ok) work().finally(() => redis.del(key, (failure) => console.log(failure)));
  });
}
`;
  const cwd = project(['lockproof'], { 'plain.js': WRONG, 'callback.js': byCallback });
  const read = async (file: string) => (await check(cwd, file)).stdout.replace(/\s+/g, ' ');
  expect(await read('callback.js')).toContain(
    '! The fix sends Lua instead of calling lockproof, because the command answers a callback',
  );
  expect(await read('plain.js')).not.toContain('Lua');
});
