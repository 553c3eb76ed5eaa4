/** Finds the lease that a nested `withLock` runs under: the one that it was given, or one of its async context. */
import type { AsyncLocalStorage } from 'node:async_hooks';
import { wrongType } from './arguments.ts';
import type { RedisAdapter } from './clients/adapter.ts';
import type { LockTarget } from './keys.ts';
import type { LeaseState } from './lease-state.ts';
import { LockLease } from './lease.ts';
import { builtin } from './node.ts';
import { showKey } from './show-key.ts';

/** A lease, shared by the `withLock` that acquired it and by those that re-entered it. */
export interface Hold {
  readonly lease: LockLease;
  readonly state: LeaseState;
  /** The lease came from `acquire`, whose caller releases it. */
  readonly isBorrowed: boolean;
}

/** Timers inherit a scope and can outlive its work, so `hold` is cleared when the work ends. */
interface Scope {
  hold: Hold | null;
}

/** Some edge runtimes provide the class as a global. */
const Storage =
  builtin('node:async_hooks')?.AsyncLocalStorage ??
  (globalThis as { AsyncLocalStorage?: typeof AsyncLocalStorage }).AsyncLocalStorage;
const scopes = Storage && new Storage<readonly Scope[]>();

const activeScopes = (): Scope[] => scopes?.getStore()?.filter(({ hold }) => hold) ?? [];

export async function runInScope<T>(hold: Hold, work: () => Promise<T>): Promise<T> {
  if (!scopes) return work();
  const scope: Scope = { hold };
  try {
    return await scopes.run([...activeScopes(), scope], work);
  } finally {
    scope.hold = null;
  }
}

function isSameClient(a: RedisAdapter, b: RedisAdapter): boolean {
  if (!('nodes' in a && 'nodes' in b)) return a === b;
  return a.nodes.length === b.nodes.length && a.nodes.every((node) => b.nodes.includes(node));
}

/** Returns how many of the target's keys a lease holds. */
function countCovered({ owned }: LeaseState, { redis, locks }: LockTarget): number {
  if (!isSameClient(owned.redis, redis)) return 0;
  const held = new Set(owned.locks);
  return locks.filter((lock) => held.has(lock)).length;
}

/** Returns the enclosing holds that share a key with the target, innermost first. */
const findOverlappingHolds = (target: LockTarget): Hold[] =>
  activeScopes()
    .flatMap(({ hold }) => hold ?? [])
    .filter(({ state }) => countCovered(state, target) > 0)
    .reverse();

export const isHeldByCaller = (target: LockTarget): boolean =>
  findOverlappingHolds(target).some(({ lease }) => lease.held);

function findEnclosingHold(target: LockTarget): Hold | undefined {
  if (!scopes)
    wrongType('reentrant: true needs AsyncLocalStorage, which this runtime lacks: pass { reentrant: lease }');
  return findOverlappingHolds(target).find(({ state }) => state.checkHeld() || state.loss !== null);
}

function holdOf(lease: object, target: LockTarget): Hold | undefined {
  const state = LockLease.stateOf(lease) ?? wrongType('reentrant is not a lease of this copy of lockproof');
  if (countCovered(state, target) === 0) return undefined;
  const isBorrowed = state.calls === 0;
  return { state, lease: isBorrowed ? new LockLease(state, true) : (lease as LockLease), isBorrowed };
}

/**
 * Returns the hold to re-enter, or null if the lock has to be acquired.
 *
 * @throws LeaseLostError if its lease has ended; TypeError if it covers only some of the keys
 */
export function findHoldToReenter(target: LockTarget, reentrant: true | object): Hold | null {
  const hold = reentrant === true ? findEnclosingHold(target) : holdOf(reentrant, target);
  if (!hold) return null;
  hold.lease.throwIfLost();
  if (countCovered(hold.state, target) === target.locks.length) return hold;
  return wrongType(
    `cannot re-enter "${showKey(target.key)}": the caller already holds "${showKey(hold.lease.key)}", which covers only some of these keys. ` +
      'Lock all of them in the outer call, or only the new ones here',
  );
}
