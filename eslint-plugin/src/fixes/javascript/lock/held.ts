/** A `finally` around the acquire also runs for a refused request, whose release would report a lease that it never had as lost. */
import { calledOn, calleeName, functionOf, parentOf, stringValue } from '../../../semantic/ast.js';
import { alwaysExits, ancestorsOf, contains } from 'lockproof-engine/syntax';
import type { CallExpression, Node } from '../../../support/types.js';
import { asParameter, invocationOf, isInCleanup } from '../../../semantic/functions.js';
import { referencesTo } from '../../../semantic/references.js';
import { conditionsOf, isDropped, outcomeAt, testsOf } from '../../../semantic/reply-uses.js';
import { nodesIn } from '../../../semantic/sources.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { resolve } from '../../../semantic/values.js';
import { bindingOf } from '../../../semantic/variables.js';
import { insertAfter, insertBefore, statementOf, statementsIn } from '../text/edits.js';
import { hasSameKey } from './route/same-key.js';
import type { Site } from './route/sites.js';
import type { TokenPlan } from './token.js';

/** Adds a flag that says whether the lock was acquired, and returns its name; null if the release needs none. */
export function trackHeld(plan: TokenPlan, acquire: CallExpression, release: Node): string | null {
  const around = ancestorsOf(release);
  const region = around.find(
    (node) => node.type === 'TryStatement' && contains(node.block, acquire) && !contains(node.block, release),
  );
  if (!region?.parent || outcomeAt(release, acquire) === true) return null;
  const conditions = around
    .slice(0, around.indexOf(region))
    .flatMap(conditionsOf)
    .flatMap(([condition]) => nodesIn(condition));
  if (conditions.some((node) => isAssignedAfter(node, statementOf(acquire) ?? acquire))) return null;
  const known = plan.heldFlags.get(acquire);
  if (known) return known;
  if (findSuccessBranch(acquire)) {
    const flag = plan.names.declare(region.parent, 'isLocked', 'holdsLock');
    plan.heldFlags.set(acquire, flag);
    plan.edits.push(
      insertBefore(region, `let ${flag} = false;`),
      ...insertAfterSuccess(acquire, `${flag} = true;`),
    );
    return flag;
  }
  // A check followed by a plain SET has no reply to track until the two are merged.
  if (isDropped(acquire) && conditionsOf(statementOf(acquire) ?? acquire).length > 0)
    decline('takenUnknown', release);
  return null;
}

/** The statement before or after which the acquire is first known to have succeeded. */
function findSuccessBranch(acquire: CallExpression): { statement: Node; isBefore: boolean } | null {
  for (const { node, isPositive } of testsOf(acquire)) {
    const branch = node.parent;
    if (branch?.type !== 'IfStatement' || !statementsIn(branch.parent)) continue;
    const first = statementsIn(isPositive ? branch.consequent : (branch.alternate ?? undefined))?.[0];
    if (first) return { statement: first, isBefore: true };
    if (!isPositive && alwaysExits(branch.consequent)) return { statement: branch, isBefore: false };
  }
  return null;
}

/** Empty if no branch shows that the acquire has succeeded. */
export function insertAfterSuccess(acquire: CallExpression, code: string): DraftEdit[] {
  const place = findSuccessBranch(acquire);
  return place ? [(place.isBefore ? insertBefore : insertAfter)(place.statement, code)] : [];
}

const isAssignedAfter = (name: Node, { range: [start] }: Node): boolean =>
  !!bindingOf(name)?.references.some(
    (reference) => reference.isWrite() && !reference.init && reference.identifier.range[0] >= start,
  );

/** True if a request sends this release twice, so that the second would report a lost lease. */
export function isReleasedAgain(site: Site): boolean {
  const releases = site.partners
    .flatMap(({ partners }) => partners)
    .filter((other) => other.use.role === 'release' && hasSameKey(site, other));
  const events = new Set(releases.flatMap(({ call }) => listUnguardedEvents(call)));
  // A stream emits `close` after its `finish`, `end` or `error`.
  return (
    (events.has('close') && events.size > 1) ||
    isRepeatedInFinally(site, releases) ||
    isHandedToWork(site.call)
  );
}

/** The references to the function that sends the release, unless a condition in it may skip that. */
function listUnguardedSenders(release: Node): Node[] {
  const fn = functionOf(release);
  const isGuarded = [release, ...ancestorsOf(release)].some(
    (node) => fn && contains(fn.body, node) && conditionsOf(node).length > 0,
  );
  return !fn || isGuarded ? [] : [fn, ...referencesTo(fn)];
}

/** True if the work gets the release function, which a `finally` calls as well. */
function isHandedToWork(release: Node): boolean {
  const senders =
    functionOf(release)?.parent.type === 'VariableDeclarator' ? listUnguardedSenders(release) : [];
  const isPassedToParameter = ({ parent }: Node): boolean =>
    parent?.type === 'CallExpression' && !!asParameter(parent.callee);
  return senders.some(isPassedToParameter) && senders.some((one) => invocationOf(one) && isInCleanup(one));
}

/** The events whose listeners run the release. */
function listUnguardedEvents(release: Node): string[] {
  return listUnguardedSenders(release).flatMap((listener) => {
    const call = parentOf(listener);
    return call?.type === 'CallExpression' && /^(?:on|once)$/.test(calleeName(call) ?? '')
      ? listEventNames(call.arguments[0] ?? call)
      : [];
  });
}

/** A literal, or each item of the array that a `for…of` or a `forEach` walks through. */
function listEventNames(event: Node): string[] {
  const { node, parent } = bindingOf(event)?.defs[0] ?? {};
  const walk = (parent ?? node)?.parent;
  const list =
    walk?.type === 'ForOfStatement' ? walk.right : walk?.type === 'CallExpression' ? calledOn(walk) : null;
  const items = list && resolve(list);
  return (items?.type === 'ArrayExpression' ? items.elements : [event]).flatMap(
    (one) => stringValue(one ?? undefined) ?? [],
  );
}

/** True if a `finally` around this release repeats it, under no condition that the release changes. */
function isRepeatedInFinally(site: Site, releases: readonly Site[]): boolean {
  return ancestorsOf(site.call).some((region) => {
    const finalizer = region.type === 'TryStatement' && region.finalizer;
    if (!finalizer || contains(finalizer, site.call)) return false;
    return releases.some(
      ({ call }) =>
        contains(finalizer, call) &&
        !ancestorsOf(call)
          .filter((node) => contains(finalizer, node))
          .flatMap(conditionsOf)
          .flatMap(([condition]) => nodesIn(condition))
          .some((name) => isAssignedAfter(name, statementOf(site.call)?.parent ?? site.call)),
    );
  });
}
