/** One attempt to acquire a lock. */
import type { CheckedOptions } from './arguments.ts';
import { isPermanent, kindOf } from './clients/error-kinds.ts';
import { parseAcquireReply, sendAcquire, type BusyReply, type QueueRequest } from './commands/acquire.ts';
import { releaseOrphan, sendRelease } from './commands/release.ts';
import { deadlineOf } from './deadline.ts';
import { LockUnavailableError } from './errors.ts';
import type { LockTarget, OwnedLock } from './keys.ts';
import type { Acquisition } from './lease-state.ts';
import { FOREIGN_FENCE } from './scripts/fence.ts';
import { ClientClosedError } from './scripts/run.ts';
import { showKey } from './show-key.ts';
import { newToken } from './token.ts';

/** A lease with less than this share of its TTL left is released and acquired again. */
const MIN_USABLE_SHARE = 1 / 10;
const MAX_TRIES = 2;
export const ATTEMPT_TIMEOUT_MS = 2_000;
/** The last attempt of a wait still gets time for a round trip. */
const MIN_TIMEOUT_MS = 250;
/** Further keys may be read back with a command each. */
const READ_BACK_MS = 2;

/**
 * @param leftMs how long the caller waits for a reply, from `start`
 * @param queue null for an attempt that joins no queue
 * @param onBusy gives the result for a busy lock
 * @throws LockUnavailableError if Redis refused or did not reply
 */
export async function attemptAcquire<Busy>(
  target: LockTarget,
  options: CheckedOptions,
  start: number,
  leftMs: number,
  queue: QueueRequest | null,
  onBusy: (reply: BusyReply) => Busy,
): Promise<Acquisition | Busy> {
  const { redis, key, locks, queues, fences } = target;
  const { ttlMs, renew, maxHoldMs } = options;
  const end = start + leftMs;
  for (let tries = 1; ; tries += 1) {
    const owned: OwnedLock = { token: newToken(), redis, key, locks, queues, fences };
    const deadline = deadlineOf(start, ttlMs);
    const timeoutMs = Math.max(end - start, MIN_TIMEOUT_MS) + (locks.length - 1) * READ_BACK_MS;
    let reply: number | BusyReply;
    try {
      reply = parseAcquireReply(target, await sendAcquire(owned, ttlMs, timeoutMs, queue));
    } catch (error) {
      if (!(error instanceof ClientClosedError)) releaseOrphan(owned, { stopsIfRefused: isPermanent(error) });
      throw explainFailure(target, error);
    }
    if (typeof reply !== 'number') return onBusy(reply);
    const now = redis.clock.now();
    if (deadline - now >= ttlMs * MIN_USABLE_SHARE) {
      return { owned, ttlMs, start, now, fence: reply, renew, maxHoldMs };
    }
    const releasing = sendRelease(owned, { timeoutMs: Math.max(end - now, MIN_TIMEOUT_MS) });
    if (tries === MAX_TRIES || end - now <= ttlMs * MIN_USABLE_SHARE) {
      const cause = new Error(`the reply came too late for a TTL of ${ttlMs} ms`);
      throw new LockUnavailableError(key, 'acquire', cause);
    }
    // Otherwise the next try would find our own lock.
    await releasing;
    start = redis.clock.now();
  }
}

/** True if a later attempt may succeed, as after a failover. */
export const isTransient = ({ cause }: LockUnavailableError): boolean =>
  !(cause instanceof ClientClosedError || isPermanent(cause));

function findHint(text: string, { fences }: LockTarget): string | null {
  const fenceKeys = fences.map((fence) => `"${showKey(fence)}"`).join(', ');
  if (text.includes(FOREIGN_FENCE)) return `${fenceKeys} was left unchanged: use another lock key`;
  const kind = kindOf(text);
  if (/\beval/i.test(text) && (kind === 'denied' || text.includes('unknown command'))) {
    return 'locks are Lua scripts: allow +eval and +evalsha, or use a server that has them';
  }
  if (kind !== 'denied' && (kind !== 'keysRefused' || /slot|lua/i.test(text))) return null;
  if (fences.length === 0) return 'allow its key, +get, +set, +del, +exists, +pttl and +pexpire';
  return `its fence is kept in ${fenceKeys}: allow that key, +time, +hget and +hset`;
}

function explainFailure(target: LockTarget, error: unknown): LockUnavailableError {
  const text = error instanceof Error ? `${error.name} ${error.message}` : String(error);
  const hint = findHint(text, target);
  const cause = hint ? new Error(`${text} (${hint})`, { cause: error }) : error;
  return new LockUnavailableError(target.key, 'acquire', cause);
}
