/** Any program made of lock fragments: no crash, fixes converge within two passes, what comes out parses. */
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { join } from 'node:path';
import { IS_DEEP } from '../../support/depth.ts';
import { plugin } from '../../support/hosts/eslint.ts';
import { root } from '../../support/project.ts';
import { program } from './programs.ts';

const all = plugin.configs.all;
const FILE = join(root, 'src.ts');
const PARSER = { files: ['**/*.ts'], languageOptions: { parser: tsParser } };

function verify(code: string, fix: boolean): { output: string; messages: Linter.LintMessage[] } {
  const linter = new Linter({ configType: 'flat', cwd: root });
  const configs: Linter.Config[] = [PARSER, { ...all, files: ['**/*.ts'] }];
  if (!fix) return { output: code, messages: linter.verify(code, configs, { filename: FILE }) };
  return linter.verifyAndFix(code, configs, { filename: FILE });
}

/** The parser alone, since a syntax error needs no rule. */
const listSyntaxErrors = (code: string): Linter.LintMessage[] =>
  new Linter({ configType: 'flat', cwd: root })
    .verify(code, [PARSER], { filename: FILE })
    .filter(({ fatal }) => fatal);

const RUNS = IS_DEEP ? { numRuns: 300 } : { numRuns: 10, seed: Number(process.env.SEED ?? 1) };
/** Only stops a hanging test. A program takes about a second on an idle core. */
const timeout = 600_000 + RUNS.numRuns * 3_000;

test('no crash, no syntax error, and a fixed point after two passes of fixes', { timeout }, async () => {
  await fc.assert(
    fc.property(program, (code) => {
      fc.pre(listSyntaxErrors(code).length === 0);
      const once = verify(code, true);
      expect(once.messages.filter((message) => message.fatal)).toEqual([]);
      const twice = verify(once.output, true);
      expect(twice.output).toBe(once.output);
      expect(twice.messages.filter((message) => message.fix)).toEqual([]);
    }),
    RUNS,
  );
});

test('every suggestion of any program parses', { timeout }, async () => {
  await fc.assert(
    fc.property(program, (code) => {
      for (const message of verify(code, false).messages) {
        for (const { fix } of message.suggestions ?? []) {
          const output = code.slice(0, fix.range[0]) + fix.text + code.slice(fix.range[1]);
          expect(listSyntaxErrors(output)).toEqual([]);
        }
      }
    }),
    RUNS,
  );
});
