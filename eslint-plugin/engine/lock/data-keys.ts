/** Tells the keys that a request writes as data from those that it may mean to acquire. */
import { creationKind } from '../explore/commands.js';
import { readBeforeAcquire } from '../explore/trace-queries.js';
import type { Trace } from '../explore/trace.js';
import { hasLockWord } from '../knowledge/vocabulary.js';
import { sharedPattern } from '../models/redis/keys.js';
import type { KeyState } from '../models/redis/server.js';
import { containsFreshRandom } from './stored-value.js';
import { commandsWith, listKeyUses } from './uses.js';

export interface WrittenKey {
  readonly pattern: string;
  readonly isData: boolean;
}

/** The patterns with a literal part that the runs set. A pattern is data only if every write of it is. */
export function listWrittenKeys(traces: readonly Trace[]): WrittenKey[] {
  const written = new Map<string, boolean>();
  for (const trace of traces)
    for (const keyState of trace.server.acquired) {
      const pattern = sharedPattern(keyState.pattern);
      if (pattern !== null && written.get(pattern) !== false)
        written.set(pattern, isSetAsData(keyState, trace));
    }
  return [...written].map(([pattern, isData]) => ({ pattern, isData }));
}

/**
 * A plain SET may be an acquire that lacks NX. It is none if the request has not tested the key, and either no other request can spell
 * it, as with `ticket:${randomUUID()}`, or it is part of the work under a lock.
 */
const isSetAsData = (keyState: KeyState, trace: Trace): boolean =>
  creationKind(keyState) === 'write' &&
  !readBeforeAcquire(trace, keyState) &&
  (containsFreshRandom(keyState.key) || (!hasLockWord(keyState.pattern) && isSetInSection(keyState, trace)));

const isSetInSection = ({ acquire: write }: KeyState, trace: Trace): boolean =>
  trace.server.acquired.some(
    (lock) =>
      creationKind(lock) === 'acquire' &&
      lock.acquire.number < write.number &&
      commandsWith(listKeyUses(trace, lock), 'delete').some(({ number }) => number > write.number),
  );
