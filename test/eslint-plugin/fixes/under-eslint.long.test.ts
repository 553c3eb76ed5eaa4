/**
 * One `eslint --fix` leaves each lock untouched or as `check --fix` does, however ESLint is run. The projects are a seeded sample of the
 * golden cases. `npm run test:deep` takes all of them, and `SEED=2` takes others.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ESLint, type Linter } from 'eslint';
import plugin from 'eslint-plugin-lockproof';
import { createProject } from 'eslint-plugin-lockproof/project';
import { expect, test, vi } from 'vitest';
import { ESLINT, LINTER, project } from '../../support/hosts/command-line.ts';
import type { Files } from '../../support/project.ts';
import { isInShare } from '../../support/share.ts';
import { setUp } from '../../support/hosts/api.ts';
import { fixProject, isScript, manifest } from './fix-project.ts';
import { readCase } from './golden/case-file.ts';

const FOLDER = join(import.meta.dirname, '../fixtures/fixes');

const ALWAYS = [
  // One of its two releases has no fix, and the other has.
  join('route', 'later-request-that-gets-the-owner.txtar'),
  // The fix of one file gives the file that it imports a finding.
  join('tighten', 'wrapper-goes-first.txtar'),
];

const cases = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter(
    (name) => ALWAYS.includes(name) || (name.endsWith('.txtar') && isInShare(0.04, 'under eslint', name)),
  )
  .map((name) => [name, readFileSync(join(FOLDER, name), 'utf8')] as const)
  .filter(([, text]) => /^\S+\.[cm]?[jt]sx?:\d+ .*: (?:un)?safe /m.test(text))
  .map(([name, text]): [string, Files] => [
    name,
    { 'package.json': manifest(true), ...readCase(text).files },
  ]);

/** By default, `--fix` also removes the unused disable comments of other rules. */
const KEEPS_COMMENTS = { linterOptions: { reportUnusedDisableDirectives: 'off' } };

const listScripts = (files: Files): string[] => Object.keys(files).filter(isScript).sort();

const readAgain = (root: string, files: Files): Files =>
  Object.fromEntries(Object.keys(files).map((name) => [name, readFileSync(join(root, name), 'utf8')]));

/** Each run gets a new folder, because the plugin would take its time to notice that files have changed on disk. */
async function fixThroughApi(files: Files, names = listScripts(files)) {
  const { root, at } = setUp(files);
  // The preset reads the configuration of the folder in which ESLint starts.
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(root);
  const overrideConfig = [plugin.configs.typescript, plugin.configs.ci, KEEPS_COMMENTS] as Linter.Config[];
  cwd.mockRestore();
  const eslint = new ESLint({
    cwd: root,
    overrideConfigFile: true,
    overrideConfig,
    fix: true,
    warnIgnored: false,
  });
  const results: ESLint.LintResult[] = [];
  for (const name of names) results.push(...(await eslint.lintFiles(at(name))));
  await ESLint.outputFixes(results);
  const reports = results.flatMap(({ filePath, messages }) =>
    messages.map(({ line, ruleId }) => `${relative(root, filePath)}:${line} ${ruleId}`),
  );
  return { files: readAgain(root, files), reports: reports.sort() };
}

/** The code of the commands of each lock that still has a safe fix, and of the calls that lead to them. */
async function describeFixableLocks(files: Files): Promise<string[]> {
  const { root, at } = setUp(files);
  const analysis = createProject({ root });
  const summaries = await Promise.all(listScripts(files).map((name) => analysis.summarize(at(name))));
  const described: string[] = [];
  for (const { findings, uses } of await analysis.locks(summaries)) {
    const fixes = await Promise.all(findings.map((finding) => analysis.planFix(finding)));
    if (!fixes.some(({ kind }) => kind === 'safe')) continue;
    const calls = uses.flatMap(({ callStack }) => callStack.slice(0, 1));
    described.push(calls.map(({ path, range }) => analysis.read(path)?.text.slice(...range)).join('\n'));
  }
  return described;
}

test.each(cases)('%s', async (_, files) => {
  const { files: fixed, reports } = await fixThroughApi(files);
  if (listScripts(files).length > 1) {
    const reversed = await fixThroughApi(files, listScripts(files).toReversed());
    expect.soft(reversed.files, 'The order of the files changes nothing').toEqual(fixed);
  }
  const isUnchanged = listScripts(files).every((name) => fixed[name] === files[name]);
  const checked = await fixProject(files);
  const checkedAfter = isUnchanged ? checked : await fixProject(fixed);
  if (reports.length === 0) {
    const found = checkedAfter.found.filter(({ path }) => isScript(path));
    expect.soft(found, 'A run that passes leaves no finding').toEqual([]);
  }
  if (isUnchanged) {
    // A project of one file has no fix that spans files.
    const hasOtherScript = Object.entries(files).some(
      ([name, text]) => !isScript(name) && text.startsWith('#!'),
    );
    if (listScripts(files).length === 1 && !hasOtherScript)
      expect(checked.files, 'No fix is lost').toEqual(files);
    return;
  }
  expect.soft((await fixThroughApi(fixed)).files, 'A second run changes nothing').toEqual(fixed);
  expect.soft(checkedAfter.files, '`check --fix` comes to the same end').toEqual(checked.files);
  for (const lock of await describeFixableLocks(fixed))
    expect
      .soft(await describeFixableLocks(files), 'A lock that still has a safe fix is untouched')
      .toContain(lock);
});

const CONFIG = `import plugin from 'eslint-plugin-lockproof';
export default [plugin.configs.typescript, plugin.configs.ci, ${JSON.stringify(KEEPS_COMMENTS)}];`;

test.each([
  ['--concurrency', [['--fix', '--concurrency', '2']]],
  ['--cache', [['--cache'], ['--cache', '--fix']]],
])('the command line with %s writes what the API does', async (_, runs) => {
  // Each case is a repository of its own, so that one process serves all of them.
  const chosen = cases.filter(([, files]) => !('lockproof.config.json' in files)).slice(0, 8);
  const inFolders = (projects: readonly Files[]): Files =>
    Object.fromEntries(
      projects.flatMap((files, index) =>
        Object.entries({ ...files, '.git/HEAD': '' }).map(([name, text]) => [`p${index}/${name}`, text]),
      ),
    );
  const given = inFolders(chosen.map(([, files]) => files));
  const cwd = project(LINTER, { ...given, 'eslint.config.mjs': CONFIG });
  for (const flags of runs) {
    const { status, stderr } = spawnSync(process.execPath, [...ESLINT, ...flags, '.'], {
      cwd,
      encoding: 'utf8',
    });
    expect([0, 1], stderr).toContain(status);
  }
  const expected: Files[] = [];
  for (const [, files] of chosen) expected.push((await fixThroughApi(files)).files);
  expect(readAgain(cwd, given)).toEqual(inFolders(expected));
});
