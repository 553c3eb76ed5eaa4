/** This process's active leases by token. Most leases end before any search, so they are indexed only when one is made. */
import { Bag, type Entry } from './bag.ts';
import type { LeaseState } from './lease-state.ts';

const unindexed = new Bag<LeaseState>();
const byToken = new Map<string, Set<LeaseState>>();
let leaseCount = 0;

const MIN_SWEEP_SIZE = 256;
let sweepSize = MIN_SWEEP_SIZE;

/** @returns the handle for `unregisterLease` */
export function registerLease(lease: LeaseState): Entry<LeaseState> {
  if (leaseCount >= sweepSize) sweep();
  leaseCount += 1;
  return unindexed.add(lease);
}

/** A lease that is left to expire has no timer to remove it, and a Cloudflare Worker drops all timers when the request ends. */
function sweep(): void {
  for (const leases of [unindexed.items(), ...byToken.values()])
    for (const lease of leases) lease.detachIfOverdue();
  sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * leaseCount);
}

export function unregisterLease(entry: Entry<LeaseState>): void {
  if (unindexed.remove(entry) || removeIndexed(entry.item)) leaseCount -= 1;
}

function removeIndexed(lease: LeaseState): boolean {
  const { token } = lease.owned;
  const leases = byToken.get(token);
  if (!leases?.delete(lease)) return false;
  if (leases.size === 0) byToken.delete(token);
  return true;
}

/** `resume` can create several leases with one token. */
export function findLeases(token: string): readonly LeaseState[] {
  for (const lease of unindexed.takeAll()) {
    const { token: own } = lease.owned;
    byToken.set(own, (byToken.get(own) ?? new Set()).add(lease));
  }
  return [...(byToken.get(token) ?? [])];
}
