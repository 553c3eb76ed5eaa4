/** `lockproof init-test` writes a test that passes for a right lock and fails for a wrong one, in the project's own runner. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { lockproofHere, project } from '../../support/hosts/command-line.ts';
import { root } from '../../support/project.ts';

const RIGHT = readFileSync(join(root, 'test/runtime/cli/fixtures/locks/compare-and-delete.js'), 'utf8');
/** Its release reads, compares and deletes: of all races one breaks it. */
const WRONG = readFileSync(join(root, 'test/runtime/cli/fixtures/locks/get-then-del.js'), 'utf8');
const PACKAGES = ['lockproof', 'ioredis', 'vitest'];

interface Written {
  file: string;
  runner: string;
  run: string;
}

async function write(folder: string, ...args: string[]): Promise<Written> {
  const { stdout, stderr } = await lockproofHere(['init-test', 'src/lock.js', '--json', ...args], {
    cwd: folder,
  });
  expect(stderr).toBe('');
  return JSON.parse(stdout) as Written;
}

const manifest = (more: object): string => JSON.stringify({ type: 'module', ...more });

describe.each([
  {
    runner: 'vitest',
    more: { devDependencies: { vitest: '4' } },
    program: ['node_modules/vitest/vitest.mjs', 'run'],
  },
  { runner: 'node:test', more: {}, program: ['--test'] },
])('$runner', ({ runner, more, program }) => {
  test.each([
    ['passes for a right lock', RIGHT, 0],
    ['fails for a wrong one, with the step that broke it', WRONG, 1],
  ])('%s', async (_name, lock, code) => {
    const folder = project(PACKAGES, {
      'package.json': manifest(more),
      'src/lock.js': lock,
      'test/a.txt': '',
    });
    const written = await write(folder);
    expect(written).toMatchObject({ runner, file: 'test/lock.race.test.js' });
    // Under Vitest the runner would take itself for a part of this one.
    const env = { ...process.env, VITEST: undefined, NODE_TEST_CONTEXT: undefined };
    const { status, stdout, stderr } = spawnSync(process.execPath, [...program, written.file], {
      cwd: folder,
      env,
      encoding: 'utf8',
    });
    expect(status).toBe(code);
    if (code === 1) expect(stdout + stderr).toContain("step 2 broke it: A's release deletes B's lock");
  });
});

test('CommonJS and Jest get a test in their own style', async () => {
  const files = { 'package.json': '{"scripts":{"test":"jest"}}', 'src/lock.js': RIGHT };
  const folder = project(PACKAGES, files);
  const { file, run } = await write(folder, '--arg', 'date=2026-01-01');
  expect(run).toBe('npx jest src/lock.race.test.js');
  const text = readFileSync(join(folder, file), 'utf8');
  expect(text).toContain("const { proveModule } = require('lockproof/testing');");
  expect(text).toContain(
    'await proveModule(require.resolve(\'./lock.js\'), { args: {"date":"2026-01-01"} });',
  );
});

test('a file that is there is kept', async () => {
  const folder = project(PACKAGES, { 'src/lock.js': RIGHT, 'mine.js': 'mine' });
  const { code, stderr } = await lockproofHere(['init-test', 'src/lock.js', '--out', 'mine.js'], {
    cwd: folder,
  });
  expect(code).toBe(2);
  expect(stderr).toContain('mine.js already exists; name another file with --out');
  expect(readFileSync(join(folder, 'mine.js'), 'utf8')).toBe('mine');
});

test('without lockproof in the project it says how to install it', async () => {
  const folder = project([], { 'src/lock.js': RIGHT });
  const { code, stderr } = await lockproofHere(['init-test', 'src/lock.js'], { cwd: folder });
  expect(code).toBe(2);
  expect(stderr).toContain('Install it from its tarball');
});

test.each(['race.test.mjs', 'race.test.cjs'])(
  '%s finds a module with special characters in its name',
  async (out) => {
    const name = `.bo's "50%" #1?.js`;
    const folder = project(PACKAGES, { 'package.json': manifest({}), [name]: 'export function marker() {}' });
    await lockproofHere(['init-test', name, '--out', out], { cwd: folder });
    const { stdout } = spawnSync(process.execPath, [out], { cwd: folder, encoding: 'utf8' });
    expect(stdout).toContain('among the exports (marker)');
  },
);

test('an invalid package.json is named', async () => {
  const folder = project(PACKAGES, { 'package.json': '{"a":1,}', 'src/lock.js': RIGHT });
  const { code, stderr } = await lockproofHere(['init-test', 'src/lock.js'], { cwd: folder });
  expect(code).toBe(2);
  expect(stderr).toMatch(/^lockproof: cannot read .*package\.json: .*\n$/);
});
