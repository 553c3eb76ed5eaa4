/** Recognises a hold: a request keeps its key, and a later request ends it. */
import { fileWithPattern } from '../../classify/acquired-elsewhere.ts';
import { hasIdleRelease } from '../../classify/holds.ts';
import { callStack, entryCallOf } from '../../explore/call-stack.ts';
import { comparesToken } from '../../explore/commands.ts';
import { isSameRequest, isSettled, passesToCall } from '../../explore/trace-queries.ts';
import { routeHandlerOf } from '../../interpreter/external-calls.ts';
import { derivesFrom, isParameter, leavesOf } from '../../interpreter/values.ts';
import type { Course } from '../../lock/course.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import { listMissedDeletes } from '../../lock/key.ts';
import { isRead } from '../../lock/stored-value.ts';
import { tracesWithKey } from '../../lock/trace-index.ts';
import { hasEffect, triesToRelease } from '../../lock/uses.ts';
import { isAcquiredElsewhere, type Command, type KeyState } from '../../models/redis/server.ts';
import { contains } from '../../syntax.ts';
import { isProcessProperty, tokenSourcesOf, valueDefectOf } from '../../lock/token-sources.ts';

/**
 * An `acquire(key)` helper returns with its key held too, but its caller goes on to work and release. A whole request answers a
 * route, awaits work of its own, or stores the id of an owner who can come back.
 */
export function isKeptForLater({ path, work }: Course, onKey: readonly KeyOnPath[]): boolean {
  const { keyState } = path;
  return (
    !!routeHandlerOf(keyState.acquire.activation) ||
    work.some((event) => !isParameter(event.callee) && isSettled(event)) ||
    storesOwnerId(keyState, [path, ...onKey])
  );
}

/** True if another request releases the key, or the work is given the key to release it. */
export function isEndedLater(kept: Course, courses: readonly Course[], onKey: readonly KeyOnPath[]): boolean {
  const { baselineTrace, keyState } = kept.path;
  const { crossFile, isExported, referencesTo, program } = baselineTrace.context;
  if (fileWithPattern(crossFile?.released, keyState.pattern) !== null) return true;
  const rollbacks = courses.flatMap(({ release }) => (release ? callStack(release) : []));
  // The helper of a rollback is an entry too, but is no request unless another file calls it.
  const isRequest = (release: Command): boolean => {
    if (isInClosureOf(keyState.acquire, release)) return false;
    const entry = entryCallOf(release)?.fn;
    if (!entry || rollbacks.every(({ fn }) => fn !== entry)) return true;
    const acquires = callStack(keyState.acquire).some(({ fn }) => fn === entry);
    // An owner knows its own id and needs nothing from this request, so it may call from outside the project.
    if (!acquires && storesOwnerId(keyState, onKey) && isExported?.(entry)) return true;
    return !!referencesTo?.(entry)?.some((reference) => !contains(program, reference));
  };
  return (
    onKey.flatMap(listLaterReleases).some(isRequest) ||
    isReleasedByOtherRoute(kept.path) ||
    hasIdleRelease(kept.path) ||
    kept.work
      .filter(({ callee }) => !isParameter(callee))
      .some((event) => passesToCall(event, keyState.key) && passesToCall(event, keyState.value))
  );
}

/** One function may register all routes. They then share a run, in which each route spells the key from its own request. */
function isReleasedByOtherRoute({ keyState: { acquire, pattern }, traces }: KeyOnPath): boolean {
  const own = routeHandlerOf(acquire.activation)?.fn;
  if (!own) return false;
  return tracesWithKey(traces, pattern)
    .flatMap(({ commands }) => commands)
    .filter(({ activation }) => (routeHandlerOf(activation)?.fn ?? own) !== own)
    .some((command) => listMissedDeletes(command, { pattern }).length > 0);
}

const listLaterReleases = ({ baselineTrace, keyState, uses }: KeyOnPath): Command[] =>
  uses
    .filter(triesToRelease)
    .map(({ command }) => command)
    .filter(
      (release) => isAcquiredElsewhere(keyState) || !isSameRequest(release, keyState.acquire, baselineTrace),
    );

/** The closure or method that an acquire returns belongs to the same request, even if it was run by itself. */
const isInClosureOf = ({ activation: { fn } }: Command, release: Command): boolean =>
  callStack(release).some((call) => !!fn && !!call.fn && call.fn !== fn && contains(fn, call.fn));

/**
 * True if the value is an id such as a user's, by which a later request proves that it owns the key.
 * @param paths the paths on which the key is used
 */
export function storesOwnerId(keyState: KeyState, paths: readonly KeyOnPath[]): boolean {
  const defect = valueDefectOf(keyState);
  if (!defect) return false;
  const sources = tokenSourcesOf(keyState);
  const isOwnerRead = paths.some(({ uses }) =>
    uses.some((use) => comparesToken(use.command) || hasEffect(use, 'read')),
  );
  // A timestamp beside that id does no harm.
  if (sources.has('id') && sources.has('clock')) return isOwnerRead || hasOwnerField(keyState, paths);
  return (
    defect === 'businessValue' &&
    !isProcessProperty(keyState.value) &&
    (isOwnerRead || !repeatsOtherArguments(keyState))
  );
}

/** True for `JSON.stringify({ userId, lockedAt })`, if the value is read back, or another file ends the hold. */
const hasOwnerField = ({ key, value, pattern }: KeyState, [path]: readonly KeyOnPath[]): boolean =>
  value.kind === 'unknown' &&
  value.name === 'JSON.stringify' &&
  leavesOf(value).some(
    (leaf) => leaf.kind === 'unknown' && /id$/i.test(leaf.name) && !derivesFrom(key, leaf),
  ) &&
  (isRead(pattern, path?.traces ?? []) ||
    fileWithPattern(path?.baselineTrace.context.crossFile?.released, pattern) !== null);

/** True if the value only repeats other arguments, as in `set(key, key, …)`. */
function repeatsOtherArguments({ acquire: { name, args }, value }: KeyState): boolean {
  if (name !== 'set' && name !== 'setnx') return false;
  const otherParts = new Set(
    args.flatMap((arg, index) => (index === 1 ? [] : leavesOf(arg))).map(({ id }) => id),
  );
  return leavesOf(value).every(({ kind, id }) => kind === 'constant' || otherParts.has(id));
}
