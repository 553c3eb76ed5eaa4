/** What the build reads, runs and writes. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compile } from './declarations.ts';
import type { Stage } from './update.ts';

export const ROOT = join(import.meta.dirname, '../..');

function runScript(path: string): void {
  execFileSync(process.execPath, [path], { cwd: ROOT, stdio: 'inherit' });
}

/** npm lists the installed versions in `.package-lock.json`. */
const TOOLS = [
  'scripts/build',
  'group-by.d.ts',
  'tsconfig.base.json',
  'tsconfig.declarations.json',
  'package-lock.json',
  'node_modules/.package-lock.json',
];
const PLUGIN = [...TOOLS, 'eslint-plugin', 'docs/languages.md'];
const RUNTIME = [...PLUGIN, 'runtime'];

const PLUGIN_TYPES = 'eslint-plugin/dist/types';
const SHOP = 'examples/order-inventory';
const { references } = JSON.parse(readFileSync(join(ROOT, 'tsconfig.json'), 'utf8')) as {
  references: { path: string }[];
};
const EXAMPLES = references
  .map(({ path }) => path)
  .filter((path) => path.startsWith('examples/') && path !== SHOP);

/** Each stage stands after the one that it needs. */
export const STAGES: readonly Stage[] = [
  {
    name: 'plugin',
    inputs: PLUGIN,
    outputs: ['eslint-plugin/dist'],
    foreignOutput: PLUGIN_TYPES,
    build() {
      runScript('scripts/build/plugin.ts');
    },
  },
  {
    name: 'runtime',
    needs: 'plugin',
    inputs: RUNTIME,
    outputs: ['runtime/dist'],
    build() {
      runScript('scripts/build/runtime.ts');
    },
  },
  {
    name: 'types',
    needs: 'plugin',
    inputs: PLUGIN,
    outputs: [PLUGIN_TYPES],
    build() {
      runScript('scripts/build/plugin-types.ts');
    },
  },
  {
    name: 'shop',
    needs: 'runtime',
    inputs: [...TOOLS, SHOP],
    outputs: [`${SHOP}/dist`],
    build() {
      compile(SHOP);
    },
  },
  {
    name: 'examples',
    needs: 'shop',
    inputs: [...TOOLS, ...EXAMPLES],
    outputs: EXAMPLES.map((example) => `${example}/dist`),
    build() {
      compile(...EXAMPLES);
    },
  },
  {
    name: 'extension',
    needs: 'runtime',
    inputs: [...RUNTIME, 'extension', 'scripts/package', 'CHANGELOG.md', 'LICENSE'],
    outputs: ['extension', 'extension/language-server'].flatMap((folder) => [
      `${folder}/dist`,
      `${folder}/LICENSE`,
    ]),
    build() {
      runScript('extension/esbuild.mjs');
      runScript('extension/language-server/collect.mjs');
    },
  },
];
