/**
 * Lets each release of a request end its lease. A helper that is given a token keeps its signature and its other callers, because
 * the runtime finds a lease by its token. A helper without a token is given the lease.
 *
 *     await unlock(id, token);        await unlock(id, lease.token);
 *     await unlock(id);               await unlock(lease);
 */
import { contains } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { targetOf } from '../../../semantic/definitions.js';
import { asParameter, resultsOf } from '../../../semantic/functions.js';
import { isDropped, testsPresence, widenTest, type Test } from '../../../semantic/reply-uses.js';
import { isTypeScript, textOf } from '../../../semantic/sources.js';
import { hasType } from '../../../semantic/types.js';
import { readsOf } from '../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import { groupBy } from '../../../support/groups.js';
import { decline } from '../../plan/draft.js';
import { suitsRuntime } from '../lock/atomic-call.js';
import { describeCommand } from '../lock/roles.js';
import { listCalls, type Search } from '../lock/route/callers.js';
import type { TokenPlan } from '../lock/token.js';
import type { JavaScriptUse } from '../lock/uses.js';
import { replace } from '../text/edits.js';
import { assertChangeable, reviseSignature } from './helper-signature.js';
import { findEarlyExit } from './outcome.js';
import { isBypassed, readRelease } from './release.js';
import type { ReleasePath } from './requests.js';
import type { Holder, SectionEnd } from './section.js';

export interface ReleaseRoute extends ReleasePath, SectionEnd {
  /**
   * - `inline`: the request sends the command.
   * - `token`: a helper sends it, with the token in `replaced`, or with one that the acquire helper has handed out.
   * - `lease`: a helper sends it, and has to be given the lease.
   */
  readonly kind: 'inline' | 'lease' | 'token';
  /** The code of the request that is rewritten whole. */
  readonly replaced: readonly Node[];
}

/** @param hasLeaseToken true if the token that the request passes on will be the lease's without an edit */
export function chooseRoute(path: ReleasePath, hasLeaseToken: boolean): ReleaseRoute {
  const { use, calls } = path;
  const [call, inner] = calls;
  const { anchor, replaced, keptRead } = readRelease(use);
  if (!inner) {
    if (keptRead) decline('ownerRead', keptRead);
    return { ...path, kind: 'inline', anchor, replaced, isCertain: true, isByToken: false };
  }
  const tokens = traceToken(path);
  const [passed] = tokens.length === calls.length ? tokens : [];
  const own = tokens.at(-1);
  const takesToken =
    !!own &&
    (hasLeaseToken || !!passed) &&
    use.command.keys.every(suitsRuntime) &&
    (!isTypeScript(own) || hasType(own, 'string', 'empty'));
  if (!takesToken)
    return { ...path, kind: 'lease', anchor: call, replaced: [call], isCertain: true, isByToken: false };
  const isCertain = calls.slice(1).every((one, index) => {
    const isLast = index === calls.length - 2;
    const tests = tokens.filter((token) => functionOf(token) === functionOf(one)).flatMap(listPresenceTests);
    const caller = calls[index];
    return (
      !!caller && targetOf(caller.callee) === functionOf(one) && !findEarlyExit(isLast ? anchor : one, tests)
    );
  });
  const edited = passed && !hasLeaseToken ? [passed] : [];
  return { ...path, kind: 'token', anchor: call, replaced: edited, isCertain, isByToken: true };
}

/** The token that the command compares, and the arguments that it comes from as far as it is a parameter. Outermost first. */
function traceToken({ use, calls }: ReleasePath): Node[] {
  const own = tokenOf(use);
  const tokens = own ? [own] : [];
  for (let level = calls.length - 1; tokens[0] && level > 0; level--) {
    const parameter = asParameter(tokens[0]);
    const { arguments: args = [] } = calls[level - 1] ?? {};
    const argument = parameter?.fn === functionOf(calls[level] ?? tokens[0]) && args[parameter.index];
    if (!argument || args.some(({ type }) => type === 'SpreadElement')) break;
    tokens.unshift(argument);
  }
  return tokens;
}

const tokenOf = ({ command, wrappers, value }: JavaScriptUse): Node | null =>
  wrappers.length > 0 ? (describeCommand(command, command.call, undefined).value ?? null) : value;

function listPresenceTests(token: Node): Test[] {
  const variable = asParameter(token)?.variable;
  return (variable ? readsOf(variable) : []).filter(testsPresence).map((read) => widenTest(read));
}

interface HeldRoute extends ReleaseRoute {
  readonly holder: Holder;
}

/** @param nameToken the new text for a token that the acquire helper has declared */
export function writeReleases(
  plan: TokenPlan,
  search: Search,
  routes: readonly HeldRoute[],
  nameToken: (token: Node) => string,
): void {
  const { names, edits, replaced } = plan;
  for (const [, group] of groupBy(routes, ({ calls }) => calls.at(-1))) {
    const [{ use, kind, holder, anchor }] = group;
    const other = group.find((route) => route.kind !== kind);
    if (other) decline('releasedByOthers', other.anchor);
    if (kind === 'lease') {
      passLease(plan, search, use, group);
      continue;
    }
    const release = readRelease(use, isReplyUnread(use, group));
    const token = kind === 'token' ? tokenOf(use) : null;
    const subject = token
      ? { token: nameToken(token) }
      : { lease: holder.name, isHeld: holder.isHeldAt(anchor) };
    edits.push(...release.write(names, subject));
    replaced.push(...release.replaced);
    for (const {
      holder,
      replaced: [passed],
    } of token ? group : []) {
      if (!passed) continue;
      if (!holder.isHeldAt(passed) && !mayLackToken(passed)) decline('leaseOutOfReach', passed);
      edits.push(replace(passed, `${holder.name}${holder.isHeldAt(passed) ? '.' : '?.'}token`));
      replaced.push(passed);
    }
  }
}

/** `lease?.token` may be undefined, which only JavaScript takes for any parameter. */
const mayLackToken = (argument: Node): boolean => !isTypeScript(argument);

function isReplyUnread({ command: { call } }: JavaScriptUse, routes: readonly ReleaseRoute[]): boolean {
  const fn = functionOf(call);
  return (
    !!fn &&
    !fn.returnType &&
    resultsOf(fn).includes(replyNode(call)) &&
    routes.every(({ kind, calls }) => kind === 'lease' && isDropped(calls[0]))
  );
}

/** The helper releases the lease that it is given. Its own handlers and log lines stay. */
function passLease(plan: TokenPlan, search: Search, use: JavaScriptUse, routes: readonly HeldRoute[]): void {
  const fn = findLeaseTaker(plan, search, use, routes);
  const release = readRelease(use, isReplyUnread(use, routes));
  if (release.keptRead) decline('ownerRead', release.keptRead);
  const token = use.value && asParameter(use.value)?.variable;
  const tests = (token ? readsOf(token) : []).filter(
    (read) => !release.replaced.some((part) => contains(part, read)),
  );
  const reader = tests.find((read) => !testsPresence(read));
  if (reader) decline('ownerRead', reader);
  const obstacle = findEarlyExit(
    release.anchor,
    tests.map((read) => widenTest(read)),
  );
  if (obstacle) decline('releaseNotInFinally', obstacle);
  const isHeld = routes.every(({ holder, anchor }) => holder.isHeldAt(anchor));
  const name = plan.names.declare(fn, 'lease', 'lockLease');
  const type = isTypeScript(fn)
    ? `: ${plan.names.import(use.call, 'LockLease')}${isHeld ? '' : ' | null | undefined'}`
    : '';
  const edits = [
    ...release.write(plan.names, { lease: name, isHeld: isHeld || tests.length > 0 }),
    ...tests.map((read) => replace(read, name)),
  ];
  const signature = reviseSignature(plan, fn, edits, [...release.replaced, ...tests], { name, type });
  for (const { calls, holder } of routes) {
    plan.edits.push(replace(calls[0], signature.writeCall(calls[0], { lease: holder.name })));
    plan.replaced.push(calls[0]);
  }
}

/** The function that sends the command, if the requests call it directly and no other code does. */
function findLeaseTaker(
  plan: TokenPlan,
  search: Search,
  use: JavaScriptUse,
  routes: readonly ReleaseRoute[],
): FunctionNode {
  const fn = functionOf(use.call);
  const calls: CallExpression[] = routes.map(({ calls: [call] }) => call);
  const deep = routes.find((route) => route.calls.length > 2 || targetOf(route.calls[0].callee) !== fn);
  if (!fn || deep || (use.wrappers.length > 0 && !isBypassed(use)))
    decline('blindRelease', deep?.anchor ?? use.call);
  const unpaired = listCalls(fn, search).calls.find((call) => !calls.includes(call));
  if (unpaired) decline('releasedByOthers', unpaired);
  // The lease takes the place of the key, so a call for another key would release the lock.
  const forOtherKey = calls.find((call) =>
    calls.some((other) => functionOf(other) === functionOf(call) && argumentsOf(other) !== argumentsOf(call)),
  );
  if (forOtherKey) decline('releasedByOthers', forOtherKey);
  assertChangeable(plan, search, fn);
  return fn;
}

const argumentsOf = (call: CallExpression): string => call.arguments.map(textOf).join();
