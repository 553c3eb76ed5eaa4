/**
 * Runs two entries in sequence, for locks that one function acquires and another releases. Between two entries, the Redis model lets
 * an unknown key match any other, so the pairs that would match by chance are left out.
 */
import { derivesFrom, isParameter, leavesOf, type Value } from '../interpreter/values.ts';
import {
  hasLockWord,
  isAcquireName,
  isReleaseName,
  isRenewName,
  isStartAndEnd,
} from '../knowledge/vocabulary.ts';
import {
  dependsOnInput,
  isSpecificPattern,
  modelMayMatch,
  patternOf,
  sharedPattern,
  symbolicKeyOf,
} from '../models/redis/keys.ts';
import { causes, keysWith, type Command, type Effect, type KeyState } from '../models/redis/server.ts';
import { calledName, isFunction, lastName, nodesWithin, type Node } from '../syntax.ts';
import { findAliases } from './aliases.ts';
import { isDeclaredLock, isToken, mayBeLock, mayStandForAcquire } from './candidates.ts';
import { comparesToken, creationKind } from './commands.ts';
import { readsValue } from './control-dependence.ts';
import { execute } from './execute.ts';
import type { KeySource } from './host.ts';
import { isCalledLockKey, isPassThrough } from './names.ts';
import { checksOwnerOf, isReleasedByScript } from './owner-pairs.ts';
import {
  forwardsCommand,
  isLockCandidate,
  lastSegment,
  unreachedBy,
  withLockBudget,
  type Path,
} from './path.ts';
import type { Plan, Step } from './plan.ts';
import { scanOf } from './prescan/scanned-files.ts';
import { localSite } from './sites.ts';
import type { AnalysisContext, Trace } from './trace.ts';

/** Limits for the pairs that are not essential to any lock. */
const MAX_OTHER_PAIRS = 24;
const STEPS_FOR_OTHER_PAIRS = 6_000;
const MAX_GOALS = 6;

export function* explorePairs(context: AnalysisContext, single: readonly Path[]): Generator<Trace> {
  const { acquireCalls, releaseCalls } = scanOf(context);
  const unreached = new Set(unreachedBy(single, [...acquireCalls, ...releaseCalls]));
  const covered = new Set<string>();
  for (const [index, pair] of rankPairs(single, acquireCalls).entries()) {
    const { lock, partner } = pair;
    const run = (): Trace[] => runPair(pair, unreached);
    // A pair is essential if it is the first to show this lock together with one of the partner's commands.
    const { size } = covered;
    if (lock && pair.score > 1)
      for (const command of partner.trace.commands)
        if (command.effects.some(({ key }) => modelMayMatch(lock.pattern, patternOf(key))))
          covered.add([lock.acquire, command].map((each) => localSite(each).range[0]).join());
    if (lock && covered.size > size) yield* withLockBudget(context, lock, run) ?? [];
    else if (index < MAX_OTHER_PAIRS) yield* context.budget.spend('pairs', STEPS_FOR_OTHER_PAIRS, run) ?? [];
  }
}

function runPair({ trace: acquirer, partner }: Pair, unreached: Set<Node>): Trace[] {
  const { context, plan: first } = acquirer;
  const second = partner.trace.plan;
  const plan: Plan = {
    ...first,
    steps: [...first.steps, partner.step],
    aliases: findAliases(acquirer, partner.trace),
    branchOverrides: new Map([...(first.branchOverrides ?? []), ...(second.branchOverrides ?? [])]),
    isolated: [first, second].some(({ isolated }) => isolated),
  };
  const trace = execute(context, plan);
  if (trace.run.isTruncated) return [trace];
  const { acquireCalls, releaseCalls } = scanOf(context);
  const calls =
    'entry' in partner.step ? nodesWithin(partner.step.entry.node, acquireCalls, releaseCalls) : [];
  // Some calls run only while the key is held, as when its owner re-enters.
  const goals = unreachedBy([{ trace }], calls).filter((call) => unreached.delete(call));
  return [trace, ...goals.slice(0, MAX_GOALS).map((goal) => execute(context, { ...plan, goal }))];
}

interface Pair {
  readonly trace: Trace;
  readonly partner: Partner;
  /** The key that the first step acquires conditionally and leaves held. */
  readonly lock: KeyState | undefined;
  /** The number of signs that the two form a lock. */
  readonly score: number;
}

/** Orders pairs by how likely they form a lock. A large service has too many to run, and most concern its cache. */
function rankPairs(single: readonly Path[], acquireCalls: readonly Node[]): Pair[] {
  const candidatesFor = indexPartners(single);
  const pairs = new Map<string, Pair>();
  for (const path of single) {
    const { trace } = path;
    const heldKeys = trace.server.keyStates.filter(
      (keyState) =>
        keyState.holder === 'A' && (mayBeLock(trace, keyState) || mayStandForAcquire(trace, keyState)),
    );
    // A run that did not finish would not finish in a pair either.
    if (heldKeys.length === 0 || trace.stopped !== null || forwardsCommand(path, acquireCalls)) continue;
    const name = nameOf(path);
    const held = heldKeys.map(({ acquire, value }) => `${acquire.site.range[0]}${value.kind}`).join();
    const lock = heldKeys.find(
      ({ acquire, key }) => isDeclaredLock(acquire, key, trace) || causes(acquire, 'acquire'),
    );
    const onlyWrites = !heldKeys.some((keyState) => mayBeLock(trace, keyState));
    const writesState = trace.events.some(({ kind }) => kind === 'write');
    for (const partner of partnersOf(path, candidatesFor(heldKeys))) {
      const id = `${name} ${partner.id} ${held}`;
      const isReleased = (keyState: KeyState): boolean => isReleasedByScript(keyState, trace, partner.trace);
      if (pairs.has(id) || (onlyWrites && !heldKeys.some(isReleased))) continue;
      const effects = partner.trace.commands.flatMap((command) => command.effects);
      const follows = namesFormPair(name, partner.name);
      // A release that reads its key from the object's state sends nothing useful until an acquire has run.
      const usesState =
        (follows || (partner.shares && !forwardsKey(partner.step, trace.context))) &&
        effects.every(({ key }) => follows && writesState && isFromState(key));
      const isActedOn = (keyState: KeyState): boolean =>
        (mayActOn(keyState, name, partner) || isReleased(keyState)) &&
        !isForOtherKeys(keyState, effects, single) &&
        !repeatsOtherDelete(keyState, trace, partner) &&
        !isGeneralWrapper(keyState, trace, partner, single) &&
        !getsOtherKey(keyState, trace, partner) &&
        !servesOtherAcquires(keyState, partner, single);
      if (!usesState && !heldKeys.some(isActedOn)) continue;
      const missed = partner.trace.commands.flatMap(listMissed).map((key) => patternOf(key));
      const deletesKey = heldKeys.some(({ pattern }) => missed.includes(pattern));
      // Rewriting or reading a cache entry shows nothing.
      if (!lock && !follows && !heldKeys.some(isLockCandidate) && missed.length === 0) continue;
      pairs.set(id, { trace, partner, lock, score: [lock, follows, deletesKey].filter(Boolean).length });
    }
  }
  return [...pairs.values()].sort((a, b) => b.score - a.score);
}

/** True for `evict(key) { if (this.client) this.client.del(key) }`. It may send nothing by itself, but needs no state of a lock. */
export function forwardsKey(step: Step, context: AnalysisContext): boolean {
  if (!('entry' in step)) return false;
  const { node, parameters } = step.entry;
  const name = lastSegment(step.entry.name);
  if (hasLockWord(name) || isReleaseName(name)) return false;
  const calls = nodesWithin(node, scanOf(context).releaseCalls);
  return (
    calls.length > 0 &&
    calls.every((call) => {
      const [key] = call.type === 'CallExpression' && isPassThrough(calledName(call)) ? call.arguments : [];
      return !!key && parameters.some((parameter) => isPassThrough(name) || lastName(key) === parameter);
    })
  );
}

/** True if a key comes from state that an earlier call left, such as `this.held.key`. */
export const isFromState = (key: Value): boolean =>
  key.kind === 'unknown' &&
  (key.origin === 'state' || (key.origin === 'member' && key.from.some(isFromState)));

/** A candidate for the second step, with the trace of running it alone. */
interface Partner {
  readonly id: string;
  readonly name: string;
  readonly step: Step;
  readonly trace: Trace;
  /** True if both steps share an instance or a closure. */
  readonly shares: boolean;
}

/** Returns a lookup of the paths that may touch some keys, so that unrelated entries are never compared in detail. */
function indexPartners(single: readonly Path[]): (held: readonly KeyState[]) => Path[] {
  const sent = new Set<Node>();
  const byPattern = new Map<string, number[]>();
  for (const [index, { trace }] of single.entries()) {
    const { size } = sent;
    for (const { site } of trace.commands) sent.add(site);
    // A flipped path counts only if it sends something new, as `release(key, token)` may without a token.
    if (trace.plan.branchOverrides && sent.size === size) continue;
    const patterns = trace.commands.flatMap(({ effects }) =>
      effects.map(({ key }) => (isFromState(key) ? '*' : patternOf(key))),
    );
    for (const pattern of new Set(patterns.length > 0 ? patterns : ['*']))
      if (!byPattern.get(pattern)?.push(index)) byPattern.set(pattern, [index]);
  }
  const patterns = [...byPattern.keys()];
  return (held) => {
    const aliases = held.flatMap(({ pattern }) => patterns.filter((other) => modelMayMatch(pattern, other)));
    const indexes = new Set(aliases.flatMap((pattern) => byPattern.get(pattern) ?? []));
    return [...indexes].sort((a, b) => a - b).flatMap((index) => single[index] ?? []);
  };
}

function partnersOf({ entry, trace }: Path, single: readonly Path[]): Partner[] {
  const factorySteps = trace.plan.steps.slice(0, -1);

  return single.flatMap((path): Partner[] => {
    const { steps, branchOverrides } = path.trace.plan;
    const last = steps.at(-1);
    if (!last || path.trace.commands.some(sendsCallersScript)) return [];
    const name = nameOf(path);
    const partner = {
      id: `${name}@${path.entry.node.range[0]}${[...(branchOverrides?.keys() ?? [])].join()}`,
      name,
      trace: path.trace,
    };
    if (steps.length === 1) {
      const shares = entry.owner !== '' && entry.owner === path.entry.owner;
      return [{ ...partner, step: { entry: path.entry }, shares }];
    }
    // `const { acquire, release } = createLock(key)`
    const isBeside =
      steps.length === factorySteps.length + 1 && factorySteps.every((step, index) => step === steps[index]);
    return isBeside && 'returned' in last
      ? [{ ...partner, step: { ...last, by: factorySteps.length - 1 }, shares: true }]
      : [];
  });
}

/** A general wrapper of EVAL is no release. Its callers are, if their script is one. */
const sendsCallersScript = ({ name, written: [script] }: Command): boolean =>
  name === 'eval' && isParameter(script);

const nameOf = ({ entry, trace }: Path): string =>
  [entry.name, ...trace.plan.steps.flatMap((step) => ('returned' in step ? [step.returned ?? ''] : []))].join(
    '.',
  );

/** True if the file shows which keys a generic `tryLock(key)` receives, and the partner uses only other keys. */
function isForOtherKeys(
  { pattern, acquire }: KeyState,
  effects: readonly Effect[],
  single: readonly Path[],
): boolean {
  const partnerPatterns = effects.map(({ key }) => patternOf(key));
  if (isSpecificPattern(pattern) || !partnerPatterns.every(isSpecificPattern)) return false;
  const knownKeys = single
    .flatMap(({ trace }) => trace.server.acquired)
    .filter((keyState) => keyState.acquire.site === acquire.site && isSpecificPattern(keyState.pattern));
  return (
    knownKeys.length > 0 &&
    !knownKeys.some((keyState) => partnerPatterns.some((other) => modelMayMatch(keyState.pattern, other)))
  );
}

/**
 * True for a partner whose key is merely unknown, such as a cache's `del(key)` beside `acquireLock(key)`. It acts on what its callers pass,
 * and the run of a caller that passes the lock's key shows that by itself.
 */
function isGeneralWrapper(
  held: KeyState,
  acquirer: Trace,
  { name, trace }: Partner,
  single: readonly Path[],
): boolean {
  const keys = trace.commands.flatMap(({ effects }) => effects.map(({ key }) => key));
  if (
    trace.plan.steps[0] === acquirer.plan.steps[0] ||
    !keys.every((key) => dependsOnInput(key) && !hasLockWord(patternOf(key)))
  )
    return false;
  const isBlind = trace.commands.every((command) => !comparesToken(command) && !readsValue(command));
  if (isBlind && isPassThrough(lastSegment(name)) && !isDeclaredLock(held.acquire, held.key, acquirer))
    return true;
  if (!isSpecificPattern(held.pattern) || !keys.every(isParameter) || isKeyHandedOn(held)) return false;
  const passed = single
    .flatMap((path) => path.trace.commands)
    .filter((command) => trace.commands.some(({ site }) => site === command.site))
    .flatMap(({ effects }) => effects.flatMap(({ key }) => sharedPattern(patternOf(key)) ?? []));
  return (
    passed.length > 0 && !passed.some((pattern) => modelMayMatch(pattern, sharedPattern(held.pattern) ?? '*'))
  );
}

/**
 * True if a function takes its key as a parameter, and its callers never pass the other function's key. Finding them takes a search,
 * so it is asked only where one of the two writes without NX, as a cache does, or sets a TTL.
 */
function getsOtherKey(keyState: KeyState, acquirer: Trace, { trace }: Partner): boolean {
  const writes = ({ name }: Command): boolean => /^p?(?:set|expire)/.test(name);
  if (creationKind(keyState) === 'acquire' && !trace.commands.some(writes)) return false;
  const own = sourceOf(keyState.key, acquirer);
  // A command's further keys, such as a note beside the lock, go only together with its first.
  const others = trace.commands.flatMap(({ effects: [first] }) =>
    first ? [sourceOf(first.key, trace)] : [],
  );
  return (
    !!own &&
    [own, ...others].some((source) => typeof source !== 'string') &&
    others.length > 0 &&
    others.every((other) => other && trace.context.receivers.host?.areDifferentKeys(own, other))
  );
}

/**
 * True if the partner takes its key as a parameter, and every caller passes one that another acquire of the file sets. Beside `lock(key)`,
 * `leaveRoom(key)` then ends only what `enterRoom(guest)` has begun.
 */
function servesOtherAcquires({ acquire }: KeyState, { trace }: Partner, single: readonly Path[]): boolean {
  const parameters = trace.commands.flatMap(({ effects: [first] }) =>
    first ? [sourceOf(first.key, trace)] : [],
  );
  const [parameter] = parameters;
  if (!parameter || typeof parameter === 'string' || parameters.includes(null)) return false;
  const locks = single
    .flatMap((path) => path.trace.server.acquired)
    .filter((keyState) => creationKind(keyState) === 'acquire');
  const own = locks.filter((lock) => lock.acquire.site === acquire.site).map(({ pattern }) => pattern);
  const others = locks.flatMap(({ pattern }) =>
    own.includes(pattern) ? [] : (sharedPattern(pattern) ?? []),
  );
  return others.length > 0 && !!trace.context.receivers.host?.isGivenOnly(parameter, others);
}

/** Null for a key that has no literal part and is no parameter of the trace's entry. */
function sourceOf(key: Value, { plan: { steps } }: Trace): KeySource | null {
  if (key.kind !== 'unknown' || key.origin !== 'parameter') return sharedPattern(patternOf(key));
  const [step, another] = steps;
  const fn = step && !another && 'entry' in step ? step.entry.node : null;
  if (!fn || !isFunction(fn)) return null;
  const index = fn.params.findIndex((one) => one.type === 'Identifier' && one.name === key.name);
  return index < 0 ? null : { fn, index };
}

/** True if the partner only repeats the acquirer's own delete of another, unknown key. In a pair, that wildcard would match the held key. */
function repeatsOtherDelete({ symbolicKey }: KeyState, acquirer: Trace, partner: Partner): boolean {
  const own = acquirer.commands.filter((command) =>
    listMissed(command).every((key) => symbolicKeyOf(key) !== symbolicKey),
  );
  const deletes = partner.trace.commands.filter((command) => listMissed(command).length > 0);
  return (
    own.flatMap(listMissed).some((key) => patternOf(key) === '*') &&
    deletes.length > 0 &&
    deletes.every(({ callStack }) =>
      own.some((command) => callStack.every((call) => command.callStack.includes(call))),
    )
  );
}

/** True if the partner may act on the held key. */
function mayActOn(keyState: KeyState, acquirerName: string, { name, trace }: Partner): boolean {
  if (checksOwnerOf(keyState, trace)) return true;
  return trace.commands.some((command) =>
    command.effects.some(({ key, kind }) => {
      if (kind === 'acquire' && acquirerName !== name) return false;
      const pattern = patternOf(key);
      if (!modelMayMatch(keyState.pattern, pattern)) return false;
      if (
        kind === 'miss' &&
        pattern === keyState.pattern &&
        isDeclaredLock(keyState.acquire, keyState.key, trace)
      )
        return true;
      const [a, b] = [lastSegment(acquirerName), lastSegment(name)];
      // A key parameter is paired with a literal key only if that key, or both functions, are named as a lock.
      const hasLockName = hasLockWord(keyState.pattern + pattern) || (hasLockWord(a) && hasLockWord(b));
      if (isSpecificPattern(keyState.pattern) !== isSpecificPattern(pattern) && !hasLockName) return false;
      if (keyState.pattern === pattern && isSpecificPattern(pattern) && !isNamespaced(key)) return true;
      // Matches `drop(key)`, `del(job.data.lockKey)` and compare-and-delete scripts.
      const isRelease =
        kind === 'miss' &&
        (comparesToken(command)
          ? isToken(keyState.value)
          : (pattern === keyState.pattern && isReleaseName(b)) ||
            (isCalledLockKey(command) && hasLockWord(keyState.pattern) && isKeyHandedOn(keyState)));
      return namesFormPair(acquirerName, name) || (isRelease && causes(keyState.acquire, 'acquire'));
    }),
  );
}

/** True for `shop:${key}`, whose prefix all keys of a wrapper share. */
export function isNamespaced(key: Value): boolean {
  const last = leavesOf(key).at(-1);
  return last?.kind === 'unknown' && isParameter(last) && last.name === 'key' && !hasLockWord(patternOf(key));
}

/** A key that is merely unknown can be this one only if the acquirer returns it, stores it or passes it to other code. */
const isKeyHandedOn = ({ key, acquire: { activation, eventIndex } }: KeyState): boolean =>
  activation.run.events.some(
    ({ kind, values }, index) =>
      kind !== 'log' &&
      index !== eventIndex &&
      values.slice(kind === 'command' ? 1 : 0).some((value) => derivesFrom(value, key)),
  );

/** `acquire`, then `release` or `renew` */
const namesFormPair = (acquirerName: string, name: string): boolean =>
  isStartAndEnd(lastSegment(acquirerName), lastSegment(name)) ||
  (isAcquireName(lastSegment(acquirerName)) &&
    !/(?:session|cache|token)$/i.test(name) &&
    (isReleaseName(lastSegment(name)) || isRenewName(lastSegment(name))));

const listMissed = (command: Command): Value[] => keysWith(command, 'miss');
