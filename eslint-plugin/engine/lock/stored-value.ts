/** Queries on the value that a key stores. */
import { readsValue } from '../explore/control-dependence.ts';
import { wordsOf } from '../explore/names.ts';
import type { Trace } from '../explore/trace.ts';
import {
  derivesFrom,
  hasFresh,
  isCallResult,
  isClock,
  leavesOf,
  somePart,
  type Fresh,
  type Value,
} from '../interpreter/values.ts';
import { isHeartbeatWord, isOwnerName } from '../knowledge/vocabulary.ts';
import { isSpecificPattern, patternOf } from '../models/redis/keys.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import type { KeyOnPath } from './key-on-path.ts';
import { tracesWithKey } from './trace-index.ts';

/** The random parts of a value that this request has generated. */
export const listRandomParts = (value: Value): Fresh[] =>
  leavesOf(value)
    .filter((leaf) => leaf.kind === 'fresh')
    .filter(
      ({ created, source }) => created === 'perRequest' && (source === 'unique' || source === 'random'),
    );

export const containsFreshRandom = (value: Value): boolean => listRandomParts(value).length > 0;

export const listVariableParts = (value: Value): Value[] =>
  leavesOf(value).filter(({ kind }) => kind !== 'constant');

/** Equal for two values that are made of the same inputs, whatever their literal parts are. */
export const idOfVariables = (value: Value): string => String(listVariableParts(value).map(({ id }) => id));

export const inputsOf = (value: Value): readonly Value[] | null =>
  value.kind === 'template' ? value.parts : value.kind === 'unknown' ? value.from : null;

/** Tests a value and all that it is spelt from. It follows templates, operators and properties, but not calls. */
export const isSpeltFrom = (value: Value, test: (part: Value) => boolean): boolean =>
  somePart(value, test, (part) => (isCallResult(part) ? null : inputsOf(part)));

/** True for the JSON text of an object. */
export const isRecord = (value: Value): boolean =>
  value.kind === 'unknown' && value.name === 'JSON.stringify' && value.from[0]?.kind === 'object';

/** True if a run returns a value, stores it or passes it on, so that a later request may know it. */
export const leavesRequest = (value: Value, { events }: Trace): boolean =>
  events.some(
    ({ kind, values }) =>
      kind !== 'command' && kind !== 'log' && values.some((given) => derivesFrom(given, value)),
  );

/** True if one of the parts reaches other code by any event but a log and the lock's own commands. */
export const isGivenAway = (parts: readonly Value[], { events }: Trace, own: readonly Command[]): boolean =>
  events
    .filter(({ kind }, index) => kind !== 'log' && own.every(({ eventIndex }) => eventIndex !== index))
    .some(({ values }) =>
      parts.some((part) => values.flatMap(leavesOf).some((leaf) => derivesFrom(leaf, part))),
    );

/** A constant or generated value carries no data. `false` is the exception: it is a cached answer. */
export const storesFlag = ({ value }: KeyState): boolean =>
  leavesOf(value).every((leaf) =>
    leaf.kind === 'constant' ? String(leaf.value) !== 'false' : leaf.kind === 'fresh',
  );

/** A last-seen timestamp under a key such as `heartbeat:7`. */
export const storesHeartbeat = ({ key, value }: KeyState): boolean =>
  isHeartbeatWord(wordsOf({ key })) && leavesOf(value).every(isClock);

/** A fresh UUID that is never read can only be meant as an owner token. */
export const storesUnreadToken = ({ keyState: { value, pattern }, traces }: KeyOnPath): boolean =>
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

/** The request's arguments, the environment, the clock and constants. */
export function isMadeOfInputs(value: Value): boolean {
  if (value.kind === 'constant') return true;
  if (value.kind === 'fresh') return value.source === 'clock';
  if (value.kind !== 'unknown') return false;
  if (value.origin === 'parameter' || value.path[0] === 'process') return true;
  const isDerived = value.origin === 'member' || value.origin === 'computed';
  return isDerived && value.from.length > 0 && value.from.every(isMadeOfInputs);
}
