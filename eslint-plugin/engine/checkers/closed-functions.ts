/**
 * A function that makes its own token, acquires and releases is closed: what it does to its lock is the same for every caller. Faults
 * are injected where it runs as an entry, and not again below each caller.
 */
import { callStack, entryCallOf } from '../explore/call-stack.ts';
import { findSectionCall } from '../explore/called-sections.ts';
import { initialValue } from '../explore/commands.ts';
import type { Activation } from '../interpreter/scope.ts';
import { isMadeIn, leavesOf } from '../interpreter/values.ts';
import { commandsOn, type KeyOnPath } from '../lock/key-on-path.ts';
import type { Command } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';

/** Maps each key that a caller takes through a closed function to the key of that function's own run with the same commands. */
export function findOwnRuns<Key extends KeyOnPath>(keys: readonly Key[]): Map<Key, Key> {
  const closed = keys.flatMap((key) => describeClosed(key) ?? []);
  const own = new Map(closed.toReversed().flatMap(({ key, id, isEntry }) => (isEntry ? [[id, key]] : [])));
  return new Map(
    closed.flatMap(({ key, id, isEntry }) => {
      const run = !isEntry && own.get(id);
      return run ? [[key, run]] : [];
    }),
  );
}

export const entryFunctionOf = ({ keyState }: KeyOnPath): Node | null | undefined =>
  entryCallOf(keyState.acquire)?.fn;

/** `id` names the commands by their calls inside the closed function. */
function describeClosed<Key extends KeyOnPath>(key: Key): { key: Key; id: string; isEntry: boolean } | null {
  const { baselineTrace, keyState } = key;
  const call = findSectionCall(baselineTrace, keyState);
  const makesToken =
    call?.module.tag === '' &&
    leavesOf(initialValue(keyState)).some(
      (leaf) => leaf.kind === 'fresh' && leaf.source === 'unique' && isMadeIn(leaf, call.callPath),
    );
  if (!makesToken) return null;
  const sites = commandsOn(key).flatMap((command) => sitesDeeperThan(call, command));
  return {
    key,
    id: [...new Set(sites)].map(({ range }) => range[0]).join(),
    isEntry: call.fn === entryFunctionOf(key),
  };
}

/** A command's site, and those of its calls that lie deeper in the stack than `call`. */
export const sitesDeeperThan = (call: Activation, command: Command): Node[] => [
  command.site,
  ...callStack(command).flatMap(({ site, depth }) => (site && depth > call.depth ? site : [])),
];
