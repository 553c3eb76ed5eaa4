/** Code before and after a fix, on a real Redis: a lock that one method acquires and another releases, and one that a timer renews. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { Redis } from 'ioredis';
import { describe, expect, test } from 'vitest';
import { copyOutside } from '../../support/copy-outside.ts';
import { ownRedis } from '../../support/redis.ts';
import { until } from '../../support/until.ts';
import { manifest } from './fix-project.ts';
import { lint } from '../../support/hosts/eslint.ts';

interface Locks {
  lock: (sku: string) => Promise<boolean>;
  unlock: (sku: string) => Promise<number>;
}

type Side = 'before' | 'after';

const pathOf = (side: Side, name = 'two-methods'): string =>
  join(import.meta.dirname, `../fixtures/suggested/${name}/${side}.ts`);

async function locksOf(side: Side, redis: Redis): Promise<Locks> {
  const made = (await import(pathToFileURL(pathOf(side)).href)) as {
    StockLocks: new (redis: Redis) => Locks;
  };
  return new made.StockLocks(redis);
}

const { redis } = await ownRedis();

/** A takes the lock and is late; B, in another process, has it by then. Whose is it after the release of A? */
async function afterLateRelease(side: Side): Promise<string | null> {
  const locks = await locksOf(side, redis);
  expect(await locks.lock(side)).toBe(true);
  await redis.set(`stock:lock:${side}`, "B's token", 'PX', 60_000);
  await locks.unlock(side);
  return redis.get(`stock:lock:${side}`);
}

/** The text after the fix of one report, or after its first suggestion. */
async function fixedAt(index: number, path: string): Promise<string> {
  const text = readFileSync(path, 'utf8');
  // A project of its own, because the doubles of this repository's tests would make the fix unsafe.
  const cwd = copyOutside(dirname(path));
  writeFileSync(join(cwd, 'package.json'), manifest(true, { type: 'module' }));
  const { messages } = await lint(text, join(cwd, basename(path)), { cwd });
  const { range, text: added } = messages[index]?.fix ??
    messages[index]?.suggestions?.[0]?.fix ?? { range: [0, 0], text: '' };
  return text.slice(0, range[0]) + added + text.slice(range[1]);
}

test("before, the late release of A deletes B's lock", async () => {
  expect(await afterLateRelease('before')).toBeNull();
});

describe('a lock that a timer renews', () => {
  /** Counts the commands of renewals that ran. An EVALSHA may only get NOSCRIPT, and be sent again later. */
  async function renewals(): Promise<number> {
    const stats = await redis.info('commandstats');
    const calls = stats.matchAll(/^cmdstat_(?:pexpire|get):calls=(\d+)/gm);
    return [...calls].reduce((sum, [, count]) => sum + Number(count), 0);
  }

  /** B takes the lock while A works, and the timer of A goes on. What does A hear, and how long does B's lock live? */
  async function afterLoss(side: Side): Promise<{ heard: unknown; ttlMs: number }> {
    const { run } = (await import(pathToFileURL(pathOf(side, 'heartbeat')).href)) as {
      run: (redis: Redis, key: string, work: () => Promise<void>) => Promise<void>;
    };
    const client = redis.duplicate();
    const key = `heartbeat:${side}`;
    const work = async (): Promise<void> => {
      await redis.set(key, "B's token", 'PX', 600_000);
      const before = await renewals();
      await until('the timer of A has run', async () => (await renewals()) >= before + 2);
      // Its replies come before this one.
      await client.ping();
      await turn();
    };
    try {
      const heard = await run(client, key, work).catch((error: unknown) => error);
      return { heard, ttlMs: await redis.pttl(key) };
    } finally {
      client.disconnect();
    }
  }

  test('the fix gives the repaired code', async () => {
    const path = pathOf('before', 'heartbeat');
    expect(await fixedAt(0, path)).toBe(readFileSync(pathOf('after', 'heartbeat'), 'utf8'));
  });

  test('before, A changes how long the lock of B lives, and takes its own work for protected', async () => {
    const { heard, ttlMs } = await afterLoss('before');
    expect(heard).toBeUndefined();
    expect(ttlMs).toBeLessThanOrEqual(5000);
  });

  test('after, A hears that it had lost the lock, and that of B stays as it is', async () => {
    const { heard, ttlMs } = await afterLoss('after');
    expect(heard).toMatchObject({ message: 'the lock was lost' });
    expect(ttlMs).toBeGreaterThan(5000);
  });
});
