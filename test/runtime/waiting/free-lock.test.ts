/** A client that has no competitor sends its acquire without a pause, whatever happened before. */
import { createLocks } from 'lockproof';
import { beforeEach, expect, test, vi } from 'vitest';
import { ownRedis } from '../../support/redis.ts';
import { until } from '../../support/until.ts';

const { redis, connect } = await ownRedis();

beforeEach(() => {
  // Every release is an open handover.
  const random = vi.spyOn(Math, 'random').mockReturnValue(0);
  return () => {
    random.mockRestore();
  };
});

test.each([null, 'poll!', '-30!'])('after the queue state %s', async (state) => {
  if (state) await redis.set('{free}:lockproof:v3:queue', state, 'PX', 60_000);
  const client = connect();
  const locks = createLocks(client, { ttlMs: 60_000, waitMs: 60_000, fair: state === null });
  await locks.withLock('{free}', () => undefined);
  const sent = vi.spyOn(client, 'sendCommand');
  const acquiring = locks.acquire('{free}');
  expect(sent).toHaveBeenCalledOnce();
  await (await acquiring).release();
});

test('the entry of a crashed waiter does not outlast open handovers', async () => {
  const queue = '{crashed}:lockproof:v3:queue';
  await redis.zadd(queue, 1, 'lockproof:crashed.~');
  await redis.pexpire(queue, 3_600_000);
  const locks = createLocks(connect(), { ttlMs: 60_000 });
  await until('the queue is gone', () =>
    locks.withLock('{crashed}', async () => !(await redis.exists(queue))),
  );
  expect(await locks.inspect('{crashed}')).toBeNull();
});
