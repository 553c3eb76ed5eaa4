/** Recognises a request that leaves the release of its lock to other code. */
import type { Trace } from '../../explore/trace.ts';
import { closureOf } from '../../groups.ts';
import { isArgument } from '../../interpreter/approximations.ts';
import { listCaptured } from '../../interpreter/calls.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { isNullish, isParameter, leavesOf, partsOf, somePart, type Value } from '../../interpreter/values.ts';
import { listRandomParts } from '../../lock/stored-value.ts';
import { commandsWith, listKeyUses } from '../../lock/uses.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import { isInFinally, type Node } from '../../syntax.ts';

/**
 * True if the token or a release function is returned or stored.
 * @param release the release on the usual path. If a `finally` makes it, the request keeps the duty although it stores its token.
 */
export function isOwnershipPassedOn(trace: Trace, held: KeyState, release: Command | null = null): boolean {
  const countsStored = !release?.callStack.some(isInFinally);
  const handsOver = (event: TraceEvent): boolean =>
    event.kind === 'return' || isAnswerByCallback(event) || (event.kind === 'write' && countsStored);
  return trace.events
    .slice(held.acquire.eventIndex)
    .some((event) => handsOver(event) && event.values.some((value) => carriesLock(value, held, trace)));
}

/** `callback(null, token)` is how a Node-style function returns. */
const isAnswerByCallback = ({ callee, values: [error] }: TraceEvent): boolean =>
  isParameter(callee) && !!error && isNullish(error) === true;

/** True if a value holds the lock's token, or a function that can release it. */
export const carriesLock = (given: Value, { value }: KeyState, { run }: Trace): boolean =>
  (value.kind !== 'constant' && given.id === value.id) ||
  leavesOf(given).some((leaf) =>
    leaf.kind === 'function'
      ? run.externals.reachesLock(leaf)
      : (value.kind !== 'constant' && leaf.id === value.id) ||
        listRandomParts(value).some(({ id }) => id === leaf.id),
  );

/** The calls of unread code that are given the key or the token while the request holds them. */
export function listUnreadRecipients(trace: Trace, held: KeyState): Node[] {
  const { acquire, key } = held;
  const [release] = commandsWith(listKeyUses(trace, held), 'delete');
  // A key that is a bare argument, such as an id, goes to all kinds of work.
  const isKey = (value: Value): boolean => value.id === key.id && !isArgument(key);
  const isOfLock = (value: Value): boolean =>
    value.kind !== 'function' && (somePart(value, isKey, partsOf) || carriesLock(value, held, trace));
  return trace.events
    .slice(acquire.eventIndex, release?.eventIndex)
    .filter(({ kind, values }) => kind === 'call' && values.some(isOfLock))
    .map(({ site }) => site);
}

/** True if a module or a singleton still leads to the token when the run ends. Not each such store is an event. */
export function isKeptInProcess({ value }: KeyState, { run }: Trace): boolean {
  const token = listRandomParts(value).map(({ id }) => id);
  const variables = [...run.modules.values()].flatMap(({ scope }) => [...scope.names.values()]);
  const roots = [...variables, ...run.services.values(), ...run.expandos.values()];
  return closureOf(roots, listReferents).some(({ id }) => token.includes(id));
}

function listReferents(value: Value): Iterable<Value> {
  switch (value.kind) {
    case 'class':
      return value.statics.values();
    case 'collection':
      return [...value.entries.values()].flat();
    case 'function':
      return listCaptured(value);
    case 'list':
      return value.items;
    case 'object':
      return value.properties.values();
    default:
      return leavesOf(value);
  }
}
