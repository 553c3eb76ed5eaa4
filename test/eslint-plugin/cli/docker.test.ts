/** Which Docker builds lack Lockproof's tarball, and the line that mends each. */
import { join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { findDockerFaults } from '../../../eslint-plugin/src/cli/docker/faults.ts';
import { project } from '../../support/hosts/command-line.ts';

const FROM = 'FROM node:22\nWORKDIR /srv\n';
const COPY = 'COPY vendor/lockproof-*.tgz vendor/';

async function check(
  files: Record<string, string>,
  manifest = 'package.json',
  root = '.',
): Promise<string[]> {
  const readers = [manifest, join(root, 'package-lock.json')];
  const folder = project([], {
    ...Object.fromEntries([...readers, '.git/HEAD'].map((name) => [name, '{}'])),
    ...files,
  });
  const tarball = join(folder, root, 'vendor/lockproof-1.0.0.tgz');
  const faults = await findDockerFaults(join(folder, root), [tarball], [join(folder, manifest)]);
  return faults.map(({ kind, path, line, remedy }) => `${kind} ${relative(folder, path)}:${line} ${remedy}`);
}

it.each([
  'COPY package*.json ./\nRUN npm ci\nCOPY . .',
  'copy --chown=node:node package.json package-lock.json* /srv/\nrun npm install --omit=dev',
  'COPY ["package.json", "./"]\nRUN ["npm", "i"]',
  'ADD *.json .\nRUN apk add git \\\n  # A comment.\n  && NODE_ENV=production yarn --frozen-lockfile',
  'COPY package.json package.json\nRUN --mount=type=cache,target=/store corepack enable && pnpm i --prod',
  'COPY package.json .\nRUN <<END\nset -e\nbun install\nEND',
  'COPY package.json .\r\nRUN yarn workspaces focus --production\r\n',
  'ENV A=1\nRUN --mount=type=bind,source=package.json,target=package.json npm ci',
  'COPY package.json vendor/ ./\nRUN npm ci',
])('names the install that lacks it: %j', async (steps) => {
  expect(await check({ Dockerfile: FROM + steps })).toEqual([`copy Dockerfile:4 ${COPY}`]);
});

it.each([
  'COPY . .\nRUN npm ci',
  `COPY package.json .\n${COPY}\nRUN npm ci`,
  'COPY package.json ./\nCOPY ./vendor ./vendor\nRUN npm ci',
  'COPY --parents package.json vendor/*.tgz ./\nRUN npm ci',
  'COPY package.json .\nRUN npm install --global pnpm && apk add yarn && yarn build && npm run install',
  'COPY package.json .\nRUN <<END\n# npm ci comes later.\n\napk add git\nEND',
  'RUN npm install serve\nCOPY package.json .',
  'COPY . .\nFROM node:22\nCOPY --from=0 /srv /app\nWORKDIR /app\nRUN npm ci',
])('accepts %j', async (steps) => {
  expect(await check({ Dockerfile: FROM + steps })).toEqual([]);
});

it.each(['Dockerfile.prod', 'deploy/api.dockerfile', 'docker/Containerfile'])('finds %s', async (name) => {
  expect(await check({ [name]: `${FROM}COPY package*.json ./\nRUN npm ci` })).toEqual([
    `copy ${name}:4 ${COPY}`,
  ]);
});

it('judges each stage by what it has inherited and copied', async () => {
  const stages = `FROM node:22 AS base
WORKDIR $HOME/app
FROM base AS build
COPY . .
RUN npm ci
FROM base
COPY --from=build \${HOME}/app/package.json ./
RUN npm ci --omit=dev`;
  expect(await check({ Dockerfile: stages })).toEqual([`copy Dockerfile:8 ${COPY}`]);
});

it('tells the builds of a monorepo apart by their context', async () => {
  const own = `${FROM}COPY package.json ./\nRUN npm install`;
  const files = {
    'apps/api/Dockerfile': `${FROM}COPY apps/api/package.json apps/api/\nRUN npm ci`,
    'apps/api/Dockerfile.alone': own,
    'apps/web/Dockerfile': own,
    'apps/web/package.json': '{}',
  };
  expect(await check(files, 'apps/api/package.json')).toEqual([
    `copy apps/api/Dockerfile:4 ${COPY}`,
    'outside apps/api/Dockerfile.alone:4 vendor/lockproof-1.0.0.tgz',
  ]);
});

it('names the path from the context for a package in a subfolder', async () => {
  const files = { Dockerfile: `${FROM}COPY server/package*.json ./\nRUN npm ci` };
  expect(await check(files, 'server/package.json', 'server')).toEqual([
    'copy Dockerfile:4 COPY server/vendor/lockproof-*.tgz vendor/',
  ]);
});

it.each([
  ['.dockerignore', 'node_modules\n**/*.tgz', true],
  ['.dockerignore', '# Tools.\r\n./vendor/\r\n', true],
  ['Dockerfile.dockerignore', '.git\n*\n!package*.json', true],
  ['.dockerignore', '.git\n*.tgz', false],
  ['.dockerignore', 'vendor\n!vendor/lockproof-*.tgz', false],
])('reads %s: %j', async (name, patterns, isIgnored) => {
  expect(await check({ Dockerfile: `${FROM}COPY . .\nRUN npm ci`, [name]: patterns })).toEqual(
    isIgnored ? [`ignored ${name}:2 !vendor/lockproof-*.tgz`] : [],
  );
});
