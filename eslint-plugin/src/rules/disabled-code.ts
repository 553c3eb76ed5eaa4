/** One fix serves all findings of a lock, so it can rewrite a command whose own finding the user has disabled. */
import { tracked } from 'lockproof-engine/caches';
import { runRule } from './define-rule.ts';
import type { Fix, Rewrite } from '../fixes/result.ts';
import type { OpenFile } from '../project/interfaces.ts';
import { RULE_DEFINITIONS } from './index.ts';
import type { Text } from '../support/text.ts';
import type { Range } from '../support/types.ts';
import { readDirectives } from './directives.ts';

const EDITS_DISABLED_CODE: Text = {
  en: 'It also changes code whose finding a comment disables',
  zh: '同时会修改已用注释屏蔽了问题的代码',
};

const listDisabledRanges = tracked((file: OpenFile): Range[] => {
  const { text, ast } = file.facts().sourceCode;
  const { mayDisable, isDisabled } = readDirectives(text, ast.comments);
  return (mayDisable ? RULE_DEFINITIONS : []).flatMap((rule) =>
    runRule(rule, file, {})
      .map(({ range }) => range)
      .filter((range) => isDisabled(rule.name, range)),
  );
});

const editsDisabledCode = ({ open }: OpenFile, { files }: Rewrite): boolean =>
  files.some(({ path, edits }) => {
    const file = open(path);
    return (file ? listDisabledRanges(file) : []).some(([start, end]) =>
      edits.some(({ range }) => range[0] < end && start < range[1]),
    );
  });

/** Keeps such a fix from being applied unasked, on save or by `--fix`. */
export const respectDisableComments = (file: OpenFile, fix: Fix): Fix =>
  fix.kind !== 'declined' && editsDisabledCode(file, fix)
    ? { ...fix, kind: 'unsafe', changes: [...fix.changes, EDITS_DISABLED_CODE] }
    : fix;
