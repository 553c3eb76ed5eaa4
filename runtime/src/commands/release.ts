import { membersOf, type ClientAdapter, type RedisAdapter } from '../clients/adapter.ts';
import { isPermanent } from '../clients/error-kinds.ts';
import { LockUnavailableError } from '../errors.ts';
import { receiptKeysOf, type StoredLock } from '../keys.ts';
import {
  DROP_RECEIPT,
  RELEASE,
  RELEASE_FOREIGN,
  RELEASE_FOREIGN_WITH_RECEIPT,
  RELEASE_WITH_RECEIPT,
} from '../scripts/index.ts';
import { RELEASED_TO_POLLERS } from '../scripts/protocol.ts';
import { APART_MARK } from '../scripts/receipt.ts';
import { newCommandId, parseInteger, treatsAsMock } from '../scripts/replies.ts';
import { asText, runWithFallback, type SendAs } from '../scripts/run.ts';
import { COMMAND_TIMEOUT_MS, withTimeoutUnlessOnce } from '../timeout.ts';
import { isPackageToken } from '../token.ts';
import { shouldOpenHandover, yieldedLocks } from '../waiting/fairness.ts';
import { warnReleaseFailed } from '../warnings.ts';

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
  /** The caller has no lease, and so no deadline by which it could find a loss. */
  isByToken?: boolean;
}

/** Releases a lock and wakes the next waiter. Never rejects; a failed release is retried in the background, unless it is sent `once`. */
export async function sendRelease(
  owned: StoredLock,
  { holdMs = 0, timeoutMs = COMMAND_TIMEOUT_MS, sendAs, isByToken = false }: ReleaseRequest,
): Promise<ReleaseResult> {
  const { redis, locks } = owned;
  const connection = redis.connection?.();
  const handover = shouldOpenHandover(holdMs) ? 'open' : '';
  const mayResend = membersOf(redis).some(mayResendCommands);
  const receipt =
    mayResend && !refusesReceipts.has(redis) ? newCommandId() + (isByToken ? APART_MARK : '') : null;
  let reply: number;
  try {
    const command = receipt
      ? runWithReceipt(owned, handover, sendAs, receipt)
      : runRelease(owned, handover, sendAs);
    reply = parseInteger(await withTimeoutUnlessOnce(redis.clock, command, timeoutMs, sendAs));
  } catch (cause) {
    if (sendAs !== 'once') retryRelease(owned);
    const error = new LockUnavailableError(owned.key, 'release', cause);
    return { outcome: { released: false, reason: 'unconfirmed' }, error };
  }
  if (reply === RELEASED_TO_POLLERS) for (const lock of locks) yieldedLocks.add(redis, lock);
  if (reply > 0 && receipt) await dropReceipt(owned, receipt, sendAs);
  if (reply > 0) return { outcome: { released: true } };
  // After a reconnect the script may have run twice, and the second run proves no loss.
  let mayHaveRunTwice = redis.connection?.() !== connection;
  // Without a receipt, a client that hides its reconnects leaves only the lease's deadline as evidence.
  if (!mayHaveRunTwice && mayResend && !isByToken && !redis.showsResends)
    mayHaveRunTwice = !receipt || !(await dropReceipt(owned, receipt, sendAs));
  if (mayHaveRunTwice) return { outcome: { released: false, reason: 'unconfirmed' } };
  return { outcome: { released: false, reason: reply === 0 ? 'taken' : 'absent' } };
}

function runRelease(
  owned: StoredLock,
  handover: string,
  sendAs?: SendAs,
  receipt?: string,
): Promise<unknown> {
  const { redis, token, locks, fences } = owned;
  const args = receipt ? [token, handover, receipt] : handover ? [token, handover] : [token];
  const isForeign =
    locks.length === 1 && fences.length === 0 && !isPackageToken(token) && !('nodes' in redis);
  const keys = receipt ? { ...owned, receipts: declareReceipt(owned, receipt) } : owned;
  if (!isForeign) return runWithFallback(keys, receipt ? RELEASE_WITH_RECEIPT : RELEASE, args, sendAs);
  const script = receipt ? RELEASE_FOREIGN_WITH_RECEIPT : RELEASE_FOREIGN;
  return runWithFallback({ ...keys, queues: [] }, script, args, asText(sendAs));
}

/** Clients of a proxy that rejects scripts with computed keys, as Alibaba Cloud's does. */
const refusesReceipts = new WeakSet<RedisAdapter>();

const mayResendCommands = (redis: ClientAdapter): boolean =>
  (!redis.isDirect || redis.isWrapped?.() === true) && !treatsAsMock(redis);

const declareReceipt = (owned: StoredLock, receipt: string): string[] =>
  receipt.endsWith(APART_MARK) ? [] : receiptKeysOf(owned, receipt);

/** Gets the first run's result however often the client sends the release. */
async function runWithReceipt(
  owned: StoredLock,
  handover: string,
  sendAs: SendAs | undefined,
  receipt: string,
): Promise<unknown> {
  try {
    return await runRelease(owned, handover, sendAs, receipt);
  } catch (error) {
    if (!isPermanent(error)) throw error;
    const reply = await runRelease(owned, handover, sendAs);
    refusesReceipts.add(owned.redis);
    return reply;
  }
}

const DROP_TIMEOUT_MS = 1_000;

/**
 * A receipt would show up in the application's searches for its lock keys. The caller waits for this, because it may close the
 * client next, which some clients do not survive with a command in flight.
 *
 * @returns true only if the server has shown that it keeps receipts
 */
function dropReceipt(owned: StoredLock, receipt: string, sendAs?: SendAs): Promise<boolean> {
  const { redis, locks } = owned;
  const keys = { redis, locks: locks.slice(0, 1), receipts: declareReceipt(owned, receipt) };
  const command = runWithFallback(keys, DROP_RECEIPT, [receipt], asText(sendAs));
  return withTimeoutUnlessOnce(redis.clock, command, DROP_TIMEOUT_MS, sendAs).then(
    (reply) => Number(reply) > 0,
    () => false,
  );
}

/** Returns the outcome. A failure is never silent: it is thrown on request, and emits a warning otherwise. */
export function reportRelease(
  { redis }: StoredLock,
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

/**
 * Repeats a failed release in the background. The application may store its own token again in a later acquire, which a needless
 * repetition would free. So for such a token, each follows the failure of the one before.
 */
function retryRelease(owned: StoredLock, delayMs = FIRST_RETRY_MS): void {
  if (isPackageToken(owned.token)) {
    releaseOrphan(owned);
    return;
  }
  runWithFallback(owned, RELEASE, [owned.token], 'text').catch(() => {
    if (delayMs > LAST_RETRY_MS) return;
    owned.redis.clock.startTimer(delayMs, () => {
      retryRelease(owned, 2 * delayMs);
    });
  });
}

/**
 * Releases, in the background, a lock that may exist without a lease. It runs at least twice, as the acquire may land late.
 *
 * @param stopsIfRefused for an acquire that was itself refused: on a server that forbids locks, retries would only add load
 */
export function releaseOrphan(owned: StoredLock, { stopsIfRefused = false } = {}): void {
  let isRefused = false;
  const release = (): Promise<boolean> =>
    runWithFallback(owned, RELEASE, [owned.token]).then(
      () => true,
      (error: unknown) => (isRefused = stopsIfRefused && isPermanent(error)),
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
