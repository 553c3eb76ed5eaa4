/** Reads a lock's constant TTL, and reports one that seems to be in the wrong unit. */
import { expressionOf } from '../explore/expressions.js';
import type { LockContext } from '../explore/key-context.js';
import type { Trace } from '../explore/trace.js';
import type { KeyState } from '../models/redis/server.js';
import type { TimeToLive } from './findings.js';

const MS: Readonly<Record<string, number>> = { EX: 1000, PX: 1 };

export function timeToLive({ events }: Trace, { expiry, ttl }: KeyState): TimeToLive | null {
  const factor = ttl && MS[ttl.unit];
  const sent = expiry && events[expiry.eventIndex];
  if (!sent || !factor || ttl.value.kind !== 'constant') return null;
  const amount = Number(ttl.value.value);
  if (!(amount > 0)) return null;
  return { site: expressionOf(ttl.value, sent) ?? sent.site, unit: ttl.unit, amount, ms: amount * factor };
}

/** The range of plausible TTLs. */
const SHORTEST_MS = 100;
const LONGEST_S = 10_000;

/** `PX 30` expires at once, and `EX 30000` lasts for hours. */
export function checkTtlUnit({ baselineTrace, keyState, report }: LockContext): void {
  const ttl = timeToLive(baselineTrace, keyState);
  if (!ttl) return;
  const { site, unit, amount } = ttl;
  const isWrongUnit = unit === 'PX' ? amount < SHORTEST_MS : amount >= LONGEST_S && amount % 1000 === 0;
  if (isWrongUnit) report({ defect: 'wrongUnit', site, related: keyState.expiry });
}
