/** `check` names the disable comments that do nothing, and no comment that hides a finding anywhere. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeProject } from './baselines/faulty-helpers.ts';
import { CALLERS, OPTIONAL } from './helper-project.ts';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const NEXT = '// lockproof-disable-next-line';
const aboveRelease = (comment: string): string => WRONG.replace('  try', `${comment}\n  try`);

async function listFaults(files: Record<string, string>, ...args: string[]): Promise<string[]> {
  const { comments } = await checkJson(project([], files), ...args);
  return comments.map(({ file, line, kind, rule }) => `${file}:${line} ${kind} ${rule}`);
}

test.each([
  [aboveRelease(`${NEXT} no-blind-release -- a cache`), []],
  [aboveRelease(NEXT), []],
  [aboveRelease(`${NEXT} no-blind-relase`), ['a.js:6 unknownRule no-blind-relase']],
  [aboveRelease('// eslint-disable-next-line lockproof/no-lock, no-console'), ['a.js:6 unknownRule no-lock']],
  [aboveRelease(`${NEXT} no-blind-release, require-expiry`), ['a.js:6 unused require-expiry']],
  [aboveRelease(`${NEXT} no-get-then-del`), ['a.js:6 unused no-get-then-del']],
  // The rule is not in the default preset.
  [aboveRelease(`${NEXT} no-stale-read`), []],
  [`// eslint-disable-next-line lockproof/require-expiry\n${WRONG}`, []],
  [`// lockproof-disable\n${WRONG}`, []],
  [`// lockproof-disable\n// lockproof-enable\n${WRONG}`, ['a.js:1 unused null']],
  [`${NEXT} no-blind-release\nexport const a = 1;`, ['a.js:1 unused no-blind-release']],
  [`export const a = '${NEXT} no-lock';`, []],
])('%s has %j', async (text, expected) => {
  expect(await listFaults({ 'a.js': text })).toEqual(expected);
});

test('other languages have comments too', async () => {
  const files = {
    'a.py': '# lockproof-disable-next-line no-blind-release\nprint(1)\n',
    'b.lua': '-- lockproof-disable-next-line no-lock\nreturn 1\n',
  };
  expect(await listFaults(files)).toEqual(['a.py:1 unused no-blind-release', 'b.lua:1 unknownRule no-lock']);
});

test('with --rule, no comment counts as unused', async () => {
  expect(await listFaults({ 'a.js': `${NEXT}\n${WRONG}` }, '--rule', 'require-expiry')).toEqual([]);
});

test.each([
  ['a fault that only the callers of a helper show', writeProject('otherKey')],
  ['work that a helper drops', writeProject('droppedWork')],
  ["a helper's fallback", { 'locks.js': OPTIONAL, ...CALLERS }],
])('beside %s, removing the unused comments changes no finding', async (_, files) => {
  const COMMENT = ' // lockproof-disable-line';
  for (const name of Object.keys(files).filter((each) => /locks\.js$|^app|^ship|^jobs/.test(each))) {
    const others = Object.entries(files).filter(([other]) => other !== name);
    const lines = Object.entries(files).flatMap(([each, text]) => (each === name ? text.split('\n') : []));
    const cwd = project([], {
      ...Object.fromEntries(others),
      [name]: lines.map((line) => line + COMMENT).join('\n'),
    });
    const before = await checkJson(cwd);
    const unused = before.comments.map(({ line }) => line);
    expect(unused).toContain(1);
    writeFileSync(
      join(cwd, name),
      lines.map((line, index) => (unused.includes(index + 1) ? line : line + COMMENT)).join('\n'),
    );
    const after = await checkJson(cwd);
    expect([after.comments, after.findings.map(({ message }) => message)]).toEqual([
      [],
      before.findings.map(({ message }) => message),
    ]);
  }
});

test('the text names both kinds, also from the cache, and the exit code stays', async () => {
  const cwd = project(LINTER, { 'a.js': `${NEXT} no-lock, require-expiry\nexport const a = 1;` });
  for (const run of [await check(cwd), await check(cwd)]) {
    expect(run.stdout).toMatch(
      /^! a\.js:1:1: .* no-lock, which is no rule.*\n! a\.js:1:1: .* unused: require-expiry/,
    );
    expect(run.code).toBe(0);
  }
  writeFileSync(join(cwd, 'a.js'), `\n${NEXT} require-expiry\nexport const a = 1;`);
  expect((await checkJson(cwd)).comments).toMatchObject([{ line: 2, kind: 'unused' }]);
});
