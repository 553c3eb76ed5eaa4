/** Evidence against a lock of which only a GET and a DEL are known. */
import { comparesToken } from '../explore/commands.ts';
import { dependsOnReply, readsValue } from '../explore/control-dependence.ts';
import { isCalledLockKey } from '../explore/names.ts';
import { hasLockWord } from '../knowledge/vocabulary.ts';
import { isClock, somePart } from '../interpreter/values.ts';
import { mutationsOf, type KeyOnPath } from '../lock/key-on-path.ts';
import { inputsOf } from '../lock/stored-value.ts';
import { sharedPattern } from '../models/redis/keys.ts';
import { comparesOwner } from './behaviour.ts';
import { collectNames } from './names.ts';

/** @param all the file's keys without an acquire. A helper that takes its key as a parameter has the keys of its callers among them. */
export function isUnacquiredData(key: KeyOnPath, all: readonly KeyOnPath[]): boolean {
  const { baselineTrace, keyState } = key;
  const pattern = sharedPattern(keyState.pattern);
  if (pattern !== null) return !!baselineTrace.context.dataKeys?.has(pattern) || dropsStaleRecord(key);
  const ofCallers = all.filter(
    ({ keyState: other }) =>
      other.acquire.site === keyState.acquire.site && sharedPattern(other.pattern) !== null,
  );
  return ofCallers.length > 0
    ? ofCallers.every((other) => isUnacquiredData(other, all))
    : dropsStaleRecord(key);
}

/** `if (note.until < Date.now()) await redis.del(key)` asks for an age and no owner, as the reader of any cache may. */
function dropsStaleRecord(key: KeyOnPath): boolean {
  const { baselineTrace, keyState, uses } = key;
  const commands = uses.map(({ command }) => command);
  const isNamedAsLock =
    hasLockWord(keyState.pattern) ||
    commands.some(isCalledLockKey) ||
    collectNames(key, mutationsOf(key)).release;
  if (isNamedAsLock || commands.some(comparesToken)) return false;
  const replies = commands.filter(readsValue).flatMap(({ reply }) => reply ?? []);
  const testsAge = baselineTrace.run.branches.some(
    ({ condition }) =>
      somePart(condition, isClock, inputsOf) && replies.some((reply) => dependsOnReply(condition, reply)),
  );
  return testsAge && !uses.some((use) => comparesOwner(use, key));
}
