/** Plans the CI job that runs `lockproof check`, for a repository on GitHub or GitLab. */
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ancestorsOf, findRepository, readOrEmpty, relativePath } from '../paths.js';
import { findInstallRoot, installingAll, listLockFiles, managerOf } from '../project.js';
import type { TextChange } from './edits.js';
import { listIgnoredByGit } from './ignored.js';

interface Commands {
  /** Gets the package manager itself. */
  readonly prepare: readonly string[];
  /** Installs from the lock file. */
  readonly frozen: string;
  /** The start of a command that runs a package's program. */
  readonly run: string;
}

const COMMANDS: Readonly<Record<string, Commands>> = {
  pnpm: { prepare: ['corepack enable'], frozen: 'pnpm install --frozen-lockfile', run: 'pnpm exec' },
  yarn: { prepare: ['corepack enable'], frozen: 'yarn install --frozen-lockfile', run: 'yarn run' },
  bun: { prepare: ['npm install --global bun'], frozen: 'bun install --frozen-lockfile', run: 'npx --no' },
};
const NPM: Commands = { prepare: [], frozen: 'npm ci', run: 'npx --no' };

export const commandsOf = (folder: string): Commands => COMMANDS[managerOf(folder)] ?? NPM;

function listInstallCommands(folder: string): string[] {
  const commands = commandsOf(folder);
  // Under `package-lock=false`, a leftover lock file lacks Lockproof.
  const lockFiles = listLockFiles(join(folder, 'package.json')).filter((path) =>
    readOrEmpty(path).includes('lockproof'),
  );
  const install =
    lockFiles.length > listIgnoredByGit(lockFiles).length ? commands.frozen : installingAll(folder);
  // In a package of a workspace, npm skips the root's dependencies, which a shared ESLint configuration needs.
  const skipsRoot = commands === NPM && findInstallRoot(folder).root !== folder;
  return [...commands.prepare, skipsRoot ? `${install} --include-workspace-root` : install];
}

const WORKFLOWS = '.github/workflows';
const GITLAB = '.gitlab-ci.yml';
const RUNS_CHECK = /^[^#\n]*lockproof\S* check/m;
const ENTERED_FOLDER = /(?:working-directory:|\bcd) +(?:"([^"\n]+)"|'([^'\n]+)'|([^\s;"']+))/g;

function listWorkflows(root: string): string[] {
  const folder = join(root, WORKFLOWS);
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}

/** Heuristic: the folders that the jobs with a check enter. One that enters none, or a computed one, counts for the root. */
function listCheckedFolders(root: string): string[] {
  const jobs = [
    ...listWorkflows(root).flatMap((path) => readOrEmpty(path).split(/^(?= {2}[\w-]+:\s*$)/m)),
    ...readOrEmpty(join(root, GITLAB)).split(/^(?=\w)/m),
  ];
  return jobs
    .filter((job) => RUNS_CHECK.test(job))
    .flatMap((job) => {
      const entered = [...job.matchAll(ENTERED_FOLDER)].map((match) => match.slice(1).join(''));
      return entered.length > 0
        ? entered.map((each) => (each.includes('$') ? root : resolve(root, each)))
        : root;
    });
}

export const isCheckedInCi = (folder: string): boolean =>
  listCheckedFolders(findRepository(folder) ?? folder).some((each) => ancestorsOf(folder).includes(each));

/**
 * Empty if CI checks the folder already, or if the repository shows neither host, or has no package to install.
 * @param folder where the check runs
 */
export function planJobs(folder: string): TextChange[] {
  if (isCheckedInCi(folder) || !existsSync(join(findInstallRoot(folder).root, 'package.json'))) return [];
  const root = findRepository(folder) ?? folder;
  const [hasWorkflows, gitlab] = [listWorkflows(root).length > 0, join(root, GITLAB)];
  // The remote decides only for a repository that has no CI yet.
  const remotes = hasWorkflows || existsSync(gitlab) ? '' : readOrEmpty(join(root, '.git/config'));
  const relative = relativePath(folder, root);
  const suffix = relative.replaceAll(/[^\p{L}\p{N}]+/gu, '-') || 'root';
  const job = {
    name: listCheckedFolders(root).length > 0 ? `lockproof-${suffix}` : 'lockproof',
    install: listInstallCommands(folder),
    check: `${commandsOf(folder).run} lockproof check`,
    folder: relative,
  };
  return [
    ...(hasWorkflows || /url = .*github/.test(remotes)
      ? planWorkflow(join(root, WORKFLOWS, `${job.name}.yml`), job)
      : []),
    ...(existsSync(gitlab) || /url = .*gitlab/.test(remotes) ? planGitlabJob(gitlab, job) : []),
  ];
}

interface Job {
  readonly name: string;
  readonly install: readonly string[];
  readonly check: string;
  /** From the root of the repository; empty for the root itself. */
  readonly folder: string;
}

function planWorkflow(path: string, { install, check, folder }: Job): TextChange[] {
  if (existsSync(path)) return [];
  const defaults =
    folder && `    defaults:\n      run:\n        working-directory: ${JSON.stringify(folder)}\n`;
  const steps = [...install, `${check} --format github`].map((command) => `      - run: ${command}\n`);
  const after = `name: ${folder ? JSON.stringify(`Lockproof (${folder})`) : 'Lockproof'}

on: [push, pull_request]

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
${defaults}    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 22
          package-manager-cache: false
${steps.join('')}`;
  return [{ path, before: null, after }];
}

function planGitlabJob(path: string, { name, install, check, folder }: Job): TextChange[] {
  const before = existsSync(path) ? readOrEmpty(path) : null;
  if (before?.split('\n').some((line) => line.startsWith(`${name}:`))) return [];
  const report = 'gl-code-quality-report.json';
  const enter = folder ? [JSON.stringify(`cd '${folder.replaceAll("'", String.raw`'\''`)}'`)] : [];
  const script = [...enter, ...install, `${check} --gitlab ${report}`].map((line) => `    - ${line}\n`);
  // A pipeline may list stages of its own, but always has `.post`.
  const stage = before?.trim() ? '  stage: .post\n  needs: []\n' : '';
  const job = `${name}:
  image: node:22
${stage}  script:
${script.join('')}  artifacts:
    when: always
    reports:
      codequality: ${folder ? JSON.stringify(`${folder}/${report}`) : report}
`;
  const newline = before?.includes('\r\n') ? '\r\n' : '\n';
  const start = before?.trim() ? before.trimEnd() + newline + newline : '';
  return [{ path, before, after: start + job.replaceAll('\n', newline) }];
}
