/** Finds the work under a lock, and decides whether a refused request also does it. */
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
  triesToRelease,
  type KeyUse,
  type LockContext,
} from '../explore/key-context.js';
import { callerNames } from '../explore/names.js';
import { callsReturningReply } from '../explore/reply-flow.js';
import type { Trace } from '../explore/trace.js';
import type { TraceEvent } from '../interpreter/run.js';
import type { Activation, Scope } from '../interpreter/scope.js';
import { canonicalName } from '../knowledge/command-aliases.js';
import { isModelledCommand } from '../knowledge/commands.js';
import { isAcquireName, isRenewName, isTakeoverName } from '../knowledge/vocabulary.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { ancestorsOf } from '../syntax.js';

/** Constructors are not work, nor are promise adapters such as `await to(redis.set(…))`. */
export const isWork = ({ kind, name, values }: TraceEvent): boolean =>
  kind === 'command' ||
  (kind === 'call' && !name.startsWith('new ') && !values.some((value) => value.kind === 'promise'));

/** Excludes timers and a service's background initialisation. */
const isForRequest = (inside: Pick<Scope, 'activation'>, { acquire }: KeyState): boolean =>
  enclosingHandler(inside)?.callPath === enclosingHandler(acquire)?.callPath &&
  entryOf(inside) === entryOf(acquire);

/** The call that receives the acquire's reply and does not return it. */
export function findReplyConsumer(acquire: Command, refused: Trace): Activation {
  const refusedAcquire = refused.commands[acquire.number];
  const last = refusedAcquire && callsReturningReply(acquire, refusedAcquire).at(-1);
  return last?.caller ?? acquire.activation;
}

/** True for a `lock(key)` function that returns the same whether or not it acquired. */
function hidesRefusal({ keyState: { acquire, value }, contended }: LockContext): boolean {
  const refused = contended.trace.commands[acquire.number];
  if (refused && callsReturningReply(acquire, refused).length > 0) return false;
  const name = callerNames(acquire).find((each) => !isModelledCommand(canonicalName(each)));
  const isReturned =
    ancestorsOf(acquire.site).find((node) => node.type.endsWith('Statement'))?.type === 'ReturnStatement';
  const isPlain = acquire.effects.some(({ kind }) => kind === 'write');
  return (
    !comparesToken(acquire) &&
    (isPlain || containsFreshRandom(value) || isReturned) &&
    isAcquireName(name) &&
    !isTakeoverName(name) &&
    !isRenewName(name)
  );
}

/**
 * The events with and without the lock. The section ends at the release or at a guarded renewal, and excludes work under
 * the next item's lock.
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
  const end = (
    uses.find(isRenewal) ??
    uses.findLast((use) => hasEffect(use, 'delete')) ??
    uses.findLast(triesToRelease)
  )?.command;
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

/** The calls that only acquire, release or renew. Their own set-up, such as connecting, is not work. */
function helpersOf({ keyState: { acquire }, uses, contended }: LockContext): Activation[] {
  const mutations = uses.flatMap((use) => (hasEffect(use, 'delete', 'extend', 'miss') ? use.command : []));
  const isOutsideOf = (one: Command, other: Command): boolean => !callStack(other).includes(one.activation);
  const onlyAcquires =
    contended.changesBehaviour && mutations.every((command) => isOutsideOf(acquire, command));
  const helpers = [
    ...mutations.filter((command) => isOutsideOf(command, acquire)),
    ...(onlyAcquires ? [acquire] : []),
  ];
  return helpers.map(({ activation }) => activation);
}

/** True if a refused request does all the work or, where no work is visible, hides the refusal from its caller. */
export function worksWithoutLock(lock: LockContext): boolean {
  const { baselineTrace, keyState, uses, contended } = lock;
  const [done, others] = sectionsOf(lock).map((events) =>
    events.filter(
      ({ kind, scope }) => kind === 'return' || kind === 'throw' || isForRequest(scope, keyState),
    ),
  );
  if (!done || !others) return false;
  // Commands on the lock's own key are not work.
  const own = new Set(
    baselineTrace.commands.flatMap(({ name, site, effects }) =>
      effects.some(({ key }) => symbolicKeyOf(key) === keyState.symbolicKey)
        ? [`command ${name}@${site.range[0]}`]
        : [],
    ),
  );
  const helpers = helpersOf(lock);
  // One request may run several jobs, of which only one depends on this lock.
  const consumer = findReplyConsumer(keyState.acquire, contended.trace);
  const isInConsumer = ({ scope }: TraceEvent): boolean =>
    callStack(scope).some(({ callPath }) => callPath === consumer.callPath);
  // In `items.map(async (item) => …)`, the other calls of the callback work under their own locks.
  const isForOtherItem = (each: TraceEvent): boolean =>
    !isInConsumer(each) && callStack(each.scope).some(({ fn }) => fn && fn === consumer.fn);
  // A loop that starts a thread for each item calls the releasing function again, from the same place.
  const isInHelper = ({ scope: { activation } }: TraceEvent): boolean =>
    helpers.some(
      ({ fn, site, caller }) =>
        fn === activation.fn && site === activation.site && caller?.site === activation.caller?.site,
    );
  const works = (each: TraceEvent): boolean =>
    isWork(each) && !isInHelper(each) && !own.has(`${each.kind} ${each.id}`) && !isForOtherItem(each);
  const consumerWorks = done.some((each) => works(each) && isInConsumer(each));
  const work = countOccurrences(
    eventIds(done.filter((each) => works(each) && (!consumerWorks || isInConsumer(each)))),
  );
  const kept = countOccurrences(eventIds(consumerWorks ? others.filter(isInConsumer) : others));
  // The refusal is returned to a caller, which does the work.
  const step = stepIndexOf(baselineTrace, keyState.acquire);
  const isInside = (use: KeyUse): boolean =>
    !isPartOfAcquire(use, keyState) &&
    isForRequest(use.command, keyState) &&
    stepIndexOf(baselineTrace, use.command) === step;
  if (eventIds(done).join() !== eventIds(others).join() && !uses.some(isInside)) return false;
  if (work.size > 0) return [...work].every(([id, times]) => (kept.get(id) ?? 0) >= times);
  // Two branches may end in the same release.
  const [first, second] = [baselineTrace, contended.trace].map(
    ({ commands }) => commands.at(-1)?.activation.callPath,
  );
  return (
    !contended.changesBehaviour &&
    first === second &&
    (hidesRefusal(lock) || done.some(({ kind }) => kind === 'command'))
  );
}
