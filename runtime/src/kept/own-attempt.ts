/**
 * Finds the SET of a caller that has not named its key. Redis is asked directly after that SET, while the caller still has its lock.
 * Later, a lock that the caller has lost would look like a refused SET, and another lock with the token like the caller's own.
 */
import { sendRenew, type RenewalResult } from '../commands/renew.js';
import type { LeaseState } from '../lease-state.js';
import type { Attempt } from './attempts.js';

/** A renewal by 0 ms changes nothing. Without a reply, the key may have the token. */
export const askHolder = ({ owned }: LeaseState): Promise<RenewalResult> =>
  sendRenew(owned, 0).catch(() => 'renewed');

/**
 * @param leases the token's attempts, oldest first, each with its lease
 * @returns null if the caller may be that of another attempt
 */
export async function findOwnAttempt(leases: ReadonlyMap<Attempt, LeaseState>): Promise<Attempt | null> {
  const answers = await Promise.all(
    [...leases].map(async ([attempt, lease]) => ({
      attempt,
      fullKey: lease.owned.redis.keyPrefix + lease.owned.key,
      state: lease.checkHeld() ? await askHolder(lease) : ('overdue' as const),
    })),
  );
  const own = answers.findLast(({ state }) => state === 'renewed');
  if (!own) return null;
  const mayBeOwnToo = ({ attempt, fullKey, state }: (typeof answers)[number], index: number): boolean => {
    switch (state) {
      // One key has several attempts if it was tried through several clients.
      case 'renewed':
        return fullKey !== own.fullKey;
      // A caller that was paused beyond its TTL has lost its lock already.
      case 'overdue':
        return attempt.sentAt + Number(attempt.ttlMs) > own.attempt.sentAt;
      // So has one whose key was deleted at once. An earlier key has had the time to be released.
      case 'expired':
        return index > answers.indexOf(own);
      case 'taken':
        return false;
    }
  };
  return answers.some(mayBeOwnToo) ? null : own.attempt;
}
