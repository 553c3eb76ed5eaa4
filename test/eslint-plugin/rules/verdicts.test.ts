/** Modules as people write them, under all rules. Each file of an archive is linted by itself, and is marked with `rule/messageId`. */
import { readdirSync } from 'node:fs';
import { extname, join } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { describe, test } from 'vitest';
import { expectMarkedFindings, readArchive } from '../../support/cases.ts';
import { nameOf, plugin } from '../../support/hosts/eslint.ts';
import { root } from '../../support/project.ts';

const FOLDER = join(import.meta.dirname, '../fixtures/verdicts');
const linter = new Linter({ cwd: root });

const config: Linter.Config[] = [
  { files: ['**/*.{js,cjs,ts}'], ...plugin.configs.all },
  // The samples list defects, not doubts.
  { rules: { 'lockproof/no-undecided-lock': 'off' } },
  { files: ['**/*.ts'], languageOptions: { parser: tsParser } },
  // These speak of nearly every correct lock.
  { files: ['**/*'], rules: { 'lockproof/prefer-runtime': 'off', 'lockproof/require-renewal': 'off' } },
];

describe.each(readdirSync(FOLDER))('%s', (archive) => {
  test.each(Object.entries(readArchive(join(FOLDER, archive)).files))('%s', (name, code) => {
    const messages = linter.verify(code, config, { filename: join(root, `shop${extname(name)}`) });
    expectMarkedFindings(
      code,
      messages.map((message) => ({ line: message.line, id: nameOf(message) })),
    );
  });
});
