/** Runs the work of `withLock`. */
import { lossOf, type ReleaseOutcome } from './commands/release.ts';
import { LeaseLostError } from './errors.ts';
import type { Observe } from './events/publish.ts';
import { LockLease } from './lease.ts';
import { runInScope, type Hold } from './reentrancy.ts';

/** Work under a lock. */
export type Work<T> = (lease: LockLease) => T | PromiseLike<T>;

/**
 * The work's own error takes precedence over a lost lease. A `LeaseLostError` carries the work's result.
 *
 * @param isScoped whether nested calls can find the hold in their async context
 */
export async function runWork<T>(hold: Hold, work: Work<T>, observe: Observe, isScoped: boolean): Promise<T> {
  hold.state[hold.isBorrowed ? 'borrowers' : 'calls'] += 1;
  const run = (): Promise<T> => measureWork(hold, work, observe);
  let result: T;
  try {
    result = await (isScoped ? runInScope(hold, run) : run());
  } catch (error) {
    await leaveHold(hold);
    throw error;
  }
  // A borrower cannot end the lease itself, so any end, such as a `resume`, left its work unprotected.
  const loss = hold.isBorrowed ? hold.state.endReason : hold.state.loss;
  // After the deadline Redis may still have the key. It is released, but the caller does not wait for that.
  const releasing = leaveHold(hold);
  if (loss) throw loss.withResult(result);
  const reason = releasing && lossOf(await releasing);
  if (reason === null) return result;
  throw new LeaseLostError(hold.lease.key, reason).withResult(result);
}

function leaveHold({ state, lease, isBorrowed }: Hold): Promise<ReleaseOutcome> | null {
  if (isBorrowed) {
    state.borrowers -= 1;
    if (state.isStopDeferred) state.stopRenewingAfterWork();
    return state.borrowers === 0 && state.isReleaseDeferred ? new LockLease(state).release() : null;
  }
  state.calls -= 1;
  return state.calls === 0 ? lease.release() : null;
}

async function measureWork<T>({ lease, state }: Hold, work: Work<T>, observe: Observe): Promise<T> {
  const { clock } = state.owned.redis;
  const start = clock.now();
  try {
    return await work(lease);
  } finally {
    observe({ type: 'worked', key: lease.key, workMs: clock.now() - start });
  }
}
