/** What the build reads, runs and writes. */
import { execFileSync, execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Stage } from './update.ts';

export const ROOT = join(import.meta.dirname, '../..');

const readJson = (path: string): unknown => JSON.parse(readFileSync(join(ROOT, path), 'utf8'));

function compile(...projects: string[]): void {
  const args = ['node_modules/typescript-7/bin/tsc', '--build', '--noCheck', ...projects];
  execFileSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit' });
}

/** Runs a workspace's `build` script, without the time that npm takes to start. */
function bundle(workspace: string): void {
  const { scripts } = readJson(`${workspace}/package.json`) as { scripts: { build: string } };
  execSync(scripts.build, { cwd: join(ROOT, workspace), stdio: 'inherit' });
}

/** npm lists the installed versions in `.package-lock.json`. */
const TOOLS = [
  'scripts',
  'tsconfig.base.json',
  'package.json',
  'package-lock.json',
  'node_modules/.package-lock.json',
];
const PLUGIN = [...TOOLS, 'eslint-plugin', 'docs'];
const RUNTIME = [...PLUGIN, 'runtime'];

const SHOP = 'examples/order-inventory';
const { references } = readJson('tsconfig.build.json') as { references: { path: string }[] };
const EXAMPLES = references
  .map(({ path }) => path)
  .filter((path) => path.startsWith('examples/') && path !== SHOP);

/** The demo needs only the first three. So a full build of a clean checkout also shows that those are enough to build it. */
export const STAGES: readonly Stage[] = [
  {
    name: 'plugin',
    inputs: PLUGIN,
    outputs: ['eslint-plugin/engine/dist', 'eslint-plugin/dist'],
    build() {
      compile('eslint-plugin');
      bundle('eslint-plugin');
    },
  },
  {
    name: 'runtime',
    inputs: RUNTIME,
    outputs: ['runtime/dist'],
    build() {
      compile('runtime', 'runtime/tsconfig.cjs.json');
      bundle('runtime');
    },
  },
  {
    name: 'shop',
    inputs: [...RUNTIME, SHOP],
    outputs: [`${SHOP}/dist`],
    build() {
      compile(SHOP);
    },
  },
  {
    name: 'examples',
    inputs: [...RUNTIME, ...EXAMPLES],
    outputs: EXAMPLES.map((example) => `${example}/dist`),
    build() {
      compile(...EXAMPLES);
    },
  },
  {
    name: 'extension',
    inputs: [...RUNTIME, 'extension', 'CHANGELOG.md', 'LICENSE'],
    outputs: ['extension/dist', 'extension/LICENSE'],
    build() {
      bundle('extension');
    },
  },
];
