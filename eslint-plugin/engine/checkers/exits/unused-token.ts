/**
 * Finds a request that gets a token or a handle, works, and lets that value die. Nothing can release the lock after that:
 *
 *     const token = await lock(id);
 *     if (!token) return;
 *     await fulfil(id);
 *
 * A callback gets that value as an argument instead. A cool-down does not keep the value, and a marker that is undone after a failure uses it in its `catch`.
 */
import { fileWithPattern } from '../../classify/acquired-elsewhere.ts';
import { findHelperDepth } from '../../classify/cooldown.ts';
import { collectNames } from '../../classify/names.ts';
import { callsBelow, callStack, commonCall, locateEvent, siteWithin } from '../../explore/call-stack.ts';
import { comparesToken } from '../../explore/commands.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { isSettled, stepIndexOf } from '../../explore/trace-queries.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { hasFresh, isParameter, UNDEFINED, type Value } from '../../interpreter/values.ts';
import { isLogMethod } from '../../knowledge/logging.ts';
import { isAcquireName } from '../../knowledge/vocabulary.ts';
import { commandsOn, type KeyOnPath } from '../../lock/key-on-path.ts';
import { listMissedDeletes } from '../../lock/key.ts';
import { isDiscarded } from '../../lock/promise-use.ts';
import { containsFreshRandom, isGivenAway, listRandomParts } from '../../lock/stored-value.ts';
import { hasEffect, isPartOfAcquire } from '../../lock/uses.ts';
import type { Command } from '../../models/redis/server.ts';
import {
  alwaysExits,
  ancestorsOf,
  boundNames,
  childrenOf,
  contains,
  functionName,
  isFunction,
  lastName,
  nodesWithin,
  type FunctionNode,
  type Node,
} from '../../syntax.ts';
import type { Report } from '../context.ts';
import { findUnsentRelease, listReleaseScripts } from '../releases/scripts.ts';
import { siteIn } from '../section/section.ts';
import { carriesLock, isKeptInProcess } from './handover.ts';

export function findUnusedToken(path: KeyOnPath): Report | null {
  const { baselineTrace: trace, keyState: held, uses } = path;
  const { acquire } = held;
  const { plan, stepResults, server, run } = trace;
  if (
    !server.keyStates.includes(held) ||
    stepIndexOf(trace, acquire) < plan.steps.length - 1 ||
    plan.failingCall
  )
    return null;
  if (run.isStuck || stepResults.some(({ threw }) => threw) || run.activeIntervals.size > 0) return null;
  if (
    !(containsFreshRandom(held.value) || returnsRelease(path)) ||
    uses.some((use) => !isPartOfAcquire(use, held) && !hasEffect(use, 'extend', 'read'))
  )
    return null;
  if (collectNames(path, []).marker || hasFresh(held.key) || isHandedOn(path)) return null;
  const events = trace.events.slice(acquire.eventIndex);
  const work = events.findLast(isSettled);
  const keeper = findCallback(events, path) ?? (work && findKeeper(work, path));
  if (!keeper || mayReleaseOnOtherPath(keeper, path) || !hasRelease(keeper, path)) return null;
  const site = siteWithin(keeper.author, acquire);
  return {
    defect: 'neverReleased',
    site,
    home: site,
    details: { acquire: siteIn(keeper.author, acquire), release: null },
  };
}

/** A helper that returns its release function hands out a handle, however weak its token is. */
const returnsRelease = ({ keyState, baselineTrace }: KeyOnPath): boolean =>
  callStack(keyState.acquire).some(
    ({ result }) => result?.kind === 'function' && carriesLock(result, keyState, baselineTrace),
  );

/** True if the token leaves the request, or other code can delete the key without it. */
function isHandedOn(path: KeyOnPath): boolean {
  const { baselineTrace: trace, keyState: held, traces } = path;
  const { events, context } = trace;
  const own = commandsOn(path).map(({ eventIndex }) => events[eventIndex]);
  const getsLock = (event: TraceEvent): boolean =>
    (event.kind !== 'log' || !isDiscarded(event.site)) &&
    !own.includes(event) &&
    [...event.values, event.self ?? UNDEFINED].some((value) => carriesLock(value, held, trace));
  const releaser = fileWithPattern(context.crossFile?.released, held.pattern);
  const deletesBlindly = (command: Command): boolean =>
    !comparesToken(command) && listMissedDeletes(command, held).length > 0;
  return (
    isGivenAway(listRandomParts(held.value), trace, commandsOn(path)) ||
    events.slice(held.acquire.eventIndex).some(getsLock) ||
    isKeptInProcess(held, trace) ||
    (releaser !== null && callStack(held.acquire).every(({ module }) => module.path !== releaser)) ||
    traces.some(({ commands }) => commands.some(deletesBlindly))
  );
}

/** The function that has the token or the handle, and does the work. */
interface Keeper {
  /** Its call or, for a callback, the call that acquires and has written it. */
  readonly author: Activation;
  readonly fn: FunctionNode;
  /** Its variables that hold the token or the handle. */
  readonly names: readonly string[];
}

function findKeeper(work: TraceEvent, { baselineTrace, keyState }: KeyOnPath): Keeper | null {
  const call = commonCall(keyState.acquire, locateEvent(work));
  const names = (call?.scopes ?? [])
    .flatMap((scope) => [...scope.names])
    .flatMap(([name, value]) =>
      carriesLock(value, keyState, baselineTrace) && !call?.args.includes(value) ? name : [],
    );
  return call?.fn && names.length > 0 ? { author: call, fn: call.fn, names } : null;
}

/**
 * The innermost callback that is given the lock and works. A cool-down may borrow a general helper, and omit that parameter or only test it. But
 * a function that spells the key itself passes the lock on only to have it released.
 */
function findCallback(events: readonly TraceEvent[], { baselineTrace, keyState }: KeyOnPath): Keeper | null {
  const acquirers = callStack(keyState.acquire);
  const authorOf = (call: Activation | null): Activation | undefined =>
    acquirers.find(({ fn }) => fn && call?.fn && contains(fn, call.fn));
  const getsLock = (arg: Value | undefined): boolean => !!arg && carriesLock(arg, keyState, baselineTrace);
  const work = events.filter(({ kind, callee }) => kind === 'call' && !isParameter(callee));
  const call = work
    .flatMap((event) => callStack(locateEvent(event)))
    .find((each) => !acquirers.includes(each) && authorOf(each) && each.args.some(getsLock));
  const author = call && authorOf(call);
  if (!call?.fn || !author) return null;
  const names = call.fn.params.flatMap((param, at) => (getsLock(call.args[at]) ? boundNames(param) : []));
  const sender = authorOf(call.caller);
  const isOfKeyUser = !!sender && acquirers.indexOf(sender) > Math.max(findHelperDepth(keyState), 0);
  const mentioned = identifiersIn(call.fn.body);
  const isForgotten = (name: string): boolean => !mentioned.has(name) && !name.startsWith('_');
  return isOfKeyUser || (names.length > 0 && names.every(isForgotten))
    ? { author, fn: call.fn, names }
    : null;
}

/** True if code that this run has not taken may use the value, or if a function that has been given it had a choice. */
function mayReleaseOnOtherPath(
  { author, fn, names }: Keeper,
  { baselineTrace: { run }, keyState: { acquire } }: KeyOnPath,
): boolean {
  const isOpen = (call: Node): boolean => !run.reachedCalls.has(call) && !isDeadCode(call);
  const hasChoice = run.branches.some(
    ({ site, eventIndex }) => eventIndex > acquire.eventIndex && site && !contains(fn, site),
  );
  const mayUse = (node: Node): boolean => {
    if (node.type !== 'Identifier') return childrenOf(node).some(mayUse);
    const user = names.includes(node.name) && findUser(node);
    if (!user || isDeadCode(user)) return false;
    if (user.type !== 'CallExpression') return true;
    return !isLogMethod(lastName(user)) && !acquire.callStack.includes(user) && (isOpen(user) || hasChoice);
  };
  const calls = callStack(acquire);
  const callers = calls.slice(calls.indexOf(author));
  return (
    mayUse(fn.body) ||
    callers.some((call) => call.fn && nodesWithin(call.fn, scanOf(call.module).releaseCalls).some(isOpen))
  );
}

const USERS: ReadonlySet<string> = new Set<`${Node['type']}`>([
  'CallExpression',
  'NewExpression',
  'ReturnStatement',
  'ThrowStatement',
  'YieldExpression',
]);

/** The call, assignment or jump that takes the value of an expression; null if the value is only declared or tested. */
function findUser(node: Node): Node | null {
  const { parent } = node;
  if (!parent || ('test' in parent && parent.test === node)) return null;
  if (parent.type === 'AssignmentExpression') return parent.left === node ? null : parent;
  if (parent.type === 'VariableDeclarator')
    return parent.id === node || parent.id.type === 'Identifier' ? null : parent;
  if (parent.type === 'ExpressionStatement') return null;
  return USERS.has(parent.type) || isFunction(parent) ? parent : findUser(parent);
}

/** True behind a statement that always leaves. */
const isDeadCode = (node: Node): boolean =>
  [node, ...ancestorsOf(node)].some(
    (inner) =>
      inner.type !== 'FunctionDeclaration' &&
      inner.parent?.type === 'BlockStatement' &&
      inner.parent.body.some((earlier) => earlier.range[1] <= inner.range[0] && alwaysExits(earlier)),
  );

/** True for the call of a helper whose file has a script that releases, or a release beside a function such as `lock`. */
export const offersRelease = ({ fn, module }: Activation): boolean =>
  listReleaseScripts(module.program).length > 0 ||
  (isAcquireName(fn && functionName(fn)) && scanOf(module).releaseCalls.length > 0);

/** True if the library or the helper offers a release, or the keeper's own file has one that no holder sends. */
function hasRelease({ author: call, fn }: Keeper, path: KeyOnPath): boolean {
  const { acquire } = path.keyState;
  return (
    acquire.library !== null ||
    callsBelow(call, acquire).some(offersRelease) ||
    nodesWithin(fn, scanOf(call.module).releaseCalls).some(isDeadCode) ||
    !!findUnsentRelease(
      call.module.program,
      path.traces.filter(({ server }) => server.acquired.length > 0),
    )
  );
}
