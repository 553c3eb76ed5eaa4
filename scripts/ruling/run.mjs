// Lints pinned npm packages that ship Redis code and compares the reports, a line each, with the judged list beside this file.
// `--write` adds new reports to the list as `unjudged`; the run fails while there is one.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import { luaScripts, sources, unpackedAll } from '../npm-package.mjs';

const here = import.meta.dirname;
const LIST = join(here, 'reports.txt');
const VERDICTS = ['right', 'wrong', 'unsure'];

const configs = [
  {
    files: ['**/*.js'],
    languageOptions: { parser: tsParser, parserOptions: { ecmaFeatures: { jsx: true } } },
    ...lockproof.configs.recommended,
  },
  lockproof.configs.lua,
];

/** @param filename the file's name for ESLint, which ignores node_modules, where the cache stands */
const messagesOn = (path, filename) =>
  new Linter({ configType: 'flat' }).verify(readFileSync(path, 'utf8'), configs, {
    filename,
    allowInlineConfig: false,
  });

/** The same code is shipped as ES module and CommonJS: one line for each place of the code, not of the copies. */
function reportsOf(spec, folder) {
  const lines = new Set();
  const add = (path, line, what) => lines.add(`${spec} ${relative(folder, path)}:${line} ${what}`);
  for (const path of sources(folder)) {
    // The rules pass over tests, which they know by their names.
    const filename = relative(folder, path).replace(/\.\w+$/, '.js');
    for (const { fatal, ruleId, line } of messagesOn(path, filename)) {
      if (!fatal && ruleId) add(path, line, ruleId);
    }
  }
  // Each Lua script must parse. What it is named tells what it is for.
  for (const path of luaScripts(folder)) {
    for (const { ruleId, line } of messagesOn(path, relative(folder, path)))
      add(path, line, ruleId ?? 'unparsed');
    scripts++;
  }
  return [...lines];
}

const packages = JSON.parse(readFileSync(join(here, 'packages.json'), 'utf8'));
const began = performance.now();
const found = new Set();
let scripts = 0;
const folders = await unpackedAll(packages);
for (const [i, spec] of packages.entries()) {
  reportsOf(spec, folders[i]).forEach((line) => found.add(line));
  if (process.stdout.isTTY) process.stdout.write(`\r${i + 1} of ${packages.length} packages`);
}
if (process.stdout.isTTY) process.stdout.write('\n');

/** `package file:line rule — verdict: reason` */
const judged = new Map(
  (existsSync(LIST) ? readFileSync(LIST, 'utf8') : '')
    .split('\n')
    .filter((line) => line && !line.startsWith('#'))
    .map((line) => {
      const [report, verdict] = line.split(' — ');
      return [report, verdict ?? 'unjudged'];
    }),
);
const added = [...found].filter((line) => !judged.has(line)).sort();
const gone = [...judged.keys()].filter((line) => !found.has(line));
for (const line of added) console.log(`new: ${line}`);
for (const line of gone) console.log(`gone: ${line}`);
if (process.argv.includes('--write')) {
  const lines = [...found].sort().map((line) => `${line} — ${judged.get(line) ?? 'unjudged'}`);
  writeFileSync(
    LIST,
    `# Model-labelled. package file:line rule — right|wrong|unsure: reason\n${lines.join('\n')}\n`,
  );
}
const count = (verdict) => [...found].filter((line) => judged.get(line)?.startsWith(verdict)).length;
const unjudged = found.size - VERDICTS.reduce((sum, verdict) => sum + count(verdict), 0);
console.log(
  `${packages.length} packages, ${scripts} Lua scripts, ${found.size} reports: ${VERDICTS.map((v) => `${count(v)} ${v}`).join(', ')}, ${unjudged} unjudged (${Math.round((performance.now() - began) / 1000)} s)`,
);
process.exit(added.length + gone.length + unjudged > 0 && !process.argv.includes('--write') ? 1 : 0);
