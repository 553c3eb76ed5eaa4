/** A full disk or a small heap gives exit code 2 and its cause, and every file keeps its contents. */
import {
  existsSync,
  linkSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replaceFiles } from '../../../eslint-plugin/src/cli/shared/replace-files.ts';
import { IS_DEEP } from '../../support/depth.ts';
import { check, LINTER, lockproof, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

/** A limit of 2 kB per file stands in for a full disk. A fixed source stays below it, and a baseline or a report does not. */
const SMALL_DISK = 'ulimit -f 4; exec "$@"';

const JOBS = Object.fromEntries(
  ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => [
    `${name}.js`,
    WRONG.replace('key, work) {', `work) { const key = '${name}:lock';`),
  ]),
);

/** The files of a project's top two levels, and its folders. */
const readAll = (cwd: string): Record<string, string | string[]> =>
  Object.fromEntries(
    readdirSync(cwd)
      .filter((name) => name !== 'node_modules')
      .map((name) => {
        const path = join(cwd, name);
        return [name, statSync(path).isFile() ? readFileSync(path, 'utf8') : readdirSync(path)];
      }),
  );

async function expectNoChange(cwd: string, args: readonly string[], file: string): Promise<string> {
  const before = readAll(cwd);
  const { code, stdout, stderr } = await lockproof(args, { cwd, shell: SMALL_DISK });
  expect(stderr).toContain(`${file} could not be written (EFBIG: file too large)`);
  expect(code).toBe(2);
  expect(readAll(cwd)).toEqual(before);
  return stdout;
}

test.each([
  ['is replaced', false],
  ['has a hard link', true],
])('if a baseline that %s cannot be pruned, no source is fixed', async (_, hasLink) => {
  const cwd = project(LINTER, JOBS);
  await check(cwd, '--baseline', 'known.json', '--update-baseline');
  if (hasLink) linkSync(join(cwd, 'known.json'), join(cwd, 'known.copy'));
  await expectNoChange(cwd, ['check', '--fix', '--baseline', 'known.json', 'a.js'], 'known.json');
});

test('a baseline that cannot be recorded leaves neither a part of it nor its folder', async () => {
  await expectNoChange(
    project(LINTER, JOBS),
    ['check', '--baseline', 'ci/known.json', '--update-baseline'],
    'ci/known.json',
  );
});

test('init names no baseline that it could not record', async () => {
  const cwd = project(['eslint-plugin-lockproof'], { ...JOBS, 'lockproof.config.json': '{}\n' });
  await expectNoChange(cwd, ['init', '--ci', '--yes'], 'lockproof-baseline.json');
});

test('init does not edit a file whose other bytes it would lose', async () => {
  const pipeline = Buffer.from('# café\nbuild:\n  script: make\n', 'latin1');
  const cwd = project(['eslint-plugin-lockproof'], { '.gitlab-ci.yml': pipeline });
  const { code, stderr } = await lockproof(['init', '--ci', '--yes'], { cwd });
  expect(stderr).toContain('.gitlab-ci.yml was not edited, because it is not UTF-8');
  expect(code).toBe(2);
  expect(readFileSync(join(cwd, '.gitlab-ci.yml'))).toEqual(pipeline);
});

test('a report that cannot be written keeps the earlier one, and the findings are still printed', async () => {
  const cwd = project(LINTER, { ...JOBS, 'report.sarif': '{}\n' });
  expect(
    await expectNoChange(
      cwd,
      ['check', '--format', 'sarif', '--output-file', 'report.sarif'],
      'report.sarif',
    ),
  ).toContain('6 wrong');
});

test('a report may go to a stream, or through a link to a file that does not exist yet', async () => {
  const cwd = project(LINTER, { 'a.js': WRONG });
  symlinkSync('target.sarif', join(cwd, 'link.sarif'));
  await lockproof(['check', '--format', 'sarif', '--output-file', 'link.sarif'], { cwd });
  const args = ['check', '--format', 'gitlab', '--output-file', '/dev/fd/3'];
  const { stdout } = await lockproof(args, { cwd, shell: '"$@" 3>&1 >/dev/null | cat' });
  expect(JSON.parse(stdout)).toHaveLength(2);
  expect(readlinkSync(join(cwd, 'link.sarif'))).toBe('target.sarif');
  expect(JSON.parse(readFileSync(join(cwd, 'target.sarif'), 'utf8'))).toHaveProperty('runs');
});

test('a new file that another program has created meanwhile is kept', () => {
  const cwd = project([], { 'b.json': 'theirs' });
  const create = (name: string) => ({ path: join(cwd, name), before: null, after: Buffer.from('ours') });
  expect(() => {
    replaceFiles([create('a.json'), create('b.json')]);
  }).toThrow('b.json');
  expect(readAll(cwd)).toMatchObject({ 'b.json': 'theirs' });
  expect(existsSync(join(cwd, 'a.json'))).toBe(false);
});

test.runIf(existsSync('/dev/full'))('a full standard output is no closed pipe', async () => {
  const cwd = project(LINTER, { 'a.js': WRONG });
  const { code, stderr } = await lockproof(['check', '--fix-dry-run'], { cwd, shell: '"$@" >/dev/full' });
  expect(stderr).toMatch(/^lockproof: the output could not be written: ENOSPC.*\n$/);
  expect(code).toBe(2);
});

test('an output whose last write is cut short fails', async () => {
  const shell = `${SMALL_DISK} >out.json`;
  const { code, stderr } = await lockproof(['check', '--json'], { cwd: project(LINTER, JOBS), shell });
  expect(stderr).toContain('the output could not be written: EFBIG');
  expect(code).toBe(2);
});

test('a closed pipe ends the run in silence, after its reports', async () => {
  const cwd = project(LINTER, { 'a.js': WRONG });
  // The pipe's only reader is closed before the command starts.
  const shell = 'mkfifo pipe; exec 3<>pipe 4>pipe 3<&-; exec "$@" >&4';
  expect(
    await lockproof(['check', '--format', 'gitlab', '--output-file', 'out.json'], { cwd, shell }),
  ).toMatchObject({
    code: 141,
    stderr: '',
  });
  expect(JSON.parse(readFileSync(join(cwd, 'out.json'), 'utf8'))).toHaveLength(2);
});

test('a heap that fills up during the analysis gets an error in place of an abort', async () => {
  // Each piece of the analysis keeps 400 kB more.
  const config = `import { subscribe } from 'node:diagnostics_channel';
const kept = [];
subscribe('lockproof:work', () => kept.push(new Array(50_000).fill(0.5)));
export default [{}];`;
  const files = Array.from({ length: 100 }, (_, index) => [`job${index}.js`, WRONG] as const);
  const cwd = project(LINTER, { ...Object.fromEntries(files), 'eslint.config.js': config });
  const env = { NODE_OPTIONS: '--max-old-space-size=128' };
  const { code, stderr } = await lockproof(['check', '--fix'], { cwd, env });
  expect(stderr).toMatch(
    /^lockproof: the analysis needs more than Node's heap of 128 MB.*--max-old-space-size=/m,
  );
  expect(code).toBe(2);
  expect(readFileSync(join(cwd, 'job0.js'), 'utf8')).toBe(WRONG);
});

test.runIf(IS_DEEP)('a heap that fills up during a plan over 300 callers gets that error too', async () => {
  const helper = `import { Redis } from 'ioredis';
const redis = new Redis();
export const lock = async (key) => (await redis.set(key, '1', 'EX', 30, 'NX')) === 'OK';
export async function unlock(key) { await redis.del(key); }`;
  const callers = Array.from(
    { length: 300 },
    (_, index) =>
      [
        `crane${index}.js`,
        `import { lock, unlock } from './locks.js';
export async function lift${index}(id, crane) {
  const key = \`crane${index}:lock:\${id}\`;
  if (!(await lock(key))) return;
  try { await crane.lift(id); } finally { await unlock(key); }
}`,
      ] as const,
  );
  const cwd = project([], { 'locks.js': helper, ...Object.fromEntries(callers) });
  const env = { NODE_OPTIONS: '--max-old-space-size=96' };
  const { code, stderr } = await lockproof(['check', '--fix-dry-run', '--no-cache'], { cwd, env });
  expect(stderr).toContain("the analysis needs more than Node's heap of 96 MB");
  expect(code).toBe(2);
});
