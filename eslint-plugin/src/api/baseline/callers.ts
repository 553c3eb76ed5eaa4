/** Compares the locks that go through a helper's finding with those that its baseline entry has recorded. */
import type { HelperCall } from '../../project/records/index.js';

export interface Caller {
  readonly file: string;
  /** The key's pattern; null if it has none. */
  readonly key: string | null;
  /** The function around the call. */
  readonly within: string | null;
}

export function isCaller(value: unknown): value is Caller {
  const { file, key, within } = (value ?? {}) as Record<string, unknown>;
  return typeof file === 'string' && [key, within].every((name) => name === null || typeof name === 'string');
}

/** A key survives a renamed function. Unchanged calls claim their records first, so that the new one is named. */
const MATCHERS: readonly ((caller: Caller, call: HelperCall) => boolean)[] = [
  (caller, { keyPattern, within }) => caller.key === keyPattern && caller.within === within,
  (caller, { keyPattern }) => keyPattern !== null && caller.key === keyPattern,
];

/** Each recorded caller stands for one call. */
export function listNewCalls(
  calls: readonly HelperCall[],
  recorded: readonly Caller[],
): readonly HelperCall[] {
  const unclaimed = [...recorded];
  return MATCHERS.reduce(
    (left, matches) =>
      left.filter((call) => {
        const index = unclaimed.findIndex((caller) => caller.file === call.path && matches(caller, call));
        if (index >= 0) unclaimed.splice(index, 1);
        return index < 0;
      }),
    calls,
  );
}
