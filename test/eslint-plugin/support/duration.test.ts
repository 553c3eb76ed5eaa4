/** Nobody thinks of a TTL in milliseconds. */
import { expect, it } from 'vitest';
import { durationIn } from '../../../eslint-plugin/src/support/text.ts';

it.each([
  [600_000, '10 min', '10 分钟'],
  [90_000, '90 s', '90 秒'],
  [1500, '1500 ms', '1500 毫秒'],
  [7_200_000, '2 h', '2 小时'],
  [0, '0 ms', '0 毫秒'],
])('%s ms is %s, in the unit that needs no fraction', (ttlMs, english, chinese) => {
  expect([durationIn('en', ttlMs), durationIn('zh-CN', ttlMs)]).toEqual([english, chinese]);
});
