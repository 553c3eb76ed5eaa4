/** What is known of a command beyond its own file: which key it is about, and the names around it. */
import { callerNames, wordsOf } from '../explore/names.js';
import { patternOf, sharedPattern } from '../models/redis/keys.js';
import type { Command } from '../models/redis/server.js';

export interface KeyNames {
  /** The same for the same key in every file, with `*` for what callers fill in; null where only its own file can tell it. */
  readonly pattern: string | null;
  /** The functions around, from the inside out. */
  readonly names: readonly string[];
  /** The names and texts that the key is made of. */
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
