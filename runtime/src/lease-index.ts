/** This process's active leases by token. Most leases end before any search, so they are indexed only when one is made. */
import { Bag, type Entry } from './bag.js';
import type { LeaseState } from './lease-state.js';

const unindexed = new Bag<LeaseState>();
const byToken = new Map<string, readonly LeaseState[]>();

const MIN_SWEEP_SIZE = 256;
let sweepSize = MIN_SWEEP_SIZE;

/** @returns the handle for `unregisterLease` */
export function registerLease(lease: LeaseState): Entry<LeaseState> {
  if (unindexed.size + byToken.size >= sweepSize) sweep();
  return unindexed.add(lease);
}

/** An unreleased lease leaves by its timer, which a Cloudflare Worker drops when the request ends. */
function sweep(): void {
  for (const lease of [unindexed.items(), ...byToken.values()].flat()) lease.detachIfOverdue();
  sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * (unindexed.size + byToken.size));
}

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
