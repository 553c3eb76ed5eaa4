/** The end of a leadership, on a real Redis: the old leader's work never overlaps with the next one's. */
import { createLocks } from 'lockproof';
import { VirtualClock } from 'lockproof/testing';
import { beforeEach, expect, test, vi } from 'vitest';
import { lead } from '../../examples/cron-leader/src/lead.ts';
import { ADAPTER } from '../../runtime/src/clients/adapter.ts';
import { adapterOf } from '../../runtime/src/clients/index.ts';
import { ownRedis } from '../support/redis.ts';
import { until } from '../support/until.ts';

const { redis } = await ownRedis();
const EVERY_SECOND = '* * * * * *';
const ttlMs = 600_000;

beforeEach(() => {
  const logs = (['log', 'warn'] as const).map((method) => vi.spyOn(console, method).mockReturnValue());
  return () => {
    for (const log of logs) log.mockRestore();
  };
});

test('a leader that shuts down keeps the lock until its work has ended', async () => {
  const locks = createLocks(redis, { ttlMs });
  const working: (() => void)[] = [];
  const leading = lead(locks, 'closing', EVERY_SECOND, () => new Promise((finish) => working.push(finish)));
  await until('a tick runs', () => working.length > 0);
  const closing = locks.close({ graceMs: ttlMs });
  // An early release would be sent on this connection before the reply.
  await redis.ping();
  expect(await redis.exists('closing')).toBe(1);
  working[0]?.();
  await Promise.all([leading, closing]);
  expect(await redis.exists('closing')).toBe(0);
});

test('a leader that was paused beyond its lease starts no further tick', async () => {
  const clock = new VirtualClock();
  const locks = createLocks({ [ADAPTER]: { ...adapterOf(redis), clock } }, { ttlMs });
  const work = vi.fn(() => {
    clock.standStill(ttlMs);
    return Promise.resolve();
  });
  const leading = lead(locks, 'paused', EVERY_SECOND, work);
  await until(
    'the next tick fires',
    () => vi.mocked(console.warn).mock.calls.length > 0 || work.mock.calls.length > 1,
  );
  await locks.close();
  await leading;
  expect(work).toHaveBeenCalledOnce();
  expect(console.warn).toHaveBeenCalledWith(expect.stringContaining('LeaseLostError'));
});
