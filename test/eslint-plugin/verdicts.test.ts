/**
 * Modules as people write them, under all rules. Each section of a file below `fixtures/verdicts` begins with `//// its name`
 * and is linted by itself; `// ! rule/messageId` ends each line that gets a report, and no other line may get one.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { describe, expect, test } from 'vitest';
import { root } from './lint.ts';
import { plugin } from './plugin.ts';

const FOLDER = join(import.meta.dirname, 'fixtures/verdicts');
const linter = new Linter({ cwd: root });

const config: Linter.Config[] = [
  { files: ['**/*.{js,cjs,ts}'], ...plugin.configs.all },
  // The samples list defects, not doubts.
  { rules: { 'lockproof/no-undecided-lock': 'off' } },
  { files: ['**/*.ts'], languageOptions: { parser: tsParser } },
  // These speak of nearly every correct lock.
  { files: ['**/*'], rules: { 'lockproof/prefer-runtime': 'off', 'lockproof/require-renewal': 'off' } },
];

interface Section {
  name: string;
  code: string;
}

const sectionsOf = (file: string): Section[] =>
  readFileSync(join(FOLDER, file), 'utf8')
    .split(/^\/\/\/\/ /m)
    .slice(1)
    .map((section) => {
      const end = section.indexOf('\n');
      return { name: section.slice(0, end), code: section.slice(end + 1) };
    });

/** `7 no-blind-release/blindDelete`, in the order of the lines. */
const markedIn = (code: string): string[] =>
  code
    .split('\n')
    .flatMap((line, i) =>
      (/\/\/ ! (.*)$/.exec(line)?.[1]?.split(' ') ?? []).map((report) => `${String(i + 1)} ${report}`),
    );

const reportsOn = (code: string, file: string): string[] =>
  linter
    .verify(code, config, { filename: join(root, file) })
    .map(({ line, ruleId, messageId, message }) =>
      ruleId && messageId
        ? `${String(line)} ${ruleId.replace('lockproof/', '')}/${messageId}`
        : `${String(line)} ${message}`,
    );

describe.each(readdirSync(FOLDER))('%s', (file) => {
  test.each(sectionsOf(file))('$name', ({ code }) => {
    expect(reportsOn(code, file).sort()).toEqual(markedIn(code).sort());
  });
});
