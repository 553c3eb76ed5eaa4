/** Tells a store's `drop(key)` that only a cache calls from the release of the locks which go through the same store's `add(key)`. */
import { commandSpec } from '../knowledge/commands.ts';
import { hasLockWord } from '../knowledge/vocabulary.ts';
import { dependsOnInput, patternOf } from '../models/redis/keys.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { comparesToken } from '../explore/commands.ts';
import { callerNames } from '../explore/names.ts';
import type { AnalysisContext } from '../explore/trace.ts';

/** True if no caller passes a blind delete the key of one of these acquires. Asking them takes a search, which a name with a lock word spares. */
export function deletesOnlyOtherKeys(
  command: Command,
  held: readonly KeyState[],
  context: AnalysisContext,
): boolean {
  if (held.length === 0 || commandSpec(command.name)?.kind !== 'delete' || comparesToken(command))
    return false;
  if ([...command.effects.map(({ key }) => patternOf(key)), ...callerNames(command)].some(hasLockWord))
    return false;
  return held.every(
    ({ key, pattern, acquire }) =>
      dependsOnInput(key) &&
      !hasLockWord(pattern) &&
      context.receivers.host?.isSentForOtherKeys(command.callStack, acquire.callStack),
  );
}
