/** A helper's own file runs it on one object for all requests. Its callers show whether requests really share one. */
import type { BasisName } from 'lockproof-engine';
import { longestOf, type Lifetime } from 'lockproof-engine/lifetimes';
import type { FileLock } from '../../locks/index.ts';
import { isResult } from '../../semantic/syntax/functions.ts';
import { functionsAround } from '../../semantic/syntax/ast.ts';
import { calledAs } from '../../semantic/syntax/place.ts';
import { locate } from '../../semantic/sources.ts';
import type { FunctionNode, Node } from '../../support/types.ts';
import { listUserFiles } from './uses.ts';
import type { OpenFile } from '../interfaces.ts';

/** The other application files that call a helper, by default the outermost named function around the acquire. */
export function listCallerFiles(
  { project }: OpenFile,
  { acquire }: FileLock,
  helper = acquire && functionsAround(acquire.call).findLast(calledAs),
): string[] {
  return helper ? listUserFiles(helper, { onlyCalls: true }).filter((path) => !project.isTest(path)) : [];
}

/** Opens the caller files that have a lock, apart from the skipped ones. */
export const openCallers = (
  file: OpenFile,
  lock: FileLock,
  skipped: readonly { path: string }[],
): OpenFile[] =>
  listCallerFiles(file, lock)
    .flatMap((path) => (skipped.some((other) => other.path === path) ? [] : (file.open(path) ?? [])))
    .filter((caller) => caller.locks().locks.length > 0);

/**
 * The locks of another file that go through this acquire; null if that file's analysis does not reach it.
 * @param stage `locks` includes what further files show, so no analysis may ask for it
 */
export function locksThrough(
  acquire: Node,
  file: OpenFile,
  path: string,
  stage: 'localLocks' | 'locks' = 'localLocks',
): FileLock[] | null {
  const location = locate(acquire);
  const isAcquire = (call: Node): boolean =>
    call.range[0] === location?.range[0] && locate(call)?.path === location.path;
  const reaches = ({ commands }: Pick<FileLock, 'commands'>): boolean =>
    commands.some(({ command }) => command.callStack.some(isAcquire));
  const analysis = file.project.isChecked(path) ? file.open(path)?.[stage]() : null;
  return analysis && reaches(analysis) ? analysis.locks.filter(reaches) : null;
}

/** True if other files call the helper, and none of them leaves the token to its own callers in turn. */
export function isTokenJudgedAtCallers(file: OpenFile, lock: FileLock): boolean {
  const passesArgumentOn = ({ bases }: FileLock): boolean => bases.some(({ name }) => name === 'callerToken');
  // A caller that was not followed leaves the lock undecided.
  return listCallerFiles(file, lock).length > 0 && ![...locksOfCallers(file, lock)].some(passesArgumentOn);
}

/**
 * The locks that other files take through a helper. Each file is analysed only when its turn comes.
 * @param isDeep also asks the callers of those files, which may be only further helpers
 */
export function* locksOfCallers(
  file: OpenFile,
  lock: FileLock,
  { helper, isDeep }: { helper?: FunctionNode; isDeep?: boolean } = {},
): Generator<FileLock> {
  if (!lock.acquire) return;
  const paths = new Set(listCallerFiles(file, lock, helper));
  for (const path of paths)
    for (const caller of locksThrough(lock.acquire.call, file, path) ?? []) {
      yield caller;
      if (isDeep) for (const outer of listCallerFiles(file, caller)) paths.add(outer);
    }
}

/** The callers' locks if they all pass a test, and otherwise none. */
function listIfUnanimous(callers: Iterable<FileLock>, test: (lock: FileLock) => boolean): FileLock[] {
  const passed: FileLock[] = [];
  for (const caller of callers) {
    if (!test(caller)) return [];
    passed.push(caller);
  }
  return passed;
}

const outlivesRequest = ({ lifetime, isKept }: FileLock): boolean => lifetime !== 'section' || isKept;

/** True if each file that calls the helper keeps the key beyond its request, as a hold or a leadership does. */
export const isKeptByCallers = (file: OpenFile, lock: FileLock): boolean =>
  listIfUnanimous(locksOfCallers(file, lock), outlivesRequest).length > 0;

/** A helper's own file can only guess how its lock is used. Its callers overrule that guess if they all disagree with it. */
export function lifetimeOf(file: OpenFile, lock: FileLock): Lifetime {
  if (lock.lifetime === 'section')
    return longestOf(listIfUnanimous(locksOfCallers(file, lock), ({ lifetime }) => lifetime !== 'section'));
  return lock.lifetime === 'hold' && isReleasedByCallers(file, lock) ? 'section' : lock.lifetime;
}

/** True if the helper's own file has no request of its own, and each caller in another file releases the key in the same request. */
function isReleasedByCallers(file: OpenFile, lock: FileLock): boolean {
  const calls = lock.commands.flatMap(({ command: { callStack } }) => {
    const index = callStack.findIndex((call) => call === lock.acquire?.call);
    return index < 0 ? [] : callStack.slice(index + 1);
  });
  // A function that does more than pass the reply on, such as a loop of retries, is a helper if another file takes its lock through it.
  const isInHelper = (call: Node): boolean =>
    isResult(call) ||
    functionsAround(call).some((fn) => !locksOfCallers(file, lock, { helper: fn }).next().done);
  if (!lock.acquire || !calls.every(isInHelper)) return false;
  // The callers of a factory's product name only its method.
  const helpers = [...new Set([lock.acquire.call, ...calls].flatMap(functionsAround))];
  const locks = helpers.flatMap((helper) => [...locksOfCallers(file, lock, { helper })]);
  return locks.length > 0 && !locks.some(outlivesRequest);
}

const KEEPS_TOKENS_APART: ReadonlySet<BasisName> = new Set(['noOverlap', 'singleHolder', 'twoRequests']);

/** The offsets of the acquires whose token two requests may share in this file, but in none of the files that call them. */
export function findSeparatedByCallers(file: OpenFile): Set<number> {
  const isSeparate = (acquire: Node, path: string): boolean => {
    const locks = locksThrough(acquire, file, path) ?? [];
    return (
      locks.length > 0 &&
      locks.every(
        ({ token, bases }) =>
          token.lifetime !== 'shared' && bases.some(({ name }) => KEEPS_TOKENS_APART.has(name)),
      )
    );
  };
  if (!file.settings.imports) return new Set();
  const { findingsOf, locks } = file.localLocks();
  const shared = [
    ...findingsOf('sharedToken', 'sharedSlot', 'lostRelease').map(({ lock }) => lock),
    ...locks.filter(({ bases }) => bases.some(({ name }) => name === 'overlapNotFollowed')),
  ];
  return new Set(
    shared.flatMap((lock) => {
      const acquire = lock.acquire?.call;
      const callers = listCallerFiles(file, lock);
      return acquire && callers.length > 0 && callers.every((path) => isSeparate(acquire, path))
        ? acquire.range[0]
        : [];
    }),
  );
}
