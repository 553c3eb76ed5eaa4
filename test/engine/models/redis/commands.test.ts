/** The simulated Redis answers as a real one, and keeps the same keys. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { IS_DEEP } from '../../../support/depth.ts';
import { ownRedis } from '../../../support/redis.ts';
import { compared, KEYS, programOf, runForReal, simulate, type Step } from './run-both.ts';

const { redis } = await ownRedis();

const RUNS = IS_DEEP ? { numRuns: 2_000 } : { numRuns: 30, seed: 1 };
const LONG = 600_000;

async function expectSame(steps: readonly Step[]): Promise<void> {
  const program = programOf(steps);
  const { simulated, real } = compared(simulate(program), await runForReal(program, redis));
  expect(simulated, program).toEqual(real);
}

const key = fc.constantFrom(...KEYS);
const value = fc.constantFrom('x', 'y', '1', '41');
const set = fc
  .tuple(
    key,
    value,
    fc.constantFrom([], ['EX', 100], ['PX', 200_000], ['KEEPTTL']),
    fc.constantFrom([], ['NX'], ['XX']),
    fc.constantFrom([], [], ['GET']),
  )
  .map(([k, v, ...options]): Step => ['set', k, v, ...options.flat()]);

const command: fc.Arbitrary<Step> = fc.oneof(
  { weight: 4, arbitrary: set },
  fc.tuple(fc.constantFrom('setnx', 'getset'), key, value),
  fc.tuple(fc.constant('setex'), key, fc.constantFrom(100, 200), value),
  fc.tuple(fc.constantFrom('get', 'getdel', 'persist', 'del', 'unlink', 'exists'), key),
  fc.tuple(fc.constantFrom('del', 'unlink', 'exists', 'mget'), key, key),
  fc.tuple(fc.constantFrom('mset', 'msetnx'), fc.constant('a'), value, fc.constant('b'), value),
  fc.tuple(fc.constant('expire'), key, fc.constantFrom(100, 200, 0, -1)),
  fc.tuple(fc.constant('expire'), key, fc.constantFrom(100, 200), fc.constantFrom('NX', 'XX')),
);

describe('the simulated Redis is like a real one', () => {
  it(
    'for any commands in a row',
    async () => {
      const steps = fc.array(
        fc.oneof({ weight: 9, arbitrary: command }, fc.tuple(fc.constant('incr'), key)),
        {
          minLength: 3,
          maxLength: 10,
        },
      );
      await fc.assert(fc.property(steps, expectSame), RUNS);
    },
    LONG,
  );

  it(
    'for transactions, with and without a watched key that changes',
    async () => {
      const commands = fc.array(command, { maxLength: 3 });
      const steps = fc
        .tuple(commands, fc.option(key), commands, fc.array(command, { minLength: 1, maxLength: 4 }))
        .map(([before, watched, between, multi]): Step[] => [
          ...before,
          ...(watched ? [['watch', watched] as const] : []),
          ...between,
          { multi },
        ]);
      await fc.assert(fc.property(steps, expectSame), RUNS);
    },
    LONG,
  );

  it.each([
    [
      'GT needs a time to live',
      [
        ['set', 'a', 'x'],
        ['expire', 'a', 100, 'GT'],
      ],
    ],
    [
      'LT does not',
      [
        ['set', 'a', 'x'],
        ['expire', 'a', 100, 'LT'],
      ],
    ],
  ] satisfies [string, Step[]][])('EXPIRE %s', async (_, steps) => {
    await expectSame(steps);
  });
});
