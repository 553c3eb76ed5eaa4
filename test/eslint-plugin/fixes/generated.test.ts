/** Generated locks, run on a real Redis before and after their fixes. `PROGRAMS=5000 SEED=2` gives the long mode. */
import fc from 'fast-check';
import { createClient } from 'redis';
import { afterAll, expect, test } from 'vitest';
import { ownRedis } from '../../support/redis.js';
import { fixProject } from './fix-project.js';
import { checkFixes } from './generator/oracle.js';
import { traits, writeProject } from './generator/programs.js';

const numRuns = Number(process.env.PROGRAMS ?? (process.env.FULL ? 5_000 : 100));
const seed = Number(process.env.SEED ?? 1);

const { server, redis: ioredis } = await ownRedis();
const nodeRedis = await createClient({ url: server.url }).connect();
afterAll(() => {
  nodeRedis.destroy();
});

test('no fix or suggestion changes behaviour or hides the race', { timeout: numRuns * 2_000 }, async () => {
  let complete = 0;
  const property = fc.asyncProperty(traits, async (chosen) => {
    const before = writeProject(chosen);
    const fixed = await fixProject(before, { apply: chosen.suggestions ? 'alternative' : 'safe' });
    await checkFixes(chosen, before, fixed, { ioredis, nodeRedis });
    if (fixed.applied.length > 0 && fixed.left.length === 0) complete++;
  });
  await fc.assert(property, { numRuns, seed, plugins: [fc.unbiased()] });
  // Declining everything would pass too. About a third of the programs have a reader that rules a fix out.
  expect(complete).toBeGreaterThan(numRuns / 2);
});
