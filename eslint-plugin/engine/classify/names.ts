/** What the code calls a key, and the functions around it. */
import { identifiersIn } from '../interpreter/facts.js';
import type { Activation } from '../interpreter/scope.js';
import { leavesOf, type Value } from '../interpreter/values.js';
import { unwrapExpression, functionName, isFunction, lastName, type Node } from '../syntax.js';
import type { Trace } from '../explore/trace.js';
import { hasLockWord, isAcquireName, isLockKeyName, isMarkerWord } from '../knowledge/vocabulary.js';
import { sharedPattern } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { canonicalName } from '../models/redis/arguments.js';

/** The names of the functions that a command runs in, from the inside out. */
export function callerNames({ activation }: Command): string[] {
  const names: string[] = [];
  for (let at: Activation | null = activation; at; at = writerOf(at)) {
    const name = at.fn && functionName(at.fn);
    if (name) names.push(name);
  }
  return names;
}

/** The names of the entries that ran. */
export const entryNames = ({ plan }: Trace): string[] =>
  plan.steps.flatMap((step) => ('entry' in step ? [step.entry.name] : []));

/** Who calls; for a function that was handed over, as in `withLock(key, work)`, who handed it. */
function writerOf({ fn, caller }: Activation): Activation | null {
  let writer = caller;
  while (writer?.args.some((arg) => arg.kind === 'function' && arg.node === fn)) writer = writer.caller;
  return writer;
}

/** The names and texts that a key is made of, and what is stored in it. */
export const wordsOf = ({ key, value }: { readonly key: Value; readonly value?: Value }): string =>
  [...leavesOf(key), ...(value ? leavesOf(value) : [])]
    .map((leaf) => (leaf.kind === 'unknown' ? leaf.name : leaf.kind === 'constant' ? String(leaf.value) : ''))
    .join(' ');

/** Nobody gives it back in this file, but the function that takes it says what it is: `async lock(key) { … }`. */
export function isCalledLock(keyState: KeyState): boolean {
  // What counts locks is no lock, though a lock's function calls it.
  if (keyState.acquire.name === 'incr') return isSetByAcquire(keyState);
  return callerNames(keyState.acquire).some(
    (name) => hasLockWord(name) && isAcquireName(name) && !isMarkerWord(name),
  );
}

/** `lockSeats()` sets it by itself, or by a `set` of the house. */
export function isSetByAcquire({ acquire }: KeyState): boolean {
  const name = callerNames(acquire).find((each) => !/^set/i.test(each)) ?? '';
  return /^(?:try|acquire|lock)/i.test(name) && hasLockWord(name) && !isMarkerWord(name);
}

/** `SET running:7`, but the code calls it `lockKey`. */
export function isCalledLockKey({ name, site }: Command): boolean {
  const key = name !== 'eval' && name !== 'incr' && 'arguments' in site ? site.arguments[0] : null;
  return !!key && isLockKeyName([...identifiersIn(key)].join(' '));
}

/** Its key says what it is: `lock:send:7`. */
export const hasLockKey = (keyState: KeyState): boolean =>
  hasLockWord(sharedPattern(keyState.pattern)) && !isMarkerWord(keyState.pattern);

/** `if (force) await redis.del(key)`: the caller has asked for the lock to be taken from its holder. */
export function isBehindForceFlag(node: Node): boolean {
  const { parent } = node;
  if (!parent || isFunction(node)) return false;
  const isAsked =
    parent.type === 'IfStatement' &&
    parent.consequent === node &&
    /^(?:force|flush)/i.test(lastName(unwrapExpression(parent.test)));
  return isAsked || isBehindForceFlag(parent);
}

/** `cleanup()` of a service that has one key gives back its own lock, whatever that name means elsewhere. */
export const isShutdown = (name: string, { pattern }: KeyState): boolean =>
  !pattern.includes('*') && /^(?:clean_?up|destroy)$/i.test(name);

/** `setIfAbsent(key, value, ttl)` of the house: whoever calls it counts on the time to live. */
export const isOwnSetNx = ({ acquire }: KeyState): boolean =>
  canonicalName(callerNames(acquire).at(-1) ?? '') === 'setnx';
