/** A file is one file however its path is spelled, and a safe fix leaves no caller behind. */
import { existsSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ESLint } from 'eslint';
import plugin from 'eslint-plugin-lockproof';
import { createProject, type Finding } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { IMPORT, PLAIN, section } from '../cli/helper-project.ts';
import { check, project } from '../../support/hosts/command-line.ts';
import { WRONG } from '../cli/samples.ts';
import { manifest } from '../fixes/fix-project.ts';

const caller = (name: string, specifier: string): string =>
  IMPORT.replace('./locks.js', specifier) + section(name);

/** @param links their targets by their paths */
function createApp(specifier: string, links: Record<string, string> = {}, more: Record<string, string> = {}) {
  const root = realpathSync(
    project([], {
      'app/.git/HEAD': '',
      'app/package.json': manifest(true, { type: 'module' }),
      'app/lib/locks.js': PLAIN,
      'app/bill.js': caller('bill', './lib/locks.js'),
      'app/ship.js': caller('ship', specifier),
      ...more,
    }),
  );
  const at = (name: string): string => join(root, name);
  for (const [link, target] of Object.entries(links)) symlinkSync(at(target), at(link));
  const listMoved = (): string[] =>
    ['bill', 'ship'].filter((name) =>
      readFileSync(at(`app/${name}.js`), 'utf8').includes('unlock(key, token)'),
    );
  return { at, listMoved };
}

const OUTSIDE = {
  'kit/.git/HEAD': '',
  'kit/package.json': manifest(true, { type: 'module' }),
  'kit/locks.js': PLAIN,
};
const ignoresCase = existsSync(import.meta.filename.toUpperCase());

test.each<[string, ...Parameters<typeof createApp>]>([
  ['a link to its folder', './shared/locks.js', { 'app/shared': 'app/lib' }],
  ['a link with another name', './mutex.js', { 'app/mutex.js': 'app/lib/locks.js' }],
  ['a link out of the repository', './mutex.js', { 'app/mutex.js': 'kit/locks.js' }, OUTSIDE],
  ...(ignoresCase ? [['another letter case', './Lib/Locks.js'] satisfies [string, string]] : []),
])('check --fix moves a caller that reaches the helper by %s', async (_, ...layout) => {
  const { at, listMoved } = createApp(...layout);
  expect(await check(at('app'), '--fix')).toMatchObject({ code: 0 });
  expect(listMoved()).toEqual(['bill', 'ship']);
});

test('ESLint sees the callers of a helper in a folder that it reaches through a link', async () => {
  const { at } = createApp('../app/lib/locks.js', { link: 'app' });
  const options = { overrideConfigFile: true, baseConfig: plugin.configs.recommended, fix: true } as const;
  const [result] = await new ESLint({ ...options, cwd: at('link') }).lintFiles('lib/locks.js');
  expect(result?.output).toBeUndefined();
  expect(result?.messages[0]?.message).toContain('The fix spans files');
});

test('a tool that opens a project through a link gets its own spelling back', async () => {
  const { at } = createApp('../app/lib/locks.js', { link: 'app' });
  const [model, path] = [createProject({ root: at('link') }), at('link/lib/locks.js')];
  const summary = await model.summarize(path);
  expect(await model.summarize(path)).toBe(summary);
  expect(await model.locks([summary])).toMatchObject([{ verdict: 'wrong', findings: [{ path }, { path }] }]);
  const choose = (finding: Finding) => model.completeFix(finding);
  const edited: string[] = [];
  for await (const { fix } of model.applyFixes([{ path, explicit: false }], { choose }))
    edited.push(...fix.files.map((file) => file.path));
  expect(edited.sort()).toEqual([at('link/bill.js'), path, at('link/ship.js')]);
});

test('an import follows a file that becomes a link, and a link that gets another target', async () => {
  const { at } = createApp('./mutex.js', {}, { 'app/mutex.js': PLAIN, 'app/other.js': PLAIN });
  const model = createProject({ root: at('app') });
  const findHelper = async () =>
    (await model.summarize(at('app/ship.js'))).locks[0]?.uses[0]?.callStack.map(({ path }) => path);
  expect(await findHelper()).toContain(at('app/mutex.js'));
  for (const target of [at('app/lib/locks.js'), at('app/other.js')]) {
    rmSync(at('app/mutex.js'));
    symlinkSync(target, at('app/mutex.js'));
    model.invalidate();
    expect(await findHelper()).toContain(target);
  }
});

test('a safe fix that leaves a caller behind is taken back, and the others stay', async () => {
  const { at } = createApp(
    './lib/locks.js',
    {},
    { 'app/run.js': WRONG.replace('(key, work) {', "(work, key = 'lock:run') {") },
  );
  const [model, helper] = [createProject({ root: at('app') }), at('app/lib/locks.js')];
  const choose = async (finding: Finding) => {
    const fix = await model.planFix(finding);
    return fix.kind === 'safe'
      ? { ...fix, files: fix.files.filter(({ path }) => path !== at('app/ship.js')) }
      : null;
  };
  const files = [helper, at('app/run.js')].map((path) => ({ path, explicit: false }));
  const applied = await model.applySafeFixes(files, { choose });
  expect(applied.map(({ finding }) => finding.path)).toEqual([at('app/run.js')]);
  expect(model.read(helper)?.text).toBe(PLAIN);
  const { findings } = await model.summarize(helper);
  const previews = await Promise.all(findings.map((finding) => model.previewFix(finding)));
  expect(previews.map(({ kind }) => kind)).toEqual(['unsafe', 'unsafe']);
});

test('the fix of a helper never edits a caller whose fixes are off', async () => {
  const old = caller('old', '../lib/locks.js');
  const { at, listMoved } = createApp(
    './lib/locks.js',
    {},
    { 'app/old/job.js': old, 'app/old/lockproof.config.json': '{ "fixes": "none" }' },
  );
  await check(at('app'), '--fix', '--unsafe-fixes');
  expect(readFileSync(at('app/old/job.js'), 'utf8')).toBe(old);
  expect(listMoved()).toEqual(['bill', 'ship']);
});
