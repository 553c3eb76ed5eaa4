import { SAME_TAG_HINT, type LockTarget, type OwnedLock } from '../keys.ts';
import { NoMajorityError } from '../quorum.ts';
import { ACQUIRE, RENEW, STORE_FENCE } from '../scripts/index.ts';
import { ONLY_JOINS, type WaitMode } from '../scripts/protocol.ts';
import { parseInteger } from '../scripts/replies.ts';
import { runScript, runWithFallback } from '../scripts/run.ts';
import { withTimeout } from '../timeout.ts';
import { releaseOrphan } from './release.ts';

/** What a client adds to the queue if the lock is busy. */
export interface QueueRequest {
  channel: string;
  mode: WaitMode;
  waitedMs: number;
  /** Join a queue that exists, but create none. */
  onlyJoins?: boolean;
}

export interface BusyReply {
  /** The first key that has another holder. */
  lock: string;
  /** How much faster than usual to poll, to get a fair share beside holders that wake no waiter. */
  urgency: number;
}

/** Sends the acquire script; {@link parseAcquireReply} reads the reply. */
export function sendAcquire(
  owned: OwnedLock,
  ttlMs: number,
  timeoutMs: number,
  queue: QueueRequest | null,
): Promise<unknown> {
  const { redis, locks, fences } = owned;
  const args = [owned.token, String(ttlMs)];
  if (queue) args.push(queue.channel, queue.mode, String(Math.round(queue.waitedMs)));
  if (queue?.onlyJoins) args.push(ONLY_JOINS);
  // Only a waiter may take a second round trip. Any other acquire has to run before the caller's next command, as a SET does.
  const sendAs = queue && !queue.onlyJoins ? 'hash' : 'text';
  let command = runWithFallback(queue ? owned : { redis, locks, fences }, ACQUIRE, args, sendAs);
  if (locks.length > 1 && !redis.isCluster) command = confirmSameShard(owned, command);
  if ('nodes' in redis) command = confirmQuorum(owned, command);
  return withTimeout(redis.clock, command, timeoutMs, () => {
    releaseOrphan(owned);
  });
}

/** Returns the fencing token (1 without a fence) if the lock was acquired. */
export function parseAcquireReply({ locks, key }: LockTarget, reply: unknown): number | BusyReply {
  const value = parseInteger(reply);
  if (value > 0) return value;
  return { lock: locks[-value % locks.length] ?? key, urgency: Math.floor(-value / locks.length) };
}

/** Clients limit their pending commands: valkey-glide to 1,000. */
const CHECKS_AT_ONCE = 200;

/**
 * A sharding proxy looks like one server, but sends a script to the shard of its first key, where the other keys exclude no one.
 * So the other keys are read back by commands that it routes by key: a renewal of each that extends nothing.
 */
async function confirmSameShard(
  { redis, locks, token }: OwnedLock,
  command: Promise<unknown>,
): Promise<number> {
  const reply = parseInteger(await command);
  if (reply <= 0) return reply;
  const isOwned = async (lock: string): Promise<boolean> =>
    Number(await runScript({ redis, locks: [lock] }, RENEW, [token, '0'])) > 0;
  const [first = '', ...others] = locks;
  const areOwned = async (keys: string[]): Promise<boolean> => {
    // Half of a known limit stays free for the application's commands.
    let atOnce = Math.min(CHECKS_AT_ONCE, Math.ceil((redis.maxPending ?? Infinity) / 2) || Infinity);
    while (keys.length > 0) {
      const sent = keys.splice(0, atOnce);
      const checks = sent.map(isOwned);
      const results = await Promise.allSettled(checks);
      if (results.some((result) => result.status === 'fulfilled' && !result.value)) return false;
      // A full queue rejects the checks that exceed it, so they are repeated in smaller groups.
      const failed = sent.filter((_, i) => results[i]?.status === 'rejected');
      if (failed.length === sent.length) await Promise.all(checks);
      if (failed.length > 0) atOnce = sent.length - failed.length;
      keys.push(...failed);
    }
    return true;
  };
  if (await areOwned(others)) return reply;
  if (!(await isOwned(first))) throw new Error('the lock was lost right after it was acquired');
  throw new Error(
    `CROSSSLOT a proxy stores these keys on different shards, so they cannot be locked atomically: ${SAME_TAG_HINT}`,
  );
}

/** Releases a lock that only a minority granted, and reports it as busy. */
async function confirmQuorum(owned: OwnedLock, command: Promise<unknown>): Promise<number> {
  try {
    const fence = parseInteger(await command);
    if (fence > 0 && (await storeQuorumFence(owned, fence))) return fence;
  } catch (error) {
    if (!(error instanceof NoMajorityError && error.majorityReplied)) throw error;
  }
  releaseOrphan(owned);
  return 0;
}

/**
 * Stores a fencing token on a majority before it is used, so that any later majority issues a larger one.
 *
 * @returns false if the lock is no longer held
 */
export async function storeQuorumFence(
  { redis, locks, fences, token }: OwnedLock,
  fence: number,
): Promise<boolean> {
  if (!('nodes' in redis) || fences.length === 0) return true;
  return Number(await runScript({ redis, locks, fences }, STORE_FENCE, [token, String(fence)])) === 1;
}
