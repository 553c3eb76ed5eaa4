/** The three ways in which a lock is held, and what follows from each. */
import type { Defect } from './defects.ts';

/**
 * For how long a lock is held, and so who owns it:
 * - `section`: one request acquires, works and releases, as around a payment
 * - `hold`: the key outlives its request, as on a seat, until a later request pays, cancels or sweeps
 * - `leadership`: a process keeps the key and renews it for as long as it runs
 */
export type Lifetime = 'section' | 'hold' | 'leadership';

/** It is normal for a hold to have expired, and its TTL is not meant to bound any work. A leader learns of a loss when it renews. */
export const ONLY_OF_SECTIONS: readonly Defect[] = ['uncheckedRelease', 'unrenewedLease'];

/** What one acquire shows, with the number of calls that lead to it. */
export interface LifetimeAtDepth {
  readonly lifetime: Lifetime;
  readonly depth: number;
}

const LONGEST_FIRST: readonly Lifetime[] = ['leadership', 'hold', 'section'];

/** The lifetime that a verdict, a fix or a repair has to serve, if it is for all of these. */
export const longestOf = (locks: readonly { readonly lifetime: Lifetime }[]): Lifetime =>
  LONGEST_FIRST.find((wanted) => locks.some(({ lifetime }) => lifetime === wanted)) ?? 'section';

/** The lifetime of a lock with several acquires. A helper does not know how it is used, so the outermost callers decide. */
export function joinLifetimes(acquires: readonly LifetimeAtDepth[]): Lifetime {
  const outermost = Math.max(...acquires.map(({ depth }) => depth));
  return longestOf(acquires.filter(({ depth }) => depth === outermost));
}
