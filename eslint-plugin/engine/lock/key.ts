/** Decides whether two keys are the same, different or unknown, for the engine, the project and the fixer. */
import { isNamespaced } from '../explore/pairs.ts';
import { matchEitherWay, matchesGlob } from '../glob.ts';
import type { Value } from '../interpreter/values.ts';
import { blankUnknowns, patternOf, sharedPattern, symbolicKeyOf } from '../models/redis/keys.ts';
import type { Command, Effect } from '../models/redis/server.ts';
import { covers, mayOverlap } from './key-patterns.ts';

/** What is known of a key, from a run or from the syntax. */
export interface KeyReading {
  /** Such as `order:*`. */
  readonly pattern: string;
  /** Equal for two expressions that have one value within a request. */
  readonly symbolicKey?: string;
}

const RELATIONS = {
  oneValue: 'same',
  /** `order:*` twice. Each request spells the key from its own inputs. */
  onePattern: 'same',
  /** `order:*` and `cart:*` */
  literalsConflict: 'different',
  /** `keyOf('lock', id)` and `keyOf('cart', id)`, with an unread `keyOf`. */
  otherArguments: 'different',
  noLiteralPart: 'unknown',
  /** `order:*` and `order:7` */
  patternsOverlap: 'unknown',
  /** `order:*` and `order:*:total`, which are one key only if the hole of the first has several segments. */
  furtherSegments: 'unknown',
} as const;

type Reason = keyof typeof RELATIONS;

export const readKey = (key: Value): KeyReading => ({
  pattern: patternOf(key),
  symbolicKey: symbolicKeyOf(key),
});

/** The order of the keys may change the reason, but not the value. */
export function compareKeys(
  own: KeyReading,
  other: KeyReading,
): { value: (typeof RELATIONS)[Reason]; reason: Reason } {
  const reason = isOneValue(own, other) ? 'oneValue' : comparePatterns(own.pattern, other.pattern);
  return { value: RELATIONS[reason], reason };
}

function comparePatterns(own: string, other: string): Reason {
  const [a, b] = [blankUnknowns(own), blankUnknowns(other)];
  if (isOnePattern(own, other)) return 'onePattern';
  if (haveOtherArguments(own, other)) return 'otherArguments';
  if (a === '*' || b === '*') return 'noLiteralPart';
  if (covers(a, b) || matchesGlob(b, a)) return 'patternsOverlap';
  if (matchesGlob(a, b)) return 'furtherSegments';
  return mayOverlap(a, b) || mayOverlap(b, a) ? 'patternsOverlap' : 'literalsConflict';
}

export const isOnePattern = (a: string, b: string): boolean =>
  sharedPattern(a) !== null && sharedPattern(a) === sharedPattern(b);

function haveOtherArguments(...patterns: [string, string]): boolean {
  const [a, b] = patterns.map((pattern) => /^⟨(\w+\([^⟨⟩]*)\)⟩$/.exec(pattern)?.[1]?.split(/[(,]/));
  return !!a && !!b && a[0] === b[0] && haveOtherLiterals(a, b);
}

/** True if two calls of one builder make different keys. Null stands for an argument that is not known. */
export const haveOtherLiterals = (a: readonly (string | null)[], b: readonly (string | null)[]): boolean =>
  a.some((argument, at) => !matchEitherWay(argument ?? '*', b[at] ?? '*'));

/** Within one request, `order:${from}` and `order:${to}` are two locks, so one pattern is not enough there. */
export const isOneValue = (a: KeyReading, b: KeyReading): boolean =>
  a.symbolicKey !== undefined && a.symbolicKey === b.symbolicKey;

/** What the syntax shows of a helper's call, compared with the call that acquires. */
interface CallFacts {
  readonly hasHandle: boolean;
  readonly hasOtherReceiver: boolean;
  /** Two helpers may each compute the key from the same arguments, in steps that cannot be evaluated. */
  readonly hasSameInputs: boolean;
}

/** As `isOneValue`, for keys inside two helpers. An unread key that comes with the acquire's handle is that acquire's. */
export const isOneValueInHelpers = (own: KeyReading, other: KeyReading, call: CallFacts): boolean =>
  (call.hasHandle && other.pattern === '*') ||
  (!call.hasOtherReceiver && (isOneValue(own, other) || call.hasSameInputs));

/** True if `compareKeys` would answer `same`. */
export const isSameKey = (key: Value, lock: KeyReading): boolean =>
  symbolicKeyOf(key) === lock.symbolicKey || isOnePattern(patternOf(key), lock.pattern);

/** True for a wrapper's `${prefix}:${key}`. Its separator is no literal part, so a command with that pattern may be on any key. */
export const isAnyKeyOfWrapper = (key: Value): boolean =>
  isNamespaced(key) && sharedPattern(patternOf(key)) === null;

/** True if a fix has to allow for a use of the other pattern. The holes of a request's own key are ids, which have one segment. */
export function bearsOnFix(own: string, other: string): boolean {
  const { value, reason } = compareKeys({ pattern: own }, { pattern: other });
  return value !== 'different' && reason !== 'furtherSegments';
}

/** Equal for two patterns that are read alike, so keys can be grouped by it. */
export const likenessOf = (pattern: string): string => sharedPattern(pattern) ?? pattern;

/** True if the keys are the same, or are unknown in the same way, as those of `acquire(key)` and `release(key)` are. */
export const areReadAlike = (a: KeyReading, b: KeyReading): boolean =>
  a.pattern === b.pattern || likenessOf(a.pattern) === likenessOf(b.pattern);

/** True if the other key may be this one where values cannot be compared, as between two loops or two requests. */
export const isAlikeOrUnread = (own: KeyReading, other: KeyReading): boolean =>
  other.pattern === '*' || areReadAlike(own, other);

/** A command's deletes of the lock's key that have removed nothing, as when they spell it from other inputs. */
export const listMissedDeletes = ({ effects }: Command, lock: KeyReading): Effect[] =>
  effects.filter(({ attempted, key }) => attempted === 'delete' && isSameKey(key, lock));
