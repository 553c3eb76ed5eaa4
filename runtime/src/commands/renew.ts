import type { QuorumAdapter, RedisAdapter, ScriptArgument } from '../clients/adapter.ts';
import type { OwnedLock, StoredLock } from '../keys.ts';
import { voteOn } from '../quorum.ts';
import { ACQUIRE, RENEW, ROTATE, SET_TTL } from '../scripts/index.ts';
import { parseInteger } from '../scripts/replies.ts';
import { runScript, runWithFallback, type SendAs } from '../scripts/run.ts';
import { COMMAND_TIMEOUT_MS, withTimeout, withTimeoutUnlessOnce } from '../timeout.ts';
import { isPackageToken } from '../token.ts';
import { storeQuorumFence } from './acquire.ts';
import { releaseOrphan } from './release.ts';

export type RenewalResult = 'renewed' | 'expired' | 'taken';

function parseRenewal(reply: unknown): RenewalResult {
  const status = parseInteger(reply);
  if (status > 0) return 'renewed';
  return status === 0 ? 'taken' : 'expired';
}

/**
 * Frees the minority of a quorum that still has a lost lock, because the command that found the loss has extended it there.
 * Two cases are left to the holder's release: with several keys, the others may still protect its work, and with the application's
 * own token, a later acquire may have stored the same one.
 */
function releaseMinority(owned: StoredLock): void {
  const { redis, locks, token } = owned;
  if ('nodes' in redis && locks.length === 1 && isPackageToken(token)) releaseOrphan(owned);
}

/** Extends a lock. Rejects if the result is unknown. */
export async function sendRenew(
  owned: StoredLock,
  ttlMs: number,
  timeoutMs = COMMAND_TIMEOUT_MS,
  isWanted: () => boolean = () => true,
): Promise<RenewalResult> {
  const { redis, locks, token } = owned;
  const args = [token, String(ttlMs)];
  const command =
    'nodes' in redis ? renewOnQuorum(redis, owned, args, isWanted) : runScript({ redis, locks }, RENEW, args);
  return parseRenewal(await withTimeout(redis.clock, command, timeoutMs));
}

/** Restores the lock on a member that lost it once the majority has confirmed, so that a rolling restart ends no lease. */
async function renewOnQuorum(
  quorum: QuorumAdapter,
  owned: StoredLock,
  args: readonly ScriptArgument[],
  isWanted: () => boolean,
): Promise<number> {
  const { locks, token } = owned;
  const vote = voteOn(quorum, { locks }, async (redis) => {
    const status = parseInteger(await runScript({ redis, locks }, RENEW, args));
    if (status === -1) restore(redis).catch(() => undefined);
    return status;
  });
  const restore = async (redis: RedisAdapter): Promise<void> => {
    if ((await vote) <= 0 || !isWanted()) return;
    await runScript({ redis, locks }, ACQUIRE, args, 'text');
    // A slow member may have run the release first, and a release by token or by another process ends no local lease.
    if (parseInteger(await runScript({ redis: quorum, locks }, RENEW, [token, '0'])) <= 0)
      releaseOrphan(owned);
  };
  const status = await vote;
  if (status <= 0 && isWanted()) releaseMinority(owned);
  return status;
}

export async function sendSetTtl(owned: StoredLock, ttlMs: number, sendAs: SendAs): Promise<RenewalResult> {
  const { redis, locks, token } = owned;
  const command = runScript({ redis, locks }, SET_TTL, [token, String(ttlMs)], sendAs);
  const result = parseRenewal(await withTimeoutUnlessOnce(redis.clock, command, COMMAND_TIMEOUT_MS, sendAs));
  if (result !== 'renewed') releaseMinority(owned);
  return result;
}

/**
 * Renews a lock that is held under `previousToken`, and stores `owned.token` if that differs.
 *
 * @returns a new fencing token (1 without a fence), or null if the lock is not held
 */
export async function sendResume(
  owned: OwnedLock,
  previousToken: string,
  ttlMs: number,
): Promise<number | null> {
  const { redis, locks, fences, token } = owned;
  const script = token === previousToken ? RENEW : ROTATE;
  const fence = parseInteger(
    await runWithFallback({ redis, locks, fences }, script, [token, String(ttlMs), previousToken]),
  );
  if (fence > 0 && (await storeQuorumFence(owned, fence))) return fence;
  // The caller releases a rotated token, on one server too.
  if (script === RENEW) releaseMinority(owned);
  return null;
}
