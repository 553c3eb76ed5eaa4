// Measures the rules on model-labelled public code, and writes the figures into docs/quality.md and its translation.
// `--languages go,java` measures only these; `--mirror DIR` takes the repositories from a folder;
// `--list` prints what was missed, and each false alarm.
import { mkdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import tsParser from '@typescript-eslint/parser';
import { ESLint } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import go from 'eslint-plugin-lockproof/go';
import java from 'eslint-plugin-lockproof/java';
import python from 'eslint-plugin-lockproof/python';
import { checkOut } from './checkout.mjs';
import { writePages } from './pages.mjs';
import { readPlaces } from './places.mjs';
import { score } from './score.mjs';

/** Each has a list in `places/`, and a table on the page. */
const LANGUAGES = {
  javascript: {
    files: ['**/*.{ts,tsx,mts,cts,js,jsx,mjs,cjs}'],
    languageOptions: { parser: tsParser, parserOptions: { ecmaFeatures: { jsx: true } } },
  },
  go: { files: ['**/*.go'], languageOptions: { parser: go } },
  java: { files: ['**/*.java'], languageOptions: { parser: java } },
  python: { files: ['**/*.py'], languageOptions: { parser: python } },
};

const { values: options } = parseArgs({
  options: { languages: { type: 'string' }, mirror: { type: 'string' }, list: { type: 'boolean' } },
});
// Outside of this project: the rules ask which packages are installed above a file.
const cache = join(tmpdir(), 'lockproof-quality');
const overrideConfig = [
  ...Object.values(LANGUAGES).map((language) => ({ ...lockproof.configs.recommended, ...language })),
  lockproof.configs.lua,
];

async function reportsIn(folder, paths) {
  const eslint = new ESLint({
    cwd: folder,
    overrideConfigFile: true,
    overrideConfig,
    allowInlineConfig: false,
    ignore: false,
  });
  const results = [];
  for (const path of paths) {
    results.push(...(await eslint.lintText(readFileSync(join(folder, path), 'utf8'), { filePath: path })));
  }
  return results.flatMap(({ filePath, messages }) =>
    messages
      .filter(({ ruleId }) => ruleId)
      .map(({ ruleId, line, endLine = line }) => ({
        path: relative(folder, filePath),
        rule: ruleId.replace('lockproof/', ''),
        line,
        endLine,
      })),
  );
}

async function measure(language) {
  const repositories = readPlaces(readFileSync(join(import.meta.dirname, `places/${language}.txt`), 'utf8'));
  const scores = [];
  for (const [index, repository] of repositories.entries()) {
    const { name, commit, places } = repository;
    process.stderr.write(`\r${language}: ${index + 1} of ${repositories.length} repositories`);
    const folder = checkOut(repository, cache, options.mirror);
    const reports = await reportsIn(folder, new Set(places.map(({ path }) => path)));
    for (const each of score(places, reports)) {
      scores.push(each);
      const { what, rule, path, line } = each;
      const url = `https://github.com/${name}/blob/${commit}/${path}#L${line}`;
      if (options.list && what !== 'found') process.stdout.write(`${what} ${rule} ${url}\n`);
    }
  }
  process.stderr.write('\n');
  await writePages(language, scores, repositories);
}

mkdirSync(cache, { recursive: true });
for (const language of options.languages?.split(',') ?? Object.keys(LANGUAGES)) await measure(language);
