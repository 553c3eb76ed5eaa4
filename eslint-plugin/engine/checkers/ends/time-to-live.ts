/** Reads a lock's constant TTL. */
import { expressionOf } from '../../explore/expressions.ts';
import type { Trace } from '../../explore/trace.ts';
import { msOfTtl } from '../../models/redis/commands.ts';
import type { KeyState } from '../../models/redis/server.ts';
import type { TimeToLive } from '../result/findings.ts';

export function timeToLive({ events }: Trace, { expiry, ttl }: KeyState): TimeToLive | null {
  const ms = msOfTtl(ttl);
  const sent = expiry && events[expiry.eventIndex];
  if (!sent || ttl?.value.kind !== 'constant' || !(ms > 0)) return null;
  const amount = Number(ttl.value.value);
  return { site: expressionOf(ttl.value, sent) ?? sent.site, unit: ttl.unit, amount, ms };
}
