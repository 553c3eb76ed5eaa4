/** Lock scripts do the same on the simulated Redis as on a real one, whoever holds the lock. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { IS_DEEP } from '../../../support/depth.ts';
import { ownRedis } from '../../../support/redis.ts';
import { compared, programOf, runForReal, simulate, type Step } from './run-both.ts';

const { redis } = await ownRedis();

const RUNS = IS_DEEP ? { numRuns: 1_000 } : { numRuns: 25, seed: 1 };
const LONG = 600_000;

const SCRIPTS = {
  'release, if it is mine': `
    if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end`,
  'renew, if it is mine': `
    if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
    return redis.call('PEXPIRE', KEYS[1], ARGV[2])`,
  'acquire or renew': `
    local owner = redis.call('get', KEYS[1])
    if not owner or owner == ARGV[1] then
      redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2])
      return true
    end
    return false`,
  'acquire, and say how it went': `
    local set = redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', tonumber(ARGV[2]))
    if set and set.ok == 'OK' then return {1, ARGV[1]} end
    return {0, redis.call('get', KEYS[1])}`,
  'acquire with SETNX': `
    if redis.call('setnx', KEYS[1], ARGV[1]) == 1 then
      return redis.call('pexpire', KEYS[1], ARGV[2])
    end
    return redis.error_reply('LOCKED by somebody')`,
  'a fence that rises': `
    if redis.call('exists', KEYS[1]) == 1 then return nil end
    local fence = redis.call('incr', KEYS[2])
    redis.call('set', KEYS[1], ARGV[1] .. ':' .. fence, 'PX', ARGV[2])
    return fence`,
  'several keys or none': `
    for _, key in ipairs(KEYS) do
      if redis.call('exists', key) == 1 then return 0 end
    end
    for i = 1, #KEYS do redis.call('set', KEYS[i], ARGV[1], 'PX', ARGV[2]) end
    return #KEYS`,
  'release what is mine of several': `
    local call, count = redis.call, 0
    for _, key in ipairs(KEYS) do
      if call('get', key) == ARGV[1] then count = count + call('unlink', key) end
    end
    return count`,
  'an error that is caught': `
    local reply = redis.pcall('incr', KEYS[1])
    if type(reply) == 'table' and reply.err then return redis.call('del', KEYS[1]) end
    return reply`,
};

const before = fc.array(
  fc.constantFrom<Step>(
    ['set', 'a', 'mine', 'EX', 100],
    ['set', 'a', 'theirs'],
    ['set', 'b', '5'],
    ['set', 'b', 'mine'],
    ['del', 'a'],
  ),
  { maxLength: 3 },
);
const script = fc
  .tuple(fc.constantFrom(...Object.values(SCRIPTS)), fc.constantFrom('mine', 'theirs'))
  .map(([text, token]): Step => ['eval', text, 2, 'a', 'b', token, 50_000]);

async function expectSame(steps: readonly Step[], on = redis): Promise<void> {
  const program = programOf(steps);
  const { simulated, real } = compared(simulate(program), await runForReal(program, on));
  expect(simulated, program).toEqual(real);
}

describe('lock scripts', () => {
  it.each(Object.entries(SCRIPTS))('%s', async (_, text) => {
    const states: Step[][] = [[], [['set', 'a', 'mine', 'EX', 100]], [['set', 'a', 'theirs']]];
    for (const state of states) await expectSame([...state, ['eval', text, 2, 'a', 'b', 'mine', 50_000]]);
  });

  it(
    'one after the other',
    async () => {
      const steps = fc
        .tuple(before, fc.array(script, { minLength: 1, maxLength: 4 }))
        .map((parts) => parts.flat());
      await fc.assert(
        fc.property(steps, (all) => expectSame(all)),
        RUNS,
      );
    },
    LONG,
  );
});
