/** Evidence from the value that a key stores. */
import { readsValue } from '../explore/control-dependence.js';
import { wordsOf } from '../explore/names.js';
import type { Trace } from '../explore/trace.js';
import { derivesFrom, hasFresh, leavesOf, type Value } from '../interpreter/values.js';
import { isHeartbeatWord, isOwnerName } from '../knowledge/vocabulary.js';
import { isSpecificPattern, patternOf } from '../models/redis/keys.js';
import type { KeyState } from '../models/redis/server.js';
import type { Facts } from './facts.js';
import { tracesWithKey } from './trace-index.js';

/** True if the value contains a random part that this request generated. */
export const containsFreshRandom = (value: Value): boolean =>
  leavesOf(value).some(
    (leaf) =>
      leaf.kind === 'fresh' &&
      leaf.created === 'perRequest' &&
      (leaf.source === 'unique' || leaf.source === 'random'),
  );

/** True for the JSON text of an object. */
export const isRecord = (value: Value): boolean =>
  value.kind === 'unknown' && value.name === 'JSON.stringify' && value.from[0]?.kind === 'object';

/** True if a run returns a value, stores it or passes it on, so that a later request may know it. */
export const leavesRequest = (value: Value, { events }: Trace): boolean =>
  events.some(
    ({ kind, values }) =>
      kind !== 'command' && kind !== 'log' && values.some((given) => derivesFrom(given, value)),
  );

/** A constant or generated value carries no data. `false` is the exception: it is a cached answer. */
export const storesFlag = ({ value }: KeyState): boolean =>
  leavesOf(value).every((leaf) =>
    leaf.kind === 'constant' ? String(leaf.value) !== 'false' : leaf.kind === 'fresh',
  );

/** A last-seen timestamp under a key such as `heartbeat:7`. */
export const storesHeartbeat = ({ key, value }: KeyState): boolean =>
  isHeartbeatWord(wordsOf({ key })) &&
  leavesOf(value).every((leaf) => leaf.kind === 'fresh' && leaf.source === 'clock');

/** A fresh UUID that is never read can only be meant as an owner token. */
export const storesUnreadToken = ({ keyState: { value, pattern }, traces }: Facts): boolean =>
  isSpecificPattern(pattern) &&
  leavesOf(value).some((leaf) => leaf.kind === 'fresh' && leaf.source === 'unique') &&
  !isRead(pattern, traces);

/** True if some path reads the value of a key with this pattern. */
export const isRead = (pattern: string, traces: readonly Trace[]): boolean =>
  tracesWithKey(traces, pattern).some(({ commands }) =>
    commands.some(
      (command) => readsValue(command) && command.effects.some(({ key }) => patternOf(key) === pattern),
    ),
  );

export const storesOwner = ({ value }: KeyState): boolean =>
  hasFresh(value) || isOwnerName(wordsOf({ key: value }));
