/** What a lock's value is made of, and whether that can be equal for two requests. */
import { initialValue } from '../explore/commands.ts';
import {
  hasFresh,
  hasUnknownSpread,
  isApproximate,
  isClock,
  leavesOf,
  somePart,
  type FreshSource,
  type Unknown,
  type Value,
} from '../interpreter/values.ts';
import { isHttpRequestName, isRequestContextName } from '../knowledge/concurrency.ts';
import type { Defect } from '../knowledge/defects.ts';
import { keepsPrecision } from '../knowledge/generators.ts';
import { isBusinessName, isDurationName, isOwnerName } from '../knowledge/vocabulary.ts';
import { containsFreshRandom, inputsOf, listVariableParts } from './stored-value.ts';
import { dependsOnInput } from '../models/redis/keys.ts';
import type { KeyState } from '../models/redis/server.ts';

/** Where the parts of a token come from. */
export type TokenSources = ReadonlySet<FreshSource | 'shared' | 'external' | 'id' | 'same'>;

/** Generated once per process, these distinguish processes but not requests. */
const RANDOM_SOURCES: ReadonlySet<FreshSource> = new Set<FreshSource>(['unique', 'random']);

export function tokenSourcesOf({ key, token }: KeyState): TokenSources {
  const isPerRequest = dependsOnInput(key);
  return new Set(
    leavesOf(token).map((leaf) => {
      if (leaf.kind === 'fresh' && leaf.guess?.kind === 'fallback') return 'external';
      if (leaf.kind === 'fresh')
        return isPerRequest && leaf.created === 'once' && RANDOM_SOURCES.has(leaf.source)
          ? 'shared'
          : leaf.source;
      // INCR returns each number once.
      if (leaf.kind === 'reply') return 'external';
      if (leaf.kind !== 'unknown') return 'same';
      if (isPartOfHostName(leaf)) return 'host';
      // A host name suffices for a single key that only processes compete for.
      if (isProcessProperty(leaf)) return isPerRequest ? 'same' : 'external';
      if (leaf.origin === 'state' && isCounted(token)) return 'counter';
      if (leaf !== token && isDurationName(leaf.name)) return 'same';
      // Competitors for a key share all of its parts.
      if (leavesOf(key).some(({ id }) => id === leaf.id) && !isOwnerName(leaf.name)) return 'id';
      if (isOwnerName(leaf.name) || leaf.origin === 'result' || leaf.origin === 'state') return 'external';
      if (isUnread(leaf) || isRequestId(leaf)) return 'external';
      // A property of an argument is the request's data, unless it is named as a token.
      const isOpaque = leaf.origin === 'parameter' || makerOfUnknown(leaf) !== 'caller';
      return leaf === token && isOpaque && !isBusinessName(leaf.name) ? 'external' : 'id';
    }),
  );
}

/** `os.hostname().split('.')[0]` */
const isPartOfHostName = (value: Unknown): boolean =>
  isElement(value) &&
  value.from.flatMap(leavesOf).some((part) => part.kind === 'fresh' && part.source === 'host');

/** A value from a module or function that was not run may be anything. */
const isUnread = ({ origin, guess, name }: Unknown): boolean =>
  guess?.kind === 'name' || (origin === 'import' && !isBusinessName(name));

/** A framework or a middleware sets `req.id`. The request's data is further down, as in `req.params.id`. */
const isRequestId = ({ name, from: [owner] }: Unknown): boolean =>
  name === 'id' && owner?.kind === 'unknown' && isHttpRequestName(owner.name);

export const isProcessProperty = (value: Value): boolean =>
  value.kind === 'unknown' && value.path[0] === 'process';

/** An in-process counter such as `next + 1`, which repeats across processes. */
const isCounted = (token: Value): boolean =>
  token.kind === 'template'
    ? token.parts.some(isCounted)
    : token.kind === 'unknown' &&
      token.origin === 'computed' &&
      token.from.some((part) => part.kind === 'constant' && typeof part.value === 'number');

const WEAK_SOURCES = ['clock', 'random', 'pid', 'host', 'counter'] as const;
const CHANGING = ['clock', 'counter', 'random'] as const;

/** The host and the pid tell processes apart, the counter their requests, and the time a restart with the same pid. */
const SEQUENCE_OF_PROCESS = ['host', 'pid', 'counter', 'clock'] as const;

/** True if two concurrent requests would store different values. */
export function isUnique(sources: TokenSources): boolean {
  if (sources.has('unique') || sources.has('external')) return true;
  if (SEQUENCE_OF_PROCESS.every((source) => sources.has(source))) return true;
  if (sources.has('shared') && CHANGING.some((source) => sources.has(source))) return true;
  return sources.has('random') && WEAK_SOURCES.some((source) => source !== 'random' && sources.has(source));
}

/** `Math.random()` is predictable, but practically never collides, so only `strict` reports it. */
export const isTokenAdvice = (defect: Defect, keyState: KeyState): boolean =>
  defect === 'weakToken' && tokenSourcesOf(keyState).has('random');

const passesPlainObject = ({ value, acquire }: KeyState): boolean =>
  acquire.written[1] === value &&
  value.kind === 'object' &&
  value.proto === null &&
  !value.properties.has('toString');

/** ioredis stores every plain object as `[object Object]`, and no client waits for a promise. */
function isStoredAsObjectTag(keyState: KeyState): boolean {
  const { value, acquire } = keyState;
  if (passesPlainObject(keyState)) return acquire.client === 'ioredis';
  // The promise of a command may be the result of a `get` that only looks like one, so it needs a generated part.
  return acquire.written[1] === value && value.kind === 'promise' && !acquire.library && hasFresh(value);
}

/** The defect that the value shows by itself. A value of unknown origin has none. */
export function valueDefectOf(keyState: KeyState): Defect | null {
  if (isStoredAsObjectTag(keyState)) return 'fixedValue';
  const sources = tokenSourcesOf(keyState);
  if (isUnique(sources) || hasUnknownSpread(keyState.token)) return null;
  if (sources.has('shared')) return 'sharedToken';
  const made = [...sources].filter((source) => source !== 'same' && source !== 'id');
  if (made.length > 0) return 'weakToken';
  const parts = listVariableParts(keyState.token);
  if (parts.length === 0) return 'fixedValue';
  // A part that was not followed is an id only if it comes from the request's input, or is named as one.
  const isId = (part: Value): boolean =>
    dependsOnInput(part) || (part.kind === 'unknown' && isBusinessName(part.name));
  const maker = makerOf(keyState);
  return (maker !== 'unknown' && maker !== 'request') || parts.some(isId) ? 'businessValue' : null;
}

/**
 * Who makes a value differ from a competitor's:
 * - `request`: the request generates a part of it
 * - `caller`: it is an argument
 * - `process`: it is state, configuration or a value that was generated once
 * - `key`: it is derived from the lock key
 * - `unknown`: it comes from code that was not read
 */
export type TokenMaker = 'request' | 'caller' | 'process' | 'key' | 'unknown';

export function makerOf(keyState: KeyState): TokenMaker {
  if (isCutFromParts(initialValue(keyState))) return 'unknown';
  // Only some clients encode an object.
  if (passesPlainObject(keyState) && keyState.acquire.client === null) return 'unknown';
  const makers = leavesOf(initialValue(keyState)).map((leaf): TokenMaker | 'clock' => {
    if (leaf.kind === 'reply') return 'request';
    if (leaf.kind === 'unknown') {
      if (isMadeFrom(keyState.key, leaf)) return 'key';
      // An argument of a constructor is a field that derives from nothing.
      return leaf.origin === 'field' && leaf.from.length === 0 ? 'caller' : makerOfUnknown(leaf);
    }
    if (leaf.kind !== 'fresh') return 'key';
    if (leaf.guess?.kind === 'fallback') return 'caller';
    if (leaf.created === 'once' || leaf.source === 'host') return 'process';
    if (isApproximate(leaf)) return 'unknown';
    if (RANDOM_SOURCES.has(leaf.source)) return 'request';
    return leaf.source !== 'clock' || hasExactTime(initialValue(keyState)) ? 'clock' : 'unknown';
  });
  if (hasUnknownSpread(initialValue(keyState))) makers.push('unknown');
  // A clock separates the requests of one process, if another part identifies the process.
  if (makers.includes('clock') && makers.includes('process')) return 'request';
  return (
    (['request', 'caller', 'unknown', 'process'] as const).find((maker) => makers.includes(maker)) ?? 'key'
  );
}

/** An unread method, as in `this.keyOf()`, is given all fields of its object. That makes none of them a part of its result. */
const isMadeFrom = (key: Value, source: Value): boolean =>
  somePart(
    key,
    ({ id }) => id === source.id,
    (part) => {
      if (part.kind === 'object') return part.proto ? null : part.properties.values();
      return inputsOf(part);
    },
    8,
  );

/** True if a reading of the clock reaches the value to the second or finer. The day is the same for a late holder and the next one. */
const hasExactTime = (value: Value): boolean =>
  somePart(value, isClock, (part) => {
    if (part.kind === 'object') return part.properties.values();
    if (part.kind !== 'unknown') return part.kind === 'template' ? part.parts : null;
    const [, divisor] = part.from;
    const isToSeconds = part.name === '/' && divisor?.kind === 'constant' && Number(divisor.value) <= 1000;
    return isToSeconds || keepsPrecision(part.name) ? part.from : null;
  });

/** True for `${host}-${uuid}`.slice(0, 12), which may lose its generated part. */
export const isCutFromParts = (value: Value): boolean =>
  somePart(
    value,
    (part) =>
      part.kind === 'unknown' && /^(?:slice|split|substr(?:ing)?)$/.test(part.name) && isJoined(part.from[0]),
    (part) => (part.kind === 'unknown' && (part.origin === 'computed' || isElement(part)) ? part.from : null),
  );

const isJoined = (value: Value | undefined): boolean =>
  value?.kind === 'template' ? value.parts.length > 1 : value?.kind === 'unknown' && value.name === '+';

function makerOfUnknown(value: Value): TokenMaker {
  if (value.kind === 'fresh') return isApproximate(value) ? 'unknown' : 'request';
  if (value.kind !== 'unknown') return 'process';
  const [parent] = value.from;
  switch (value.origin) {
    case 'parameter':
      return 'caller';
    case 'member': {
      // One character of a UUID may be its version, which never changes.
      if (parent?.kind === 'fresh' && isElement(value)) return 'unknown';
      const maker = parent ? makerOfUnknown(parent) : 'unknown';
      const mayBeGetter = parent?.kind === 'unknown' && isRequestContextName(parent.name);
      return maker === 'process' && mayBeGetter ? 'unknown' : maker;
    }
    case 'result':
      // `sha256(randomUUID())`
      return value.from.flatMap(leavesOf).some(isRandomPerRequest) ? 'request' : 'unknown';
    case 'global':
      return isProcessProperty(value) ? 'process' : 'unknown';
    case 'computed':
      return 'unknown';
    default:
      return 'process';
  }
}

const isElement = ({ origin, name }: Unknown): boolean => origin === 'member' && /^\d+$/.test(name);

/** Also true for an element of random bytes, as in `alphabet[bytes[i] & mask]`. */
const isRandomPerRequest = (value: Value): boolean =>
  value.kind === 'unknown'
    ? isElement(value) && value.from.some(isRandomPerRequest)
    : value.kind === 'fresh' && !isApproximate(value) && containsFreshRandom(value);

export interface Token {
  /** It has a globally unique part. */
  readonly isUnique: boolean;
  /** Two concurrent requests store different values, assuming that callers pass unique ones. */
  readonly isOwn: boolean;
  /** It consists of constants and parts of the key, so all competitors for the key store the same. */
  readonly followsFromKey: boolean;
  /** Its varying part that is not unique. */
  readonly weak: Exclude<FreshSource, 'unique'> | null;
}

/** Describes the stored value, for messages and fixes. */
export function tokenOf(keyState: KeyState): Token {
  const sources = tokenSourcesOf(keyState);
  const weak = WEAK_SOURCES.find((source) => sources.has(source));
  const inKey = new Set(leavesOf(keyState.key).map(({ id }) => id));
  const followsFromKey = listVariableParts(keyState.token).every(({ id }) => inKey.has(id));
  return { isUnique: sources.has('unique'), isOwn: isUnique(sources), followsFromKey, weak: weak ?? null };
}
