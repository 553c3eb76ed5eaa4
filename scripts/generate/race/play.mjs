// The founding race, run on the in-memory Redis: once with SET and DEL, once with the runtime.
import { subscribe } from 'node:diagnostics_channel';
import { releaseLease, tryAcquireLease } from 'lockproof';
import { InMemoryRedis } from 'lockproof/testing';

export const KEY = 'order:lock:10086';
const TTL_MS = 8_000;
export const END_MS = 14_000;
/** When each request asks for the lock, and when its work is done. */
export const REQUESTS = [
  { name: 'A', asksMs: 0, doneMs: 10_000 },
  { name: 'B', asksMs: 8_500, doneMs: END_MS },
  { name: 'C', asksMs: 11_000, doneMs: END_MS },
];

/* eslint-disable lockproof/no-blind-release, lockproof/no-unchecked-acquire -- this is the race that the picture shows */
/** The lock as most people write it first. */
export const handWritten = {
  async acquire(redis) {
    if (await redis.get(KEY)) return null;
    await redis.set(KEY, 'lock-owner', TTL_MS);
    return KEY;
  },
  release: (redis) => redis.del(KEY),
};
/* eslint-enable */

export const runtime = {
  acquire: (redis) => tryAcquireLease(redis, KEY, { ttlMs: TTL_MS }),
  release: async (redis, lease) => (await releaseLease(lease)).released,
};

subscribe('lockproof:lost', () => undefined); // the loss is what the picture is about

/**
 * Lets the requests race until A has given its lock back and C has asked for it.
 * @returns who held the key from when to when, whether A's release deleted something, and whether C got in
 */
export async function play({ acquire, release }) {
  const redis = new InMemoryRedis();
  const [a, b, c] = REQUESTS;
  const until = (atMs) => redis.clock.advance(atMs - redis.clock.nowMs);

  const first = await acquire(redis);
  await until(b.asksMs);
  await acquire(redis);
  await until(a.doneMs);
  const deleted = await release(redis, first);
  await until(c.asksMs);
  const entered = (await acquire(redis)) !== null;
  return {
    deleted,
    entered,
    held: [
      { name: 'A', fromMs: a.asksMs, toMs: TTL_MS },
      { name: 'B', fromMs: b.asksMs, toMs: deleted ? a.doneMs : END_MS },
      ...(entered ? [{ name: 'C', fromMs: c.asksMs, toMs: END_MS }] : []),
    ],
  };
}
