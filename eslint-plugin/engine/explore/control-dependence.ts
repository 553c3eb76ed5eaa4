/** Finds commands that are control dependent on a comparison of a GET's reply. */
import { derivesFrom, isNullish, leavesOf, type Value } from '../interpreter/values.ts';
import { symbolicKeyOf } from '../models/redis/keys.ts';
import { keysWith, type Command } from '../models/redis/server.ts';
import type { Trace } from './trace.ts';

/** True if the reply can identify the owner, unlike that of TTL or EXISTS. */
export const readsValue = ({ name }: Command): boolean => /^m?get$/.test(name);

/** True if a comparison of the read's reply decided that the later command was sent. */
export const guardsCommand = (read: Command, act: Command, { run, commands }: Trace): boolean => {
  const { reply, number, eventIndex, effects } = read;
  const keys = new Set(act.effects.map(({ key }) => symbolicKeyOf(key)));
  if (!effects.some(({ kind, key }) => kind === 'read' && keys.has(symbolicKeyOf(key)))) return false;
  if (!readsValue(read) || !reply || number >= act.number) return false;
  // A clean-up of many keys may read one of them, for example to list the others.
  if (act.name === 'del' && keys.size > effects.length + 1) return false;
  // A read before the key was set tests availability, not ownership.
  const written = commands.slice(number, act.number).flatMap((one) => keysWith(one, 'write', 'acquire'));
  if (written.some((key) => keys.has(symbolicKeyOf(key)))) return false;
  return run.branches.some(
    ({ condition, eventIndex: branchIndex }) =>
      branchIndex > eventIndex && branchIndex <= act.eventIndex && comparesWith(condition, reply),
  );
};

/** `stored < now` is a comparison. `!stored` tests existence and `states.includes(stored)` a status, so they are not. */
function comparesWith(condition: Value, reply: Value): boolean {
  if (condition.kind !== 'unknown') return false;
  const { predicate } = condition;
  if (predicate?.kind === 'not') return comparesWith(predicate.of, reply);
  if (predicate?.kind === 'same' && [predicate.left, predicate.right].some((side) => isNullish(side)))
    return false;
  const [whole, part] = condition.from;
  const testsStatus =
    condition.name === 'includes' && (part?.kind === 'constant' || !whole || !dependsOnReply(whole, reply));
  return !testsStatus && condition.id !== reply.id && dependsOnReply(condition, reply);
}

/** True if a value derives from the reply or from a part of it, such as a timestamp in its JSON. */
export const dependsOnReply = (value: Value, reply: Value): boolean =>
  derivesFrom(value, reply) ||
  leavesOf(reply).some((part) => part.kind === 'fresh' && part.by === 'B' && derivesFrom(value, part));
