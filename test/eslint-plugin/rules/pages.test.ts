/** Every example of a rule, on its page or in `fixtures/rule-examples`, is linted, and every diff is compared with the real fix. */
import { describe, expect, test } from 'vitest';
import { plugin, ruleNamed } from '../../support/hosts/eslint.ts';
import { checkClaim, reportNamed } from './pages/claim.ts';
import { readExamples, readPage, type Page } from './pages/page.ts';

const RULES = Object.keys(plugin.rules);

const CHINESE_HEADINGS: Readonly<Record<string, string>> = {
  '## Why': '## 为什么',
  '## Wrong': '## 错误写法',
  '## Right': '## 正确写法',
  '## Fix': '## 修复',
  '## Options': '## 选项',
  '## Exceptions': '## 例外',
};

const messageIdsOf = (rule: string): string[] => Object.keys(ruleNamed(rule).meta?.messages ?? {});

/** Shown and tested in the guide to their language. */
const OF_OTHER_LANGUAGES = ['comparesBytes'];

/** Leaves out the titles of suggestions, which all rules share. */
const reportsOf = (rule: string): string[] =>
  messageIdsOf(rule)
    .filter((id) => !RULES.every((other) => messageIdsOf(other).includes(id)))
    .filter((id) => !OF_OTHER_LANGUAGES.includes(id))
    .map((id) => reportNamed(id, rule));

const codeOf = ({ blocks }: Page): string[] =>
  blocks.map(({ info, code, markedLines }) => `${info} ${markedLines.join()}\n${code}`);

describe.each(RULES)('%s', (rule) => {
  const page = readPage(rule, 'en');
  const { headings } = page;
  const blocks = readExamples(rule);
  const { meta } = ruleNamed(rule);
  const options = Object.keys((meta?.defaultOptions?.[0] ?? {}) as Record<string, unknown>);

  test('has the sections that apply to it', () => {
    expect(headings).toEqual([
      `# \`lockproof/${rule}\``,
      '## Why',
      '## Wrong',
      '## Right',
      ...(meta?.hasSuggestions ? ['## Fix'] : []),
      ...(options.length > 0 ? ['## Options'] : []),
      '## Exceptions',
    ]);
  });

  test.each(blocks)('$name', (block) => {
    checkClaim(block, rule);
  });

  test('shows wrong code and correct code, which `explain` prints, and has an example that is not reported', () => {
    expect(page.blocks.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['wrong', 'right']));
    expect(blocks.map(({ kind }) => kind)).toContain('silent');
  });

  test('has an example of every report of the rule', () => {
    const shown = blocks.flatMap(({ claims }) =>
      claims.map((claim) => reportNamed(claim, rule).split('@')[0]),
    );
    expect(reportsOf(rule).filter((report) => !shown.includes(report))).toEqual([]);
  });

  test('sets every option of the rule', () => {
    const set = blocks.flatMap((block) => Object.keys(block.options ?? {}));
    expect(options.filter((option) => !set.includes(option))).toEqual([]);
  });

  test('has the same sections and code in Chinese', () => {
    const chinese = readPage(rule, 'zh');
    expect(chinese.headings).toEqual(headings.map((heading) => CHINESE_HEADINGS[heading] ?? heading));
    expect(codeOf(chinese)).toEqual(codeOf(page));
  });
});
