/** Compares the locks that go through a helper's finding with those that its baseline entry has recorded. */
import type { HelperReference } from '../../project/records/index.ts';
import { exactKeysFirst, isRereadKey } from './keys.ts';

export interface Caller {
  readonly file: string;
  /** The key's pattern; null if it has none. */
  readonly key: string | null;
  /** The function around the call. */
  readonly within: string | null;
  /** The stored record, if this one has followed a renamed file. */
  readonly origin?: Caller;
}

/** In another file, only the same key shows the same lock. */
export const isRenamed = ({ file, origin }: { file: string; origin?: { file: string } }): boolean =>
  origin !== undefined && origin.file !== file;

export function isCaller(value: unknown): value is Caller {
  const { file, key, within } = (value ?? {}) as Record<string, unknown>;
  return typeof file === 'string' && [key, within].every((name) => name === null || typeof name === 'string');
}

export const isInSameFunction = ({ file, within }: Caller, call: HelperReference): boolean =>
  file === call.path && within === call.within;

const mayBeRecordOf = (caller: Caller, call: HelperReference): boolean =>
  isInSameFunction(caller, call) && !isRenamed(caller) && isRereadKey(caller.key, call.keyPattern);

const isRecordOf = (caller: Caller, call: HelperReference): boolean =>
  isInSameFunction(caller, call) && caller.key === call.keyPattern;

/**
 * Each lock claims one record for each of its calls, and is known if it gets any. So a further release is no new lock.
 * @param stillAcquires true if a function acquires a key, rightly or not. Such a function has not been renamed.
 */
export function claimCallers(
  calls: readonly HelperReference[],
  recorded: readonly Caller[],
  stillAcquires: (caller: Caller) => boolean,
): { claimed: ReadonlySet<Caller>; newCalls: HelperReference[] } {
  const isGone = (caller: Caller): boolean =>
    !stillAcquires(caller) && !calls.some((call) => isRecordOf(caller, call));
  const hasNewName: typeof isRecordOf = (caller, { path, keyPattern }) =>
    caller.file === path && keyPattern !== null && caller.key === keyPattern && isGone(caller);
  const records = exactKeysFirst(recorded);
  const byLock = Map.groupBy(calls, ({ anchor, keyPattern }) =>
    [anchor.path, anchor.range, keyPattern].join(),
  );
  const claimed = new Set<Caller>();
  let locks = [...byLock.values()].sort((a, b) => b.length - a.length);
  // Unchanged locks claim their records first, so that the new one is named.
  for (const matches of [isRecordOf, mayBeRecordOf, hasNewName])
    locks = locks.filter((lock) => {
      const free = records.filter(
        (caller) => !claimed.has(caller) && lock.some((call) => matches(caller, call)),
      );
      for (const caller of free.slice(0, lock.length)) claimed.add(caller);
      return free.length === 0;
    });
  return { claimed, newCalls: locks.flat() };
}
