/**
 * Is it meant to keep others out? SET NX also marks events as seen, throttles, holds seats and locks accounts out. No run can tell
 * for sure, so this question has one home.
 */
import { wordsIn } from './interpreter/facts.js';
import type { Observation } from './interpreter/run.js';
import type { Activation } from './interpreter/scope.js';
import { leaves, type Value } from './interpreter/values.js';
import {
  actsOn,
  callsAround,
  compares,
  does,
  harmDone,
  isPartOfTaking,
  looksAt,
  stageOf,
  type Act,
  type Case,
} from './moments/case.js';
import { steers, tellsOwner } from './moments/steering.js';
import type { Refusal } from './moments/held-before.js';
import { comparisonOf } from './moments/reply-tests.js';
import { functionName, isWithin, type Node } from './syntax.js';
import type { Trace } from './trace.js';
import {
  hasLockWord,
  isAcquireName,
  isForcedName,
  isGenericName,
  isHeartbeatWord,
  isLockKeyName,
  isMarkerWord,
  isReleaseName,
  isRenewName,
} from './words.js';
import { patternOf, recipeOf, sharedPattern, tells } from './world/redis/keys.js';
import type { Command, Hold } from './world/redis/server.js';

export interface Evidence extends Pick<Case, 'alone' | 'hold' | 'acts' | 'again'> {
  readonly refusal: Refusal;
  /** All that is known of the file: the ways through each of its entries. */
  readonly traces: readonly Trace[];
  /** The names of the entries that ran. */
  readonly entries: readonly string[];
}

export function isLock(evidence: Evidence): boolean {
  const { alone, hold, acts, refusal, traces, entries } = evidence;
  const { taken } = hold;
  if (taken.library) return true;
  const acting = acts.filter(
    (act) => does(act, 'deletes', 'extends', 'misses') && !isPartOfTaking(act, hold),
  );
  if (acting.length === 0 || isRecord(hold, traces) || isNumber(hold, traces) || isOwnKey(hold)) return false;
  const how = taken.effects.find(({ hold: other }) => other === hold)?.deed;
  const names = [...entries, ...[taken, ...acting.map(({ command }) => command)].flatMap(functionsAround)];
  const words = `${names.join(' ')} ${wordsOf(hold)} ${hold.pattern}`;
  const speaks = hasLockWord(words) || isCalledLockKey(taken);
  // Everybody who counts has the same number: it tells nobody's own.
  const comparing = how !== 'counts' && acts.some((act) => isComparing(act, evidence));
  // Where nobody is kept out, only a word, an owner or a test of the reply tells that somebody should be.
  const asks = comparisonOf(alone, refusal.trace, taken) !== null;
  if (!refusal.heard && !comparing && !speaks && !asks) return false;
  const together = acting.some(({ command }) => isSameRequest(command, taken, alone));
  // A counter keeps others out if the second one leaves the work to the first, or if it says so and is taken back afterwards.
  const isTakenBack = speaks && together && acting.some((act) => does(act, 'deletes'));
  if (how === 'counts' && !refusal.stops && !isTakenBack) return false;
  const takes = functionsAround(taken).some(isAcquireName);
  // `releaseLock` may call `delKey`.
  const last = acting.map(({ command }) => {
    const around = functionsAround(command);
    return around.find((name) => !isGenericName(name)) ?? around[0] ?? '';
  });
  // `acquire` may return a function `cleanup`, which gives back what it took.
  const isReturned = acting.some(
    ({ command }) => taken.activation.fn && isWithin(taken.activation.fn, command.site),
  );
  const isAnybodys =
    !comparing && !isReturned && last.every((name) => isForcedName(name) || isGenericName(name));
  if (how === 'writes') {
    if (isMarkerWord(words) || isFilled(hold) || isSignOfLife(hold)) return false;
    const isNew = holdsNew(hold.value) && !isAboutAnother(evidence);
    const isOwned = (isToken(hold.value) && comparing) || ((isNew || asks) && takes);
    if (writesAnyway(evidence) && !isOwned && !waits(evidence)) return false;
    if (speaks)
      return (
        together || ((refusal.heard || isOwned) && takes && !isAnybodys && !isForAnotherKey(acting, evidence))
      );
    return together && refusal.stops && isMark(hold) && acting.some((act) => does(act, 'deletes'));
  }
  if (together) {
    if (speaks || comparing || acting.some(isHeartbeat)) return true;
    if (isMarkerWord(wordsOf({ key: hold.key }))) return false;
    const works = refusal.heard || refusal.won.some(({ kind }) => kind === 'call');
    return works && !isKeptAfterWork(hold, traces) && !isForFailures(hold, acting, traces);
  }
  if (isMarkerWord(words) && !speaks) return false;

  if (!speaks && acting.some((act) => isConsumed(act, evidence))) return false;
  if (isAnybodys) return false;
  const givesBack = last.some((name) => isReleaseName(name) || isRenewName(name));
  return comparing || (speaks && !isMarkerWord(words)) || (givesBack && (speaks || takes));
}

/** Nobody gives it back in this file, but the function that takes it says what it is: `async lock(key) { … }`. */
export function isCalledLock({ taken }: Hold): boolean {
  const names = functionsAround(taken);
  // What counts locks is no lock, though a lock's function calls it.
  const near = taken.name === 'incr' ? names.slice(0, 1) : names;
  return near.some((name) => hasLockWord(name) && isAcquireName(name) && !isMarkerWord(name));
}

/** `SET running:7`, but the code calls it `lockKey`. */
function isCalledLockKey({ name, site }: Command): boolean {
  const key = name.startsWith('set') && 'arguments' in site ? site.arguments[0] : null;
  return !!key && isLockKeyName([...wordsIn(key)].join(' '));
}

/** Nobody gives it back, but its key says what it is, and it stores nothing else: `SET lock:send:7 1 EX 60`. */
export const isCalledGuard = (hold: Hold): boolean =>
  hasLockWord(sharedPattern(hold.pattern)) && !isMarkerWord(hold.pattern) && isMark(hold);

/** What somebody else's function brought is kept there: a cache. */
const isFilled = ({ value }: Hold): boolean =>
  [...leaves(value)].some((leaf) => leaf.kind === 'unknown' && leaf.origin === 'result');

/** Made for this request alone: whoever compares it later means to own the key. */
const isToken = (value: Value): boolean =>
  [...leaves(value)].some((leaf) => leaf.kind === 'fresh' && leaf.made === 'each time');

/** `heartbeat:7` holds the time at which somebody was last seen, and is written again and again. */
const isSignOfLife = ({ key, value }: Hold): boolean =>
  isHeartbeatWord(wordsOf({ key })) &&
  [...leaves(value)].every((leaf) => leaf.kind === 'fresh' && leaf.source === 'clock');

/** `active`, `1`, a random text: what is stored says nothing but that somebody is at work. A `false` says more, as in a cache. */
const isMark = ({ value }: Hold): boolean =>
  [...leaves(value)].every((leaf) =>
    leaf.kind === 'constant' ? String(leaf.value) !== 'false' : leaf.kind === 'fresh',
  );

/** Does a request write the key that it found taken? Then it counts, or remembers, and keeps nobody out. */
const writesAnyway = ({ hold: { taken, recipe }, refusal }: Evidence): boolean =>
  refusal.trace.commands.some(
    ({ site, effects }) =>
      site === taken.site && effects.some(({ deed, key }) => deed === 'writes' && recipeOf(key) === recipe),
  );

/** Does it remember the token of another lock? */
function isAboutAnother({ alone, hold }: Evidence): boolean {
  const parts = new Set([...leaves(hold.value)].map(({ id }) => id));
  return alone.server.taken.some(
    ({ value, recipe }) =>
      recipe !== hold.recipe && [...leaves(value)].some(({ kind, id }) => kind === 'fresh' && parts.has(id)),
  );
}

/** Does a request that finds the key taken ask for it again and again, before it goes on all the same? */
function waits({ alone, hold, refusal }: Evidence): boolean {
  const looksIn = ({ commands }: Trace): number =>
    commands.filter((command) => looksAt(command, hold)).length;
  return looksIn(refusal.trace) > looksIn(alone);
}

/** Nobody else asks for a key that this request has just thought up. */
const isOwnKey = ({ key }: Hold): boolean => holdsNew(key);

/** Is something in it that this request has just thought up, and nobody else has? */
export const holdsNew = (value: Value): boolean =>
  [...leaves(value)].some(
    (leaf) =>
      leaf.kind === 'fresh' &&
      leaf.made === 'each time' &&
      (leaf.source === 'unique' || leaf.source === 'random'),
  );

/** Two handlers of events serve two requests, though one function registered both. */
export function isSameRequest(a: Command, b: Command, alone: Trace): boolean {
  if (stageOf(alone, a) !== stageOf(alone, b)) return false;
  const [first, second] = [a, b].map(({ activation }) => eventAround(activation));
  return !first || !second || first === second;
}

function eventAround(activation: Activation): Activation | null {
  let event: Activation | null = null;
  for (let at: Activation | null = activation; at?.background; at = at.caller) event = at;
  return event;
}

/** `fill(id)` writes a cache under a lock, and gives the lock back by the same call: that has nothing to do with the cache. */
const isForAnotherKey = (acting: readonly Act[], { alone, hold }: Evidence): boolean =>
  acting.every(({ command }) =>
    alone.commands.some(
      (other) => other.site === command.site && stageOf(alone, other) === stageOf(alone, hold.taken),
    ),
  );

/** The key is used up, and then the work begins: a code, a ticket, an invitation. A lock is given back when the work is done. */
function isConsumed({ command }: Act, { alone, again }: Evidence): boolean {
  const [, end] = alone.stages[stageOf(alone, command)]?.seen ?? [];
  const work = alone.seen.slice(command.seen + 1, end).filter(({ kind }) => kind === 'call');
  if (work.length === 0) return false;
  const { seen } = again({ rival: { at: firstOf(command, alone), when: 'then' } });
  const still = new Set(seen.map(({ id }) => id));
  return work.some(({ id }) => !still.has(id));
}

/** The first command of the step that a command belongs to. */
const firstOf = (command: Command, alone: Trace): number =>
  alone.stages[stageOf(alone, command)]?.commands[0] ?? command.number;

/** Somewhere the key gets another value, and nobody has looked at the owner before: a result, which stays. */
const isRecord = (hold: Hold, traces: readonly Trace[]): boolean =>
  tells(hold.pattern) &&
  traces.some((trace) =>
    trace.commands.some((command) => {
      const { effects, activation } = command;
      // A timer that writes the key again keeps the lock.
      if (activation.background) return false;
      // `if redis.call('GET', key) == token then redis.call('SET', key, token, 'PX', ttl)`
      if (compares(command) && looksAt(command, hold)) return false;
      const value = valueGiven(command);
      const written = effects.find(
        ({ deed, hold: other }) => deed === 'writes' && other?.pattern === hold.pattern,
      )?.hold;
      if (!written || !value || patternOf(value) === patternOf(firstValue(hold))) return false;
      // Another request writes a token of its own.
      if (isToken(value) && isToken(firstValue(hold))) return false;
      if (isGivenBackAfter(command, written, trace)) return false;
      return !trace.commands.some(
        (look) => steers(look, command, trace) || (written.taken === command && sawFree(look, written)),
      );
    }),
  );

/** It is set and counted up, or counted up and down: a sequence, or how many are at work. A lock is only ever counted up. */
function isNumber({ pattern }: Hold, traces: readonly Trace[]): boolean {
  if (!tells(pattern)) return false;
  const deeds = new Set(
    traces.flatMap(({ commands }) =>
      commands.flatMap(({ effects }) =>
        effects.flatMap(({ deed, hold }) => (hold?.pattern === pattern ? [deed] : [])),
      ),
    ),
  );
  const isCountedDown = ({ kind, name, values: [key] }: Observation): boolean =>
    kind === 'call' &&
    /^decr/i.test(name.split('.').at(-1) ?? '') &&
    key !== undefined &&
    patternOf(key) === pattern;
  return (
    deeds.has('counts') &&
    (deeds.has('takes') || deeds.has('writes') || traces.some(({ seen }) => seen.some(isCountedDown)))
  );
}

/** Progress is written into a lock, too; a result stays, at least until another event. */
const isGivenBackAfter = (command: Command, written: Hold, trace: Trace): boolean =>
  actsOn(trace, written).some(
    (act) =>
      does(act, 'deletes') && act.command.number > command.number && !isInOtherHandler(act.command, command),
  );

/** `pipe(tap(() => …), catchError(() => …))`: is it sent by a function that was handed over, and the other command by another one? */
function isInOtherHandler(command: Command, other: Command): boolean {
  const shared = new Set(callsAround(other));
  const own = callsAround(command);
  return own
    .slice(
      0,
      own.findIndex((call) => shared.has(call)),
    )
    .some(({ fn }) => fn?.parent.type === 'CallExpression');
}

/** SETEX has its seconds before the value. */
const valueGiven = ({ args, name }: Command): Value | undefined => args[name.endsWith('setex') ? 2 : 1];

/** What was stored when the key was taken; it may hold something else by now. */
const firstValue = ({ taken, value }: Hold): Value =>
  (taken.name.startsWith('set') ? valueGiven(taken) : undefined) ?? value;

/** Whoever looks first, finds nothing and then writes, takes the key. */
const sawFree = (look: Command, hold: Hold): boolean =>
  look.number < hold.taken.number && looksAt(look, hold);

/** A timer keeps the key while the work goes on. */
const isHeartbeat = (act: Act): boolean => does(act, 'extends') && act.command.activation.background;

/** On some way the work goes well and the key stays: then it is given back only when something went wrong. */
const isKeptAfterWork = ({ taken }: Hold, traces: readonly Trace[]): boolean =>
  traces.some(
    ({ server, stages, seen }) =>
      !stages.some(({ threw }) => threw) &&
      server.holds.some(
        (hold) =>
          hold.taken.site === taken.site &&
          seen.slice(hold.taken.seen + 1).some(({ kind }) => kind === 'call'),
      ),
  );

/** All that can be seen are ways that end in an error, and each gives the key back for itself, not in a `finally`: who knows of the good end? */
const isForFailures = ({ taken }: Hold, acts: readonly Act[], traces: readonly Trace[]): boolean =>
  !acts.some(({ command }) => isInFinally(command.site)) &&
  traces.every(
    ({ stages, commands }) =>
      !commands.some(({ site }) => site === taken.site) || stages.some(({ threw }) => threw),
  );

function isInFinally(site: Node): boolean {
  for (let node: Node | undefined = site; node; node = node.parent) {
    const { parent }: { parent?: Node } = node;
    if (parent?.type === 'TryStatement' && parent.finalizer === node) return true;
  }
  return false;
}

/** Does A look whose key it is before it acts? Either the command compares, or a GET before it keeps A from touching the key of B. */
function isComparing({ command }: Act, { acts, alone, hold, again }: Evidence): boolean {
  if (compares(command)) return true;
  if (!tellsOwner(command)) return false;
  const stage = stageOf(alone, command);
  const steered = acts.some(
    (act) =>
      does(act, 'deletes', 'extends', 'writes') &&
      act.command.number > command.number &&
      stageOf(alone, act.command) === stage,
  );
  if (!steered) return false;
  return harmDone(again({ rival: { at: command.number, when: 'then' } }), command.number, hold).length === 0;
}

/** The names of the functions that a command runs in, from the inside out. */
export function functionsAround({ activation }: Command): string[] {
  const names: string[] = [];
  for (let at: Activation | null = activation; at; at = writerOf(at)) {
    const name = at.fn && functionName(at.fn);
    if (name) names.push(name);
  }
  return names;
}

/** Who calls; for a function that was handed over, as in `withLock(key, work)`, who handed it. */
function writerOf({ fn, caller }: Activation): Activation | null {
  let writer = caller;
  while (writer?.args.some((arg) => arg.kind === 'function' && arg.node === fn)) writer = writer.caller;
  return writer;
}

/** The names and texts that a key is made of, and what is stored in it. */
export const wordsOf = ({ key, value }: { readonly key: Value; readonly value?: Value }): string =>
  [...leaves(key), ...(value ? leaves(value) : [])]
    .map((leaf) => (leaf.kind === 'unknown' ? leaf.name : leaf.kind === 'constant' ? String(leaf.value) : ''))
    .join(' ');
