/** Describes a command so that it can be matched with commands in other files. */
import { callerNames, wordsOf } from '../explore/names.ts';
import { patternOf, sharedPattern } from '../models/redis/keys.ts';
import type { Command } from '../models/redis/server.ts';

export interface KeyNames {
  /** Equal for the same key in every file, with `*` for variable parts; null if the key has no literal part. */
  readonly pattern: string | null;
  /** The functions on the call stack, innermost first. */
  readonly names: readonly string[];
  /** The identifiers and strings that make up the key. */
  readonly words: string;
}

export function keyNamesOf(command: Command): KeyNames {
  const key = command.effects[0]?.key;
  return {
    pattern: key ? sharedPattern(patternOf(key)) : null,
    names: callerNames(command),
    words: key ? wordsOf({ key }) : '',
  };
}
