/** The files that ESLint lints share their analyses, as those of `lockproof check` do. */
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';
import { Linter } from 'eslint';
import plugin from 'eslint-plugin-lockproof';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MUTEX, mutexCaller } from '../../extension/support/samples.ts';
import { check } from '../../support/hosts/command-line.ts';
import { recordWork, sumWork } from '../../support/work.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CORRECT, WRONG } from '../project/samples.ts';

const FILES = { 'backup.js': mutexCaller('backup'), 'mutex.js': MUTEX, 'sweep.js': mutexCaller('sweep') };

/** On a slow machine, `check` would start a second thread, whose work is not recorded. */
const COLD = ['--no-cache', '--threads', '1'];

function setUpLinter(files: Readonly<Record<string, string>>) {
  const { root, at } = setUp({ 'package.json': '{ "private": true, "type": "module" }', ...files });
  const linter = new Linter({ cwd: root });
  const lint = (name: string, rules: Linter.RulesRecord = {}) =>
    linter.verify(files[name] ?? '', [plugin.configs.recommended, { rules }], at(name));
  return { root, lint };
}

const countAnalysisSteps = async (action: () => unknown): Promise<number> =>
  sumWork((await recordWork(action)).filter(({ purpose }) => purpose !== 'verify')).steps;

test('ESLint takes no more steps than check to analyse a helper and its callers', async () => {
  const { root, lint } = setUpLinter(FILES);
  const steps = await countAnalysisSteps(() => Object.keys(FILES).map((name) => lint(name)));
  expect(steps).toBeGreaterThan(0);
  expect(steps).toBeLessThanOrEqual(await countAnalysisSteps(() => check(root, ...COLD, '--json')));
});

test('an analysis without the replays of a rule does not serve a lint with that rule', () => {
  const { lint } = setUpLinter({ 'dock.js': WRONG.replace(/try \{(.*)\} finally/, '$1') });
  const isReported = (level: 'error' | 'off'): boolean =>
    lint('dock.js', { 'lockproof/require-release': level }).some(
      ({ messageId }) => messageId === 'throwsLocked',
    );
  expect([isReported('off'), isReported('error')]).toEqual([false, true]);
});

test('an idle ESLint drops its analyses, and then gives the same messages', async () => {
  const setTimeout = vi.spyOn(timers, 'setTimeout');
  syncBuiltinESMExports();
  onTestFinished(() => {
    setTimeout.mockRestore();
    syncBuiltinESMExports();
  });
  // A safe fix would be tried on the text at each lint, and the fix of this leak is only suggested.
  const { lint } = setUpLinter({ 'dock.js': CORRECT.replace(/try \{(.*)\} finally/, '$1') });
  const messages = lint('dock.js');
  expect(messages).toMatchObject([{ messageId: 'throwsLocked' }]);
  const lintAgain = () =>
    countAnalysisSteps(() => {
      expect(lint('dock.js')).toEqual(messages);
    });
  expect(await lintAgain()).toBe(0);
  setTimeout.mock.lastCall?.[0]();
  expect(await lintAgain()).toBeGreaterThan(0);
});

test('a GitLab report adds no work to a check', async () => {
  const names = ['a.js', 'b.js', 'c.js', 'd.js'];
  const { root } = setUpLinter(Object.fromEntries(names.map((name) => [name, WRONG.replace('dock', name)])));
  const countSteps = async (...flags: string[]): Promise<number> =>
    sumWork(await recordWork(() => check(root, ...names, ...COLD, ...flags))).steps;
  expect(await countSteps('--format', 'gitlab', '--output-file', 'report.json')).toBe(await countSteps());
});

test('the work of a check does not depend on how many fixes its process has verified', async () => {
  const names = ['a.js', 'b.js', 'c.js'];
  const { root } = setUpLinter(Object.fromEntries(names.map((name) => [name, WRONG.replace('dock', name)])));
  const counts = new Set<number>();
  for (let run = 0; run < 12; run++)
    counts.add(sumWork(await recordWork(() => check(root, ...names, ...COLD))).steps);
  expect([...counts]).toHaveLength(1);
});
