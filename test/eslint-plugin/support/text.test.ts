import { expect, it } from 'vitest';
import { languageOf, localize, message } from '../../../eslint-plugin/src/support/text.ts';

it('selects one language at every depth and keeps untranslated entries', () => {
  const catalog = {
    examples: ['lockproof check'],
    check: {
      title: { en: 'Locks', zh: '锁' },
      count: message({ en: (count: number) => `${count} locks`, zh: (count) => `${count} 把锁` }),
    },
  };
  const { examples, check } = localize(catalog, 'zh');
  expect([examples, check.title, check.count(2)]).toEqual([['lockproof check'], '锁', '2 把锁']);
  expect(localize(catalog, 'en').check.count(2)).toBe('2 locks');
});

it.each([
  ['zh', 'zh'],
  ['zh_CN.UTF-8', 'zh'],
  ['zh-Hans-CN', 'zh'],
  ['zh_TW', 'en'],
  ['C', 'en'],
  [undefined, 'en'],
])('maps the locale %s to %s', (locale, language) => {
  expect(languageOf(locale)).toBe(language);
});
