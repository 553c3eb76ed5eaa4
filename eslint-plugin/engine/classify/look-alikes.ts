/** Evidence against a lock: caches, counters, records and codes are set and deleted with the same commands. */
import { callStack } from '../explore/call-stack.ts';
import { isToken, readsReply } from '../explore/candidates.ts';
import { comparesToken, creationKind, initialValue, readsKey, valueArgument } from '../explore/commands.ts';
import { guardsCommand, readsValue } from '../explore/control-dependence.ts';
import { callerNames, isCalledLockKey, wordsOf } from '../explore/names.ts';
import { lastSegment } from '../explore/path.ts';
import { flipBranch } from '../explore/plan.ts';
import { settledResult } from '../explore/reply-flow.ts';
import {
  commandsOfStep,
  listTestsOf,
  passesToCall,
  readBeforeAcquire,
  stepIndexOf,
  stepOf,
} from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { derivesFrom, isClock, leavesOf, type Value } from '../interpreter/values.ts';
import { hasLockWord, isLockedState, isSendName, isTimeName, isTokenName } from '../knowledge/vocabulary.ts';
import { listGuardedCalls } from '../lock/contended-run.ts';
import { isOneValue } from '../lock/key.ts';
import { replayExpiry } from '../lock/key-on-path.ts';
import { containsFreshRandom, listVariableParts, storesFlag, storesOwner } from '../lock/stored-value.ts';
import { tracesWithKey } from '../lock/trace-index.ts';
import { commandsWith, listKeyUses, type KeyUse } from '../lock/uses.ts';
import { isImmediate } from '../models/redis/commands.ts';
import { isSpecificPattern, patternOf } from '../models/redis/keys.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { isResultDiscarded, lastName, type Node } from '../syntax.ts';
import { hasCall, pollsKey, releasesWithToken } from './behaviour.ts';
import type { Facts } from './facts.ts';
import { hasLockingCaller } from './names.ts';

/** True if the stored value is read back and passed to other code, like a price or a ticket. */
export function isValueUsed({ baselineTrace, uses, keyState }: Facts): boolean {
  const read = uses.find(({ command }) => readsValue(command))?.command;
  const parts = [
    keyState.value,
    ...leavesOf(keyState.value).filter((part) => !derivesFrom(keyState.key, part)),
  ];
  return !!read && parts.some((part) => isPassedToCall(part, baselineTrace.events.slice(read.eventIndex)));
}

/** True if a generated value is sent out by mail or text message. */
const isSentToUser = ({ keyState, contended }: Facts): boolean =>
  containsFreshRandom(keyState.value) &&
  isPassedToCall(
    keyState.value,
    contended.eventsIfAcquired.filter(({ name }) => isSendName(name)),
  );

export const isOneTimeCode = (facts: Facts): boolean =>
  isSentToUser(facts) ||
  (!releasesWithToken(facts) && facts.comparesOwner && facts.mutations.some((use) => isConsumed(use, facts)));

const isPassedToCall = (value: Value, events: readonly TraceEvent[]): boolean =>
  value.kind !== 'constant' && events.some((event) => passesToCall(event, value));

/** True if the value is the token of another lock. */
function storesOtherToken({ baselineTrace, keyState }: Facts): boolean {
  const parts = new Set(leavesOf(keyState.value).map(({ id }) => id));
  return baselineTrace.server.acquired.some(
    ({ value, symbolicKey }) =>
      symbolicKey !== keyState.symbolicKey &&
      leavesOf(value).some(({ kind, id }) => kind === 'fresh' && parts.has(id)),
  );
}

/** True if the deleting call also ran beside the SET: it releases the lock under which this key was written. */
export const isForAnotherKey = ({ mutations, baselineTrace, keyState }: Facts): boolean =>
  mutations.every(({ command }) =>
    commandsOfStep(baselineTrace, keyState.acquire).some(({ site }) => site === command.site),
  );

/** True if the work follows the delete and depends on it. A lock is released after the work. */
function isConsumed({ command }: KeyUse, facts: Facts): boolean {
  const step = stepOf(facts.baselineTrace, command);
  const rest = facts.baselineTrace.events.slice(command.eventIndex + 1, step?.events[1]);
  if (!hasCall(rest)) return false;
  const { events } = replayExpiry(facts, step?.commands[0] ?? command.number);
  const remaining = new Set(events.map(({ id }) => id));
  return rest.some(({ kind, id }) => kind === 'call' && !remaining.has(id));
}

/** True if the request itself overwrites the key with its result. */
export const isReplacedByResult = (facts: Facts): boolean =>
  isOverwritten(facts, ({ activation }) => !activation.background);

/** Also counts the write of a handler that ends the request, such as a replaced `res.json`. That of a timer is a renewal. */
export const isReplacedAtEnd = (facts: Facts): boolean =>
  isOverwritten(
    facts,
    ({ activation, callStack }) =>
      !activation.background || !callStack.some((call) => /^set(?:Interval|Timeout)$/.test(lastName(call))),
  );

/** True if, on some path, a command that passes the test overwrites the key with a lasting value, without an owner check. */
const isOverwritten = ({ keyState, traces }: Facts, counts: (command: Command) => boolean): boolean =>
  isSpecificPattern(keyState.pattern) &&
  tracesWithKey(traces, keyState.pattern).some((trace) =>
    trace.commands.some((command) => {
      const { effects } = command;
      if (!counts(command)) return false;
      if (effects.some(({ ttl }) => ttl && isImmediate(ttl))) return false;
      // `if redis.call('GET', key) == token then redis.call('SET', key, token, 'PX', ttl)`
      if (comparesToken(command) && readsKey(command, keyState)) return false;
      const value = valueArgument(command);
      const written = effects.find(
        ({ kind, keyState: other }) => kind === 'write' && other?.pattern === keyState.pattern,
      )?.keyState;
      if (!written || !value || patternOf(value) === patternOf(initialValue(keyState))) return false;
      // One token replaces another.
      const storesToken = isToken(value) || (value.kind === 'unknown' && isTokenName(value.name));
      if (storesToken && isToken(initialValue(keyState))) return false;
      if (isDeletedAfter(command, written, trace)) return false;
      return !trace.commands.some(
        (read) =>
          guardsCommand(read, command, trace) ||
          (written.acquire === command && precedesAcquire(read, written)),
      );
    }),
  );

/** An INCR acts as a lock only if the second request backs off. */
export function isCounter(facts: Facts): boolean {
  if (isUsedAsNumber(facts.keyState, tracesWithKey(facts.traces, facts.keyState.pattern))) return true;
  if (facts.creation === 'acquire')
    return facts.contended.trace.commands.some(
      ({ name, args: [key] }) => name === 'incr' && key?.id === facts.keyState.key.id,
    );
  if (facts.creation !== 'increment') return false;
  if (isComparedWithLimit(facts)) return true;
  if (facts.contended.skipsWork) return false;
  return !(facts.names.lock && facts.contended.changesBehaviour && facts.inOneRequest && facts.deletes);
}

/** A lock compares the count with 1, which the run decides. Only a limit that is not known here leaves a branch. */
const isComparedWithLimit = ({ keyState: { acquire }, baselineTrace }: Facts): boolean =>
  acquire.reply?.kind === 'reply' && listTestsOf(acquire.reply, baselineTrace).length > 0;

/** True if the key is both set and incremented, or is decremented. */
function isUsedAsNumber({ pattern }: KeyState, traces: readonly Trace[]): boolean {
  if (!isSpecificPattern(pattern)) return false;
  const effects = traces.flatMap(({ commands }) => commands).flatMap((command) => command.effects);
  const kinds = new Set(effects.flatMap(({ kind, keyState }) => (keyState?.pattern === pattern ? kind : [])));
  const isDecrement = ({ kind, name, values: [key] }: TraceEvent): boolean =>
    kind === 'call' && /^(?:decr|incr_?by)/i.test(lastSegment(name)) && !!key && patternOf(key) === pattern;
  return (
    (kinds.has('increment') && (kinds.has('acquire') || kinds.has('write'))) ||
    traces.some(({ events }) => events.some(isDecrement))
  );
}

/** A value that the same request deletes again is progress information, not a result. */
const isDeletedAfter = (command: Command, written: KeyState, trace: Trace): boolean =>
  commandsWith(listKeyUses(trace, written), 'delete').some(
    (deletion) => deletion.number > command.number && !isInOtherHandler(deletion, command),
  );

/** True if the commands run in different callbacks, as in `pipe(tap(…), catchError(…))`. */
function isInOtherHandler(command: Command, other: Command): boolean {
  const shared = new Set(callStack(other));
  return callStack(command).some((call) => !shared.has(call) && call.fn?.parent.type === 'CallExpression');
}

/** A read followed by a write is a non-atomic acquire. */
const precedesAcquire = (read: Command, keyState: KeyState): boolean =>
  read.number < keyState.acquire.number && readsKey(read, keyState);

/** A key such as `thread:7:locked` without a TTL, which stays until another request clears it. */
export const isStateFlag = (facts: Facts): boolean =>
  !facts.inOneRequest &&
  !facts.keyState.expiry &&
  isLockedState(facts.keyState.pattern) &&
  !facts.comparesOwner;

/** True for data that another lock protects, unless its own key is named as a lock. */
export function isWrittenUnderLock({ baselineTrace, keyState, contended, creation }: Facts): boolean {
  const isContended =
    creation === 'acquire' && contended.changesBehaviour && keyState.acquire.transaction === null;
  if (hasLockWord(wordsOf({ key: keyState.key })) || isContended) return false;
  const isNamed = (other: KeyState): boolean =>
    hasLockWord(wordsOf({ key: other.key })) ||
    (creation === 'write' && hasLockingCaller({ keyState: other, baselineTrace }));
  return baselineTrace.server.acquired.some(
    (other) =>
      other.acquire.number < keyState.acquire.number && creationKind(other) === 'acquire' && isNamed(other),
  );
}

/** True if the key is passed to other code, such as a job queue, which may release it. */
export const isKeyPassedOn = ({ keyState, contended }: Facts): boolean =>
  isPassedToCall(keyState.key, contended.eventsIfAcquired);

/** True if a second request simply overwrites the key, and nothing suggests that the SET was meant to be refused. */
export function isPlainOverwrite(facts: Facts): boolean {
  const { keyState, names } = facts;
  const storesNewToken = containsFreshRandom(keyState.value) && !storesOtherToken(facts);
  const expectsRefusal =
    (isToken(keyState.value) && facts.comparesOwner) ||
    (names.acquire && (storesNewToken || facts.checksReply)) ||
    (facts.inOneRequest && names.lockKey && readsReply(keyState));
  return facts.contended.overwrites && !expectsRefusal && !pollsKey(facts);
}

/** Read, work, then set: the key caches the result. */
export function isWrittenAfterWork({ baselineTrace, keyState }: Facts): boolean {
  const read = readBeforeAcquire(baselineTrace, keyState);
  const [, end] = stepOf(baselineTrace, keyState.acquire)?.events ?? [];
  const works = (from: number, to?: number): boolean => hasCall(baselineTrace.events.slice(from, to));
  return (
    !!read && works(read.eventIndex, keyState.acquire.eventIndex) && !works(keyState.acquire.eventIndex, end)
  );
}

/**
 * True if a request that finds the key saves only the calls that decide its value, as with `set(key, (await isPaid()) ? '1' : '0')`.
 * A lock keeps such a request from what follows the SET.
 */
export function cachesAnswer(facts: Facts): boolean {
  const { baselineTrace, keyState, creation, replay } = facts;
  const read = creation === 'write' && readBeforeAcquire(baselineTrace, keyState);
  if (!read || !readsValue(read)) return false;
  const { eventIndex: end } = keyState.acquire;
  const before = baselineTrace.events.slice(read.eventIndex, end);
  const saved = hasCall(before) ? listGuardedCalls(facts.contended) : [];
  const isRepeated = ({ site }: TraceEvent): boolean =>
    facts.contended.eventsIfRefused.some((other) => other.site === site);
  if (!saved.every((call) => before.includes(call) || isRepeated(call))) return false;
  const isAnswer = (value: Value): boolean =>
    saved.some(({ result }) => !!result && derivesFrom(value, result));
  const stored = initialValue(keyState);
  if (stored.kind !== 'constant') return false;
  return baselineTrace.run.branches
    .filter(({ condition, eventIndex }) => eventIndex <= end && isAnswer(condition))
    .some((branch) =>
      replay(flipBranch(baselineTrace.plan, branch)).server.acquired.some(
        (other) => isOneValue(other, keyState) && initialValue(other).id !== stored.id,
      ),
    );
}

/** A lock's value may hold a token, a host, a process id and a timestamp. */
const MAX_OWNER_FIELDS = 4;

/** In `set(key, JSON.stringify(game), 'NX')`, NX only prevents a duplicate record. */
export function isDocument({ keyState, names }: Facts): boolean {
  const value = initialValue(keyState);
  const [whole] = value.kind === 'unknown' && value.name === 'JSON.stringify' ? value.from : [];
  const isInput =
    whole?.kind === 'unknown' ||
    (whole?.kind === 'object' && (whole.open || whole.properties.size > MAX_OWNER_FIELDS));
  return (
    isInput &&
    !names.acquire &&
    !hasLockWord(wordsOf(keyState)) &&
    !names.busyKey &&
    !isCalledLockKey(keyState.acquire)
  );
}

/** A SET NX whose reply is discarded gives a record, a counter or a setting its first value. So does a script that sets a version. */
export function isInitialValue(facts: Facts): boolean {
  const { keyState, creation, names } = facts;
  if (isUntestedTimestamp(facts)) return true;
  const isLasting = !keyState.expiry && !names.lock;
  if (isLasting && isStoredNumber(keyState)) return true;
  if (creation !== 'acquire' || storesOwner(keyState)) return false;
  const isDiscarded = isLasting && isResultDiscarded(keyState.acquire.site);
  return (isDiscarded && !storesFlag(keyState)) || isReadBackByScript(facts);
}

/** `SETNX dirty-since now` keeps the time of the first change. Its reply reaches no caller, so a caller's name says nothing about it. */
function isUntestedTimestamp({ keyState, creation, names }: Facts): boolean {
  const { acquire, expiry, key, token } = keyState;
  const parts = listVariableParts(token);
  const isTime =
    parts.length > 0 && parts.every((part) => isClock(part) || isTimeName(wordsOf({ key: part })));
  const isUntested = isResultDiscarded(acquire.site) && acquire.written.at(-1)?.kind !== 'function';
  const isNamed = names.busyKey || hasLockWord(`${wordsOf({ key })} ${callerNames(acquire)[0] ?? ''}`);
  return creation === 'acquire' && !expiry && isTime && isUntested && !isNamed;
}

/** True if a script stores a number that it has computed. A token stays the text that its caller has sent. */
const isStoredNumber = (keyState: KeyState): boolean =>
  keyState.acquire.name === 'eval' &&
  creationKind(keyState) === 'write' &&
  keyState.token.kind === 'unknown' &&
  keyState.token.name === '+';

/**
 * The key records when something was first seen: `(await redis.set(key, now, 'NX')) ? now : Number(await redis.get(key))`. No request
 * is refused, because a later one reads that time and uses it just as the first one uses its own.
 */
export function isFirstTimestamp(facts: Facts): boolean {
  const { baselineTrace, keyState, creation } = facts;
  const parts = listVariableParts(initialValue(keyState));
  const isTime = parts.length > 0 && parts.every(isClock);
  if (creation !== 'acquire' || !isTime) return false;
  const { trace, skipsWork } = facts.contended;
  const step = stepIndexOf(baselineTrace, keyState.acquire);
  const read = trace.commands.find(
    (command) => stepIndexOf(trace, command) === step && readsValue(command) && readsKey(command, keyState),
  );
  const stored = read?.reply;
  if (!stored) return false;
  const returnsTime = (command: Command): boolean =>
    [stored, ...parts].some((time) => returns(command, time));
  if (read.activation.fn === keyState.acquire.activation.fn && returnsTime(read))
    return returnsTime(keyState.acquire);
  const usual = parts.flatMap((part) => listPlacesOfUse(part, baselineTrace));
  return (
    !skipsWork &&
    !facts.comparesOwner &&
    listPlacesOfUse(stored, trace).some((place) => usual.includes(place))
  );
}

/** True if the function that sends a command returns a number or text that is made from a value. */
function returns({ activation }: Command, value: Value): boolean {
  const given = settledResult(activation);
  return !!given && given.kind !== 'object' && derivesFrom(given, value);
}

/** The conditions and calls of a trace that depend on a value. */
const listPlacesOfUse = (value: Value, trace: Trace): Node[] => [
  ...listTestsOf(value, trace).flatMap(({ site }) => site ?? []),
  ...trace.events.flatMap((event) => (passesToCall(event, value) ? event.site : [])),
];

/** The script goes on with whatever the key holds, and replies the same whether or not it has set it. */
function isReadBackByScript(facts: Facts): boolean {
  const { keyState } = facts;
  const { effects, number, reply } = keyState.acquire;
  return (
    effects.some((effect) => effect.kind === 'read' && effect.keyState === keyState) &&
    facts.contended.trace.commands[number]?.reply?.id === reply?.id
  );
}

/** A hash that HSET creates is a record, unless the same request deletes it. */
export const isLastingHash = ({ keyState, deletes, inOneRequest }: Facts): boolean =>
  lastName(keyState.acquire.site).toLowerCase() === 'hset' && !(deletes && inOneRequest);
