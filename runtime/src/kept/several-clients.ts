/**
 * Keeps a lock whose token and key were tracked through several clients. Those may reach one database, as in a retry on a pool, or one
 * each, as in a job for all tenants. The caller's SET may be any of them, so all are renewed, and the loss of any ends the lease.
 */
import type { ReleaseOutcome } from '../commands/release.ts';
import type { LockEvent } from '../events/publish.ts';
import { LeaseState } from '../lease-state.ts';
import { LockLease } from '../lease.ts';
import { announce } from '../losses.ts';
import { forgetAttempt, toAcquisition, type Attempt } from './attempts.ts';

/** The attempts stay on record until they are over, because each may have a caller that is still to come. */
export function keepAll(latest: Attempt, earlier: readonly Attempt[], maxHoldMs: number): LockLease {
  const others: LeaseState[] = [];
  const observe = (event: LockEvent): void => {
    if (event.type === 'lost' || event.type === 'released') forgetAttempt(latest);
    announce(event);
  };
  const state = new LeaseState(toAcquisition(latest, maxHoldMs), observe, () => {
    for (const other of others) other.letExpire();
  });
  for (const attempt of earlier) others.push(keepBeside(state, attempt, maxHoldMs));
  return new AmbiguousLease(state);
}

function keepBeside(state: LeaseState, attempt: Attempt, maxHoldMs: number): LeaseState {
  let wasRenewed = false;
  const observe = (event: LockEvent): void => {
    wasRenewed ||= event.type === 'renewed';
    if (event.type === 'lost' || event.type === 'released') forgetAttempt(attempt);
    // If the first renewal does not find the token, the SET was refused.
    if (event.type === 'lost' && event.at !== 'release' && (wasRenewed || event.at === 'deadline'))
      state.loseWith(event);
  };
  const other = new LeaseState(toAcquisition(attempt, maxHoldMs), observe, () => undefined);
  other.renew(other.acquisition.ttlMs).catch(() => undefined);
  return other;
}

/** Releases no lock, because each may be another caller's. */
class AmbiguousLease extends LockLease {
  /** @internal */
  override releaseAs(): Promise<ReleaseOutcome> {
    this.letExpire();
    return Promise.resolve({ released: false, reason: 'unconfirmed' });
  }
}
