/** One question for a lock: the lease, or who is in the way. */
import { wrongType, type CheckedOptions } from './arguments.js';
import type { RedisAdapter } from './clients/adapter.js';
import { companionOf, hashedPart } from './companion.js';
import { giveBack, sendRelease, type Held, type Locked } from './commands.js';
import { deadlineOf } from './deadline.js';
import { LockUnavailableError } from './errors.js';
import type { Taken } from './lease.js';
import { ClientClosed } from './scripts.js';
import { answerTo, sendAcquire, type Busy, type Waiting } from './taking.js';
import { newToken } from './token.js';

/** A lease that starts with less of its TTL than this is of no use: its acquire took too long. */
const LEAST_PART = 1 / 10;
const MOST_TRIES = 2;
/** For so long Redis may take to answer a question. */
export const ASK_MS = 2_000;
/** A waiter whose time is nearly over still gives its last question time for a round trip. */
const SHORTEST_ASK_MS = 250;

/** @throws TypeError for keys that can't be locked together, or can't have what the options ask for */
export function lockedBy(
  redis: RedisAdapter,
  locks: readonly string[],
  { fence }: Pick<CheckedOptions, 'fence'>,
): Locked {
  const { keyPrefix } = redis;
  if (redis.isCluster) checkSlot(locks, keyPrefix);
  const queues = locks.map((lock) => companionOf(lock, keyPrefix, 'queue'));
  const hashes = fence ? locks.map((lock) => companionOf(lock, keyPrefix, 'fence')) : [];
  const odd = locks[hashes.indexOf(null)];
  if (odd !== undefined) {
    return wrongType(
      `key ${JSON.stringify(keyPrefix + odd)} has a brace that is no hash tag, so its fence could not share its Cluster slot: ` +
        'use a key without braces or with a whole {tag}, or leave out fence: true',
    );
  }
  return {
    redis,
    key: locks.join(', '),
    locks,
    queues: queues.includes(null) || (redis.isOpaque && !fence) ? [] : (queues as string[]),
    hashes: hashes as string[],
  };
}

function checkSlot(locks: readonly string[], keyPrefix: string): void {
  const slotOf = (lock: string): string => hashedPart(keyPrefix + lock);
  const [first = ''] = locks;
  const apart = locks.find((lock) => slotOf(lock) !== slotOf(first));
  if (apart === undefined) return;
  wrongType(
    `keys ${JSON.stringify(first)} and ${JSON.stringify(apart)} may lie in different slots of the Cluster, ` +
      'which can\'t lock them in one step: give all the same hash tag, such as "{order}:a" and "{order}:b"',
  );
}

/**
 * Asks once, with a token of its own; a lease that came too late to be of use is given back and asked for again.
 *
 * @param start when the question begins
 * @param leftMs how long the caller waits for an answer
 * @param waiting who waits, so that the release can wake them; null for who asks only once
 * @throws LockUnavailableError when Redis refused, or did not answer
 */
export async function ask(
  locked: Locked,
  options: CheckedOptions,
  start: number,
  leftMs: number,
  waiting: Waiting | null,
): Promise<Taken | Busy> {
  const { redis, key } = locked;
  const { ttlMs, renew, maxHoldMs } = options;
  const end = start + leftMs;
  for (let tries = 1; ; tries += 1) {
    const held: Held = { token: newToken(), ...locked };
    const deadline = deadlineOf(start, ttlMs);
    const withinMs = Math.min(deadline - start, Math.max(end - start, SHORTEST_ASK_MS));
    let answer: number | Busy;
    try {
      answer = answerTo(locked, await sendAcquire(held, ttlMs, withinMs, waiting));
    } catch (error) {
      throw failure(held, error);
    }
    if (typeof answer !== 'number') return answer;
    const now = redis.clock.now();
    if (deadline - now >= ttlMs * LEAST_PART) {
      return { held, ttlMs, start, now, fence: answer, renew, maxHoldMs };
    }
    const releasing = sendRelease(held, ttlMs);
    if (tries === MOST_TRIES || end - now <= ttlMs * LEAST_PART) {
      const cause = new Error(`the answer took nearly the whole TTL of ${ttlMs} ms`);
      throw new LockUnavailableError(key, 'take', cause);
    }
    // The next question must not meet our own lock.
    await releasing;
    start = redis.clock.now();
  }
}

/** Refusals that stay: rights, wrong types, what a server or a client does not do. The others pass, as a fail-over does. */
const LASTING = /\b(?:ERR|NOPERM|NOAUTH|WRONGPASS|WRONGTYPE|CROSSSLOT|subscriber mode)\b/;

/** May the next question have an answer? */
export const mayPass = ({ cause }: LockUnavailableError): boolean =>
  !(cause instanceof ClientClosed || LASTING.test(String(cause)));

/** What to allow, where an ACL refuses what locks need. */
function hintFor(text: string, { hashes }: Locked): string | null {
  if (/(?:NOPERM|unknown command).*\beval/i.test(text)) {
    return 'locks are Lua scripts: allow +eval and +evalsha, or use a server that has them';
  }
  const [hash] = hashes;
  if (!/NOPERM|ACL|user executing/.test(text)) return null;
  if (hash === undefined) return 'allow its key, +get, +set, +del, +exists, +pttl and +pexpire';
  return `its fence is kept in "${hash}": allow that key, +time, +hget and +hset`;
}

/** Gives back what may have been taken. */
function failure(held: Held, error: unknown): LockUnavailableError {
  if (!(error instanceof ClientClosed)) giveBack(held);
  const text = error instanceof Error ? `${error.name} ${error.message}` : String(error);
  const hint = hintFor(text, held);
  const cause = hint ? new Error(`${text} (${hint})`, { cause: error }) : error;
  return new LockUnavailableError(held.key, 'take', cause);
}
