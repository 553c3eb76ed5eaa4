/** Tracks which locks the current async call chain holds through `withLock`. */
import type { AsyncLocalStorage } from 'node:async_hooks';
import { wrongType } from './arguments.js';
import type { RedisAdapter } from './clients/adapter.js';
import type { LockTarget } from './keys.js';
import type { LeaseState } from './lease-state.js';
import type { LockLease } from './lease.js';
import { builtin } from './node.js';

/** A lease, shared by the `withLock` that acquired it and by those that re-entered it. */
export interface Hold {
  readonly lease: LockLease;
  readonly state: LeaseState;
  /** The number of calls whose work is running. The last one releases the lock. */
  count: number;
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
  const scope: Scope = { hold };
  try {
    return await (scopes ? scopes.run([...activeScopes(), scope], work) : work());
  } finally {
    scope.hold = null;
  }
}

function isSameClient(a: RedisAdapter, b: RedisAdapter): boolean {
  if (!('nodes' in a && 'nodes' in b)) return a === b;
  return a.nodes.length === b.nodes.length && a.nodes.every((node) => b.nodes.includes(node));
}

/** Returns the enclosing holds that share a key with the target, innermost first. */
const findOverlappingHolds = ({ redis, locks }: LockTarget): Hold[] =>
  activeScopes()
    .flatMap(({ hold }) => hold ?? [])
    .filter(
      ({ state: { owned } }) =>
        isSameClient(owned.redis, redis) && locks.some((lock) => owned.locks.includes(lock)),
    )
    .reverse();

export const isHeldByCaller = (target: LockTarget): boolean =>
  findOverlappingHolds(target).some(({ lease }) => lease.held);

/**
 * Returns the enclosing hold to re-enter, or null if the lock has to be acquired.
 *
 * @throws LeaseLostError if the enclosing lease was lost; TypeError if it covers only some of the keys
 */
export function findHoldToReenter(target: LockTarget): Hold | null {
  if (!scopes)
    return wrongType(
      'reentrant: true needs AsyncLocalStorage, which this runtime lacks: pass the lease down instead',
    );
  const hold = findOverlappingHolds(target).find(({ state }) => state.checkHeld() || state.loss !== null);
  if (!hold) return null;
  hold.lease.throwIfLost();
  if (target.locks.every((lock) => hold.state.owned.locks.includes(lock))) return hold;
  return wrongType(
    `cannot re-enter "${target.key}": the caller already holds "${hold.lease.key}", which covers only some of these keys. ` +
      'Lock all of them in the outer call, or only the new ones here',
  );
}
