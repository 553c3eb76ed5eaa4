/** A helper such as `withLock(key, work)` has the keys that its callers pass. If they all pass one, that is the key of its lock. */
import { keyNamesOf } from 'lockproof-engine';
import { functionAround } from 'lockproof-engine/syntax';
import type { FileLock } from '../../locks/index.ts';
import { findFile } from '../../semantic/sources.ts';
import { isInvocation } from '../../semantic/syntax/functions.ts';
import type { Node } from '../../support/types.ts';
import { isPublished } from '../../workspace/manifests.ts';
import { isExported, listResolvedReferences } from './uses.ts';

/** Null unless the runs of the helper's own file have followed every use of it. */
export function findSolePassedKey({ acquire, commands: [first] }: FileLock): string | null {
  if (!acquire || !first) return null;
  // The lock's own paths leave out the callers that add nothing to the helper's run.
  const acquires = [...first.trace.context.runs.values()]
    .flat()
    .flatMap(({ server }) => server.acquired.map((keyState) => keyState.acquire))
    .filter(({ callStack }) => callStack.includes(acquire.call));
  const [only, another] = new Set(acquires.flatMap((command) => keyNamesOf(command).pattern ?? []));
  if (only === undefined || another !== undefined) return null;
  const followed = new Set<Node>(
    acquires.flatMap(({ callStack }) => callStack.filter(isInvocation).map(({ callee }) => callee)),
  );
  const hasOnlyFollowedUses = (start: Node | undefined): boolean => {
    const fn = start && functionAround(start);
    const file = fn && findFile(fn);
    if (!fn || !file?.settings.imports || (isExported(fn) && isPublished(file.path))) return false;
    const uses = listResolvedReferences(fn);
    return !!uses?.length && uses.every((use) => followed.has(use));
  };
  const unkeyed = acquires.filter((command) => keyNamesOf(command).pattern === null);
  return unkeyed.every(({ callStack }) => hasOnlyFollowedUses(callStack.at(-1))) ? only : null;
}
