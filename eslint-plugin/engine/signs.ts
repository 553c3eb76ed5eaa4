/** What is known of a command beyond its own file: which key it is about, and the names around it. */
import { functionsAround, wordsOf } from './purpose/names.js';
import { patternOf, sharedPattern } from './world/redis/keys.js';
import type { Command } from './world/redis/server.js';

export interface Signs {
  /** The same for the same key in every file, with `*` for what callers fill in; null where only its own file can tell it. */
  readonly pattern: string | null;
  /** The functions around, from the inside out. */
  readonly names: readonly string[];
  /** The names and texts that the key is made of. */
  readonly words: string;
}

export function signsOf(command: Command): Signs {
  const key = command.effects[0]?.key;
  return {
    pattern: key ? sharedPattern(patternOf(key)) : null,
    names: functionsAround(command),
    words: key ? wordsOf({ key }) : '',
  };
}
