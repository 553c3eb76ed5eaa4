/** This process's active leases by token. Most leases end before any search, so they are indexed only when one is made. */
import { Bag, type Entry } from './bag.js';
import type { LeaseState } from './lease-state.js';

const unindexed = new Bag<LeaseState>();
const byToken = new Map<string, readonly LeaseState[]>();

/** @returns the handle for `unregisterLease` */
export const registerLease = (lease: LeaseState): Entry<LeaseState> => unindexed.add(lease);

export function unregisterLease(entry: Entry<LeaseState>): void {
  if (unindexed.remove(entry)) return;
  const { token } = entry.item.owned;
  const others = byToken.get(token)?.filter((lease) => lease !== entry.item);
  if (others?.length) byToken.set(token, others);
  else byToken.delete(token);
}

/** `resume` can create several leases with one token. */
export function findLeases(token: string): readonly LeaseState[] {
  for (const lease of unindexed.takeAll()) {
    const { token: own } = lease.owned;
    byToken.set(own, [...(byToken.get(own) ?? []), lease]);
  }
  return byToken.get(token) ?? [];
}
