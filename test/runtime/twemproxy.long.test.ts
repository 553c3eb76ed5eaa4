/** The runtime and `doctor` behind a real sharding proxy. */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { startRedisServer } from 'lockproof/testing';
import { afterAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { freePort } from '../../runtime/src/testing/redis-server.ts';
import { requireTools } from '../../scripts/setup/tools.mjs';
import { lockproof } from '../support/hosts/command-line.ts';
import { projectForSuite } from '../support/project.ts';

requireTools({ commands: ['nutcracker'], apt: ['nutcracker'], brew: ['twemproxy'] });

const shards = await Promise.all([startRedisServer(), startRedisServer()]);
const listen = `127.0.0.1:${await freePort()}`;
const { folder } = projectForSuite();
const servers = shards.map(({ host, port }, index) => `${host}:${port}:1 shard${index}`);
writeFileSync(
  join(folder, 'proxy.yml'),
  stringify({ locks: { listen, redis: true, hash: 'md5', hash_tag: '{}', servers } }),
);
const proxy = spawn('nutcracker', ['-c', 'proxy.yml', '-a', '127.0.0.1', '-s', String(await freePort())], {
  cwd: folder,
  stdio: 'ignore',
});
// twemproxy closes the connection on HELLO, with which ioredis 6 asks for RESP3.
const redis = new Redis(`redis://${listen}`, {
  protocol: 2,
  enableReadyCheck: false,
  disableClientInfo: true,
});
// The client reconnects until the proxy listens.
await new Promise((resolve) => redis.on('error', () => undefined).once('ready', resolve));

afterAll(async () => {
  redis.disconnect();
  proxy.kill();
  await Promise.all(shards.map((shard) => shard.stop()));
});

test('several keys are locked only if they share a shard', async () => {
  const locks = createLocks(redis, { ttlMs: 60_000 });
  const seats = Array.from({ length: 12 }, (_, seat) => `seat:${seat}`);
  await expect(locks.acquire(seats)).rejects.toThrow(/different shards/);
  const lease = await locks.acquire(seats.map((seat) => `{hall}:${seat}`));
  expect(await locks.tryAcquire('{hall}:seat:11')).toBeNull();
  expect(await lease.release()).toEqual({ released: true });
});

test('doctor runs the scripts, and lists what the proxy hides as not checked', async () => {
  const { code, stdout } = await lockproof(['doctor', `redis://${listen}`]);
  expect(stdout).toMatch(/Could not check:.*eviction/);
  expect(stdout).toContain('The lock scripts run.');
  expect(code).toBe(0);
  expect((await lockproof(['doctor', `redis://${listen}`, '--strict'])).code).toBe(2);
});
