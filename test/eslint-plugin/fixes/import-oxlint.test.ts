import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { projectForSuite } from '../../support/project.ts';
import { javascript, typescript, type ImportCase } from './import-cases.ts';

const oxlint = join(import.meta.dirname, '../../../node_modules/.bin/oxlint');
const cases = [...javascript, ...typescript];

const { folder, read, write } = projectForSuite({
  'esm/package.json': '{"type":"module"}',
  'cjs/package.json': '{}',
});

/** Each case in a file of its own, below its kind of package. */
const pathOf = (index: number, { file }: ImportCase): string => {
  const [kind = '', name = ''] = file.split('/');
  return join(kind, String(index), name);
};

/** oxlint lints the script of a component, so that needs a component around it. */
const wholeFile = ({ file }: ImportCase, text: string): string =>
  file.endsWith('.vue') ? `<script setup lang="ts">${text}</script>\n` : text;

/** oxlint makes one pass a run; a run that leaves nothing to fix answers 0. */
const fixAll = (): Promise<string> =>
  new Promise((resolve) => {
    execFile(oxlint, ['--fix', '-c', 'oxlint.json', '.'], { cwd: folder }, (_, stdout) => {
      resolve(stdout);
    });
  });

beforeAll(async () => {
  write(
    'oxlint.json',
    JSON.stringify({
      jsPlugins: [join(import.meta.dirname, 'fixtures/import-rule.mjs')],
      categories: { correctness: 'off' },
      rules: { 'test/bring': 'error' },
    }),
  );
  cases.forEach((given, index) => {
    write(pathOf(index, given), wholeFile(given, given.before));
  });
  for (let pass = 0; pass < 3; pass++) await fixAll();
});

test.each(cases.map((given, index) => ({ ...given, index })))('$name', (given) => {
  expect(read(pathOf(given.index, given))).toBe(wholeFile(given, given.after));
});
