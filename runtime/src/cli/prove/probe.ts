/** Reads a lock's real key name and TTL after the first acquire. */
import type { Keys } from './target.ts';

export interface Probe {
  /** The key as Redis has it, for the name that a function was given. */
  readonly redisKey: (name: string) => string;
  /** Null for a key without a TTL. */
  readonly ttlMs: number | null;
}

/**
 * Looks for the key of a lock that was just taken.
 *
 * @param name what the function was given as key
 * @param calledAt when it was called, by `performance.now()`
 * @param givenMs the TTL that it was given, if it takes one
 * @returns null when no key has it in its name
 */
export async function probe(
  keys: Keys,
  name: string,
  calledAt: number,
  givenMs: number,
): Promise<Probe | null> {
  // Companion keys, such as the fence key, have longer names than the lock.
  const [key] = (await keys.find(name)).sort((a, b) => a.length - b.length);
  if (key === undefined) return null;
  const leftMs = await keys.pttl(key);
  // On a busy machine much of the TTL may be over by now.
  const maxMs = leftMs + performance.now() - calledAt;
  const isGiven = leftMs <= givenMs && givenMs <= maxMs;
  return {
    redisKey: (other) => key.replaceAll(name, other),
    ttlMs: leftMs < 0 ? null : isGiven ? givenMs : roundTtl(maxMs),
  };
}

/** Rounds down to the likely configured value: 5003 ms becomes 5000. */
function roundTtl(ms: number): number {
  const step = ms > 10_000 ? 1_000 : ms > 1_000 ? 50 : 10;
  return Math.floor(ms / step) * step;
}
