/** What another extension shows already is not shown twice. */
import { describe, expect, it } from 'vitest';
import { ruleOf, withoutDuplicates, type Marker } from '../../../extension/src/client/duplicates.ts';

const at = (source: string, code: string, line: number, character = 0): Marker => ({
  source,
  code: { value: code, target: {} as never },
  range: { start: { line, character } },
});
const ours = (rule: string, line: number, character?: number) =>
  at('lockproof', `lockproof/${rule}`, line, character);
const eslint = (rule: string, line: number) => at('eslint', `lockproof/${rule}`, line);

const token = ours('require-unique-token', 3);
const release = ours('no-blind-release', 9);

describe('our findings', () => {
  it.each([
    ['stay when nobody else shows any', [], [token, release]],
    ['stay beside other findings at the same place', [eslint('no-get-then-del', 9)], [token, release]],
    [
      'stay when only the same text comes from elsewhere',
      [at('ts', 'lockproof/no-blind-release', 9)],
      [token, release],
    ],
    ['leave one by one', [eslint('no-blind-release', 9)], [token]],
    ['leave for Oxc, too', [at('oxc', 'lockproof(no-blind-release)', 9)], [token]],
    ['are not hidden by themselves', [token, release], [token, release]],
  ])('%s', (_, others, shown) => {
    expect(withoutDuplicates([token, release], [token, release, ...others])).toEqual(shown);
  });

  it('stay hidden while the places of the other extension lag behind a new line', () => {
    expect(withoutDuplicates([ours('no-blind-release', 10)], [eslint('no-blind-release', 9)])).toEqual([]);
  });

  it('come up at once where a new one was typed, which the other extension has not seen yet', () => {
    const added = ours('no-blind-release', 20);
    expect(withoutDuplicates([release, added], [eslint('no-blind-release', 9)])).toEqual([added]);
  });
});

it('reads the name of a rule in the spelling of each linter', () => {
  expect(ruleOf({ code: 'lockproof/no-blind-release' })).toBe('lockproof/no-blind-release');
  expect(ruleOf({ code: 'lockproof(no-blind-release)' })).toBe('lockproof/no-blind-release');
  expect(ruleOf({ code: 2304 })).toBe('2304');
});
