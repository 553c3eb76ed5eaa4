/**
 * Finds the requests of a lock: the innermost functions from which both an acquire and its releases are reached. The search climbs
 * from each command to its callers, one level at a time, until every release has met an acquire. Two sites meet if a trace has sent
 * both on one acquisition or, where no trace leads, if they spell the same key in one function.
 */
import { handlesFailure } from 'lockproof-engine';
import { ancestorsOf, contains, isFunction, isLoop, propertyName } from 'lockproof-engine/syntax';
import { calleeName, functionOf, functionsAround, parentOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { mayFollow } from '../../../semantic/flow/forward.ts';
import {
  activationOf,
  chainedCall,
  isInTryHandler,
  isInvocation,
} from '../../../semantic/syntax/functions.ts';
import { conditionsAround, conditionsOf, outcomeAt } from '../../../semantic/flow/reply-uses.ts';
import { fileOf, nodesIn } from '../../../semantic/sources.ts';
import { statementOf, statementsIn } from '../../../semantic/syntax/statements.ts';
import { readsOf, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import type { JavaScriptUse } from '../uses/index.ts';
import { listCalls, type Search } from './callers.ts';
import { expectsStoredValue, getsAcquiredKey, isKeyOfBatch } from './same-key.ts';
import { isSharedState } from './shared-state.ts';
import { chainOf, isAcquire, isPaired, needsToken, withCallers, type Site } from './index.ts';

/** Each function costs a search of the project. A release that no request reaches would climb through the whole program. */
const MAX_SEARCHED_FUNCTIONS = 32;
const MAX_SITES = 400;
/** A release that has met one acquire may also serve a deeper one, as in `(await lock()) || (await waitForLock())`. */
const MAX_SPARE_LEVELS = 3;

/** Returns one site per use. */
export function findRequests(uses: readonly JavaScriptUse[], search: Search): Site[] {
  const roots = uses
    .filter((use) => use.role === 'acquire' || needsToken(use))
    .map((use) => createSite(use, use.call, null));
  const sites = [...roots];
  for (let level = roots, spare = MAX_SPARE_LEVELS; level.length > 0;) {
    const acquires = sites.filter((site) => isAcquire(site) && isOpen(site.inner));
    for (const site of sites.filter((one) => !isAcquire(one) && isOpen(one.inner)))
      pair(site, acquires, search);
    if (sites.every((site) => isAcquire(site) || !isOpen(site) || isPaired(site))) spare--;
    const searched = new Set(sites.flatMap(({ helper }) => helper?.fn ?? []));
    if (spare < 0 || searched.size > MAX_SEARCHED_FUNCTIONS || sites.length > MAX_SITES) break;
    level = level
      .filter((site) => isOpen(site) && (site.partners.length === 0 || spare === MAX_SPARE_LEVELS))
      .flatMap((site) => climb(site, sites, search));
    sites.push(...level);
  }
  return roots;
}

function createSite(use: JavaScriptUse, call: CallExpression, inner: Site | null): Site {
  return { use, call, inner, partners: [], helper: null };
}

/** True if no site from here down has met its partner. A renewal, or a release after an error, leaves an acquire held. */
const isOpen = (site: Site | null): boolean =>
  !site ||
  (site.partners.every((partner) => isAcquire(site) && leavesLockHeld(partner)) && isOpen(site.inner));

export function leavesLockHeld({ use, call, partners }: Site): boolean {
  const acquires = partners.map((acquire) => acquire.call);
  return use.role !== 'release' || handlesFailure([call], acquires);
}

const INLINE_PLACES = new Set([
  'ArrayExpression',
  'ArrowFunctionExpression',
  'CallExpression',
  'ConditionalExpression',
  'NewExpression',
  'ReturnStatement',
]);

/** True for a function whose calls cannot be given an argument. A token reaches it as a closure. */
const isInline = (fn: FunctionNode): boolean =>
  INLINE_PLACES.has(wrapped(fn).parent?.type ?? '') || isLocalCallback(fn) || isOption(fn);

/** True for the callback of `retry({ run: () => … })`, within a function. */
const isOption = ({ parent }: FunctionNode): boolean =>
  parent.type === 'Property' &&
  parent.parent.parent.type === 'CallExpression' &&
  replyNode(parent.parent.parent).type === 'AwaitExpression';

/** True for the `attempt` of `setTimeout(attempt)`, if it is declared in a function. */
function isLocalCallback(fn: FunctionNode): boolean {
  const declaration = fn.parent.type === 'VariableDeclarator' ? fn.parent : fn;
  const variable =
    functionOf(fn) && declaration.id && variableNamed(declaration.parent, propertyName(declaration.id) ?? '');
  return (
    !!variable && readsOf(variable).some((read) => isInvocation(read.parent) && read.parent.callee !== read)
  );
}

/** The function whose callers lead to the site. */
export function helperAround(site: Site): FunctionNode | undefined {
  const start = isAcquire(site) ? activationOf(site.call) : functionOf(site.call);
  if (!start || !isFunction(start)) return undefined;
  // A function that is returned acquires once for each of its own calls.
  const isReturned = ({ parent }: FunctionNode): boolean =>
    parent.type === 'ReturnStatement' || parent.type === 'ArrowFunctionExpression';
  return [start, ...functionsAround(start)].find(
    (fn) => !isInline(fn) || (isAcquire(site) && isReturned(fn)),
  );
}

/** True for a call in a function that is on the way from that call to the command. */
export const isRecursive = (site: Site): boolean =>
  !!site.inner && chainOf(site.inner).some(({ helper }) => helper?.fn === helperAround(site));

/** True if the site can be reached through recursion. */
export const leadsBack = (site: Site): boolean => withCallers(site).some(isRecursive);

function climb(site: Site, all: readonly Site[], search: Search): readonly Site[] {
  const fn = helperAround(site);
  if (!fn || isRecursive(site)) return [];
  // An unpaired delete beside an acquire of its key takes the lock over; no caller has a token for it.
  if (
    !isAcquire(site) &&
    all.some((other) => isAcquire(other) && activationOf(other.call) === fn && getsAcquiredKey(other, site))
  )
    return [];
  const { calls, escape } = listCalls(fn, search);
  const callers = calls.map((call) => createSite(site.use, call, site));
  site.helper = { fn, callers, escape };
  return callers;
}

function pair(site: Site, acquires: readonly Site[], search: Search): void {
  const met = acquires.filter((acquire) => isInSameRequest(acquire, site, search));
  const reaching = met.filter((acquire) => mayReach(acquire.call, site.call));
  const last = reaching.toSorted((a, b) => a.call.range[0] - b.call.range[0]).at(-1);
  if (!last) return;
  const outcome = isOneOfBatch(last, site) ? null : outcomeAt(site.call, last.call);
  const mayBeUnheld = (): boolean =>
    (!last.inner && !!last.use.command.callback) ||
    mayPrecedeAcquire(site, met) ||
    mayBeHeldAlready(last, site);
  if (outcome === false || (outcome === null && mayBeUnheld())) return;
  const blockOf = ({ call }: Site): Node =>
    ancestorsOf(call).find(({ type }) => type === 'BlockStatement') ?? call;
  // An earlier acquire belongs to another section if it has a release before this one starts.
  const isOfOtherSection = (acquire: Site): boolean =>
    acquire.call !== last.call &&
    outcome === true &&
    contains(blockOf(last), site.call) &&
    acquire.partners.some(({ use, call }) => use.role === 'release' && call.range[0] < last.call.range[0]);
  for (const acquire of reaching) {
    if (site.partners.includes(acquire) || isOfOtherSection(acquire)) continue;
    if (!expectsStoredValue(site, acquire) && !search.record.findMeeting(acquire, site)?.succeeded) continue;
    site.partners.push(acquire);
    acquire.partners.push(site);
  }
}

const isOneOfBatch = (acquire: Site, other: Site): boolean =>
  !getsAcquiredKey(acquire, other) && isKeyOfBatch(acquire, other);

function isInSameRequest(acquire: Site, other: Site, { record }: Search): boolean {
  if (fileOf(acquire.call) !== fileOf(other.call)) return false;
  // A named function is shared by its callers, so only a closure can be a part of the request around it.
  const limit = helperAround(acquire) ?? ancestorsOf(acquire.call).at(-1);
  const { callback } = acquire.use.command;
  const isOperand = contains(acquire.call, other.call) && !(callback && contains(callback, other.call));
  if (!limit || !contains(limit, other.call)) return false;
  // A helper may call its callback on success or on a refusal, and only a run shows which.
  if (isOperand)
    return (
      functionOf(other.call) !== functionOf(acquire.call) && !!record.findMeeting(acquire, other)?.succeeded
    );
  if (isAssertedBusy(acquire.call)) return false;
  // The symbolic test comes first, because a trace may need the analysis of another file.
  const isSpeltAlike =
    contains(activationOf(acquire.call), other.call) &&
    chainOf(acquire).every(
      (site) => !site.helper || site === acquire || activationOf(site.call) === site.helper.fn,
    ) &&
    (getsAcquiredKey(acquire, other) || isKeyOfBatch(acquire, other));
  return isSpeltAlike || record.findMeeting(acquire, other) !== null;
}

/** False if the other call runs before the acquire, or instead of it. */
function mayReach(acquire: Node, other: Node): boolean {
  const fn = functionOf(acquire);
  if (fn && fn === functionOf(other) && !mayFollow(fn.body, acquire, other)) return false;
  const branches = conditionsAround(other);
  const isAlternative = conditionsAround(acquire).some(([condition, isTrue]) =>
    branches.some(([same, value]) => same === condition && value !== isTrue),
  );
  const isInLoop = ancestorsOf(acquire).some((node) => isLoop(node) && contains(node, other));
  if (isAlternative && !isInLoop) return false;
  return (
    acquire.range[0] < other.range[0] ||
    activationOf(other) !== activationOf(acquire) ||
    (functionOf(other)?.parent.type === 'VariableDeclarator' && functionOf(other) !== functionOf(acquire))
  );
}

/** True for `expect(await lock()).toBe(false)`. */
function isAssertedBusy(call: CallExpression): boolean {
  const assertion = parentOf(replyNode(call));
  const matcher = assertion?.type === 'CallExpression' ? chainedCall(assertion) : null;
  const [expected] = matcher?.arguments ?? [];
  return (
    !!matcher &&
    (calleeName(matcher) === 'toBeFalsy' || (expected?.type === 'Literal' && expected.value === false))
  );
}

/** A check or delete on the way to another attempt is about the current holder, not about this request. */
function mayPrecedeAcquire(site: Site, acquires: readonly Site[]): boolean {
  const around = ancestorsOf(site.call);
  if (isInTryHandler(site.call)) return false;
  const last = statementsIn(statementOf(site.call)?.parent)?.at(-1);
  const leavesLoop = last?.type === 'ReturnStatement' || last?.type === 'ThrowStatement';
  return (
    site.use.role === 'compareOwner' ||
    acquires.some(
      (acquire) =>
        !isOneOfBatch(acquire, site) &&
        functionOf(acquire.call) === functionOf(site.call) &&
        (acquire.call.range[0] > site.call.range[0] ||
          (!leavesLoop && around.some((node) => isLoop(node) && contains(node, acquire.call)))),
    )
  );
}

/** True for the renewal after `if (!this.isLeader) this.isLeader = await acquire()`, which also serves an earlier call's lock. */
const mayBeHeldAlready = ({ call }: Site, other: Site): boolean =>
  other.use.role === 'renew' &&
  [call, ...ancestorsOf(call)]
    .filter((node) => !contains(node, other.call) && node.parent?.type !== 'BlockStatement')
    .flatMap(conditionsOf)
    .some(([condition]) => nodesIn(condition).some(isSharedState));
