/** Runs the work of `withLock`. */
import { lossOf, type ReleaseOutcome } from './commands/release.js';
import { LeaseLostError } from './errors.js';
import type { Observe } from './events/publish.js';
import type { LockLease } from './lease.js';
import { runInScope, type Hold } from './reentrancy.js';

/** Work under a lock. */
export type Work<T> = (lease: LockLease) => T | PromiseLike<T>;

/** The work's own error takes precedence over a lost lease. A `LeaseLostError` carries the work's result. */
export async function runWork<T>(hold: Hold, work: Work<T>, observe: Observe): Promise<T> {
  hold.count += 1;
  let result: T;
  try {
    result = await runInScope(hold, () => measureWork(hold, work, observe));
  } catch (error) {
    await leaveHold(hold);
    throw error;
  }
  const { loss } = hold.state;
  // After the deadline Redis may still have the key. It is released, but the caller does not wait for that.
  const releasing = leaveHold(hold);
  if (loss) throw loss.withResult(result);
  const reason = releasing && lossOf(await releasing);
  if (reason === null) return result;
  throw new LeaseLostError(hold.lease.key, reason).withResult(result);
}

function leaveHold(hold: Hold): Promise<ReleaseOutcome> | null {
  hold.count -= 1;
  return hold.count === 0 ? hold.lease.release() : null;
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
