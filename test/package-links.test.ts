import { expect, test } from 'vitest';
import { removeDeadLinks } from '../scripts/package/links.ts';

const PACKED = ['README.md', 'docs/api.md', 'docs/api.zh-CN.md', 'skills/locks/SKILL.md'];

test.each([
  '[guide](../README.md#install)',
  '[below](#errors)',
  '[skills](../skills)',
  '[Redis](https://redis.io/commands/set)',
  '```js\nhandlers[0](job);\n```',
])('keeps %j', (text) => {
  expect(removeDeadLinks('docs/api.md', text, PACKED)).toBe(text);
});

test.each([
  ['See the [`FAQ[0]`](../../docs/faq.md#ttl).', 'See the `FAQ[0]`.'],
  ['| a | [b](../../b.md) |', '| a | b |'],
  ['![The race](../../images/race.png)', ''],
  ['English | [简体中文](api.zh-CN.md) | [Lockproof](../../README.md)', 'English | [简体中文](api.zh-CN.md)'],
  ['[简体中文](api.zh-CN.md) | [all rules](../../README.md)', '[简体中文](api.zh-CN.md)'],
  ['English | [简体中文](faq.zh-CN.md)', ''],
])('unlinks %j', (text, expected) => {
  expect(removeDeadLinks('docs/api.md', text, PACKED)).toBe(expected);
});
