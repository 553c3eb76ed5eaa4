/** The recipes for one run of each tick and for at most N holders, on a real Redis. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLocks, LeaseLostError } from 'lockproof';
import { expect, test, vi } from 'vitest';
import { oncePerTick } from '../../examples/recipes/src/once-per-tick.js';
import { withSlot } from '../../examples/recipes/src/slots.js';
import { checkJson, root } from '../runtime/cli/lockproof.js';
import { project } from '../runtime/cli/project.js';
import { ownRedis } from '../support/redis.js';
import { until } from '../support/until.js';

const { redis, connect } = await ownRedis();
const startReplica = () => createLocks(connect(), { ttlMs: 60_000, waitMs: Infinity });
const { signal } = new AbortController();

test('one replica runs each tick, even if another comes after the work has ended', async () => {
  const work = vi.fn(() => Promise.resolve());
  const run = (minute: number) => oncePerTick(startReplica(), 'digest', new Date(minute * 60_000), work);
  expect((await Promise.all([run(1), run(1), run(1)])).sort()).toEqual([false, false, true]);
  expect([await run(1), await run(2)]).toEqual([false, true]);
  expect(work).toHaveBeenCalledTimes(2);
});

test('a tick whose work has failed is not repeated', async () => {
  const run = () => oncePerTick(startReplica(), 'bill', new Date(0), () => Promise.reject(new Error('down')));
  await expect(run()).rejects.toThrow('down');
  expect(await run()).toBe(false);
});

test('three slots admit three requests, and a waiting one for each that ends', async () => {
  const slots = { name: 'render', count: 3, signal };
  const working: (() => void)[] = [];
  const work = () => new Promise<void>((finish) => working.push(finish));
  const requests = Array.from({ length: 6 }, () => withSlot(startReplica(), slots, work));
  for (let waiting = 3; waiting >= 0; waiting--) {
    await until('the slots are full', () => working.length >= 3);
    await expect(withSlot(startReplica(), { ...slots, signal: AbortSignal.abort() }, work)).rejects.toThrow(
      'aborted',
    );
    expect(working).toHaveLength(3);
    working.shift()?.();
  }
  for (const finish of working) finish();
  await Promise.all(requests);
  expect(await redis.keys('render:?')).toEqual([]);
});

test('a lost slot fails its request, and stays with the next holder', async () => {
  const request = withSlot(startReplica(), { name: 'scan', count: 1, signal }, async (lease) => {
    await redis.set(lease.key, 'next');
    await Promise.all([once(lease.signal, 'abort'), lease.renew()]);
  });
  await expect(request).rejects.toThrow(LeaseLostError);
  expect(await redis.get('scan:0')).toBe('next');
});

test('Lockproof reports nothing on the recipes or their callers', async () => {
  const read = (name: string) => readFileSync(join(root, 'examples/recipes/src', name));
  const folder = project(['lockproof'], {
    'once-per-tick.ts': read('once-per-tick.ts'),
    'slots.ts': read('slots.ts'),
    'jobs.ts': `import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { oncePerTick } from './once-per-tick.js';
import { withSlot } from './slots.js';
const locks = createLocks(new Redis(), { ttlMs: 8000 });
export const digest = (tick, mail) => oncePerTick(locks, 'digest', tick, () => mail.send());
export const render = (url, signal) =>
  withSlot(locks, { name: 'render', count: 3, signal }, (lease) => fetch(url, { signal: lease.signal }));
`,
  });
  const { code, findings } = await checkJson(folder, '--preset', 'strict', '--fail-on', 'undecided');
  expect({ code, findings }).toEqual({ code: 0, findings: [] });
});
