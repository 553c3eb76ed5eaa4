/** A file deletes a key that is called a lock, and does not take it. Does another file? */
import { analyze, keyNamesOf, type Host } from 'lockproof-engine';
import { hasLockWord, isMarkerWord } from 'lockproof-engine/vocabulary';
import { endsLock } from '../map/own-locks.js';
import { filesNear } from '../project/nearby.js';
import { resolve } from '../syntax/values.js';
import type { SourceCode } from '../types.js';
import type { Act, Locks } from './index.js';

/** Other files that are run for one key. */
const MOST_FILES = 3;

/** @returns by the patterns of their keys, the files that take what this one only deletes */
export function takersOf({ halves }: Locks, sourceCode: SourceCode, host: Host): Map<string, string> {
  // An operator's script deletes a lock on purpose.
  if (/[\\/]scripts[\\/][^\\/]+$/.test(host.path)) return new Map();
  const ends = new Map(halves.ended.filter(endsLock).map((act) => [act.pattern, act]));
  const takers = new Map<string, string>();
  for (const [pattern, act] of ends) {
    if (pattern === null || !hasLockWord(pattern) || isMarkerWord(pattern)) continue;
    const texts = pattern.split('*');
    const names = namesOfKey(act, sourceCode);
    const taker = filesNear(host.path)
      .filter(
        ({ text }) => texts.every((part) => text.includes(part)) || names.some((name) => text.includes(name)),
      )
      .slice(0, MOST_FILES)
      .flatMap(({ source }) => host.resolve(host.path, source) ?? [])
      .find(({ path, program }) => {
        const { locks, summary: theirs } = analyze(program, { ...host, path });
        return [...locks, ...theirs.acquiredOnly].some(
          ({ keyState }) => keyNamesOf(keyState.acquire).pattern === pattern,
        );
      });
    if (taker) takers.set(pattern, taker.path);
  }
  return takers;
}

/** `Keys.orderLock(id)`: the text of the key stands in a third file, and the taker uses the same name for it. */
function namesOfKey({ keyNode }: Act, sourceCode: SourceCode): string[] {
  const written = keyNode ? sourceCode.getText(resolve(sourceCode, keyNode)) : '';
  return written.match(/\b[A-Z][A-Z_]{3,}\b|[\w.]+(?=\()|^[\w.]+$/g) ?? [];
}
