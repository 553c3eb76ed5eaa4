/** Reads a lock's constant TTL. */
import { expressionOf } from '../../explore/expressions.js';
import type { Trace } from '../../explore/trace.js';
import { msOfTtl } from '../../models/redis/commands.js';
import type { KeyState } from '../../models/redis/server.js';
import type { TimeToLive } from '../result/findings.js';

export function timeToLive({ events }: Trace, { expiry, ttl }: KeyState): TimeToLive | null {
  const ms = msOfTtl(ttl);
  const sent = expiry && events[expiry.eventIndex];
  if (!sent || ttl?.value.kind !== 'constant' || !(ms > 0)) return null;
  const amount = Number(ttl.value.value);
  return { site: expressionOf(ttl.value, sent) ?? sent.site, unit: ttl.unit, amount, ms };
}
