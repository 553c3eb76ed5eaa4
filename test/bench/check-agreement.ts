/** `tsx test/bench/check-agreement.ts PROJECT…`: compares `lockproof check` with ESLint and its TypeScript parser. */
import { readFileSync } from 'node:fs';
import { basename, relative, resolve } from 'node:path';
import parser from '@typescript-eslint/parser';
import { ESLint } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import { mayContainLock } from 'eslint-plugin-lockproof/gate';
import type { CheckJson } from '../runtime/cli/lockproof.js';
import { checkCommand, root, timeNode } from './check-timing.js';

const isScript = ({ file }: { file: string }): boolean => /\.[cm]?[jt]sx?$/.test(file);

async function listEslintFindings(cwd: string, files: readonly string[]): Promise<string[]> {
  const eslint = new ESLint({
    cwd,
    overrideConfigFile: true,
    overrideConfig: [
      { files: ['**/*.{js,jsx,cjs,mjs,ts,tsx,cts,mts}'], languageOptions: { parser } },
      lockproof.configs.recommended,
      { settings: { lockproof: { fixes: 'none' } } },
    ],
    passOnNoPatterns: true,
  });
  return (await eslint.lintFiles([...files])).flatMap(({ filePath, messages }) =>
    messages
      .filter(({ ruleId }) => ruleId?.startsWith('lockproof/'))
      .map(({ line, column, ruleId, message }) =>
        [relative(cwd, filePath), line, column, ruleId, message].join(' '),
      ),
  );
}

for (const project of process.argv.slice(2).map((path) => resolve(path))) {
  const { findings, outcomes } = JSON.parse(
    timeNode([...checkCommand(root), '--json'], project).stdout,
  ) as CheckJson;
  const ofCheck = findings
    .filter(isScript)
    .map(({ file, line, column, rule, message }) => [file, line, column, rule, message].join(' '));
  // A superset of the files that can have a finding spares ESLint most of its parsing.
  const files = outcomes
    .filter(isScript)
    .filter(({ status }) => status !== 'skipped')
    .map(({ file }) => resolve(project, file))
    .filter((path) => mayContainLock(readFileSync(path, 'utf8'), ['redis', 'Redis', '.del']));
  const ofEslint = await listEslintFindings(project, files);
  const differences = [
    ...ofCheck.filter((finding) => !ofEslint.includes(finding)).map((finding) => `  only check: ${finding}`),
    ...ofEslint.filter((finding) => !ofCheck.includes(finding)).map((finding) => `  only ESLint: ${finding}`),
  ];
  console.log(
    [`${basename(project)}: check ${ofCheck.length}, ESLint ${ofEslint.length}`, ...differences].join('\n'),
  );
  if (differences.length > 0) process.exitCode = 1;
}
