/** Code blocks of the pages under all rules of the plugin, as files of a project that has the runtime. */
import { join } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import go from 'eslint-plugin-lockproof/go';
import java from 'eslint-plugin-lockproof/java';
import { plugin } from '../../../support/hosts/eslint.ts';
import { root } from '../../../support/project.ts';
import type { Block } from './page.ts';

const linter = new Linter({ cwd: root });

/** No such file is needed: its folder tells what is installed. */
const filenameOf = ({ file }: Block): string => join(root, file);

/** Advice that applies to nearly every lock, or to any excerpt, is for its own page alone. */
const ADVICE = ['no-undecided-lock', 'prefer-runtime', 'require-renewal'];

const PARSERS: Readonly<Record<string, Linter.Parser>> = { ts: tsParser, go, java };

function configOf(block: Block, rule: string): Linter.Config[] {
  const names = block.only
    ? [rule]
    : Object.keys(plugin.rules).filter((n) => !ADVICE.includes(n) || n === rule);
  const files = [`**/*.${block.language}`];
  const parser = PARSERS[block.language];
  return [
    {
      files,
      plugins: { lockproof: plugin },
      ...(block.language === 'lua' ? { language: 'lockproof/lua' } : {}),
      ...(parser ? { languageOptions: { parser } } : {}),
      // A report must hold for confirmed locks alone, and silence for likely ones too.
      settings: {
        lockproof: { minConfidence: block.kind === 'wrong' ? 'confirmed' : 'likely', ...block.settings },
      },
      rules: Object.fromEntries(names.map((name) => [`lockproof/${name}`, 'error'])),
    },
    ...(block.options ? [{ files, rules: { [`lockproof/${rule}`]: ['error', block.options] } }] : []),
  ] as Linter.Config[];
}

/** The reports on a block, in the order of its lines. */
export const messagesOf = (block: Block, rule: string, code = block.code): Linter.LintMessage[] =>
  linter.verify(code, configOf(block, rule), { filename: filenameOf(block) });

/** A block after `--fix`. */
export const fixedBy = (block: Block, rule: string): string =>
  linter.verifyAndFix(block.code, configOf(block, rule), { filename: filenameOf(block) }).output;

/** A block after the first suggestion of the first report of the page's rule. */
export function suggestedBy(block: Block, rule: string): string | null {
  const message = messagesOf(block, rule).find(({ ruleId }) => ruleId === `lockproof/${rule}`);
  const fix = message?.suggestions?.[0]?.fix;
  return fix ? `${block.code.slice(0, fix.range[0])}${fix.text}${block.code.slice(fix.range[1])}` : null;
}
