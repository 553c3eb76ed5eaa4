/** `settings.lockproof.language`: on each sample of the rules' pages, the Chinese reports say what the English ones say. */
import type { Linter } from 'eslint';
import { expect, test } from 'vitest';
import { plugin } from '../../support/hosts/eslint.ts';
import { messagesOf } from './pages/lint-block.ts';
import { readExamples, type Block } from './pages/page.ts';
import { SUGGESTIONS } from '../../../eslint-plugin/src/fixes/texts/titles.ts';

const inLanguage = (block: Block, language: string): Block => ({
  ...block,
  settings: { ...block.settings, language },
});

/** What both languages have in common: the user's code in backticks, and numbers. */
const namesIn = (text: string): string[] => (text.match(/`[^`]+`|\d+/g) ?? []).sort();

const textsOf = ({ message, suggestions = [] }: Linter.LintMessage): string[] => [
  message,
  ...suggestions.map(({ desc }) => desc),
];

test('what a menu offers fits on one line, and shows no signs that only a rendered text hides', () => {
  const longest = SUGGESTIONS.installRuntime;
  for (const language of ['en', 'zh'] as const)
    for (const { [language]: title } of Object.values(SUGGESTIONS)) {
      expect(title).not.toMatch(/[`.。]/);
      expect(longest[language].replace('{{title}}', title).length).toBeLessThan(100);
    }
});

test.each(Object.keys(plugin.rules))('%s', (rule) => {
  const blocks = readExamples(rule).filter(({ kind }) => kind === 'wrong');
  expect(blocks).not.toEqual([]);
  for (const block of blocks) {
    const english = messagesOf(inLanguage(block, 'en'), rule);
    const chinese = messagesOf(inLanguage(block, 'zh-CN'), rule);
    const places = (messages: Linter.LintMessage[]) =>
      messages.map(({ ruleId, line, column, fix }) => ({ ruleId, line, column, fix }));
    expect(places(chinese)).toEqual(places(english));
    const texts = english.flatMap(textsOf);
    for (const [i, text] of chinese.flatMap(textsOf).entries()) {
      expect(text).toMatch(/\p{Script=Han}/u);
      expect(text).not.toMatch(/\{\{|\}\}|\[object/);
      expect({ text, names: namesIn(text) }).toEqual({ text, names: namesIn(texts[i] ?? '') });
    }
  }
});
