/** Plans the CI job that runs `lockproof check`, for a repository on GitHub or GitLab. */
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { TextChange } from '../../api/index.ts';
import { ancestorsOf, findRepository, readOrEmpty, relativePath } from '../shared/paths.ts';
import { runningLockproof } from '../shared/project.ts';
import { findInstallRoot } from '../workspaces.ts';
import { readPipeline, type Pipeline } from './gitlab-pipeline.ts';
import { findEnginesOverride, listInstallCommands } from './job-install.ts';
import { findNodeVersion, type NodeVersion } from './job-node.ts';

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
  const node = findNodeVersion(folder, root);
  const override = node.isNewer ? findEnginesOverride(folder) : '';
  const job = {
    name: listCheckedFolders(root).length > 0 ? `lockproof-${suffix}` : 'lockproof',
    node,
    install: listInstallCommands(folder).map((command) =>
      /--global|^corepack/.test(command) ? command : override + command,
    ),
    check: `${override}${runningLockproof(folder)} check`,
    folder: relative,
  };
  return [
    ...(hasWorkflows || /url = .*github/.test(remotes)
      ? planWorkflow(join(root, WORKFLOWS, `${job.name}.yml`), job)
      : []),
    ...(existsSync(gitlab) || /url = .*gitlab/.test(remotes) ? planGitlabJob(root, job) : []),
  ];
}

interface Job {
  readonly name: string;
  readonly node: NodeVersion;
  readonly install: readonly string[];
  readonly check: string;
  /** From the root of the repository; empty for the root itself. */
  readonly folder: string;
}

/** YAML would read `22.20` as the number 22.2, and gives many signs a meaning. */
const toScalar = (text: string): string =>
  /^(?:\d+|\.?[a-z][\w./-]*)$/i.test(text) ? text : JSON.stringify(text);

function planWorkflow(path: string, { node, install, check, folder }: Job): TextChange[] {
  if (existsSync(path)) return [];
  const defaults =
    folder && `    defaults:\n      run:\n        working-directory: ${JSON.stringify(folder)}\n`;
  const steps = [...install, `${check} --format github`].map((command) => `      - run: ${command}\n`);
  const version = node.file
    ? `node-version-file: ${toScalar(node.file)}`
    : `node-version: ${toScalar(node.version)}`;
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
          ${version}
          package-manager-cache: false
${steps.join('')}`;
  return [{ path, before: null, after }];
}

/** Without rules, a job is in no merge request pipeline. The default branch has the report that GitLab compares with. */
const MERGE_REQUEST_RULES = [
  'rules:',
  '  - if: $CI_PIPELINE_SOURCE == "merge_request_event"',
  '  - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH',
];

/** A pipeline-wide value that leaves a job without the sources or the development dependencies, and the one to use instead. */
const HARMFUL_VARIABLES = [
  ['GIT_STRATEGY', /\b(?:none|empty)\b/, 'fetch'],
  ['NODE_ENV', /\bproduction\b/, 'development'],
] as const;

/** The keys that place a job in an existing pipeline. */
function fitInto({ stage, needsRules, variables }: Pipeline): string[] {
  const overrides = HARMFUL_VARIABLES.filter(([name, harmful]) =>
    harmful.test(JSON.stringify(variables[name] ?? '')),
  );
  return [
    // A stage that does not exist would make the whole pipeline invalid.
    ...(stage === null
      ? [
          '# Name one of your stages here: a pipeline whose only job is in .post does not run.',
          'stage: .post',
        ]
      : [`stage: ${toScalar(stage)}`]),
    'needs: []',
    ...(needsRules ? MERGE_REQUEST_RULES : []),
    // The default scripts, services and caches are meant for another image.
    'inherit:',
    '  default: [tags, retry, timeout, interruptible]',
    ...(overrides.length > 0 ? ['variables:'] : []),
    ...overrides.map(([name, , value]) => `  ${name}: ${value}`),
  ];
}

/** Docker Hub has `lts` for `lts/*`, `jod` for `lts/jod`, and `latest` for `node`. */
const toImage = ({ version }: NodeVersion): string =>
  `node:${version
    .replace(/^node$/, 'latest')
    .replace('lts/*', 'lts')
    .replace('lts/', '')}`;

function planGitlabJob(root: string, { name, node, install, check, folder }: Job): TextChange[] {
  const path = join(root, GITLAB);
  const before = existsSync(path) ? readOrEmpty(path) : null;
  const pipeline = readPipeline(root, GITLAB);
  if (pipeline.keys.includes(name)) return [];
  const report = 'gl-code-quality-report.json';
  const enter = folder ? [JSON.stringify(`cd '${folder.replaceAll("'", String.raw`'\''`)}'`)] : [];
  const script = [...enter, ...install, `${check} --format gitlab --output-file ${report}`].map(
    (line) => `    - ${line}\n`,
  );
  const placement = (before?.trim() ? fitInto(pipeline) : []).map((line) => `  ${line}\n`);
  const job = `${name}:
  image: ${toImage(node)}
${placement.join('')}  script:
${script.join('')}  artifacts:
    when: always
    reports:
      codequality: ${folder ? JSON.stringify(`${folder}/${report}`) : report}
`;
  const newline = before?.includes('\r\n') ? '\r\n' : '\n';
  const start = before?.trim() ? before.trimEnd() + newline + newline : '';
  return [{ path, before, after: start + job.replaceAll('\n', newline) }];
}
