/** `--update-baseline` accepts the current findings, and loses no entry that its run has not looked at. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { FILE, record } from './baseline-project.ts';
import { CALLERS, IMPORT, PLAIN, section } from './helper-project.ts';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

test.each([[[]], [['--baseline', FILE]]])(
  'with %j, it writes what a first recording would',
  async (flags) => {
    const { cwd, read, write } = await record({
      'locks.js': PLAIN,
      ...CALLERS,
      'a.js': WRONG,
      'b.js': WRONG,
    });
    rmSync(join(cwd, 'a.js'));
    write('lockproof.config.json', `{ "baseline": "${FILE}", "exclude": ["b.js"] }`);
    write('bill.js', IMPORT + section('bill'));
    expect((await check(cwd)).code).toBe(1);
    const { code, stdout } = await check(cwd, '--update-baseline', ...flags);
    expect(stdout).toMatch(/^\d+ findings written to known\.json.*Review the change/m);
    expect(code).toBe(0);
    await check(cwd, '--baseline', 'first.json', '--update-baseline');
    expect(read(FILE)).toBe(read('first.json'));
    expect((await check(cwd)).code).toBe(0);
  },
);

test.each([
  ['.', ['api'], /leaves out web\/b\.js/],
  ['api', [], /leaves out \.\.\/web\/b\.js/],
  ['.', ['--exclude', 'web'], /leaves out web\/b\.js/],
  ['.', ['.', 'wbe'], /no source file matches wbe/],
])('in %s, %j changes nothing', async (folder, args, message) => {
  const { cwd, read } = await record({ 'api/a.js': WRONG, 'web/b.js': WRONG });
  const before = read(FILE);
  const { code, stderr } = await check(join(cwd, folder), '--update-baseline', ...args);
  expect(stderr).toMatch(message);
  expect([code, read(FILE)]).toEqual([2, before]);
});

test('a file that cannot be checked keeps its entries', async () => {
  const { cwd, read, write } = await record({ 'a.js': WRONG });
  const before = read(FILE);
  write('a.js', `${WRONG}(`);
  expect((await check(cwd, '--update-baseline')).stderr).toContain('because a.js could not be checked');
  expect(read(FILE)).toBe(before);
});

test('each finding goes into the baseline of its own configuration, also a missing one', async () => {
  const config = '{ "baseline": "known.json" }';
  const cwd = project(LINTER, {
    'api/lockproof.config.json': config,
    'api/a.js': WRONG,
    'web/lockproof.config.json': config,
    'web/b.js': WRONG,
    'tools/c.js': WRONG,
  });
  const left = { code: 1, wrongFiles: ['tools/c.js'] };
  const file = 'api/known.json, web/known.json';
  expect(await checkJson(cwd, '--update-baseline')).toMatchObject({
    ...left,
    baseline: { file, written: 4 },
  });
  expect(await checkJson(cwd)).toMatchObject({ ...left, baseline: { old: 4, repaired: 0 } });
});

test('with --fix, it records what is left', async () => {
  const { cwd, read } = await record({ 'locks.js': PLAIN, ...CALLERS, 'a.js': WRONG });
  expect((await check(cwd, '--fix', '--update-baseline')).code).toBe(0);
  expect(read(FILE)).not.toContain('a.js');
  expect(await checkJson(cwd)).toMatchObject({ code: 0, baseline: { repaired: 0 } });
});
