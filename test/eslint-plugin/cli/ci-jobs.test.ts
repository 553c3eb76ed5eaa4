/** The job that `init --ci` writes fits the project's pipeline, its Node and its package manager. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { planJobs } from '../../../eslint-plugin/src/cli/init/jobs.ts';
import { findInstallRoot, installingAll } from '../../../eslint-plugin/src/cli/workspaces.ts';
import { lockproof, project } from '../../support/hosts/command-line.ts';

type Files = Readonly<Record<string, string | object>>;

interface GitlabJob {
  readonly image: string;
  readonly stage?: string;
  readonly rules?: unknown[];
  readonly script: string[];
}

function create(files: Files): string {
  const texts = Object.entries(files).map(([name, text]) => [
    name,
    typeof text === 'string' ? text : JSON.stringify(text),
  ]);
  const root = project([], Object.fromEntries(texts) as Record<string, string>);
  spawnSync('git', ['init', '--quiet', root]);
  return root;
}

function planGitlab(pipeline: string, files: Files = {}, folder = '.'): GitlabJob {
  const [change] = planJobs(join(create({ '.gitlab-ci.yml': pipeline, ...files }), folder));
  expect(change?.after.startsWith(pipeline.trimEnd())).toBe(true);
  return (parse(change?.after.slice(pipeline.length) ?? '') as { lockproof: GitlabJob }).lockproof;
}

const IF_MERGE_REQUEST = '{ if: $CI_PIPELINE_SOURCE == "merge_request_event" }';
const UNIT = 'unit: { script: make }\n';
const unitWith = (keys: string): string => `unit: { script: make, ${keys} }\n`;

describe('on GitLab', () => {
  test.each([
    ['a rule', unitWith(`rules: [${IF_MERGE_REQUEST}]`)],
    ['a rule on the ID', unitWith('rules: [{ if: $CI_MERGE_REQUEST_IID }]')],
    ['only', unitWith('only: [merge_requests, main]')],
    ['only:refs', unitWith('only: { refs: [merge_requests], changes: [src/*] }')],
    ['a parent', `.gate: { rules: [${IF_MERGE_REQUEST}] }\n${unitWith('extends: .gate')}`],
    ['an anchor', `.gate: &gate { rules: [${IF_MERGE_REQUEST}] }\n${unitWith('<<: *gate')}`],
    [
      'a reference',
      `.gate: { rules: [${IF_MERGE_REQUEST}] }\n${unitWith('rules: [!reference [.gate, rules]]')}`,
    ],
    ['an included file', 'include: [{ local: /ci/gate.yml }]\n'],
    ['a rule, beside a job without one', `${UNIT}review: { script: make, rules: [${IF_MERGE_REQUEST}] }\n`],
    [
      'a rule, under a workflow without rules',
      `workflow: { name: CI }\n${unitWith('only: [merge_requests]')}`,
    ],
  ])('the job joins the merge request pipelines that come from %s', (_, pipeline) => {
    expect(planGitlab(pipeline, { 'ci/gate.yml': unitWith('only: [merge_requests]') })).toMatchObject({
      stage: 'test',
      rules: [
        { if: '$CI_PIPELINE_SOURCE == "merge_request_event"' },
        { if: '$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH' },
      ],
    });
  });

  test.each([
    ['no job has rules', UNIT],
    ['the jobs run only on main', unitWith('only: [main]')],
    [
      'the workflow has rules',
      `workflow: { rules: [${IF_MERGE_REQUEST}] }\n${unitWith('only: [merge_requests]')}`,
    ],
    [
      'a rule excludes merge requests',
      unitWith('rules: [{ if: $CI_MERGE_REQUEST_ID, when: never }, { when: always }]'),
    ],
    ['a rule asks for their absence', unitWith('rules: [{ if: $CI_MERGE_REQUEST_ID == null }]')],
    [
      'a rule asks for another source',
      unitWith('rules: [{ if: $CI_PIPELINE_SOURCE != "merge_request_event" }]'),
    ],
    ['only an unused template names them', `.gate: { rules: [${IF_MERGE_REQUEST}] }\n${UNIT}`],
    [
      'only some of them get a pipeline',
      `${UNIT}docs: { script: make, rules: [{ if: $CI_MERGE_REQUEST_ID, changes: [docs/*] }] }\n`,
    ],
  ])('the job needs no rules, and creates no further pipeline, if %s', (_, pipeline) => {
    const { stage, rules } = planGitlab(pipeline);
    expect({ stage, rules }).toEqual({ stage: 'test', rules: undefined });
  });

  const REMOTE = 'include: [{ project: platform/ci, file: node.yml }]\n';

  test.each([
    ['stages: [build, test]\n', 'test'],
    ['stages:\n  - .pre\n  - code quality\n  - deploy\n', 'code quality'],
    ['include: ci/stages.yml\n', 'verify'],
    ['include: ci/stages.yml\nstages: [lint]\n', 'lint'],
    ['spec: { inputs: {} }\n---\nstages: [lint]\n', 'lint'],
    ['include: .gitlab-ci.yml\n', 'test'],
    [REMOTE + unitWith('stage: qa'), 'qa'],
    [REMOTE + UNIT, 'test'],
    [REMOTE + unitWith('extends: .node'), '.post'],
    ["include: 'ci/*.yml'\n", '.post'],
  ])('after %j, the job is in the stage %s', (pipeline, stage) => {
    expect(planGitlab(pipeline, { 'ci/stages.yml': 'stages: [verify, ship]' }).stage).toBe(stage);
  });

  test('the job keeps the default runner, but nothing that is meant for another kind of job', () => {
    const pipeline = `default: { before_script: [docker info], services: [docker:dind], tags: [linux] }
variables: { NODE_ENV: production, GIT_STRATEGY: { value: none } }\n${UNIT}`;
    expect(planGitlab(pipeline)).toMatchObject({
      inherit: { default: ['tags', 'retry', 'timeout', 'interruptible'] },
      variables: { NODE_ENV: 'development', GIT_STRATEGY: 'fetch' },
    });
  });

  test('a job of the same name in an included file is not overwritten', () => {
    const root = create({
      '.gitlab-ci.yml': 'include: ci.yml',
      'ci.yml': 'lockproof: { script: make locks }',
    });
    expect(planJobs(root)).toEqual([]);
  });

  test('the built command reads the pipeline too', async () => {
    const cwd = create({
      '.gitlab-ci.yml': `stages: [qa]\n${unitWith('stage: qa, only: [merge_requests]')}`,
    });
    expect(await lockproof(['init', '--ci', '--yes'], { cwd })).toMatchObject({ code: 0, stderr: '' });
    expect(readFileSync(join(cwd, '.gitlab-ci.yml'), 'utf8')).toMatch(/stage: qa\n.*\n {2}rules:/);
  });
});

const engines = (node: string): Files => ({ 'package.json': { engines: { node } } });

test.each<[Files, string, object]>([
  [{}, '26', { 'node-version': 26 }],
  [{ '.nvmrc': 'v26.3.0\n', ...engines('>=20') }, '26.3.0', { 'node-version-file': '.nvmrc' }],
  [{ '.nvmrc': '# ours\nlts/*\n' }, 'lts', { 'node-version-file': '.nvmrc' }],
  [{ '.nvmrc': 'lts/lithium' }, 'lithium', { 'node-version-file': '.nvmrc' }],
  [{ '.tool-versions': 'ruby 3.4.1\nnodejs 27.1.2\n' }, '27.1.2', { 'node-version-file': '.tool-versions' }],
  [{ '.node-version': '24.11.0' }, '26', { 'node-version': 26 }],
  [{ '.nvmrc': 'lts/krypton' }, '26', { 'node-version': 26 }],
  [{ 'package.json': { volta: { node: '26.1.0' } } }, '26.1.0', { 'node-version': '26.1.0' }],
  [
    { 'package.json': { devEngines: { runtime: { name: 'node', version: '^26' } } } },
    '26',
    { 'node-version': 26 },
  ],
  [engines('>=18'), '26', { 'node-version': 26 }],
  [engines('>= 28.0.0'), '28', { 'node-version': 28 }],
  [engines('>26'), '28', { 'node-version': 28 }],
  [engines('^22 || ^24'), '26', { 'node-version': 26 }],
  [engines('>=27 <28'), '27', { 'node-version': 27 }],
  [engines('18 - 20'), '26', { 'node-version': 26 }],
  [engines('22.20.x'), '26', { 'node-version': 26 }],
  [engines('26.20.x'), '26.20', { 'node-version': '26.20' }],
])('with %j, the job runs on Node %s', (files, tag, setup) => {
  expect(planGitlab('', files).image).toBe(`node:${tag}`);
  const [workflow] = planJobs(create({ ...files, '.github/workflows/ci.yml': '' }));
  expect(parse(workflow?.after ?? '')).toHaveProperty('jobs.check.steps.1.with', {
    ...setup,
    'package-manager-cache': false,
  });
});

const pnpmLock = (format: string): Files => ({ 'pnpm-lock.yaml': `lockfileVersion: ${format}\n# lockproof` });
const YARN_4 = { 'yarn.lock': '__metadata:\n  version: 8\n# lockproof' };
const COREPACK = ['npm install --global --force corepack', 'corepack enable'];
const PNPM = ['pnpm install --frozen-lockfile', 'pnpm exec lockproof'];
const BERRY = ['yarn install --immutable', 'yarn run lockproof'];

test.each<[Files, string[]]>([
  [engines('>=22'), ['npm install', 'npx --no lockproof']],
  [engines('^22'), ['npm install', 'npx --no lockproof'].map((line) => `npm_config_force=true ${line}`)],
  [
    { 'yarn.lock': '', '.nvmrc': '22' },
    [...COREPACK, 'YARN_IGNORE_ENGINES=true yarn install', 'YARN_IGNORE_ENGINES=true yarn run lockproof'],
  ],
  [{ ...YARN_4, '.nvmrc': '22' }, [...COREPACK, 'corepack install --global yarn@4', ...BERRY]],
  [{ ...pnpmLock("'9.0'"), 'package.json': { packageManager: 'pnpm@9.1.0' } }, [...COREPACK, ...PNPM]],
  [
    { ...pnpmLock("'9.0'"), 'node_modules/.modules.yaml': 'packageManager: pnpm@9.15.4\n' },
    ['npm install --global pnpm@9.15.4', ...PNPM],
  ],
  [
    { ...pnpmLock("'9.0'"), 'node_modules/.modules.yaml': { packageManager: 'pnpm@12.1.0' } },
    ['npm install --global pnpm@12.1.0', ...PNPM],
  ],
  [
    { 'package.json': { devEngines: { packageManager: { name: 'pnpm', version: '^11.2.0' } } } },
    ['npm install --global pnpm@11.2.0', 'pnpm install', 'pnpm exec lockproof'],
  ],
  [pnpmLock("'9.0'"), ['npm install --global pnpm@10', ...PNPM]],
  [{ 'yarn.lock': '# lockproof' }, [...COREPACK, 'yarn install --frozen-lockfile', 'yarn run lockproof']],
  [YARN_4, [...COREPACK, 'corepack install --global yarn@4', ...BERRY]],
  [{ ...YARN_4, '.yarnrc.yml': 'yarnPath: .yarn/releases/yarn.cjs' }, [...COREPACK, ...BERRY]],
  [
    { 'bun.lock': 'lockproof', 'package.json': { packageManager: 'bun@1.2.3' } },
    ['npm install --global bun@1.2.3', 'bun install --frozen-lockfile', 'bun run lockproof'],
  ],
])('with %j, the job runs %j', (files, commands) => {
  expect(planGitlab('', files).script.map((line) => line.replace(/ check .*/, ''))).toEqual(commands);
});

test.each<[Files, string, string]>([
  [{ 'package.json': { workspaces: ['tools/*'] } }, '.', 'npm install'],
  [{ 'package.json': { workspaces: ['./tools/job/'] } }, '.', 'npm install'],
  [{ 'package.json': { workspaces: { packages: ['**'] } } }, '.', 'npm install'],
  [{ 'package.json': { workspaces: ['packages/*'] } }, 'tools/job', 'npm install'],
  [{ 'package.json': { workspaces: ['*'] } }, 'tools/job', 'npm install'],
  [{ 'package.json': { workspaces: ['tools/*', '!tools/job'] } }, 'tools/job', 'npm install'],
  [
    { 'pnpm-workspace.yaml': "packages:\n# all\n- apps/*\n\n- 'tools/**' # jobs\ncatalog: {}" },
    '.',
    'pnpm install',
  ],
  [{ 'pnpm-workspace.yaml': 'packages: [apps/*, "tools/*"]' }, '.', 'pnpm install'],
  [
    { 'pnpm-workspace.yaml': 'packages:\r\n  - apps/*\r\n  # - tools/*\r\nignored:\r\n  - tools/*' },
    'tools/job',
    'pnpm install --ignore-workspace',
  ],
])('with %j, tools/job is installed in %s by %s', (files, expected, command) => {
  const folder = create({ ...files, 'tools/job/package.json': { name: 'job' } });
  const { root } = findInstallRoot(join(folder, 'tools/job'));
  expect([root, installingAll(root)]).toEqual([join(folder, expected), command]);
});
