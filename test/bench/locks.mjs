// What files with locks cost once everything is warm: rule time of `recommended`, each file several times in a row, the least of them.
// `node locks.mjs [FOLDER...]`; without folders, the packages whose reports are judged.
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import { mayContainLock } from '../../eslint-plugin/src/workspace/prefilter.ts';
import { createProject } from 'eslint-plugin-lockproof/project';
import { sources, unpackedAll } from '../../scripts/npm-package.mjs';

const TIMES = 4;
const MOST_FILES = 10_000;
const TARGETS = { median: 5, p95: 50, slowest: 50, 'MB more after 10,000 files': 5 };

const config = [
  { ignores: ['!**/node_modules/'] }, // where the packages are unpacked
  {
    files: ['**/*.*'],
    languageOptions: { parser: tsParser, parserOptions: { ecmaFeatures: { jsx: true } } },
    ...lockproof.configs.recommended,
  },
];

/** The time of all rules on a file. */
function lint({ path, text }) {
  const linter = new Linter({ configType: 'flat', cwd: '/' });
  const options = { filename: path, stats: true, fix: false, allowInlineConfig: false };
  linter.verifyAndFix(text, config, options);
  const [{ rules = {} }] = linter.getTimes().passes;
  return Object.values(rules).reduce((sum, { total }) => sum + total, 0);
}

async function folders() {
  if (process.argv.length > 2) return process.argv.slice(2).map((folder) => resolve(folder));
  const list = join(import.meta.dirname, '../../scripts/ruling/packages.json');
  return unpackedAll(JSON.parse(readFileSync(list, 'utf8')));
}

const files = (await folders())
  .flatMap((folder) => sources(folder))
  .map((path) => ({ path, text: readFileSync(path, 'utf8') }))
  .filter(({ text }) => mayContainLock(text));

const rows = [];
for (const file of files) {
  const { locks } = await createProject({ root: dirname(file.path) }).summarize(file.path);
  if (locks.length > 0)
    rows.push({ path: file.path, ms: Math.min(...Array.from({ length: TIMES }, () => lint(file))) });
}
rows.sort((a, b) => a.ms - b.ms);
const at = (part) => rows[Math.min(rows.length - 1, Math.floor(rows.length * part))].ms;

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');
const used = () => {
  collect();
  return process.memoryUsage().heapUsed / 2 ** 20;
};
const before = used();
for (let count = 0; count < MOST_FILES; count++) lint(files[count % files.length]);
const measured = {
  median: at(0.5),
  p95: at(0.95),
  slowest: at(1),
  'MB more after 10,000 files': used() - before,
};

console.log(`${files.length} files past the gate, ${rows.length} of them with a lock; the slowest:`);
for (const { path, ms } of rows.slice(-5).reverse()) console.log(`  ${ms.toFixed(0)} ms ${path}`);
console.table(
  Object.entries(measured).map(([what, value]) => ({
    what,
    value: Number(value.toFixed(1)),
    target: TARGETS[what],
  })),
);
process.exitCode = Object.entries(measured).some(([what, value]) => value > TARGETS[what]) ? 1 : 0;
