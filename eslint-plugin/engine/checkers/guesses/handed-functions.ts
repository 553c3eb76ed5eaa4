/** A function that was handed to unread code, and has not run, may do anything that its body does. */
import { tracked } from '../../caches.ts';
import { callStack, type Located } from '../../explore/call-stack.ts';
import { listCaptured } from '../../interpreter/calls.ts';
import { somePart, type Function, type Guess, type Value } from '../../interpreter/values.ts';
import { resultShapeOf } from '../../knowledge/result-wrappers.ts';
import { commandsOn } from '../../lock/key-on-path.ts';
import { isDetached, promiseUseOf } from '../../lock/promise-use.ts';
import type { Command } from '../../models/redis/server.ts';
import { lastName } from '../../syntax.ts';
import type { Runs } from './runs.ts';

const MAX_DEPTH = 6;

/**
 * The functions within reach of an unread call that the run has not called for it. A call that is waited for also reaches those that its
 * receiver was given, as `fire` does in `await new Breaker(work).fire()`.
 */
export const listIdleFunctions = tracked(({ inputs, called = [], site }: Guess): Function[] => {
  const found: Function[] = [];
  const note = (part: Value): boolean => {
    if (part.kind === 'function' && !called.includes(part)) found.push(part);
    return false;
  };
  const open = (part: Value): Iterable<Value> | null => {
    if (part.kind === 'list') return part.items;
    if (part.kind === 'object') return part.proto ? null : part.properties.values();
    return part.kind === 'unknown' && part.guess && !isDetached(site) ? listKept(part.guess) : null;
  };
  for (const input of inputs) somePart(input, note, open, MAX_DEPTH);
  return found;
});

/** A service that was set up before the request has hooks for many purposes. A call of it only runs a function that it wraps. */
const listKept = ({ inputs, loading }: Guess): readonly Value[] =>
  loading ? inputs.filter(({ kind }) => kind === 'function') : inputs;

/** What unread code is given, and what the functions that it has yet to call can see. */
export const listReachable = (guess: Guess): Value[] => [
  ...guess.inputs,
  ...listIdleFunctions(guess).flatMap(listCaptured),
];

export const isWaitedFor = ({ site }: Guess): boolean => promiseUseOf(site) !== 'kept' && !isDetached(site);

/** The unread call that may send commands which the run lacks, or has in another order. A function that has the whole lock is its request. */
export function findIdleCommands({ usual, faulted, offence, lock }: Runs): Guess | undefined {
  const hasWholeLock = ({ node }: Function): boolean =>
    commandsOn(lock).every((command) => callStack(command).some(({ fn }) => fn === node));
  const maySend = (guess: Guess): boolean =>
    (!guess.loading || isWaitedFor(guess)) &&
    listIdleFunctions(guess).some((fn) => usual.run.externals.reachesLock(fn) && !hasWholeLock(fn));
  return faulted.run.guesses.find((guess) => guess.eventIndex < offence && maySend(guess));
}

/** The call of unread code in whose callback something runs, unless the acquire runs in that callback too. */
export function findUnreadCaller(inner: Pick<Located, 'activation'>, acquire: Command): Guess | undefined {
  const shared = callStack(acquire).map(({ fn }) => fn);
  const callbacks = callStack(inner).filter(({ repeat, fn }) => repeat && !shared.includes(fn));
  return inner.activation.run.guesses.find(
    ({ called, site }) => called && callbacks.some((call) => call.site === site),
  );
}

/** True for a package such as `p-retry`, which is known to call its function and to wait for it. */
export function isKnownWrapper({ activation, eventIndex, site }: Guess): boolean {
  const { callee } = activation.run.events[eventIndex] ?? {};
  return callee?.kind === 'unknown' && !!resultShapeOf(callee.module, lastName(site));
}
