/** The lines of the linter's README, typed into fresh projects: every ESLint, every kind of module, workspaces, Next.js. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { readMarkdown } from '../support/markdown.ts';
import { projectForSuite, root } from '../support/project.ts';
import { install, pack, packageNameOf, run, writeProject } from './support.ts';

const readme = readFileSync(join(root, 'eslint-plugin/README.md'), 'utf8');
const { fences } = readMarkdown('eslint-plugin/README.md', readme);
const block = (purpose: string): string =>
  fences.find(({ info }) => info.endsWith(` ${purpose}`))?.code ?? '';
const packages = ['eslint-plugin-lockproof'];

const { folder } = projectForSuite();
const tarballs: Record<string, string> = {};

beforeAll(async () => {
  tarballs['eslint-plugin-lockproof'] = await pack('eslint-plugin', folder);
  tarballs.lockproof = await pack('runtime', folder);
});

const packed = (names: readonly string[]): string[] =>
  names.map((name) => tarballs[packageNameOf(name)] ?? name);

const LOCK = `const redis = new Redis();
export async function run(key, work) {
  if (!(await redis.set(key, 'locked', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}
`;
const ESM = `import { Redis } from 'ioredis';\n${LOCK}`;
const SOURCES = {
  'JavaScript as CommonJS': [
    'commonjs',
    'lock.js',
    `const { Redis } = require('ioredis');\n${LOCK.replace('export async function run', 'exports.run = async function run')}`,
  ],
  'JavaScript as ES modules': ['module', 'lock.js', ESM],
  TypeScript: ['commonjs', 'lock.ts', ESM.replace('key, work', 'key: string, work: () => Promise<void>')],
} as const;
const FOUND = ['lockproof/no-blind-release', 'lockproof/require-unique-token'];

/** The rules that speak on a project. */
async function findings(path: string): Promise<string[]> {
  const bin = join(path, 'node_modules/eslint/bin/eslint.js');
  const { stdout } = await run(process.execPath, [bin, '--format', 'json', '.'], { cwd: path }).catch(
    (error: unknown) => error as { stdout: string },
  );
  const results = JSON.parse(stdout) as { messages: { ruleId: string }[] }[];
  return [...new Set(results.flatMap(({ messages }) => messages.map(({ ruleId }) => ruleId)))].sort();
}

describe.each([
  ['ESLint 10', 'eslint@10', 'eslint.config.mjs', 'flat'],
  ['ESLint 9', 'eslint@9', 'eslint.config.mjs', 'flat'],
  ['ESLint 8.57', 'eslint@8.57.1', 'eslint.config.mjs', 'flat'],
  ['an .eslintrc', 'eslint@8.57.1', '.eslintrc.json', 'eslintrc'],
])('%s', (name, version, config, purpose) => {
  let path: string;
  beforeAll(async () => {
    path = join(folder, name.replaceAll(/\W/g, '-'));
    writeProject(path, 'module', { [config]: block(purpose) });
    await install(path, [version, ...(purpose === 'eslintrc' ? ['@typescript-eslint/parser'] : [])]);
    await install(path, packed(packages));
  });

  test.each(Object.entries(SOURCES))('%s', async (_kind, [type, file, code]) => {
    const manifest = join(path, 'package.json');
    const { dependencies } = JSON.parse(readFileSync(manifest, 'utf8')) as { dependencies: object };
    writeFileSync(manifest, JSON.stringify({ type, dependencies }));
    writeFileSync(join(path, file), code);
    expect(await findings(path)).toEqual(FOUND);
    rmSync(join(path, file));
  });
});

test('a pnpm workspace', async () => {
  const path = join(folder, 'workspace');
  writeProject(path, 'module', {
    'pnpm-workspace.yaml': 'packages:\n  - packages/*\n',
    'packages/shop/package.json': '{"name":"shop","type":"commonjs"}',
    'packages/shop/lock.ts': SOURCES.TypeScript[2],
    'eslint.config.mjs': block('flat'),
  });
  const pnpm = ['--yes', 'pnpm@12', 'add', '--workspace-root', '--save-dev'];
  await run('npx', [...pnpm, ...packed([...packages, 'eslint', 'lockproof'])], { cwd: path });
  expect(await findings(path)).toEqual(FOUND);
});

/** Next.js takes 350 MB. */
const SLOW = { timeout: 900_000 };

test('Next.js, where lockproof init adds the line', SLOW, async () => {
  const path = join(folder, 'next');
  // As create-next-app writes it.
  const config = `import { defineConfig, globalIgnores } from "eslint/config";
import nextVitals from "eslint-config-next/core-web-vitals";
import nextTs from "eslint-config-next/typescript";

const eslintConfig = defineConfig([
  ...nextVitals,
  ...nextTs,
  globalIgnores([".next/**", "next-env.d.ts"]),
]);

export default eslintConfig;
`;
  writeProject(path, 'module', { 'eslint.config.mjs': config, 'lib/lock.ts': SOURCES.TypeScript[2] });
  const next = ['next@16', 'react', 'react-dom', 'eslint@9', 'eslint-config-next@16', 'typescript@5'];
  await install(path, next);
  await install(path, packed([...packages, 'lockproof']));
  const init = join(path, 'node_modules/lockproof/bin/lockproof.js');
  await run(process.execPath, [init, 'init', '--yes'], { cwd: path });
  expect(await findings(path)).toEqual(FOUND);
});
