/** The recipes for one run of each tick and for at most N holders, on a real Redis. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLocks, LeaseLostError, LockBusyError, LockUnavailableError, type Locks } from 'lockproof';
import { expect, test, vi } from 'vitest';
import { oncePerTick } from '../../examples/recipes/src/once-per-tick.ts';
import { withSlot } from '../../examples/recipes/src/slots.ts';
import { checkJson, project } from '../support/hosts/command-line.ts';
import { root } from '../support/project.ts';
import { patientQuorum } from '../support/quorum.ts';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const members = await Promise.all([ownRedis(), ownRedis(), ownRedis()]);
const [{ redis, connect }] = members;
const startReplica = () => createLocks(connect(), { ttlMs: 60_000, waitMs: Infinity });
const { signal } = new AbortController();

/** Starts one replica beside each member. Each reaches its own member before any reaches another, so their first vote is split. */
function startZonedReplicas(): Locks[] {
  const homeReplies: Promise<unknown>[] = [];
  const farReplies: Promise<unknown>[] = [];
  return members.map((home) => {
    const clients = members.map((member) => {
      const client = member.connect();
      const send = client.eval.bind(client);
      vi.spyOn(client, 'eval').mockImplementationOnce(async (...call) => {
        if (member !== home) {
          await until('each replica has asked its own member', () => homeReplies.length === members.length);
          await Promise.all(homeReplies);
        }
        const reply = send(...call);
        if (member === home) homeReplies.push(reply);
        else farReplies.push(reply);
        // No replica may give its member back before the others have been refused there.
        await until('all votes are cast', () => farReplies.length === members.length * (members.length - 1));
        await Promise.all(farReplies);
        return reply;
      });
      return client;
    });
    return createLocks(patientQuorum(clients), { ttlMs: 60_000 });
  });
}

test('one replica runs each tick, even if another comes after the work has ended', async () => {
  const work = vi.fn(() => Promise.resolve());
  const run = (minute: number) => oncePerTick(startReplica(), 'digest', new Date(minute * 60_000), work);
  expect((await Promise.all([run(1), run(1), run(1)])).sort()).toEqual([false, false, true]);
  expect([await run(1), await run(2)]).toEqual([false, true]);
  expect(work).toHaveBeenCalledTimes(2);
});

test('one replica runs a tick after a split vote has refused all of them', async () => {
  const replicas = startZonedReplicas();
  const work = vi.fn(() => Promise.resolve());
  const results = await Promise.all(replicas.map((locks) => oncePerTick(locks, 'split', new Date(0), work)));
  expect(replicas.map((locks) => locks.stats().busy)).not.toContain(0);
  expect(results.sort()).toEqual([false, false, true]);
  expect(work).toHaveBeenCalledOnce();
});

test('a replica that can confirm no holder rejects, and does not wait until the tick is forgotten', async () => {
  const tick = new Date(0);
  await redis.set(`unknown:${tick.toISOString()}`, 'winner');
  // The winner's other member is down.
  const clients = members.map((member) => member.connect());
  await clients[1]?.quit();
  const work = vi.fn(() => Promise.resolve());
  const locks = createLocks(patientQuorum(clients));
  // The call seems to have begun long ago, so its time for retries is over.
  const now = vi.spyOn(Date, 'now').mockReturnValueOnce(0);
  const run = oncePerTick(locks, 'unknown', tick, work);
  now.mockRestore();
  await expect(run).rejects.toThrow(LockUnavailableError);
  await expect(run).rejects.toThrow('agrees on a holder');
  expect(work).not.toHaveBeenCalled();
});

test('a tick whose work has failed is not repeated', async () => {
  const run = () => oncePerTick(startReplica(), 'bill', new Date(0), () => Promise.reject(new Error('down')));
  await expect(run()).rejects.toThrow('down');
  expect(await run()).toBe(false);
});

/** Expects that a request finds every slot busy, and that its signal then ends the wait. */
async function expectNoFreeSlot(locks: Locks, name: string, count: number): Promise<void> {
  const wait = new AbortController();
  const work = vi.fn(() => Promise.resolve());
  const request = withSlot(locks, { name, count, signal: wait.signal }, work);
  await until('it has tried every slot', () => locks.stats().busy >= count || work.mock.calls.length > 0);
  wait.abort(new Error('the client has left'));
  await expect(request).rejects.toBe(wait.signal.reason);
  expect(work).not.toHaveBeenCalled();
}

test('three slots admit three requests, and a waiting one for each that ends', async () => {
  const slots = { name: 'render', count: 3, signal };
  const working: (() => void)[] = [];
  const work = () => new Promise<void>((finish) => working.push(finish));
  const requests = Array.from({ length: 6 }, () => withSlot(startReplica(), slots, work));
  for (let waiting = 3; waiting >= 0; waiting--) {
    await until('the slots are full', () => working.length >= 3);
    await expectNoFreeSlot(startReplica(), slots.name, slots.count);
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

test.each([
  ['taken', (key: string) => redis.set(key, 'next'), 'next'],
  ['expired', (key: string) => redis.del(key), null],
])('a slot that only the release finds %s fails its request', async (reason, lose, holder) => {
  const request = withSlot(startReplica(), { name: reason, count: 1, signal }, async ({ key }) => {
    await lose(key);
    return 'done';
  });
  await expect(request).rejects.toMatchObject({ code: 'LOCKPROOF_LOST', reason, result: 'done' });
  expect(await redis.get(`${reason}:0`)).toBe(holder);
});

test.each(['before', 'during'])(
  'a signal that aborts %s the acquire of a free slot starts no work',
  async (name) => {
    const wait = new AbortController();
    const work = vi.fn(() => Promise.resolve());
    const client = connect();
    if (name === 'before') wait.abort();
    const request = withSlot(
      createLocks(client, { ttlMs: 1_800_000 }),
      { name, count: 1, signal: wait.signal },
      work,
    );
    wait.abort();
    await expect(request).rejects.toBe(wait.signal.reason);
    await until('the slot is free', async () => (await client.exists(`${name}:0`)) === 0);
    expect(work).not.toHaveBeenCalled();
  },
);

test('work that meets a busy lock of its own is not repeated, and frees its slot', async () => {
  const locks = startReplica();
  await redis.set('printer', 'other');
  const work = vi.fn(() => locks.acquire('printer', { waitMs: 0 }));
  await expect(withSlot(locks, { name: 'print', count: 2, signal }, work)).rejects.toThrow(LockBusyError);
  expect(work).toHaveBeenCalledOnce();
  expect(await redis.keys('print:?')).toEqual([]);
});

test('a nested request needs its own slot, even if the locks are reentrant', async () => {
  const locks = createLocks(connect(), { ttlMs: 60_000, reentrant: true });
  await withSlot(locks, { name: 'nested', count: 1, signal }, () => expectNoFreeSlot(locks, 'nested', 1));
  expect(locks.stats().acquired).toBe(1);
});

test('requests that have split a vote get the slot one at a time', async () => {
  const work = async () => {
    const holders = await redis.incr('holders');
    await redis.decr('holders');
    return holders;
  };
  const requests = startZonedReplicas().map((locks) =>
    withSlot(locks, { name: 'zoned', count: 1, signal }, work),
  );
  expect(await Promise.all(requests)).toEqual([1, 1, 1]);
});

test.each([0, 1.5, NaN])('%d is refused as the number of slots', async (count) => {
  const request = withSlot(startReplica(), { name: 'none', count, signal }, () => Promise.resolve());
  await expect(request).rejects.toThrow('count must be a positive integer');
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
