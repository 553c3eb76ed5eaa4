/** Reads what the options of a command ask of the server, and notices those that the model does not know. */
import { NULL, type Value } from '../../interpreter/values.ts';
import { unitInName } from '../../knowledge/durations.ts';
import { comparisonOf, parseOptions, type Keyword } from '../../knowledge/options.ts';
import { isDurationName } from '../../knowledge/vocabulary.ts';
import { isAbsent, TTL_OF_UNKNOWN_UNIT, wordOf } from './arguments.ts';
import type { Ttl } from './records.ts';

export interface CommandOptions {
  /** NX and XX: only if the key is absent, or present. */
  readonly condition?: 'nx' | 'xx' | undefined;
  /** IFEQ: only if this is stored. */
  readonly expected?: Value | undefined;
  /** IFNE: unless this is stored. */
  readonly excluded?: Value | undefined;
  /** GET: return the old value. */
  readonly get?: boolean;
  /** EX, PX …, KEEPTTL or PERSIST. */
  readonly expiry?: Ttl | undefined;
  /** GT and LT: only if the new TTL is longer, or shorter. */
  readonly length?: Keyword | undefined;
}

export interface ReadOptions extends CommandOptions {
  /** The arguments before the options. */
  readonly operands: readonly Value[];
  /** True for NX together with XX, which every server rejects. */
  readonly isContradictory: boolean;
  /** True if the command may do something else than the other fields say, or be rejected. */
  readonly hasUnknown: boolean;
}

const CONDITIONS: Readonly<Partial<Record<string, 'nx' | 'xx'>>> = { NX: 'nx', XX: 'xx' };

/** @param mayBeWrapper false in a script, whose commands go to the server as they are */
export function readOptions(name: string, args: readonly Value[], mayBeWrapper = true): ReadOptions {
  const ttlAt = args.indexOf(TTL_OF_UNKNOWN_UNIT);
  const hasOwnTtl = ttlAt >= 0 && (name === 'set' || name === 'getex');
  const words = hasOwnTtl ? args.toSpliced(ttlAt, 2) : args;
  const { operands, condition, expiry, length, reply, ...parsed } = parseOptions(name, words, wordOf);
  const unread = parsed.unread.filter((word) => !isAbsent(word));
  // A wrapper's `cache.set(key, value, 30)` has a TTL of unknown unit.
  const takesTtl = mayBeWrapper && (name === 'set' || name === 'getex');
  const loneTtl = takesTtl && words.length === operands.length + 1 ? unread.find(isNumber) : undefined;
  const ownTtl = hasOwnTtl ? (args[ttlAt + 1] ?? NULL) : loneTtl;
  const comparison = comparisonOf(condition?.keyword);
  const digested = comparison?.isDigest ? findDigested(condition?.operand) : undefined;
  // A DELEX with an unknown condition is run as if it compared its last argument, so that the rest of the lock can be checked.
  const compared = digested ?? condition?.operand ?? (name === 'delex' ? unread.at(-1) : undefined);
  const required = CONDITIONS[condition?.keyword ?? ''];
  // Unread code may have made the callback of `set(key, token, 'PX', ms, 'NX', toCallback(resolve))`.
  const isCallback = (word: Value): boolean =>
    takesTtl &&
    !!required &&
    !!expiry &&
    word === args.at(-1) &&
    word.kind === 'unknown' &&
    word.origin === 'result';
  return {
    operands,
    condition: required,
    [comparison?.actsIf === 'different' ? 'excluded' : 'expected']: compared,
    get: !!reply,
    expiry: expiry
      ? { unit: expiry.keyword, value: expiry.operand ?? NULL }
      : ownTtl && { unit: '', value: ownTtl },
    length: length?.keyword,
    isContradictory: !!required && unread.some((word) => CONDITIONS[wordOf(word)]),
    hasUnknown:
      (!!comparison?.isDigest && !digested) ||
      unread.some(
        (word) => word !== loneTtl && !isCallback(word) && !(takesTtl && !expiry && isDuration(word)),
      ),
  };
}

const isNumber = (value: Value): boolean => value.kind === 'constant' && typeof value.value === 'number';

/** Heuristic: the `ttl` or `minutes * 60` of a wrapper's `set(key, value, ttl)`. */
const isDuration = (value: Value): boolean =>
  value.kind === 'unknown' &&
  ((value.origin === 'computed' && !value.guess) || isDurationName(value.name) || !!unitInName(value.name));

/** The `token` of node-redis' `digest(token)`. The client's method of that name asks the server about a key instead. */
function findDigested(digest: Value | undefined): Value | undefined {
  const [value, another] = digest?.kind === 'unknown' && DIGEST.test(digest.id) ? digest.from : [];
  return another ? undefined : value;
}

const DIGEST = /^‹(?:redis|@redis\/client)\.digest\(/;
