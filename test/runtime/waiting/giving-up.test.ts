import { setTimeout as sleep } from 'node:timers/promises';
import { acquireLease, createLocks, LockBusyError, type AcquireOptions } from 'lockproof';
import { describe, expect, test } from 'vitest';
import { useFaultyRedis } from '../../support/faulty-redis.ts';
import { until } from '../../support/until.ts';

const faulty = useFaultyRedis();
const WAIT: AcquireOptions = { ttlMs: 30_000, waitMs: 30_000 };

/** The keys of a lock: itself and what stands beside it. */
const left = (key: string): Promise<string[]> => faulty.direct.keys(`${key}*`);

const waits = (key: string): Promise<void> =>
  until('it waits', async () => (await faulty.direct.exists(`${key}{${key}}:lockproof:v3:queue`)) === 1);

/** As polyfills are: no child of the class that Node has, and without a reason. */
class OwnAbortController {
  readonly #events = Object.assign(new EventTarget(), { aborted: false });
  readonly signal = this.#events as unknown as AbortSignal;

  abort(): void {
    this.#events.aborted = true;
    this.#events.dispatchEvent(new Event('abort'));
  }
}

describe('a waiter that gives up leaves nothing behind', () => {
  test('when the time to wait is over', async () => {
    const redis = await faulty.connect();
    const holder = await acquireLease(faulty.direct, 'over', WAIT);
    const waiting = acquireLease(redis, 'over', { ...WAIT, waitMs: 1_000 });
    await expect(waiting).rejects.toThrow(LockBusyError);
    await until('the place is given up', async () => (await left('over')).length === 1);
    const events = await faulty.watch('over');
    await holder.release();
    await sleep(500);
    expect(events).toEqual(['del']);
  });

  test.each([
    { of: 'this process', caller: new AbortController() },
    { of: 'a library', caller: new OwnAbortController() },
  ])('when the caller aborts by a signal of $of', async ({ caller }) => {
    const redis = await faulty.connect();
    const holder = await acquireLease(faulty.direct, 'abort', WAIT);
    const waiting = acquireLease(redis, 'abort', { ...WAIT, signal: caller.signal });
    await waits('abort');
    caller.abort();
    await expect(waiting).rejects.toThrow(expect.objectContaining({ name: 'AbortError' }));
    await until('the place is given up', async () => (await left('abort')).length === 1);
    await holder.release();
    expect(await left('abort')).toEqual([]);
  });

  test('when its locks are closed', async () => {
    const redis = await faulty.connect();
    const locks = createLocks(redis, WAIT);
    const holder = await acquireLease(faulty.direct, 'closed', WAIT);
    const waiting = locks.acquire('closed');
    await waits('closed');
    await Promise.all([expect(waiting).rejects.toMatchObject({ code: 'LOCKPROOF_CLOSED' }), locks.close()]);
    await until('the place is given up', async () => (await left('closed')).length === 1);
    await holder.release();
    expect(await left('closed')).toEqual([]);
  });

  test('at any moment of the hand-over, and the next one gets the lock', async () => {
    const redis = await faulty.connect();
    const other = await faulty.connect();
    for (let i = 0; i < 60; i += 1) {
      const key = `any:${i}`;
      const caller = new AbortController();
      const holder = await acquireLease(faulty.direct, key, WAIT);
      const quitter = acquireLease(redis, key, { ...WAIT, signal: caller.signal }).then(
        (lease) => lease.release(),
        () => 'gave up',
      );
      await waits(key);
      const next = acquireLease(other, key, WAIT);
      await until(
        'both wait',
        async () => (await faulty.direct.zcard(`${key}{${key}}:lockproof:v3:queue`)) === 2,
      );
      const releasing = holder.release();
      // Before the message, between the message and the attempt, and after the reply.
      const end = performance.now() + Math.random() * 2;
      while (performance.now() < end) await new Promise(setImmediate);
      caller.abort();
      await releasing;
      await (await next).release();
      await quitter;
    }
    await until('nothing is left', async () => (await left('any')).length === 0);
  });
});
