/** Clients that send a command again by themselves: a release whose first reply was lost is not a lost lease. */
import { Redis as Upstash } from '@upstash/redis';
import { acquireLease, releaseLease } from 'lockproof';
import { expect, test } from 'vitest';
import { hear } from '../../support/hear.ts';
import { ownRedis } from '../../support/redis.ts';
import { startUpstashFront } from '../../support/upstash-front.ts';

const { server, redis } = await ownRedis();

test.each([{ fence: true }, { fence: false }])('over HTTP, %j', async ({ fence }) => {
  const front = await startUpstashFront(server.url);
  const client = new Upstash({ url: front.url, token: 'any' });
  const lost = hear('lost');
  const key = `order:lock:${String(fence)}`;

  front.dropNextReply();
  const lease = await acquireLease(client, key, { ttlMs: 30_000, fence });
  expect(await redis.get(key)).toBe(lease.token);

  front.dropNextReply();
  expect(await releaseLease(lease)).toEqual({ released: true });
  expect(await redis.get(key)).toBeNull();
  expect(lost).toEqual([]);
  front.stop();
});
