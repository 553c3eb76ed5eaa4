import { isPermanent } from '../clients/error-kinds.js';
import { LockUnavailableError } from '../errors.js';
import type { OwnedLock } from '../keys.js';
import { LEAVE, RELEASE, RELEASE_FOREIGN } from '../scripts/index.js';
import { RELEASED_BEFORE_WAITERS, RELEASED_TO_POLLERS } from '../scripts/protocol.js';
import { parseInteger, runScript, runWithFallback, type SendAs } from '../scripts/run.js';
import { COMMAND_TIMEOUT_MS, withTimeout } from '../timeout.js';
import { PACKAGE_MARK } from '../token.js';
import { shouldOpenHandover, yieldedLocks } from '../waiting/fairness.js';
import { warnReleaseFailed } from '../warnings.js';

export type ReleaseOutcome =
  | { released: true }
  | {
      released: false;
      /** `absent`: the lock had expired. `taken`: it has another holder. `unconfirmed`: Redis refused or did not reply. */
      reason: 'absent' | 'taken' | 'unconfirmed';
    };

/** Returns the loss that an outcome proves, if any. */
export function lossOf(outcome: ReleaseOutcome): 'expired' | 'taken' | null {
  if (outcome.released || outcome.reason === 'unconfirmed') return null;
  return outcome.reason === 'taken' ? 'taken' : 'expired';
}

export interface ReleaseResult {
  outcome: ReleaseOutcome;
  /** Why the command failed. */
  error?: LockUnavailableError;
}

interface ReleaseRequest {
  holdMs?: number;
  timeoutMs?: number;
  sendAs?: SendAs;
}

/** Releases a lock and wakes the next waiter. Never rejects; a failed release is retried in the background. */
export async function sendRelease(
  owned: OwnedLock,
  { holdMs = 0, timeoutMs = COMMAND_TIMEOUT_MS, sendAs }: ReleaseRequest,
): Promise<ReleaseResult> {
  const { redis, token, locks, queues, fences } = owned;
  const connection = redis.connection();
  const args = shouldOpenHandover(holdMs) ? [token, 'open'] : [token];
  const isForeign =
    locks.length === 1 && fences.length === 0 && !token.endsWith(PACKAGE_MARK) && !('nodes' in redis);
  let reply: number;
  try {
    const command = isForeign
      ? runWithFallback({ redis, locks, queues: queues.slice(1) }, RELEASE_FOREIGN, [token], 'text')
      : runWithFallback(owned, RELEASE, args, sendAs);
    reply = parseInteger(await withTimeout(redis.clock, command, timeoutMs));
  } catch (cause) {
    if (!isPermanent(cause)) releaseOrphan(owned);
    const error = new LockUnavailableError(owned.key, 'release', cause);
    return { outcome: { released: false, reason: 'unconfirmed' }, error };
  }
  if (reply === RELEASED_TO_POLLERS) for (const lock of locks) yieldedLocks.add(redis, lock);
  if (reply === RELEASED_BEFORE_WAITERS) runScript(owned, LEAVE, [''], 'text').catch(() => undefined);
  if (reply > 0) return { outcome: { released: true } };
  // After a reconnect the script may have run twice, and the second run proves no loss.
  if (redis.connection() !== connection) return { outcome: { released: false, reason: 'unconfirmed' } };
  return { outcome: { released: false, reason: reply === 0 ? 'taken' : 'absent' } };
}

/** Returns the outcome. A failure is never silent: it is thrown on request, and emits a warning otherwise. */
export function reportRelease(
  { redis }: OwnedLock,
  { outcome, error }: ReleaseResult,
  throws: boolean,
): ReleaseOutcome {
  if (error && throws) throw error;
  if (error) warnReleaseFailed(redis, error);
  return outcome;
}

const FIRST_RETRY_MS = 500;
/** The delay doubles up to this, which covers an outage of a minute. */
const LAST_RETRY_MS = 32_000;

/** Releases, in the background, a lock that may exist without a lease. It runs at least twice, as the acquire may land late. */
export function releaseOrphan(owned: OwnedLock): void {
  let isRefused = false;
  const release = (): Promise<boolean> =>
    runWithFallback(owned, RELEASE, [owned.token]).then(
      () => true,
      (error: unknown) => (isRefused = isPermanent(error)),
    );
  const retryAfter = (delayMs: number): void => {
    owned.redis.clock.startTimer(delayMs, () => {
      if (isRefused) return;
      void release().then((isDone) => {
        if (!isDone && delayMs < LAST_RETRY_MS) retryAfter(2 * delayMs);
      });
    });
  };
  void release();
  retryAfter(FIRST_RETRY_MS);
}
