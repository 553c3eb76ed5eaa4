/** Does A leave a lock alone that may be over? */
import type { KeyUse } from '../explore/key-context.js';
import type { Trace } from '../explore/trace.js';
import type { Value } from '../interpreter/values.js';
import type { KeyState } from '../models/redis/server.js';
import { isFunction, isWithin, type Node } from '../syntax.js';

/**
 * `if (Date.now() < end) await redis.del(key)`, where `end` comes some time before the lock runs out. Without that time, the lock can
 * run out before the DEL arrives.
 */
export function isGuardedByDeadline(
  { command: { site } }: KeyUse,
  { ttl }: KeyState,
  { run }: Trace,
): boolean {
  if (!ttl) return false;
  const lasts: Later =
    ttl.value.kind === 'constant'
      ? { amount: Number(ttl.value.value), length: null }
      : { amount: 0, length: ttl.value.id };
  return run.branches.some(({ condition, site: asked }) => {
    const [now, end] = condition.kind === 'unknown' ? condition.from : [];
    const [from, to] = [now && sinceClock(now), end && sinceClock(end)];
    if (!from || !to || from.amount !== 0 || from.length) return false;
    if (to.length !== lasts.length || to.amount >= lasts.amount) return false;
    let around: Node | null | undefined = asked;
    while (around && around.type !== 'IfStatement' && !isFunction(around)) around = around.parent;
    return around?.type === 'IfStatement' && isWithin(around.consequent, site);
  });
}

/** What was added to a look at the clock: an amount, and a length of time that only the caller knows. */
interface Later {
  readonly amount: number;
  readonly length: string | null;
}

function sinceClock(value: Value): Later | null {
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
