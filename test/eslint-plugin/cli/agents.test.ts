/** What coding agents read: short enough for them, and nothing in it that the command refuses. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RULES } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { LINTER, lockproofHere, project } from '../../support/hosts/command-line.ts';
import { root } from '../../support/project.ts';
import { WRONG } from './samples.ts';

test('--format agent prints a line for each finding, with its fix', async () => {
  const wrong = WRONG.replace('set(key', "set('a: b'").replace('del(key', "del('a: b'");
  const folder = project([...LINTER, 'lockproof'], { 'a.js': wrong });
  const { code, stdout } = await lockproofHere(['check', '--format', 'agent'], { cwd: folder });
  expect(stdout.split('\n')).toEqual([
    expect.stringMatching(/^a\.js:4:\d+ require-unique-token: Every .* in `a: b` → --fix/),
    expect.stringMatching(/^a\.js:6:\d+ no-blind-release: This deletes `a: b` without .* owns it → /),
    'To apply the safe fixes, run: npx --no lockproof check --fix',
    'Checked 1 file: 2 findings; 1 lock: 0 pass, 1 wrong, 0 undecided.',
    '',
  ]);
  expect(code).toBe(1);
});

test.each([
  [['go'], {}, 'rdb.SetNX('],
  [['src/Order.java:3:1'], {}, 'setIfAbsent('],
  [[], { 'pyproject.toml': '' }, 'def '],
])('explain %j beside %j shows code in that language', async (args, files, code) => {
  const { stdout } = await lockproofHere(['explain', 'no-blind-release', ...args], {
    cwd: project(LINTER, files),
  });
  expect(stdout).toContain(code);
});

test.each(['en', 'zh-CN'])('explain tells each rule in thirty lines (%s)', async (language) => {
  for (const rule of Object.keys(RULES)) {
    const { stdout } = await lockproofHere(['explain', `lockproof/${rule}`, '--lang', language]);
    const lines = stdout.trimEnd().split('\n');
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(lines[0]).toMatch(new RegExp(`^lockproof/${rule}: \\S`));
    expect(stdout).toMatch(/\n(?:import|const) /);
  }
});

test('explain lists the rules when it does not know the name', async () => {
  const { code, stderr } = await lockproofHere(['explain', 'no-lock']);
  expect(code).toBe(2);
  expect(stderr).toContain('unknown rule no-lock; choose from no-blind-release, ');
});

test('the command takes every line of the skill', async () => {
  const skill = readFileSync(join(root, 'runtime/skills/redis-locks/SKILL.md'), 'utf8');
  const calls = [...skill.matchAll(/^npx --no lockproof (.+)$/gm)].map(([, args = '']) => args.split(' '));
  expect(calls.length).toBeGreaterThan(3);
  for (const args of calls) expect(await lockproofHere([...args, '--help'])).toMatchObject({ code: 0 });
});

test.each([
  ['en', 'en'],
  ['zh-CN', 'zh'],
] as const)('explain without a rule lists each one with its summary, in %s', async (tag, language) => {
  const { code, stdout } = await lockproofHere(['explain', '--lang', tag]);
  const rows = [...stdout.matchAll(/^ {2}(\S+) +(.+)$/gm)].map(([, rule, summary]) => [rule, summary]);
  const expected = Object.entries(RULES).map(([rule, { description }]) => [rule, description[language]]);
  expect(rows.sort()).toEqual(expected.sort());
  expect(code).toBe(0);
  const json = JSON.parse((await lockproofHere(['explain', '--json'])).stdout) as { rules: object[] };
  expect(json.rules).toContainEqual(
    expect.objectContaining({ rule: 'no-blind-release', preset: 'recommended' }),
  );
});
