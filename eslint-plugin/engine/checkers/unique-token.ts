/** B runs the same code for the same thing. Does it store the value that A stored? */
import { isSameRequest } from '../classify/behaviour.js';
import { isRead } from '../classify/stored-value.js';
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
import { callerNames } from '../explore/names.js';
import { prescan } from '../explore/prescan/index.js';
import { blameSite, localSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import { derivesFrom, leavesOf, type FreshSource, type Value } from '../interpreter/values.js';
import { isRawMethod } from '../knowledge/command-aliases.js';
import type { Defect } from '../knowledge/defects.js';
import { isTakeoverName } from '../knowledge/vocabulary.js';
import { dependsOnInput, patternOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { calledName, isWithin, unwrapExpression, type Node } from '../syntax.js';
import { isGuardedByDeadline } from './deadline-guard.js';
import { isReentry } from './non-atomic-acquire.js';

/** What makes a token, from the strongest sign on. */
export type TokenSources = ReadonlySet<FreshSource | 'shared' | 'handed in' | 'id' | 'same'>;

const UNSEEN =
  /token|uuid|nonce|owner|value|holder|locker|(?:lock|acquir|claim)ed_?by|held_?by|lease|secret|random|lock_?id|instance|worker|processor|consumer|runner|executor|server|replica|master|machine|node_?id|pod_?(?:id|name)|process_?id|identi(?:fier|ty)|request_?id|run_?id|execution_?id|correlation|trace/i;
/** `now + getTimeout()` */
const SETTING = /(?:timeout|ttl|getProperty|toMillis)$/i;
const BUSINESS = /id$|key$|no$|name$|code$|num|email|user/i;

/** What tells processes apart, when it is made once for each. */
const MADE_ONCE: ReadonlySet<FreshSource> = new Set<FreshSource>(['unique', 'random']);

export function tokenSourcesOf({ key, value: token }: KeyState): TokenSources {
  const isPerRequest = dependsOnInput(key);
  return new Set(
    leavesOf(token).map((leaf) => {
      if (leaf.kind === 'fresh')
        return isPerRequest && leaf.created === 'once' && MADE_ONCE.has(leaf.source) ? 'shared' : leaf.source;
      // INCR hands out each number once.
      if (leaf.kind === 'reply') return 'handed in';
      if (leaf.kind !== 'unknown') return 'same';
      // The name of a machine is right for the one key that its processes compete for.
      if (isOfProcess(leaf)) return isPerRequest ? 'same' : 'handed in';
      if (leaf.origin === 'state' && isCounted(token)) return 'counter';
      if (leaf !== token && SETTING.test(leaf.name)) return 'same';
      // Whoever wants the same key has the same parts of it.
      if (leavesOf(key).some(({ id }) => id === leaf.id) && !UNSEEN.test(leaf.name)) return 'id';
      if (UNSEEN.test(leaf.name) || leaf.origin === 'result' || leaf.origin === 'state') return 'handed in';
      return leaf === token && leaf.origin === 'parameter' && !BUSINESS.test(leaf.name) ? 'handed in' : 'id';
    }),
  );
}

const isOfProcess = (value: Value): boolean => value.kind === 'unknown' && value.path[0] === 'process';

/** `next + 1`: every process counts for itself. */
const isCounted = (token: Value): boolean =>
  token.kind === 'template'
    ? token.parts.some(isCounted)
    : token.kind === 'unknown' &&
      token.origin === 'computed' &&
      token.from.some((part) => part.kind === 'constant' && typeof part.value === 'number');

const CHANGING = ['clock', 'counter', 'random'] as const;

/** Would two requests at the same moment store two values? */
export function isUnique(makers: TokenSources): boolean {
  if (makers.has('unique') || makers.has('handed in')) return true;
  const changes = CHANGING.some((maker) => makers.has(maker));
  return (
    (makers.has('shared') && changes) ||
    (makers.has('random') &&
      makers.size > 1 &&
      ['clock', 'pid', 'counter', 'host'].some((maker) => makers.has(maker as FreshSource)))
  );
}

function defectOf(token: Value, makers: TokenSources): Defect | null {
  if (isUnique(makers)) return null;
  if (makers.has('shared')) return 'sharedToken';
  const made = [...makers].filter((maker) => maker !== 'same' && maker !== 'id');
  if (made.length > 0) return 'weakToken';
  return leavesOf(token).every(({ kind }) => kind === 'constant') ? 'fixedValue' : 'businessValue';
}

export function checkUniqueToken(lock: KeyContext): void {
  const { baselineTrace, keyState, uses, report } = lock;
  const makers = tokenSourcesOf(keyState);
  const defect = defectOf(keyState.value, makers);
  const endings = uses.filter((use) => hasEffect(use, 'delete'));
  if (
    isTakenOver(keyState) ||
    (endings.length > 0 && endings.every((use) => isGuardedByDeadline(use, keyState, baselineTrace)))
  )
    return;
  if (creationKind(keyState) === 'write' && (isReentry(lock) || isCopied(keyState.value))) return;
  const isAsked = uses.some((use) => comparesToken(use.command) || hasEffect(use, 'read'));
  if (!defect || (defect === 'sharedToken' && !isForMany(lock))) return;
  // Where one request takes the lock and another gives it back, only a lasting name can connect them, if anybody asks for it.
  const together = uses.some(
    (use) =>
      !hasEffect(use, 'read', 'refused') &&
      !isPartOfAcquire(use, keyState) &&
      isSameRequest(use.command, keyState.acquire, baselineTrace),
  );
  // There a user's id tells owners apart, and the time beside it does no harm.
  if (!together && (isAsked || hasOwnerField(lock)) && makers.has('id') && makers.has('clock')) return;
  if (
    defect === 'businessValue' &&
    !together &&
    !isOfProcess(keyState.value) &&
    (isAsked || !isSaidTwice(keyState))
  )
    return;
  for (const acquire of [keyState.acquire, ...laterTries(lock)])
    report({ defect, ...givenAt({ ...keyState, acquire }) });
}

/** `JSON.stringify({ ...lock, expiresAt })` keeps the token that was there. */
const isCopied = (value: Value): boolean =>
  value.kind === 'unknown' && value.from.some((part) => part.kind === 'object' && part.spread);

/** `JSON.stringify({ userId, lockedAt })`, and somebody reads it. */
const hasOwnerField = ({ keyState: { key, value, pattern }, traces }: KeyContext): boolean =>
  value.kind === 'unknown' &&
  value.name === 'JSON.stringify' &&
  leavesOf(value).some(
    (leaf) => leaf.kind === 'unknown' && /id$/i.test(leaf.name) && !derivesFrom(key, leaf),
  ) &&
  isRead(pattern, traces);

/** The other places where a refused request tries again, with such a value. */
function laterTries({ keyState, replay }: KeyContext): Command[] {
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

/** `set(key, key, …)`: is the value made of nothing but what the command says anyway? */
function isSaidTwice({ acquire: { name, args }, value }: KeyState): boolean {
  if (name !== 'set' && name !== 'setnx') return false;
  const said = new Set(args.flatMap((arg, index) => (index === 1 ? [] : leavesOf(arg))).map(({ id }) => id));
  return leavesOf(value).every(({ kind, id }) => kind === 'constant' || said.has(id));
}

/** An administrator's function puts its own value in place of whatever is there. */
const isTakenOver = (keyState: KeyState): boolean =>
  isTakeoverName(callerNames(keyState.acquire)[0]) &&
  keyState.acquire.effects.some((effect) => effect.keyState === keyState && effect.kind === 'write');

/** Where the value is chosen: by the command, or by whoever hands it to the function around. */
function givenAt(keyState: KeyState): Pick<Report, 'site' | 'part'> {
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
  return activation.module.tag === '' || found.part ? found : (handedOver(keyState) ?? found);
}

/** `acquire({ key, owner: row.id })`: the call of another file's helper that is handed a part of the value. */
function handedOver({ key, value, acquire }: KeyState): Pick<Report, 'site'> | null {
  const site = localSite(acquire);
  const given =
    callStack(acquire)
      .find((call) => call.site === site)
      ?.args.flatMap(leavesOf) ?? [];
  const isOwner = (part: Value): boolean =>
    part.kind !== 'constant' && derivesFrom(value, part) && !derivesFrom(key, part);
  return given.some(isOwner) ? { site } : null;
}

const nameAt = (node: Node | undefined): string | null => {
  const inner = node && unwrapExpression(node);
  // `JSON.stringify(data)`, `String(id)`
  if (inner?.type === 'CallExpression' && inner.arguments.length === 1) return nameAt(inner.arguments[0]);
  return inner?.type === 'Identifier' ? inner.name : null;
};

/** Does an object that is there for all requests know that it holds the lock? Then the process is the owner, and no request. */
function isRemembered({ run }: Trace, { key }: KeyState): boolean {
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
  /** Does it hold something that nobody else has? */
  readonly isUnique: boolean;
  /** Would two requests at the same moment store two values, also as their callers hand them in? */
  readonly isOwn: boolean;
  /** What else it is made of that changes. */
  readonly weak: Exclude<FreshSource, 'unique'> | null;
}

/** What a lock stores, for messages and repairs. */
export function tokenOf(keyState: KeyState): Token {
  const makers = tokenSourcesOf(keyState);
  const weak = (['clock', 'random', 'pid', 'host', 'counter'] as const).find((maker) => makers.has(maker));
  return { isUnique: makers.has('unique'), isOwn: isUnique(makers), weak: weak ?? null };
}

/**
 * One token for all acquisitions of an object is wrong where several requests use it at once. It is meant so where the second
 * acquire succeeds (the process is the owner), or is turned away before it asks Redis (one object for each lock).
 */
function isForMany({ baselineTrace, keyState, uses, replay }: KeyContext): boolean {
  const stage = stepIndexOf(baselineTrace, keyState.acquire);
  const step = baselineTrace.plan.steps[stage];
  // One call takes it and gives it back, so a second call after it shows nothing.
  if (
    !step ||
    uses.some(
      (use) => hasEffect(use, 'delete') && isSameRequest(use.command, keyState.acquire, baselineTrace),
    )
  )
    return true;
  const twice = replay({
    steps: [...baselineTrace.plan.steps.slice(0, stage + 1), { by: stage - 1, ...step }],
  });
  const { commands, stepResults } = twice;
  const [first, second] = stepResults.slice(stage);
  if (!first || !second || first.result.id === second.result.id || isRemembered(twice, keyState))
    return false;
  return commands.slice(second.commands[0]).some(({ site }) => site === keyState.acquire.site);
}
