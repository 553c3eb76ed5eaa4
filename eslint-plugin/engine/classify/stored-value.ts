/** What the value of a key says of it. */
import { readsValue } from '../explore/control-dependence.js';
import type { LockContext } from '../explore/key-context.js';
import { wordsOf } from '../explore/names.js';
import type { Trace } from '../explore/trace.js';
import { leavesOf, type Value } from '../interpreter/values.js';
import { isHeartbeatWord } from '../knowledge/vocabulary.js';
import { isSpecificPattern, patternOf } from '../models/redis/keys.js';
import type { KeyState } from '../models/redis/server.js';

/** Is something in it that this request has just thought up, and nobody else has? */
export const containsFreshRandom = (value: Value): boolean =>
  leavesOf(value).some(
    (leaf) =>
      leaf.kind === 'fresh' &&
      leaf.created === 'perRequest' &&
      (leaf.source === 'unique' || leaf.source === 'random'),
  );

/** `active`, `1`, a random text: what is stored says nothing but that somebody is at work. A `false` says more, as in a cache. */
export const storesFlag = ({ value }: KeyState): boolean =>
  leavesOf(value).every((leaf) =>
    leaf.kind === 'constant' ? String(leaf.value) !== 'false' : leaf.kind === 'fresh',
  );

/** `heartbeat:7` holds the time at which somebody was last seen, and is written again and again. */
export const storesHeartbeat = ({ key, value }: KeyState): boolean =>
  isHeartbeatWord(wordsOf({ key })) &&
  leavesOf(value).every((leaf) => leaf.kind === 'fresh' && leaf.source === 'clock');

/** A new UUID that nobody reads can only be there to name an owner. */
export const namesOwner = ({ keyState: { value, pattern }, traces }: LockContext): boolean =>
  isSpecificPattern(pattern) &&
  leavesOf(value).some((leaf) => leaf.kind === 'fresh' && leaf.source === 'unique') &&
  !isRead(pattern, traces);

/** Does anybody ask what such a key holds? */
export const isRead = (pattern: string, traces: readonly Trace[]): boolean =>
  traces.some(({ commands }) =>
    commands.some(
      (command) => readsValue(command) && command.effects.some(({ key }) => patternOf(key) === pattern),
    ),
  );
