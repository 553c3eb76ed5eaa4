/** Recognises a release that is skipped when the lease may have expired. */
import type { Trace } from '../../explore/trace.ts';
import type { Value } from '../../interpreter/values.ts';
import type { KeyUse } from '../../lock/uses.ts';
import type { KeyState } from '../../models/redis/server.ts';
import { ancestorsInFunction, contains } from '../../syntax.ts';

/**
 * True for `if (Date.now() < end) await redis.del(key)`, where `end` leaves a margin before the TTL. Without a margin, the
 * lock can expire before the DEL arrives.
 */
export function isGuardedByDeadline({ command }: KeyUse, { ttl }: KeyState, { run }: Trace): boolean {
  if (!ttl) return false;
  const lease: ClockOffset =
    ttl.value.kind === 'constant'
      ? { amount: Number(ttl.value.value), length: null }
      : { amount: 0, length: ttl.value.id };
  return run.branches.some(({ condition, site: test }) => {
    const [now, end] = condition.kind === 'unknown' ? condition.from : [];
    const [from, to] = [now && sinceClock(now), end && sinceClock(end)];
    if (!from || !to || from.amount !== 0 || from.length) return false;
    if (to.length !== lease.length || to.amount >= lease.amount) return false;
    const guard = test && [test, ...ancestorsInFunction(test)].find((node) => node.type === 'IfStatement');
    return !!guard && contains(guard.consequent, command.site);
  });
}

/** An offset from a clock reading: a constant plus a symbolic duration. */
interface ClockOffset {
  readonly amount: number;
  readonly length: string | null;
}

function sinceClock(value: Value): ClockOffset | null {
  if (value.kind === 'fresh') return value.source === 'clock' ? { amount: 0, length: null } : null;
  if (value.kind !== 'unknown' || value.origin !== 'computed') return null;
  const [time, change] = value.from;
  const before = time ? sinceClock(time) : null;
  if (!time || !before || !change) return null;
  const isLess = value.id.includes(`${time.id}-`);
  if (change.kind === 'constant')
    return { ...before, amount: before.amount + Number(change.value) * (isLess ? -1 : 1) };
  return isLess || before.length ? null : { ...before, length: change.id };
}
