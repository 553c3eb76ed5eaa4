/** Plans the CI job that runs `lockproof check`, for a repository on GitHub or GitLab. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { findRepository, readOrEmpty, relativePath } from '../paths.js';
import { findInstallRoot, managerOf } from '../project.js';
import type { TextChange } from './edits.js';

interface Commands {
  readonly install: readonly string[];
  readonly run: string;
}

/** By package manager: the commands that install the locked dependencies, and the start of one that runs a package's program. */
const COMMANDS: Readonly<Record<string, Commands>> = {
  pnpm: { install: ['corepack enable', 'pnpm install --frozen-lockfile'], run: 'pnpm exec' },
  yarn: { install: ['corepack enable', 'yarn install --frozen-lockfile'], run: 'yarn run' },
  bun: { install: ['npm install --global bun', 'bun install --frozen-lockfile'], run: 'npx --no' },
};
const NPM = { install: ['npm ci'], run: 'npx --no' };

export const commandsOf = (folder: string): Commands => COMMANDS[managerOf(folder)] ?? NPM;

const RUNS_CHECK = /^[^#\n]*lockproof\S* check/m;

/**
 * Empty if CI runs the check already, or if the repository shows neither host, or has no package to install.
 * @param folder where the check runs
 */
export function planJobs(folder: string): TextChange[] {
  const root = findRepository(folder) ?? folder;
  const [workflows, gitlab] = [join(root, '.github/workflows'), join(root, '.gitlab-ci.yml')];
  const existing = existsSync(workflows) ? readdirSync(workflows).map((name) => join(workflows, name)) : [];
  if ([...existing, gitlab].some((path) => RUNS_CHECK.test(readOrEmpty(path)))) return [];
  if (!existsSync(join(findInstallRoot(folder).root, 'package.json'))) return [];
  // The remote decides only for a repository that has no CI yet.
  const remotes = existing.length > 0 || existsSync(gitlab) ? '' : readOrEmpty(join(root, '.git/config'));
  const { install, run } = commandsOf(folder);
  const job = { install, check: `${run} lockproof check`, folder: relativePath(folder, root) };
  return [
    ...(existing.length > 0 || /url = .*github/.test(remotes)
      ? planWorkflow(join(workflows, 'lockproof.yml'), job)
      : []),
    ...(existsSync(gitlab) || /url = .*gitlab/.test(remotes) ? planGitlabJob(gitlab, job) : []),
  ];
}

interface Job {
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
  const after = `name: Lockproof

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

function planGitlabJob(path: string, { install, check, folder }: Job): TextChange[] {
  const before = existsSync(path) ? readOrEmpty(path) : null;
  if (/^lockproof:/m.test(before ?? '')) return [];
  const report = 'gl-code-quality-report.json';
  const enter = folder ? [JSON.stringify(`cd '${folder.replaceAll("'", String.raw`'\''`)}'`)] : [];
  const script = [...enter, ...install, `${check} --gitlab ${report}`].map((line) => `    - ${line}\n`);
  // A pipeline may list stages of its own, but always has `.post`.
  const stage = before?.trim() ? '  stage: .post\n  needs: []\n' : '';
  const job = `lockproof:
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
