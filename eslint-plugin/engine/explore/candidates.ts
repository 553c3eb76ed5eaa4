/** Selects the keys worth exploring: those that the user declares to be locks, and those that are not plainly caches. */
import { leavesOf, type Value } from '../interpreter/values.ts';
import { hasLockWord, isAcquireName, isLockFunctionName } from '../knowledge/vocabulary.ts';
import { isIgnored } from '../models/redis/keys.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { consumerOf, isOfType } from '../syntax.ts';
import { creationKind } from './commands.ts';
import { isInGeneralWrapper } from './general-wrappers.ts';
import { callerNames, entryNames, isCalledLockKey, selectOwnNames, wordsOf } from './names.ts';
import { scanOf } from './prescan/scanned-files.ts';
import { blameSite } from './sites.ts';
import { readBeforeAcquire } from './trace-queries.ts';
import type { Trace } from './trace.ts';

/** A plain SET is a cache, unless the key is read first, the reply is used, or a name suggests a lock. */
export function mayBeLock(baselineTrace: Trace, keyState: KeyState): boolean {
  if (creationKind(keyState) !== 'write' || isDeclaredLock(keyState.acquire, keyState.key, baselineTrace))
    return true;
  // A lock may get its token from an external call, as a cache gets its data.
  if (storesCallResult(keyState)) return isLockFunctionName(callerNames(keyState.acquire)[0]);
  const names = selectOwnNames(
    [...entryNames(baselineTrace), ...callerNames(keyState.acquire)],
    keyState,
    baselineTrace,
  );
  const hasLockName =
    names.some(isAcquireName) ||
    hasLockWord([...names, wordsOf(keyState)].join(' ')) ||
    isCalledLockKey(keyState.acquire);
  return hasLockName || readsReply(keyState) || !!readBeforeAcquire(baselineTrace, keyState);
}

/** True if the value was generated for this request. */
export const isToken = (value: Value): boolean =>
  leavesOf(value).some((leaf) => leaf.kind === 'fresh' && leaf.created === 'perRequest');

/** True if the key stores the result of an external call, as a cache does. */
export const storesCallResult = ({ value }: KeyState): boolean =>
  leavesOf(value).some((leaf) => leaf.kind === 'unknown' && leaf.origin === 'result');

/** Code that reads the reply of a plain SET expects that it can be refused. */
export function readsReply({ acquire, key }: KeyState): boolean {
  const { parent } = blameSite(acquire, key);
  const user = parent?.type === 'AwaitExpression' ? parent.parent : null;
  return isOfType(user, 'VariableDeclarator', 'UnaryExpression', 'IfStatement');
}

/** True for a plain SET that hands its reply to a caller, in a file that has no conditional write for its releases to belong to. */
export function mayStandForAcquire({ context }: Trace, keyState: KeyState): boolean {
  if (context.hasThreads || creationKind(keyState) !== 'write' || scanOf(context).lockCalls.size > 0)
    return false;
  return /^(?:BinaryExpression|ConditionalExpression|ReturnStatement|ArrowFunctionExpression)$/.test(
    consumerOf(keyState.acquire.site)?.type ?? '',
  );
}

/**
 * The comment on the outermost annotated call wins, so a caller can override a shared helper. A general wrapper is no lock whatever its
 * callers do with it, so its `not-a-lock` says nothing about their keys.
 */
export const annotationOf = (command: Command, { context }: Trace): 'lock' | 'not-a-lock' | undefined =>
  command.callStack
    .flatMap((site) => {
      const annotation = site.type === 'Program' ? null : context.annotationAt?.(site);
      return !annotation || (annotation === 'not-a-lock' && isInGeneralWrapper(site, command))
        ? []
        : annotation;
    })
    .at(-1);

export const matchesSetting = (key: Value, setting: 'ignoreKeys' | 'lockKeys', { context }: Trace): boolean =>
  isIgnored(key, context.names[setting] ?? []);

export const isDeclaredLock = (command: Command, key: Value, trace: Trace): boolean =>
  annotationOf(command, trace) === 'lock' || matchesSetting(key, 'lockKeys', trace);
