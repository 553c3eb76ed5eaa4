/** Reports an acquire whose stored value can be equal for two concurrent requests. A value of unknown origin is assumed unique. */
import { isSameRequest } from '../classify/behaviour.js';
import { isDeliberateTakeover } from '../classify/deliberate-release.js';
import { isRead } from '../classify/stored-value.js';
import { argumentsOf } from '../explore/arguments.js';
import {
  callStack,
  comparesToken,
  creationKind,
  hasEffect,
  isPartOfAcquire,
  stepIndexOf,
  valueArgument,
  type KeyContext,
  type Report,
} from '../explore/key-context.js';
import { prescan } from '../explore/prescan/index.js';
import { blameSite, localSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import { derivesFrom, leavesOf, type FreshSource, type Value } from '../interpreter/values.js';
import { isRawMethod } from '../knowledge/command-aliases.js';
import type { Defect } from '../knowledge/defects.js';
import { isBusinessName, isDurationName, isOwnerName } from '../knowledge/vocabulary.js';
import { dependsOnInput, patternOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import {
  ancestorsOf,
  calledName,
  childrenOf,
  inferredName,
  isWithin,
  receiverName,
  unwrapExpression,
  type Node,
} from '../syntax.js';
import { isGuardedByDeadline } from './deadline-guard.js';
import { isReentry } from './non-atomic-acquire.js';

/** Where the parts of a token come from. */
export type TokenSources = ReadonlySet<FreshSource | 'shared' | 'external' | 'id' | 'same'>;

/** Generated once per process, these distinguish processes but not requests. */
const RANDOM_SOURCES: ReadonlySet<FreshSource> = new Set<FreshSource>(['unique', 'random']);

export function tokenSourcesOf({ key, value: token }: KeyState): TokenSources {
  const isPerRequest = dependsOnInput(key);
  return new Set(
    leavesOf(token).map((leaf) => {
      if (leaf.kind === 'fresh')
        return isPerRequest && leaf.created === 'once' && RANDOM_SOURCES.has(leaf.source)
          ? 'shared'
          : leaf.source;
      // INCR returns each number once.
      if (leaf.kind === 'reply') return 'external';
      if (leaf.kind !== 'unknown') return 'same';
      // A host name suffices for a single key that only processes compete for.
      if (isProcessProperty(leaf)) return isPerRequest ? 'same' : 'external';
      if (leaf.origin === 'state' && isCounted(token)) return 'counter';
      if (leaf !== token && isDurationName(leaf.name)) return 'same';
      // Competitors for a key share all of its parts.
      if (leavesOf(key).some(({ id }) => id === leaf.id) && !isOwnerName(leaf.name)) return 'id';
      if (isOwnerName(leaf.name) || leaf.origin === 'result' || leaf.origin === 'state') return 'external';
      return leaf === token && leaf.origin === 'parameter' && !isBusinessName(leaf.name) ? 'external' : 'id';
    }),
  );
}

const isProcessProperty = (value: Value): boolean => value.kind === 'unknown' && value.path[0] === 'process';

/** An in-process counter such as `next + 1`, which repeats across processes. */
const isCounted = (token: Value): boolean =>
  token.kind === 'template'
    ? token.parts.some(isCounted)
    : token.kind === 'unknown' &&
      token.origin === 'computed' &&
      token.from.some((part) => part.kind === 'constant' && typeof part.value === 'number');

const CHANGING = ['clock', 'counter', 'random'] as const;

/** True if two concurrent requests would store different values. */
export function isUnique(sources: TokenSources): boolean {
  if (sources.has('unique') || sources.has('external')) return true;
  const changes = CHANGING.some((source) => sources.has(source));
  return (
    (sources.has('shared') && changes) ||
    (sources.has('random') &&
      sources.size > 1 &&
      ['clock', 'pid', 'counter', 'host'].some((source) => sources.has(source as FreshSource)))
  );
}

/** `Math.random()` is predictable, but practically never collides, so only `strict` reports it. */
export const isPseudoRandom = (keyState: KeyState): boolean => tokenSourcesOf(keyState).has('random');

function defectOf(token: Value, sources: TokenSources): Defect | null {
  if (isUnique(sources)) return null;
  if (sources.has('shared')) return 'sharedToken';
  const made = [...sources].filter((source) => source !== 'same' && source !== 'id');
  if (made.length > 0) return 'weakToken';
  return leavesOf(token).every(({ kind }) => kind === 'constant') ? 'fixedValue' : 'businessValue';
}

export function checkUniqueToken(lock: KeyContext): void {
  const { baselineTrace, keyState, uses, report } = lock;
  const sources = tokenSourcesOf(keyState);
  const defect = defectOf(keyState.value, sources);
  const releases = uses.filter((use) => hasEffect(use, 'delete'));
  if (
    isDeliberateTakeover(lock) ||
    (releases.length > 0 && releases.every((use) => isGuardedByDeadline(use, keyState, baselineTrace)))
  )
    return;
  if (creationKind(keyState) === 'write' && (isReentry(lock) || isCopied(keyState.value))) return;
  const isOwnerRead = uses.some((use) => comparesToken(use.command) || hasEffect(use, 'read'));
  if (!defect || (defect === 'sharedToken' && !servesConcurrentRequests(lock))) return;
  // If one request acquires and another releases, the owner has to be a stable id.
  const inOneRequest = uses.some(
    (use) =>
      !hasEffect(use, 'read', 'refused') &&
      !isPartOfAcquire(use, keyState) &&
      isSameRequest(use.command, keyState.acquire, baselineTrace),
  );
  // A timestamp beside that id does no harm.
  if (!inOneRequest && (isOwnerRead || hasOwnerField(lock)) && sources.has('id') && sources.has('clock'))
    return;
  if (
    defect === 'businessValue' &&
    !inOneRequest &&
    !isProcessProperty(keyState.value) &&
    ((isOwnerRead && !returnsHandle(baselineTrace)) || !repeatsOtherArguments(keyState))
  )
    return;
  for (const acquire of [keyState.acquire, ...findRetries(lock)])
    report({ defect, ...findValueOrigin({ ...keyState, acquire }) });
}

/** True if the path ends in a closure or method that an earlier call returned, which could carry a token. */
const returnsHandle = ({ plan }: Trace): boolean => plan.steps.some((step) => 'returned' in step);

/** `JSON.stringify({ ...lock, expiresAt })` keeps the token that was there. */
const isCopied = (value: Value): boolean =>
  value.kind === 'unknown' && value.from.some((part) => part.kind === 'object' && part.spread);

/** True for `JSON.stringify({ userId, lockedAt })`, if the value is read back. */
const hasOwnerField = ({ keyState: { key, value, pattern }, traces }: KeyContext): boolean =>
  value.kind === 'unknown' &&
  value.name === 'JSON.stringify' &&
  leavesOf(value).some(
    (leaf) => leaf.kind === 'unknown' && /id$/i.test(leaf.name) && !derivesFrom(key, leaf),
  ) &&
  isRead(pattern, traces);

/** The other calls with which a refused request retries, storing the same value. */
function findRetries({ keyState, replay }: KeyContext): Command[] {
  const { number, name, site } = keyState.acquire;
  const { acquireCalls } = prescan(keyState.acquire.activation.module.program);
  const { fn } = keyState.acquire.activation;
  if (!fn || !acquireCalls.some((call) => call !== site && isWithin(fn, call))) return [];
  const stored = (command: Command): string => patternOf(valueArgument(command) ?? keyState.key);
  return replay({ interleaving: { at: number, when: 'heldBriefly' } }).commands.filter(
    (command) =>
      command.name === name &&
      command.site !== site &&
      stored(command) === stored(keyState.acquire) &&
      command.effects.some(
        ({ kind, keyState: theirs }) => kind === 'acquire' && theirs?.symbolicKey === keyState.symbolicKey,
      ),
  );
}

/** True if the value only repeats other arguments, as in `set(key, key, …)`. */
function repeatsOtherArguments({ acquire: { name, args }, value }: KeyState): boolean {
  if (name !== 'set' && name !== 'setnx') return false;
  const otherParts = new Set(
    args.flatMap((arg, index) => (index === 1 ? [] : leavesOf(arg))).map(({ id }) => id),
  );
  return leavesOf(value).every(({ kind, id }) => kind === 'constant' || otherParts.has(id));
}

/** Finds the call that chooses the value: the command itself, or a caller that passes it in. */
function findValueOrigin(keyState: KeyState): Pick<Report, 'site' | 'part'> {
  const { key, value, acquire } = keyState;
  const { site, activation, args } = acquire;
  const position = args.findIndex(({ id }) => id === value.id);
  let found = { site: blameSite(acquire, key), part: null as Node | null };
  let name =
    site.type === 'CallExpression'
      ? nameAt(site.arguments[position + (isRawMethod(calledName(site)) ? 1 : 0)])
      : null;
  for (let at = activation; at.fn && at.site && at.caller; at = at.caller) {
    const named = at.fn.params.findIndex((param) => param.type === 'Identifier' && param.name === name);
    // `const mine = userId`
    const same = value.kind === 'constant' ? -1 : at.args.findIndex(({ id }) => id === value.id);
    const given = at.site.type === 'CallExpression' ? at.site.arguments[Math.max(named, same)] : undefined;
    if (!given) break;
    found = { site: at.site, part: given };
    name = nameAt(given);
  }
  return activation.module.tag === '' || found.part
    ? found
    : (findHelperCall(keyState) ?? findConstructorArgument(keyState) ?? found);
}

/** Finds a call such as `acquire({ key, owner: row.id })`, which passes the value to another file's helper. */
function findHelperCall({ key, value, acquire }: KeyState): Pick<Report, 'site'> | null {
  const site = localSite(acquire);
  const given =
    callStack(acquire)
      .find((call) => call.site === site)
      ?.args.flatMap(leavesOf) ?? [];
  const isOwner = (part: Value): boolean =>
    part.kind !== 'constant' && derivesFrom(value, part) && !derivesFrom(key, part);
  return given.some(isOwner) ? { site } : null;
}

/** Finds the `'refunds'` of `new Guard(key, 'refunds')`, where another file's class stores that field as its token. */
function findConstructorArgument({ value, acquire }: KeyState): Pick<Report, 'site' | 'part'> | null {
  const call = localSite(acquire);
  if (
    value.kind !== 'constant' ||
    call.type !== 'CallExpression' ||
    argumentsOf(acquire).value?.type === 'Literal'
  )
    return null;
  const search = (node: Node): Node[] =>
    node.type === 'Literal' && node.value === value.value ? [node] : childrenOf(node).flatMap(search);
  for (const part of search(ancestorsOf(call).at(-1) ?? call)) {
    const ancestors = ancestorsOf(part);
    const site = ancestors.find(({ type }) => type === 'CallExpression' || type === 'NewExpression');
    const initialisesReceiver = ancestors.some(
      (node) => node.parent && inferredName(node.parent, node) === receiverName(call),
    );
    if (site && initialisesReceiver) return { site, part };
  }
  return null;
}

const nameAt = (node: Node | undefined): string | null => {
  const inner = node && unwrapExpression(node);
  // `JSON.stringify(data)`, `String(id)`
  if (inner?.type === 'CallExpression' && inner.arguments.length === 1) return nameAt(inner.arguments[0]);
  return inner?.type === 'Identifier' ? inner.name : null;
};

/** If a long-lived service records the locks that it holds, the owner is the process and not a request. */
function isTrackedByService({ run }: Trace, { key }: KeyState): boolean {
  const parts = new Set(
    [key, ...leavesOf(key)].flatMap((part) => (part.kind === 'constant' ? [] : [part.id])),
  );
  return [...run.services.values()].some(
    (service) =>
      service.kind === 'object' &&
      [...service.properties.values()].some(
        (value) => value.kind === 'collection' && [...value.entries.keys()].some((id) => parts.has(id)),
      ),
  );
}

export interface Token {
  /** It has a globally unique part. */
  readonly isUnique: boolean;
  /** Two concurrent requests store different values, assuming that callers pass unique ones. */
  readonly isOwn: boolean;
  /** It consists of constants and parts of the key, so all competitors for the key store the same. */
  readonly followsFromKey: boolean;
  /** Its varying part that is not unique. */
  readonly weak: Exclude<FreshSource, 'unique'> | null;
}

/** Describes the stored value, for messages and fixes. */
export function tokenOf(keyState: KeyState): Token {
  const sources = tokenSourcesOf(keyState);
  const weak = (['clock', 'random', 'pid', 'host', 'counter'] as const).find((source) => sources.has(source));
  const inKey = new Set(leavesOf(keyState.key).map(({ id }) => id));
  const followsFromKey = leavesOf(keyState.value).every(
    ({ kind, id }) => kind === 'constant' || inKey.has(id),
  );
  return { isUnique: sources.has('unique'), isOwn: isUnique(sources), followsFromKey, weak: weak ?? null };
}

/**
 * One token per object is wrong if requests share the object. It is intended if a second acquire succeeds (the process is
 * the owner), or is refused without asking Redis (one object per lock).
 */
function servesConcurrentRequests({ baselineTrace, keyState, uses, replay }: KeyContext): boolean {
  const stepIndex = stepIndexOf(baselineTrace, keyState.acquire);
  const step = baselineTrace.plan.steps[stepIndex];
  // If one call acquires and releases, a second call after it shows nothing.
  if (
    !step ||
    uses.some(
      (use) => hasEffect(use, 'delete') && isSameRequest(use.command, keyState.acquire, baselineTrace),
    )
  )
    return true;
  const twice = replay({
    steps: [...baselineTrace.plan.steps.slice(0, stepIndex + 1), { by: stepIndex - 1, ...step }],
  });
  const { commands, stepResults } = twice;
  const [first, second] = stepResults.slice(stepIndex);
  if (!first || !second || first.result.id === second.result.id || isTrackedByService(twice, keyState))
    return false;
  return commands.slice(second.commands[0]).some(({ site }) => site === keyState.acquire.site);
}
