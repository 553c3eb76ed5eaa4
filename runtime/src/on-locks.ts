/** Runs a script on locks: with what stands beside them, or alone where that is refused. */
import type { RedisAdapter } from './clients/adapter.js';
import type { Held } from './commands.js';
import { NUMBER, RELEASE, run, type Script } from './scripts.js';

/** The locks with what wakes the next one, and what remembers the fence. */
export const allKeysOf = ({ locks, queues, hashes }: Held): string[] => [...locks, ...queues, ...hashes];

/** The locks with what remembers the fence. */
export const numberedKeysOf = ({ locks, hashes }: Held): string[] => [...locks, ...hashes];

/**
 * What scripts read, as short as it can be: each argument costs time.
 *
 * @param second the TTL for those that take or renew; `''` for none
 */
export function argsOf({ token, locks }: Held, second: string): string[] {
  if (locks.length > 1) return [token, second, String(locks.length)];
  return second === '' ? [token] : [token, second];
}

/** A Cluster that moves a slot refuses scripts on several keys. Each client tells so in its own words, after asking for a while. */
const MOVING = /TRYAGAIN|Cluster redirections|timed out/i;
/** For so long they are not asked to again. */
const MOVING_MS = 5_000;
const movingUntil = new WeakMap<RedisAdapter, number>();

function isMoving(redis: RedisAdapter): boolean {
  const until = movingUntil.get(redis);
  return until !== undefined && redis.clock.now() < until;
}

/**
 * Runs a script on locks with keys beside them, and on the locks alone where that is refused: by an ACL that allows no more
 * than the lock, and by a Cluster while it moves the slot.
 *
 * @param keys the locks, then what stands beside them
 */
export function runBeside(
  held: Held,
  keys: readonly string[],
  script: Script,
  args: readonly string[],
): Promise<unknown> {
  const { redis, locks, hashes } = held;
  if (keys.length === locks.length) return run(redis, script, keys, args);
  if (isMoving(redis)) return runApart(held, script, args);
  return run(redis, script, keys, args).catch((error: unknown) => {
    const text = String(error);
    if (redis.isCluster && MOVING.test(text)) movingUntil.set(redis, redis.clock.now() + MOVING_MS);
    else if (hashes.length > 0 || !/NOPERM.*key/.test(text)) throw error;
    return runApart(held, script, args);
  });
}

/** The fence is minted while the lock is held: who hears of it too late does not use it. */
async function runApart(held: Held, script: Script, args: readonly string[]): Promise<unknown> {
  const answer = await run(held.redis, script, held.locks, args);
  const isNumbered = held.hashes.length > 0 && script.text !== RELEASE.text && Number(answer) > 0;
  return isNumbered ? run(held.redis, NUMBER, held.hashes, []) : answer;
}
