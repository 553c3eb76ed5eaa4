/** A Cloudflare Worker drops the timers of a request when it ends. Later requests share the module's state. */
import { createLocks } from 'lockproof';
import { InMemoryRedis, VirtualClock } from 'lockproof/testing';
import { expect, test, vi } from 'vitest';
import { withTimeout } from '../../runtime/src/timeout.ts';

async function inEndedRequest(clock: VirtualClock, request: () => unknown): Promise<void> {
  const timers = vi.spyOn(clock, 'startTimer').mockReturnValue({ stop: () => undefined });
  await request();
  await clock.advance(1);
  timers.mockRestore();
}

test('a later command still times out', async () => {
  const clock = new VirtualClock();
  await inEndedRequest(clock, () => withTimeout(clock, Promise.resolve(), 2_000));
  const outcome = withTimeout(clock, new Promise(() => undefined), 2_000).catch(String);
  await clock.advance(2_100);
  expect(await outcome).toMatch(/no reply/);
});

test('a later waiter does not queue behind its waiters', async () => {
  const store = new InMemoryRedis();
  const locks = createLocks(store, { ttlMs: 60_000, waitMs: 60_000, fair: false });
  await store.set('a', 'another holder', 500);
  for (let i = 0; i < 3; i++) await inEndedRequest(store.clock, () => void locks.acquire('a'));
  const work = vi.fn();
  void locks.withLock('a', work);
  await store.clock.advance(3_000);
  expect(work).toHaveBeenCalledOnce();
});
