/** Reads a lock event, as the runtime publishes it or as an application logs it. */
import type { LossCause } from '../../errors.ts';
import { toKeyPattern } from '../redis/key-pattern.ts';
import type { LockRecord, Records } from './record.ts';

type Fields = Readonly<Record<string, unknown>>;

const HOLD_FIELDS = ['holdMs', 'hold_ms', 'heldMs', 'held_ms', 'durationMs', 'duration_ms'];
const KEY_FIELDS = ['key', 'lock', 'name', 'resource'];

export const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;
export const isAmount = (value: unknown): value is number =>
  typeof value === 'number' && value >= 0 && value < Infinity;

const findAmount = (fields: Fields, names: readonly string[]): number | null =>
  names.map((name) => fields[name]).find(isAmount) ?? null;
const isEvent = (value: unknown): value is Fields =>
  isObject(value) && findAmount(value, [...HOLD_FIELDS, 'roundTripMs']) !== null;

/** Returns false unless the value is an event, a log entry with an event in one of its fields, or a list of those. */
export function readEvent(value: unknown, records: Records): boolean {
  if (Array.isArray(value)) return value.map((item) => readEvent(item, records)).includes(true);
  const event = isObject(value) && [value, ...Object.values(value)].find(isEvent);
  if (!event) return false;
  const key = KEY_FIELDS.map((name) => event[name]).find((field) => typeof field === 'string') ?? '';
  addEvent(event, records.get(toKeyPattern(key)));
  return true;
}

function addEvent(event: Fields, record: LockRecord): void {
  const holdMs = findAmount(event, HOLD_FIELDS);
  const ttlMs = findAmount(event, ['ttlMs', 'ttl_ms']);
  if (event.type === 'lost') {
    const cause = event.reason as LossCause;
    if (Object.hasOwn(record.losses, cause)) record.losses[cause] += 1;
    // Other losses are followed by a release event, which has the full hold time.
    if (event.at !== 'renewal') return;
  }
  if (event.type === 'renewed') record.renewals += 1;
  if (isAmount(event.roundTripMs) && event.outcome !== 'unconfirmed')
    record.roundTrips.add(event.roundTripMs);
  if (holdMs === null) record.ttlMs = Math.max(record.ttlMs, ttlMs ?? 0);
  else record.addHolds(holdMs, ttlMs);
}
