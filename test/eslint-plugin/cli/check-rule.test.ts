/** `check --rule`. */
import { expect, test } from 'vitest';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

test('a run of one rule calls no lock a pass, in any format', async () => {
  const folder = project(LINTER, { 'a.js': WRONG });
  const flags = ['--rule', 'require-expiry', '--locks'];
  expect(await checkJson(folder, ...flags)).toMatchObject({
    locks: [{ verdict: 'unchecked' }],
    summary: { locks: 1, pass: 0, unchecked: 1 },
  });
  expect((await check(folder, ...flags)).stdout).toMatch(/^Other rules not checked [^✓]*$/);
  expect((await check(folder, ...flags, '--format', 'agent')).stdout).toContain(' unchecked: ');
});
