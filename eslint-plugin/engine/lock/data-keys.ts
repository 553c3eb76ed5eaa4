/** Tells the keys that a request writes as data from those that it may mean to acquire. */
import { callStack } from '../explore/call-stack.ts';
import { creationKind } from '../explore/commands.ts';
import { readBeforeAcquire } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { Branch } from '../interpreter/run.ts';
import { isCallResult, isClock, leavesOf, somePart } from '../interpreter/values.ts';
import { hasLockWord } from '../knowledge/vocabulary.ts';
import { sharedPattern } from '../models/redis/keys.ts';
import type { KeyState } from '../models/redis/server.ts';
import { someNode, type Node } from '../syntax.ts';
import { containsFreshRandom, inputsOf, isRecord, listVariableParts } from './stored-value.ts';
import { commandsWith, listKeyUses } from './uses.ts';

export interface WrittenKey {
  readonly pattern: string;
  readonly isData: boolean;
  /** True if that data may name who has claimed something. It is then a hold if another request compares it and deletes the key. */
  readonly mayBeClaim: boolean;
}

/** The patterns with a literal part that the runs set. A pattern is data only if every write of it is. */
export function listWrittenKeys(traces: readonly Trace[]): WrittenKey[] {
  const writes = traces.flatMap((trace) => trace.server.acquired.map((keyState) => ({ keyState, trace })));
  return [...Map.groupBy(writes, ({ keyState }) => sharedPattern(keyState.pattern))].flatMap(
    ([pattern, alike]) => {
      if (pattern === null) return [];
      const isData = alike.every(({ keyState, trace }) => isSetAsData(keyState, trace));
      return {
        pattern,
        isData,
        mayBeClaim: isData && alike.some(({ keyState, trace }) => mayClaim(keyState, trace)),
      };
    },
  );
}

/**
 * A plain SET may be an acquire that lacks NX. It is none if the request has not tested the key, and either no other request can spell
 * it, as with `ticket:${randomUUID()}`, or it is part of the work under a lock.
 */
const isSetAsData = (keyState: KeyState, trace: Trace): boolean =>
  creationKind(keyState) === 'write' &&
  !readBeforeAcquire(trace, keyState) &&
  (containsFreshRandom(keyState.key) ||
    (!hasLockWord(keyState.pattern) && !!findLockAround(keyState, trace)));

const findLockAround = ({ acquire: write }: KeyState, trace: Trace): KeyState | undefined =>
  trace.server.acquired.find(
    (lock) =>
      creationKind(lock) === 'acquire' &&
      lock.acquire.number < write.number &&
      commandsWith(listKeyUses(trace, lock), 'delete').some(({ number }) => number > write.number),
  );

/**
 * Under a mutex, a claim needs no NX. Its value is more than a constant or a time. A record, in which any field may be compared, is a claim
 * only if the request has first looked something up under the mutex and decided on it.
 */
function mayClaim(keyState: KeyState, trace: Trace): boolean {
  const { key, value, acquire: write } = keyState;
  const mutex = containsFreshRandom(key) ? undefined : findLockAround(keyState, trace);
  if (!mutex || (listVariableParts(value).every(isClock) && !hasDefaultArgument(keyState))) return false;
  const isDecision = ({ condition, eventIndex }: Branch): boolean =>
    mutex.acquire.eventIndex + 1 < eventIndex &&
    eventIndex <= write.eventIndex &&
    somePart(condition, isCallResult, inputsOf);
  return !isRecord(value) || trace.run.branches.some(isDecision);
}

/** A run gives `claim(id, owner = 'system')` its default value, but other callers pass their own. */
const hasDefaultArgument = ({ value, acquire }: KeyState): boolean => {
  const isStoredDefault = (node: Node): boolean =>
    node.type === 'AssignmentPattern' &&
    leavesOf(value).some(
      (leaf) => leaf.kind === 'constant' && node.right.type === 'Literal' && node.right.value === leaf.value,
    );
  return callStack(acquire).some(({ fn }) =>
    fn?.params.some((parameter) => someNode(parameter, isStoredDefault)),
  );
};
