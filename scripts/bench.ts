/** `npm run bench -- NAME [ARGUMENT…]`: builds, and runs one of the benchmarks that test/bench/README.md describes. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { npm } from './package/npm.ts';

interface Benchmark {
  /** In `test/bench/`. */
  readonly file: string;
  /** True if it compares with other packages, which are kept out of the workspace. */
  readonly needsRivals?: boolean;
}

const BENCHMARKS = new Map<string, Benchmark>([
  ['features', { file: 'features.ts' }],
  ['check:scaling', { file: 'check-scaling.ts' }],
  ['commits', { file: 'commits.ts' }],
  ['work', { file: 'work.ts' }],
  ['work:gate', { file: 'work-gate.ts' }],
  ['lint:peers', { file: 'lint.mjs', needsRivals: true }],
  ['lint:gate', { file: 'gate.mjs' }],
  ['locks', { file: 'locks.mjs' }],
  ['editor', { file: 'editor.mjs' }],
  ['editor:soak', { file: 'editor-soak.ts' }],
  ['runtime', { file: 'runtime.mjs', needsRivals: true }],
  ['waiting', { file: 'waiting.mjs', needsRivals: true }],
  ['faults', { file: 'faults.mjs', needsRivals: true }],
  ['soak', { file: 'soak.mjs' }],
]);

const root = join(import.meta.dirname, '..');
const [name = '', ...args] = process.argv.slice(2);
const benchmark = BENCHMARKS.get(name);
if (!benchmark) {
  console.error(
    `Usage: npm run bench -- NAME [ARGUMENT…]\nNAME is one of: ${[...BENCHMARKS.keys()].join(', ')}`,
  );
  process.exit(2);
}

const { file, needsRivals } = benchmark;
await npm(root, 'run', 'build');
if (needsRivals) await npm(root, 'install', '--prefix', 'test/bench', '--omit=peer', '--no-package-lock');
const { status } = spawnSync(process.execPath, [join('test/bench', file), ...args], {
  cwd: root,
  stdio: 'inherit',
});
process.exitCode = status ?? 1;
