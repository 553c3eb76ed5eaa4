/** `lockproof init` leaves the project's lint and its published packages as they were, and CI checks what it has set up. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { newConfig } from '../../../eslint-plugin/src/cli/init/flat.ts';
import { planJobs } from '../../../eslint-plugin/src/cli/init/jobs.ts';
import { findInstallObstacle } from '../../../eslint-plugin/src/cli/install/manager.ts';
import { replaceFile } from '../../../eslint-plugin/src/cli/shared/replace-files.ts';
import { LINTER, lockproofHere, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const init = (cwd: string, ...flags: string[]) => lockproofHere(['init', '--yes', ...flags], { cwd });
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

const WORKSPACE = {
  '.git/HEAD': '',
  'package.json': '{"type":"module","workspaces":["*"],"devDependencies":{"eslint":"*"}}',
  'api/package.json': '{"name":"api"}',
  'api/a.js': '',
};
const ESLINT_8 = { 'api/node_modules/eslint/package.json': '{"version":"8.57.1"}' };

test.each([
  { 'api/.eslintrc.yml': '' },
  { 'api/src/.eslintrc': '{}' },
  { 'api/package.json': '{"eslintConfig":{}}' },
  { 'api/package.json': '{"scripts":{"lint":"eslint src -c rules.json"}}' },
])('no flat configuration is put above %j', async (files) => {
  const cwd = project(LINTER, { ...WORKSPACE, ...ESLINT_8, ...files });
  expect(JSON.parse((await init(cwd, '--json')).stdout)).toMatchObject({
    config: 'lockproof.config.json',
    problem: null,
  });
  expect(existsSync(join(cwd, 'eslint.config.mjs'))).toBe(false);
});

test('a flat configuration that an earlier init has put above an .eslintrc is reported', async () => {
  const flat = newConfig('eslint-plugin-lockproof', 'ci');
  const cwd = project(LINTER, {
    ...WORKSPACE,
    ...ESLINT_8,
    'api/.eslintrc': '{}',
    'eslint.config.mjs': flat,
  });
  const { code, stderr } = await init(cwd);
  expect(stderr).toContain('eslint.config.mjs makes ESLint ignore your rules in api/.eslintrc.');
  expect(code).toBe(2);
});

test.each([
  [
    "const preset = (own = { files: ['api/*.js'], rules: { 'no-undef': 2 } }) => [own];\nexport default preset();\n",
    'it changed your other rules for api/a.js',
  ],
  [
    "export default [{ rules: { 'no-restricted-imports': [2, { patterns: ['eslint-*'] }] } }];\n",
    'no-restricted-imports',
  ],
])('the edit of %j is undone, and the baseline is recorded all the same', async (config, reason) => {
  const cwd = project(LINTER, { ...WORKSPACE, 'eslint.config.js': config, 'api/a.js': WRONG });
  expect((await init(cwd, '--ci')).stderr).toContain(reason);
  expect(read(cwd, 'eslint.config.js')).toBe(config);
  expect(read(cwd, 'lockproof-baseline.json')).toContain('api/a.js');
});

test("the edited configuration follows the project's own rules", async () => {
  const config = "export default [{ rules: { 'array-element-newline': 2 } }];\n";
  const cwd = project(LINTER, { 'eslint.config.js': config });
  await init(cwd);
  expect(read(cwd, 'eslint.config.js')).toContain(',\nlockproof.configs.ci');
});

test.each([
  ['stays as it is if another package has findings', WRONG, false],
  ['gets the rules otherwise', '', true],
])('a shared configuration %s', async (_name, source, isEdited) => {
  const root = project(LINTER, {
    ...WORKSPACE,
    'eslint.config.js': 'export default [{}];\n',
    'worker/a.js': source,
  });
  expect(await init(join(root, 'api'))).toMatchObject({ code: 0 });
  expect(read(root, 'eslint.config.js').includes('lockproof')).toBe(isEdited);
});

test("a package gets no configuration that would hide the workspace's", async () => {
  const root = project([], { ...WORKSPACE, 'lockproof.config.json': '{}' });
  expect(await init(join(root, 'api'))).toMatchObject({ code: 0 });
  expect(existsSync(join(root, 'api/lockproof.config.json'))).toBe(false);
});

test('a published package gains no local dependency from init, a fix or the editor', async () => {
  const manifest = '{"name":"jobs","files":["a.js"],"devDependencies":{"lockproof":"file:lockproof.tgz"}}';
  const cwd = project([], { 'package.json': manifest, 'a.js': WRONG });
  await init(cwd);
  await lockproofHere(['check', '--fix'], { cwd });
  expect(read(cwd, 'a.js')).toContain('redis.call');
  expect(read(cwd, 'package.json')).toBe(manifest);
  expect(findInstallObstacle(join(cwd, 'package.json'))).toBe('published');
  replaceFile(join(cwd, 'package.json'), manifest.replace('devD', 'd'));
  expect((await init(cwd)).stdout).toContain('If you publish package.json');
});

test.each(['.github/workflows/ci.yml', '.gitlab-ci.yml'])(
  'beside %s, each folder gets a job unless one covers it',
  (file) => {
    const root = project([], { ...WORKSPACE, [file]: '' });
    const added = ['api', 'api', 'api 2', 'api 2', '.', 'worker'].map((folder) => {
      const jobs = planJobs(join(root, folder));
      for (const { path, after } of jobs) replaceFile(path, after);
      return jobs.length;
    });
    expect(added).toEqual([1, 0, 1, 0, 1, 0]);
  },
);

test.each([
  [{}, '.', 'npm install'],
  [{ 'package-lock.json': '{}' }, '.', 'npm install'],
  [{ 'npm-shrinkwrap.json': 'lockproof' }, '.', 'npm ci'],
  [{ 'package-lock.json': 'lockproof' }, 'api', 'npm ci --include-workspace-root'],
  [{ 'pnpm-lock.yaml': 'lockproof' }, 'api', 'pnpm install --frozen-lockfile'],
])('with %j, the job for %s runs %s', (files, folder, install) => {
  const root = project([], { ...WORKSPACE, ...files, '.gitlab-ci.yml': '' });
  expect(planJobs(join(root, folder))[0]?.after).toContain(`- ${install}\n`);
});
