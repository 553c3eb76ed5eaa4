/** Reads a lock's constant TTL. */
import { expressionOf } from '../explore/expressions.js';
import type { Trace } from '../explore/trace.js';
import { MS_PER_UNIT } from '../knowledge/durations.js';
import type { KeyState } from '../models/redis/server.js';
import type { TimeToLive } from './findings.js';

export function timeToLive({ events }: Trace, { expiry, ttl }: KeyState): TimeToLive | null {
  const factor = ttl && MS_PER_UNIT[ttl.unit];
  const sent = expiry && events[expiry.eventIndex];
  if (!sent || !factor || ttl.value.kind !== 'constant') return null;
  const amount = Number(ttl.value.value);
  if (!(amount > 0)) return null;
  return { site: expressionOf(ttl.value, sent) ?? sent.site, unit: ttl.unit, amount, ms: amount * factor };
}
