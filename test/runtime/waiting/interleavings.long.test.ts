import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createLocks, type LockLease } from 'lockproof';
import { createClient } from 'redis';
import { afterAll, expect, test } from 'vitest';
import { ownRedis } from '../../support/redis.ts';

const { server, redis } = await ownRedis();
const KEYS = ['turn:1', 'turn:2', 'turn:3'];
const TURNS = 3_000;
const WORKERS = 24;

const ioredis = [1, 2, 3].map(() => new Redis(server.url));
const nodeRedis = createClient({ url: server.url });
for (const client of [...ioredis, nodeRedis]) client.on('error', () => undefined);
await nodeRedis.connect();
afterAll(() => {
  for (const client of ioredis) client.disconnect();
  nodeRedis.destroy();
});

const chance = (part: number): boolean => Math.random() < part;

/** The faults that waiters can meet. */
const mishaps = [
  () => redis.client('KILL', 'TYPE', 'PUBSUB'),
  () => redis.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes'),
  () => redis.script('FLUSH'),
  () => redis.del(KEYS.map((key) => `${key}{${key}}:lockproof:v3:queue`)),
  () => redis.client('PAUSE', 20),
];

test('thousands of random turns under mishaps never have two holders, and the fences rise', async () => {
  const last = new Map<string, LockLease>();
  const wrong: string[] = [];
  let turns = 0;
  const take = async (client: Redis | typeof nodeRedis, fair: boolean): Promise<void> => {
    const locks = createLocks(client, { ttlMs: 1_000, fence: true, fair });
    while (turns < TURNS) {
      const key = KEYS[Math.floor(Math.random() * KEYS.length)] ?? '';
      const signal = chance(0.1) ? AbortSignal.timeout(Math.ceil(Math.random() * 10)) : undefined;
      const waitMs = chance(0.1) ? Math.random() * 20 : 10_000;
      const lease = await locks.tryAcquire(key, { waitMs, ...(signal && { signal }) }).catch(() => null);
      if (!lease) continue;
      turns += 1;
      const before = last.get(key);
      if (before?.held) wrong.push(`${key}: two hold it`);
      if (before && before.fence >= lease.fence) wrong.push(`${key}: ${before.fence}, then ${lease.fence}`);
      last.set(key, lease);
      if (chance(0.5)) await sleep(Math.random() * 2);
      // Some die without a word.
      if (chance(0.002)) lease.letExpire();
      else await lease.release();
    }
  };
  const befall = async (): Promise<void> => {
    while (turns < TURNS) {
      await sleep(100 + Math.random() * 200);
      await mishaps[Math.floor(Math.random() * mishaps.length)]?.();
    }
  };
  const workers = Array.from({ length: WORKERS }, (_, i) =>
    take([...ioredis, nodeRedis][i % 4] ?? redis, i % 8 !== 7),
  );
  await Promise.all([...workers, befall()]);
  expect(wrong).toEqual([]);
});
