/**
 * Finds the SET of a caller that has not named its key. Redis is asked directly after that SET, while the caller still has its lock.
 * Later, a lock that the caller has lost would look like a refused SET, and another lock with the token like the caller's own.
 */
import { sendRenew, type RenewalResult } from '../commands/renew.js';
import type { LeaseState } from '../lease-state.js';
import type { Attempt } from './attempts.js';

/** A renewal by 0 ms changes nothing, and restores no lock on a quorum's member. Without a reply, the key may have the token. */
export const askHolder = ({ owned }: LeaseState): Promise<RenewalResult> =>
  sendRenew(owned, 0, undefined, () => false).catch(() => 'renewed');

export interface Candidates {
  /** The latest attempt whose key has the token. */
  readonly latest: Attempt;
  /** The other attempts that may be the caller's. */
  readonly others: readonly Attempt[];
}

/**
 * @param leases the token's attempts, oldest first, each with its lease
 * @returns null if no key has the token
 */
export async function findCandidates(leases: ReadonlyMap<Attempt, LeaseState>): Promise<Candidates | null> {
  const answers = await Promise.all(
    [...leases].map(async ([attempt, lease]) => ({
      attempt,
      state: lease.checkHeld() ? await askHolder(lease) : ('overdue' as const),
    })),
  );
  const own = answers.findLast(({ state }) => state === 'renewed');
  if (!own) return null;
  const mayBeOwnToo = ({ attempt, state }: (typeof answers)[number], index: number): boolean => {
    switch (state) {
      // Even equal keys may be two locks, because their clients may use different databases.
      case 'renewed':
        return attempt !== own.attempt;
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
  return { latest: own.attempt, others: answers.filter(mayBeOwnToo).map(({ attempt }) => attempt) };
}

/**
 * Returns the caller's attempt if no other candidate is left. One drops out if it came first and the runtime has released it, as in
 * hand-over-hand locking. SETs that were sent together have no order, so the released one may be the caller's own.
 */
export function pickOwnAttempt({ latest, others }: Candidates, released: WeakSet<Attempt>): Attempt | null {
  return others.every((other) => other.turn < latest.turn && released.has(other)) ? latest : null;
}
