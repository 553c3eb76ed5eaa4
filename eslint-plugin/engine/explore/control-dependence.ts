/** A GET, a comparison in the client, and a command that was sent because of it. */
import { derivesFrom, isNullish, leavesOf, type Value } from '../interpreter/values.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command } from '../models/redis/server.js';
import type { Trace } from './trace.js';

/** Does it tell whose lock it is? A TTL does not. */
export const readsValue = ({ name }: Command): boolean => /^m?get$/.test(name);

/** Did what this GET brought decide that the later command was sent? Then the two belong together, and come too far apart. */
export const guardsCommand = (read: Command, act: Command, { run, commands }: Trace): boolean => {
  const { reply, number, eventIndex, effects } = read;
  const keys = new Set(act.effects.map(({ key }) => symbolicKeyOf(key)));
  if (!effects.some(({ kind, key }) => kind === 'read' && keys.has(symbolicKeyOf(key)))) return false;
  if (!readsValue(read) || !reply || number >= act.number) return false;
  // What was read before the key was set asked whether it is free.
  const between = commands.slice(number, act.number).flatMap((command) => command.effects);
  if (
    between.some(({ kind, key }) => (kind === 'write' || kind === 'acquire') && keys.has(symbolicKeyOf(key)))
  )
    return false;
  return run.branches.some(
    ({ condition, eventIndex: asked }) =>
      asked > eventIndex && asked <= act.eventIndex && comparesWith(condition, reply),
  );
};

/** `stored < now` compares, `!stored` only asks whether there is something, and one of several is a state and no owner. */
function comparesWith(condition: Value, reply: Value): boolean {
  if (condition.kind !== 'unknown') return false;
  const { predicate } = condition;
  if (predicate?.kind === 'not') return comparesWith(predicate.of, reply);
  if (predicate?.kind === 'same' && [predicate.left, predicate.right].some((side) => isNullish(side)))
    return false;
  return condition.name !== 'includes' && condition.id !== reply.id && dependsOnReply(condition, reply);
}

/** Is a value made from what was read, or from a part of it: the time within its JSON? */
export const dependsOnReply = (value: Value, reply: Value): boolean =>
  derivesFrom(value, reply) ||
  leavesOf(reply).some((part) => part.kind === 'fresh' && part.by === 'B' && derivesFrom(value, part));
