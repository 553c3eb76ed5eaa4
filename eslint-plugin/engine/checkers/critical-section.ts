/** What counts as the work under a lock, and whether a refused request does it, too. */
import { enclosingHandler } from '../classify/behaviour.js';
import { containsFreshRandom } from '../classify/stored-value.js';
import { eventIds } from '../explore/contended-run.js';
import {
  callStack,
  comparesToken,
  countOccurrences,
  entryOf,
  hasEffect,
  isPartOfAcquire,
  stepIndexOf,
  type KeyUse,
  type LockContext,
} from '../explore/key-context.js';
import { callerNames } from '../explore/names.js';
import { callsReturningReply } from '../explore/reply-flow.js';
import type { Trace } from '../explore/trace.js';
import type { TraceEvent } from '../interpreter/run.js';
import type { Activation, Scope } from '../interpreter/scope.js';
import { canonicalName } from '../knowledge/command-aliases.js';
import { isAcquireName, isTakeoverName } from '../knowledge/vocabulary.js';
import { isCommand } from '../models/redis/commands.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';

/** Making an object is none, nor is a helper that hands on what a promise brings: `const [error, reply] = await to(redis.set(…))`. */
const isWork = ({ kind, name, values }: TraceEvent): boolean =>
  kind === 'command' ||
  (kind === 'call' && !name.startsWith('new ') && !values.some((value) => value.kind === 'promise'));

/** What a service still does for itself, after it was made, is not done for this request; nor is what a timer does. */
const isForRequest = (inside: Pick<Scope, 'activation'>, { acquire }: KeyState): boolean =>
  enclosingHandler(inside)?.callPath === enclosingHandler(acquire)?.callPath &&
  entryOf(inside) === entryOf(acquire);

/** The call that gets the answer to an acquire, and hands it on to nobody. */
function askerOf(acquire: Command, refused: Trace): string | undefined {
  const answered = refused.commands[acquire.number];
  const last = answered && callsReturningReply(acquire, answered).at(-1);
  return (last?.caller ?? acquire.activation).callPath;
}

/** `lock(key)` that has no other work, and stores a value over whatever is there, or hands out a token that it has not stored. */
function letsAllIn({ acquire, value }: KeyState): boolean {
  const name = callerNames(acquire).find((each) => !isCommand(canonicalName(each)));
  const isPlain = acquire.effects.some(({ kind }) => kind === 'write');
  return (
    !comparesToken(acquire) &&
    (isPlain || containsFreshRandom(value)) &&
    isAcquireName(name) &&
    !isTakeoverName(name) &&
    !/^(?:extend|renew)/i.test(name ?? '')
  );
}

/**
 * What is seen with the lock and without it. The work ends at the release, or at a renewal, which tells a refused request too late.
 * What that request does under the lock of the next job is no part of it.
 */
function sectionsOf({
  baselineTrace,
  keyState,
  uses,
  contended: { eventsIfAcquired, eventsIfRefused, changesBehaviour, trace },
}: LockContext): (readonly TraceEvent[])[] {
  const isRenewal = (use: KeyUse): boolean =>
    hasEffect(use, 'extend') &&
    comparesToken(use.command) &&
    isForRequest(use.command, keyState) &&
    eventsIfRefused.some(({ site }) => site === use.command.site);
  const end = (uses.find(isRenewal) ?? uses.findLast((use) => hasEffect(use, 'delete')))?.command;
  if (!end || !changesBehaviour) return [eventsIfAcquired, eventsIfRefused];
  const nextIn = ({ server }: Trace): number =>
    server.acquired.find(
      ({ acquire, symbolicKey }) =>
        acquire.site === keyState.acquire.site &&
        acquire.number >= keyState.acquire.number &&
        symbolicKey !== keyState.symbolicKey,
    )?.acquire.eventIndex ?? Infinity;
  const before = (some: readonly TraceEvent[], { events }: Trace, last: number): TraceEvent[] =>
    some.filter((each) => !events.includes(each, last));
  return [
    before(eventsIfAcquired, baselineTrace, end.eventIndex),
    nextIn(baselineTrace) > end.eventIndex ? before(eventsIfRefused, trace, nextIn(trace)) : eventsIfRefused,
  ];
}

/** The calls that only take the lock, or only act on it. What they need for themselves, such as a connection, is no work. */
function helpersOf({ keyState: { acquire }, uses, contended }: LockContext): ReadonlySet<Activation> {
  const acting = uses.flatMap((use) => (hasEffect(use, 'delete', 'extend', 'miss') ? use.command : []));
  const isApart = (one: Command, other: Command): boolean => !callStack(other).includes(one.activation);
  const onlyTakes = contended.changesBehaviour && acting.every((command) => isApart(acquire, command));
  const helpers = [...acting.filter((command) => isApart(command, acquire)), ...(onlyTakes ? [acquire] : [])];
  return new Set(helpers.map(({ activation }) => activation));
}

/** Is all work done without the lock, too? Where there is none to be seen, does the caller hear nothing of it? */
export function worksWithoutLock(lock: LockContext): boolean {
  const { baselineTrace, keyState, uses, contended } = lock;
  const [done, others] = sectionsOf(lock).map((events) =>
    events.filter(
      ({ kind, scope }) => kind === 'return' || kind === 'throw' || isForRequest(scope, keyState),
    ),
  );
  if (!done || !others) return false;
  // What is sent to the lock itself is no work.
  const own = new Set(
    baselineTrace.commands.flatMap(({ name, site, effects }) =>
      effects.some(({ key }) => symbolicKeyOf(key) === keyState.symbolicKey)
        ? [`command ${name}@${site.range[0]}`]
        : [],
    ),
  );
  const helpers = helpersOf(lock);
  const works = (each: TraceEvent): boolean =>
    isWork(each) && !helpers.has(each.scope.activation) && !own.has(`${each.kind} ${each.id}`);
  // Several jobs may run in one request: those of others do not depend on this lock.
  const asker = askerOf(keyState.acquire, contended.trace);
  const isAskers = ({ scope }: TraceEvent): boolean =>
    callStack(scope).some(({ callPath }) => callPath === asker);
  const isAlone = done.some((each) => works(each) && isAskers(each));
  const work = countOccurrences(eventIds(done.filter((each) => works(each) && (!isAlone || isAskers(each)))));
  const kept = countOccurrences(eventIds(isAlone ? others.filter(isAskers) : others));
  // The caller hears of it, and does the work.
  const stage = stepIndexOf(baselineTrace, keyState.acquire);
  const isInside = (use: KeyUse): boolean =>
    !isPartOfAcquire(use, keyState) &&
    isForRequest(use.command, keyState) &&
    stepIndexOf(baselineTrace, use.command) === stage;
  if (eventIds(done).join() !== eventIds(others).join() && !uses.some(isInside)) return false;
  if (work.size > 0) return [...work].every(([id, times]) => (kept.get(id) ?? 0) >= times);
  // Two branches may end in the same release.
  const [first, second] = [baselineTrace, contended.trace].map(
    ({ commands }) => commands.at(-1)?.activation.callPath,
  );
  return (
    !contended.changesBehaviour &&
    first === second &&
    (letsAllIn(keyState) || done.some(({ kind }) => kind === 'command'))
  );
}
