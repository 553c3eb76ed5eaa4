/** Name heuristics: what the key and the functions on its call stacks are called. */
import { callerNames, entryNames, isCalledLockKey, selectOwnNames, wordsOf } from '../explore/names.ts';
import { localSite } from '../explore/sites.ts';
import { readBeforeAcquire } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { leavesOf, type Value } from '../interpreter/values.ts';
import { canonicalName } from '../knowledge/command-aliases.ts';
import {
  hasLockWord,
  isAcquireName,
  isBusyWord,
  isFailureName,
  isGenericName,
  isLockedState,
  isLockFunctionName,
  isLockKeyName,
  isLockKeyPart,
  isMarkerWord,
  isReleaseName,
  isRenewName,
  isStartAndEnd,
  namesLockKey,
} from '../knowledge/vocabulary.ts';
import type { KeyOnPath } from '../lock/key-on-path.ts';
import type { KeyUse } from '../lock/uses.ts';
import { sharedPattern } from '../models/redis/keys.ts';
import type { KeyState } from '../models/redis/server.ts';
import {
  ancestorsOf,
  consumerOf,
  functionName,
  inferredName,
  isFunction,
  lastName,
  type FunctionNode,
  type Node,
} from '../syntax.ts';

export interface NameFacts {
  /** A lock word occurs in the key, the value or a function. */
  readonly lock: boolean;
  /** The key's literal text has a lock word and no marker word. */
  readonly lockKey: boolean;
  /** A marker word occurs in the key, the value or a function. */
  readonly marker: boolean;
  readonly markerKey: boolean;
  readonly busyKey: boolean;
  /** A function such as `acquire` sets the key. */
  readonly acquire: boolean;
  /** A function such as `release` or `renew` deletes or renews it. */
  readonly release: boolean;
  /** A function such as `onFailure` deletes it. */
  readonly failure: boolean;
  readonly startAndEnd: boolean;
}

export function collectNames(
  { baselineTrace, keyState }: KeyOnPath,
  mutations: readonly KeyUse[],
): NameFacts {
  const { acquire, key, value, pattern } = keyState;
  const acquirers = selectOwnNames(callerNames(acquire), keyState, baselineTrace);
  const releasers = mutations.map(releaserName);
  const functions = selectOwnNames(
    [...entryNames(baselineTrace), ...acquirers, ...mutations.flatMap(({ command }) => callerNames(command))],
    keyState,
    baselineTrace,
  );
  return {
    lock:
      hasLockWord([...functions, wordsOf({ key: value })].join(' ')) ||
      hasLockPart(key) ||
      (pattern.match(/⟨[^⟨⟩]*/g) ?? []).some(namesLockKey) ||
      isCalledLockKey(acquire) ||
      isKeptAsLockKey(key, baselineTrace),
    lockKey: hasLockKey(keyState),
    marker: [...functions, wordsOf(keyState), pattern].some(isMarkerWord),
    markerKey: isMarkerWord(pattern),
    busyKey: isBusyWord(pattern),
    acquire: acquirers.some(isAcquireName),
    release: releasers.some((name) => isReleaseName(name) || isRenewName(name)),
    failure: releasers.some(isFailureName),
    startAndEnd: releasers.some((name) => isStartAndEnd(acquirers.at(-1) ?? '', name)),
  };
}

/** The innermost caller that is not a pass-through: `releaseLock` may call `delKey`. */
export function releaserName({ command }: KeyUse): string {
  const names = callerNames(command);
  return names.find((name) => !isGenericName(name)) ?? names[0] ?? '';
}

/** True for `request.lockKey = key`, by which a hook leaves the release to a later one. */
const isKeptAsLockKey = (key: Value, { events }: Trace): boolean =>
  events.some(
    ({ kind, name, values: [value] }) =>
      kind === 'write' && value?.id === key.id && isLockKeyName(name) && isLockKeyPart(name),
  );

export const hasLockPart = (key: Value): boolean =>
  leavesOf(key).some((leaf) =>
    leaf.kind === 'constant'
      ? namesLockKey(String(leaf.value))
      : leaf.kind === 'unknown' && isLockKeyPart(leaf.name),
  );

const hasLockKey = ({ pattern }: KeyState): boolean =>
  namesLockKey(sharedPattern(pattern)) && !isMarkerWord(pattern);

/** True if a function such as `lock(key)` is on the acquire's call stack. */
export function hasLockingCaller({
  keyState,
  baselineTrace,
}: Pick<KeyOnPath, 'keyState' | 'baselineTrace'>): boolean {
  // An INCR further down the stack is usually a statistic about the lock.
  if (keyState.acquire.name === 'incr') return isSetByLockFunction(keyState);
  return selectOwnNames(callerNames(keyState.acquire), keyState, baselineTrace).some(
    (name) => isLockKeyName(name) && isAcquireName(name),
  );
}

/** True if a function such as `lockSeats()` sets the key, directly or through a `set` wrapper. */
export const isSetByLockFunction = ({ acquire }: KeyState): boolean =>
  isLockFunctionName(callerNames(acquire).find((name) => !/^set/i.test(name)));

/** True inside a project's own `setIfAbsent(key, value, ttl)`. */
export const isSetNxWrapper = ({ acquire }: KeyState): boolean =>
  canonicalName(callerNames(acquire).at(-1) ?? '') === 'setnx';

/** True for `const locked = await redis.get(key)` before the SET. */
export function isReadAsLock({ baselineTrace, keyState }: KeyOnPath): boolean {
  const read = readBeforeAcquire(baselineTrace, keyState);
  const target = read && consumerOf(localSite(read));
  const name = target?.type === 'VariableDeclarator' ? lastName(target.id) : '';
  return isLockedState(name) || namesLockKey(name);
}

/** The innermost function around a node that has a name. An anonymous callback belongs to it. */
export const findNamedFunction = (node: Node): FunctionNode | undefined =>
  ancestorsOf(node).filter(isFunction).find(functionName);

/** The name of a function and, for a method, that of its class or object. */
export function listNamesOf(fn: FunctionNode): string[] {
  const members = fn.parent.parent;
  const owner =
    members?.type === 'ClassBody' ? members.parent : members?.type === 'ObjectExpression' ? members : null;
  const declared = owner && 'id' in owner ? owner.id?.name : null;
  return [functionName(fn), declared ?? (owner && inferredName(owner.parent, owner))].filter(
    (name) => typeof name === 'string',
  );
}
