/** Keys that are set and deleted as locks are, and are something else. */
import { isToken } from '../explore/candidates.js';
import { guardsCommand, readsValue } from '../explore/control-dependence.js';
import {
  callStack,
  comparesToken,
  creationKind,
  hasEffect,
  initialValue,
  readBeforeAcquire,
  readsKey,
  stepIndexOf,
  usesOf,
  valueArgument,
  type KeyUse,
  type LockContext,
} from '../explore/key-context.js';
import { isCalledLockKey, wordsOf } from '../explore/names.js';
import { blameSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import type { TraceEvent } from '../interpreter/run.js';
import { derivesFrom, leavesOf, type Value } from '../interpreter/values.js';
import { hasLockWord, isBusyWord, isTokenName } from '../knowledge/vocabulary.js';
import { isSpecificPattern, patternOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { protectedBlockOf, type Node } from '../syntax.js';
import { isKeptAfterWork } from './behaviour.js';
import type { Evidence } from './evidence.js';
import { isCalledLock } from './names.js';
import { containsFreshRandom } from './stored-value.js';

/** Whoever deletes the key works with what it held: a price, a ticket. */
export function isData({ baselineTrace, uses, keyState }: LockContext): boolean {
  const read = uses.find(({ command }) => readsValue(command))?.command;
  const parts = [
    keyState.value,
    ...leavesOf(keyState.value).filter((part) => !derivesFrom(keyState.key, part)),
  ];
  return !!read && parts.some((part) => isHandedOut(part, baselineTrace.events.slice(read.eventIndex)));
}

/** What is stored goes to somebody who has to say it again: a code in a text message. */
export const isSentAway = ({ keyState, contended }: LockContext): boolean =>
  containsFreshRandom(keyState.value) &&
  isHandedOut(
    keyState.value,
    contended.eventsIfAcquired.filter(({ name }) => /send|mail|sms/i.test(name)),
  );

const isHandedOut = (value: Value, events: readonly TraceEvent[]): boolean =>
  value.kind !== 'constant' &&
  events.some(({ kind, values }) => kind === 'call' && values.some((given) => derivesFrom(given, value)));

/** Does it remember the token of another lock? */
export function isAboutAnother({ baselineTrace, keyState }: LockContext): boolean {
  const parts = new Set(leavesOf(keyState.value).map(({ id }) => id));
  return baselineTrace.server.acquired.some(
    ({ value, symbolicKey }) =>
      symbolicKey !== keyState.symbolicKey &&
      leavesOf(value).some(({ kind, id }) => kind === 'fresh' && parts.has(id)),
  );
}

/** Nobody else asks for a key that this request has just thought up. */
export const isOwnKey = ({ key }: KeyState): boolean => containsFreshRandom(key);

/** `fill(id)` writes a cache under a lock, and gives the lock back by the same call: that has nothing to do with the cache. */
export const isForAnotherKey = (
  acting: readonly KeyUse[],
  { baselineTrace, keyState }: LockContext,
): boolean =>
  acting.every(({ command }) =>
    baselineTrace.commands.some(
      (other) =>
        other.site === command.site &&
        stepIndexOf(baselineTrace, other) === stepIndexOf(baselineTrace, keyState.acquire),
    ),
  );

/** The key is used up, and then the work begins: a code, a ticket, an invitation. A lock is given back when the work is done. */
export function isConsumed({ command }: KeyUse, { baselineTrace, replay }: LockContext): boolean {
  const [, end] = baselineTrace.stepResults[stepIndexOf(baselineTrace, command)]?.events ?? [];
  const work = baselineTrace.events.slice(command.eventIndex + 1, end).filter(({ kind }) => kind === 'call');
  if (work.length === 0) return false;
  const { events } = replay({
    interleaving: { at: firstOf(command, baselineTrace), when: 'expiredAndTaken' },
  });
  const still = new Set(events.map(({ id }) => id));
  return work.some(({ id }) => !still.has(id));
}

/** The first command of the step that a command belongs to. */
const firstOf = (command: Command, baselineTrace: Trace): number =>
  baselineTrace.stepResults[stepIndexOf(baselineTrace, command)]?.commands[0] ?? command.number;

/** Somewhere the key gets another value, and nobody has looked at the owner before: a result, which stays. */
export const isRecord = (keyState: KeyState, traces: readonly Trace[]): boolean =>
  isSpecificPattern(keyState.pattern) &&
  traces.some((trace) =>
    trace.commands.some((command) => {
      const { effects, activation } = command;
      // A timer that writes the key again keeps the lock.
      if (activation.background) return false;
      // `if redis.call('GET', key) == token then redis.call('SET', key, token, 'PX', ttl)`
      if (comparesToken(command) && readsKey(command, keyState)) return false;
      const value = valueArgument(command);
      const written = effects.find(
        ({ kind, keyState: other }) => kind === 'write' && other?.pattern === keyState.pattern,
      )?.keyState;
      if (!written || !value || patternOf(value) === patternOf(initialValue(keyState))) return false;
      // Another request writes a token of its own, or the one that it was given.
      if (
        (isToken(value) || (value.kind === 'unknown' && isTokenName(value.name))) &&
        isToken(initialValue(keyState))
      )
        return false;
      if (isGivenBackAfter(command, written, trace)) return false;
      return !trace.commands.some(
        (read) =>
          guardsCommand(read, command, trace) || (written.acquire === command && sawFree(read, written)),
      );
    }),
  );

/** It is set and counted up, or counted up and down: a sequence, or how many are at work. A lock is only ever counted up. */
export function isNumber({ pattern }: KeyState, traces: readonly Trace[]): boolean {
  if (!isSpecificPattern(pattern)) return false;
  const deeds = new Set(
    traces.flatMap(({ commands }) =>
      commands.flatMap(({ effects }) =>
        effects.flatMap(({ kind, keyState }) => (keyState?.pattern === pattern ? [kind] : [])),
      ),
    ),
  );
  const isCountedDown = ({ kind, name, values: [key] }: TraceEvent): boolean =>
    kind === 'call' &&
    /^(?:decr|incr_?by)/i.test(name.split('.').at(-1) ?? '') &&
    key !== undefined &&
    patternOf(key) === pattern;
  return (
    (deeds.has('increment') && (deeds.has('acquire') || deeds.has('write'))) ||
    traces.some(({ events }) => events.some(isCountedDown))
  );
}

/** Progress is written into a lock, too; a result stays, at least until another event. */
const isGivenBackAfter = (command: Command, written: KeyState, trace: Trace): boolean =>
  usesOf(trace, written).some(
    (use) =>
      hasEffect(use, 'delete') &&
      use.command.number > command.number &&
      !isInOtherHandler(use.command, command),
  );

/** `pipe(tap(() => …), catchError(() => …))`: is it sent by a function that was handed over, and the other command by another one? */
function isInOtherHandler(command: Command, other: Command): boolean {
  const shared = new Set(callStack(other));
  const own = callStack(command);
  return own
    .slice(
      0,
      own.findIndex((call) => shared.has(call)),
    )
    .some(({ fn }) => fn?.parent.type === 'CallExpression');
}

/** Whoever looks first, finds nothing and then writes, takes the key. */
const sawFree = (read: Command, keyState: KeyState): boolean =>
  read.number < keyState.acquire.number && readsKey(read, keyState);

/** `thread:7:locked` stays until somebody turns it off. */
export const isSwitch = ({ expiry, pattern }: KeyState): boolean => !expiry && /locked$/i.test(pattern);

/** What is written or counted while a lock is held is what that lock protects, unless its own key says otherwise. */
export function isProtected(
  { baselineTrace, keyState, contended }: LockContext,
  { creation }: Evidence,
): boolean {
  const isAskedFor =
    creation === 'acquire' && contended.changesBehaviour && keyState.acquire.transaction === null;
  if (hasLockWord(wordsOf({ key: keyState.key })) || isAskedFor) return false;
  const isNamed = (other: KeyState): boolean =>
    hasLockWord(wordsOf({ key: other.key })) || (creation === 'write' && isCalledLock(other));
  return baselineTrace.server.acquired.some(
    (other) =>
      other.acquire.number < keyState.acquire.number && creationKind(other) === 'acquire' && isNamed(other),
  );
}

/** It stays when the work has gone well, and nobody else is given it: only a `catch` deletes it, so that one may try again. */
export const isClaim = ({ keyState, traces, contended }: LockContext, { mutations }: Evidence): boolean =>
  mutations.every(({ command }) => isInCatch(blameSite(command, keyState.key))) &&
  isKeptAfterWork(keyState, traces) &&
  !isHandedOut(keyState.key, contended.eventsIfAcquired);

const isInCatch = (node: Node | undefined): boolean =>
  !!node && (protectedBlockOf(node) !== null || isInCatch(node.parent));

/** It is looked for, then the work is done, and then it is set: it remembers what came of the work. */
export function isWrittenLast({ baselineTrace, keyState }: LockContext): boolean {
  const read = readBeforeAcquire(baselineTrace, keyState);
  const [, end] = baselineTrace.stepResults[stepIndexOf(baselineTrace, keyState.acquire)]?.events ?? [];
  const works = (from: number, to?: number): boolean =>
    baselineTrace.events.slice(from, to).some(({ kind }) => kind === 'call');
  return (
    !!read && works(read.eventIndex, keyState.acquire.eventIndex) && !works(keyState.acquire.eventIndex, end)
  );
}

/** `set(key, JSON.stringify(game), 'NX')` stores all that it was handed, and nothing calls it a lock: NX only keeps it from being made twice. */
export function isDocument({ keyState }: LockContext, { hasAcquireName }: Evidence): boolean {
  const value = initialValue(keyState);
  const [whole] = value.kind === 'unknown' && value.name === 'JSON.stringify' ? value.from : [];
  const isHandedIn = whole?.kind === 'unknown' || (whole?.kind === 'object' && whole.open);
  return (
    isHandedIn &&
    !hasAcquireName &&
    !hasLockWord(wordsOf(keyState)) &&
    !isBusyWord(keyState.pattern) &&
    !isCalledLockKey(keyState.acquire)
  );
}
