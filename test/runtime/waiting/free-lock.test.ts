/** A client that has no competitor sends its acquire without a pause, whatever happened before. */
import { createLocks } from 'lockproof';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ownRedis } from '../../support/redis.js';

const { redis, connect } = await ownRedis();

test.each([null, 'poll!', '-30!'])('after the queue state %s', async (state) => {
  // Every release is an open handover.
  const random = vi.spyOn(Math, 'random').mockReturnValue(0);
  onTestFinished(() => {
    random.mockRestore();
  });
  if (state) await redis.set('{free}:lockproof:v3:queue', state, 'PX', 60_000);
  const client = connect();
  const locks = createLocks(client, { ttlMs: 60_000, waitMs: 60_000, fair: state === null });
  await locks.withLock('{free}', () => undefined);
  const sent = vi.spyOn(client, 'sendCommand');
  const acquiring = locks.acquire('{free}');
  expect(sent).toHaveBeenCalledOnce();
  await (await acquiring).release();
});
