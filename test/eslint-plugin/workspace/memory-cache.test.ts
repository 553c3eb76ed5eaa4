/** The cache of trees and analyses, with a capacity of 4 entries that may grow to 10. */
import { expect, test } from 'vitest';
import { BoundedCache } from '../../../eslint-plugin/src/project/cache/bounded-cache.ts';
import type { Inputs } from '../../../eslint-plugin/src/workspace/inputs.ts';

const UNCHANGED = { revision: 0, hasChanged: () => false } as unknown as Inputs;

/** Returns a request for a range of keys, which tells how many of them it had to compute. */
function setUpCache(): (from: number, to: number) => number {
  const cache = new BoundedCache<number>(UNCHANGED, 4, () => 1, 10);
  return (from, to) => {
    let computed = 0;
    cache.trim();
    for (let key = from; key < to; key++) cache.get(String(key), () => ++computed);
    return computed;
  };
}

test('what one request has needed stays for the next', () => {
  const request = setUpCache();
  expect([request(0, 6), request(6, 7), request(0, 6)]).toEqual([6, 1, 0]);
});

test('small requests do not make it grow', () => {
  const request = setUpCache();
  for (let key = 0; key < 6; key++) request(key, key + 1);
  expect(request(0, 1)).toBe(1);
});

test('it does not grow beyond its limit', () => {
  const request = setUpCache();
  request(0, 20);
  expect(request(0, 20)).toBeGreaterThanOrEqual(10);
});
