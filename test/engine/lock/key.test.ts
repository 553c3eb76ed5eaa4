/** Two keys are the same, different or unknown. */
import { expect, test } from 'vitest';
import { bearsOnFix, compareKeys } from '../../../eslint-plugin/engine/index.ts';
import { judged, START } from '../checkers/analyzed.ts';

test.each([
  ['order:*', 'order:*', 'same onePattern'],
  ['order:*', 'order:⟨findId(*)⟩', 'same onePattern'],
  ['order:*', 'cart:*', 'different literalsConflict'],
  ['order:*:lock', 'order:*:total', 'different literalsConflict'],
  ['订单:*', '库存:*', 'different literalsConflict'],
  ['⟨keyOf(lock,*)⟩', '⟨keyOf(cart,*)⟩', 'different otherArguments'],
  ['⟨keyOf(lock,*)⟩', '⟨keyOf(*,7)⟩', 'unknown noLiteralPart'],
  ['⟨keyOf(lock)⟩', '⟨nameOf(cart)⟩', 'unknown noLiteralPart'],
  ['*', '*', 'unknown noLiteralPart'],
  ['order:*', '*', 'unknown noLiteralPart'],
  ['order:*', 'order:7', 'unknown patternsOverlap'],
  ['shop:*:lock', 'shop:7:*', 'unknown patternsOverlap'],
  ['order:*', 'order:*:total', 'unknown furtherSegments'],
])('%s and %s: %s', (own, other, expected) => {
  const { value, reason } = compareKeys({ pattern: own }, { pattern: other });
  expect(`${value} ${reason}`).toBe(expected);
  expect(compareKeys({ pattern: other }, { pattern: own }).value).toBe(value);
});

test('one value is the same key without any literal part', () => {
  const key = { pattern: '*', symbolicKey: 'name' };
  expect(compareKeys(key, key)).toEqual({ value: 'same', reason: 'oneValue' });
  expect(compareKeys(key, { ...key, symbolicKey: 'other' }).value).toBe('unknown');
});

test('an unknown key bears on a fix, unless it only continues the key of the request', () => {
  const others = ['*', 'shop:7:*', 'shop:*:*', 'shop:*:cart', 'shop:*:cart:lock'];
  expect(others.filter((other) => bearsOnFix('shop:*:lock', other))).toEqual(others.slice(0, 3));
});

test('two calls of an unread builder name one key', () => {
  const { bases } = judged(`${START}import { lockKey } from 'keys';
export async function ship(id, again) {
  const token = randomUUID();
  if (again) await redis.del(lockKey(id));
  if (!(await redis.set(lockKey(id), token, 'EX', 30, 'NX'))) return;
  try { await pack(id); } finally { await redis.eval(UNLOCK, 1, lockKey(id), token); }
}`);
  expect(bases.map(({ name }) => name)).toContain('forcedChange');
});
