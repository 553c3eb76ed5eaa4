/** Generated locks, run on a real Redis before and after their fixes. `PROGRAMS=5000 SEED=2` gives more and other ones. */
import { randomInt } from 'node:crypto';
import * as fc from 'fast-check';
import { createClient } from 'redis';
import { afterAll, describe, expect, test } from 'vitest';
import { IS_DEEP } from '../../support/depth.ts';
import type { Files } from '../../support/project.ts';
import { ownRedis } from '../../support/redis.ts';
import { fixProject, type Fixed, type FixOptions } from './fix-project.ts';
import { checkFixes } from './generator/oracle.ts';
import { traits, writeProject, type Traits } from './generator/programs.ts';
import { printResult } from './golden/print-result.ts';

const numRuns = Number(process.env.PROGRAMS ?? (IS_DEEP ? 1_000 : 50));
const seed = Number(process.env.SEED ?? (IS_DEEP ? randomInt(2 ** 31) : 1));

const { server, redis: ioredis } = await ownRedis();
const nodeRedis = await createClient({ url: server.url }).connect();
afterAll(() => {
  nodeRedis.destroy();
});

const describeRun = (chosen: Traits, before: Files, fixed: Fixed): string =>
  [
    JSON.stringify(chosen),
    ...Object.entries(before).map(([name, text]) => `-- ${name} --\n${text}`),
    printResult(before, fixed),
  ].join('\n');

async function fixAndRun(chosen: Traits, options: FixOptions): Promise<Fixed> {
  const before = writeProject(chosen);
  const fixed = await fixProject(before, options);
  const failure = await checkFixes(chosen, before, fixed, { ioredis, nodeRedis }).catch(String);
  // A long run goes on after a failure, so that it shows all of them.
  expect
    .soft(failure, `SEED=${seed}: ${String(failure)}\n${describeRun(chosen, before, fixed)}`)
    .toBeUndefined();
  return fixed;
}

test('no fix or suggestion changes behaviour or hides the race', { timeout: numRuns * 9_000 }, async () => {
  const completed: boolean[] = [];
  for (const chosen of await fc.sample(fc.noBias(traits), { numRuns, seed })) {
    const fixed = await fixAndRun(chosen, { apply: chosen.suggestions ? 'alternative' : 'safe' });
    if (chosen.isSplit && !chosen.suggestions) await fixAndRun(chosen, { singleFile: true });
    if (chosen.reader === 'none') completed.push(fixed.applied.length > 0 && fixed.left.length === 0);
  }
  // Declining everything would pass too. A reader may rule a fix out, so only programs without one count.
  expect(completed.filter(Boolean).length / completed.length, `SEED=${seed}`).toBeGreaterThan(0.6);
});

const plain: Traits = {
  layout: 'finally',
  client: 'ioredis',
  wrapping: 'none',
  value: 'uuid',
  release: 'del',
  renewal: 'none',
  reader: 'none',
  isCommonJs: false,
  isSplit: false,
  hasRuntime: false,
  suggestions: false,
};

test.each(['del', 'get, del', 'get, del, else'] as const)(
  'a fix on save hides no race of a factory: %s',
  async (release) => {
    const chosen: Traits = { ...plain, layout: 'factory', wrapping: 'service', release, isSplit: true };
    const { locks } = await fixAndRun(chosen, { singleFile: true });
    expect(locks.map(({ verdict }) => verdict)).not.toContain('undecided');
  },
);

test.each<Partial<Traits>>([{ value: 'id', isSplit: true }, { value: 'memoised uuid' }])(
  'a helper with retries is judged by its caller: %j',
  async (parts) => {
    const chosen: Traits = { ...plain, layout: 'helper with retries', release: 'get, del', ...parts };
    const { found } = await fixAndRun(chosen, {});
    expect(found.map(({ rule }) => rule).sort()).toEqual([
      'lockproof/no-get-then-del',
      'lockproof/require-unique-token',
    ]);
  },
);

test.each<Partial<Traits>>([
  { layout: 'acquire in try', client: 'node-redis', value: 'record' },
  { layout: 'acquire in try', hasRuntime: true },
  { layout: 'acquire in try', wrapping: 'service' },
  { layout: 'release helper, acquire in try', isSplit: true },
  { layout: 'release helper, acquire in try', isSplit: true, wrapping: 'service' },
])('a check that also stops refused requests still records a lost lease: %j', async (parts) => {
  const chosen: Traits = { ...plain, release: 'get, del', reader: 'progress', ...parts };
  // The copy of a wrapper logs by itself, so a flag has to take the place of the check.
  const { left } = await fixAndRun(chosen, { apply: chosen.wrapping === 'none' ? 'safe' : 'unsafe' });
  expect(left).toEqual([]);
});

test.each<Partial<Traits>>([
  { layout: 'release helper, acquire in try', release: 'get, del' },
  { layout: 'both helpers, acquire in try', release: 'get, del', hasRuntime: true },
  { layout: 'object, acquire in try', release: 'unchecked script' },
])('a refused request in another file records no loss: %j', async (parts) => {
  const { left } = await fixAndRun({ ...plain, isSplit: true, ...parts }, {});
  expect(left).toEqual([]);
});

describe('the oracle rejects', () => {
  /** Presents one program as the complete fix of another. */
  const judge = (before: Partial<Traits>, after: Partial<Traits>): Promise<void> =>
    checkFixes(
      { ...plain, ...before },
      writeProject({ ...plain, ...before }),
      { files: writeProject({ ...plain, ...before, ...after }), applied: [], left: [], locks: [] },
      { ioredis, nodeRedis },
    );

  test.each<[string, Partial<Traits>, Partial<Traits>, string]>([
    ['a blind delete', {}, {}, "changed C's lock"],
    [
      'a token of the module',
      { value: 'uuid of the module' },
      { release: 'unchecked script' },
      "changed C's lock",
    ],
    [
      'a token of the decorator',
      { layout: 'decorator' },
      { release: 'unchecked script' },
      "changed C's lock",
    ],
    ['a comparison in the client', {}, { release: 'get, del, else' }, 'after a GET'],
    ['a comparison in node-redis', { client: 'node-redis' }, { release: 'get, del, else' }, 'after a GET'],
    [
      'a loss of a refused request',
      { layout: 'acquire in try', release: 'get, del' },
      { release: 'get, del, else' },
      'refused request',
    ],
    ['an unrecorded loss', {}, { release: 'unchecked script' }, 'not recorded'],
    ['a release that never matches', { value: 'bytes' }, { release: 'get, del' }, 'deep-equal'],
    ['a new value under a reader', { value: 'literal', reader: 'status' }, { value: 'uuid' }, 'deep-equal'],
  ])('%s', async (_, before, after, message) => {
    await expect(judge(before, after)).rejects.toThrow(message);
  });
});
