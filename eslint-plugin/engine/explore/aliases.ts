/**
 * Chooses which of a second entry's keys stand for a key that the first has left held. An unknown key may match any other, but it is
 * only one key: if `tryLock(key)` is followed by a function that writes `game:7` and releases `lock:7`, it is the latter.
 */
import { hasLockWord } from '../knowledge/vocabulary.ts';
import { isSpecificPattern, modelMayMatch, patternOf } from '../models/redis/keys.ts';
import { keysWith, type Command } from '../models/redis/server.ts';
import { comparesToken } from './commands.ts';
import type { Trace } from './trace.ts';

/** A held key has no entry if nothing singles out one of the partner's keys. */
export function findAliases({ server }: Trace, { commands }: Trace): Map<string, string[]> {
  const compared = commands
    .filter(comparesToken)
    .flatMap(({ effects }) => effects.map(({ key }) => patternOf(key)));
  const ended = [...compared, ...commands.flatMap(listEndedPatterns)];
  const aliases = new Map<string, string[]>();
  for (const { pattern } of server.keyStates) {
    const mayMatch = (other: string): boolean => modelMayMatch(pattern, other);
    const same = ended.filter((other) => other === pattern);
    const ranks = isSpecificPattern(pattern) ? [same] : [compared, same, ended.filter(hasLockWord)];
    const best = ranks.find((rank) => rank.some(mayMatch));
    if (best) aliases.set(pattern, best.filter(mayMatch));
  }
  return aliases;
}

/** The keys that a command deletes or renews, or would if they existed. */
const listEndedPatterns = (command: Command): string[] =>
  keysWith(command, 'miss', 'delete', 'extend').map((key) => patternOf(key));
