/** Reads the output of `lockproof watch --json`. */
import { isAmount, isObject } from './read-event.ts';
import type { Records } from './record.ts';

/** Returns false if the value has another shape. */
export function readWatched(value: unknown, records: Records): boolean {
  if (!isObject(value) || !Array.isArray(value.locks)) return false;
  const locks = value.locks.filter(isObject).filter(({ holds }) => isObject(holds));
  for (const { kind, ttlMs, holds, lost, renewals } of locks) {
    const record = records.get(typeof kind === 'string' ? kind : '');
    if (isAmount(lost)) record.losses.expired += lost;
    if (isAmount(renewals)) record.renewals += renewals;
    for (const [ms, count] of Object.entries(holds as object)) {
      if (isAmount(Number(ms)) && isAmount(count))
        record.addHolds(Number(ms), isAmount(ttlMs) ? ttlMs : null, count);
    }
  }
  // The output's own `durationMs` must not be mistaken for a hold.
  return locks.length > 0 || 'findings' in value;
}
