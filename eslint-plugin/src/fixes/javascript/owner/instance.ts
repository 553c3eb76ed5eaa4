/** Finds the id that an object or a module stores in all of its acquires, such as that of a leader's process. */
import { ancestorsOf, propertyName } from 'lockproof-engine/syntax';
import type { LockDescription } from '../../../project/description/lock.ts';
import {
  holdsOnEveryPath,
  isAcquire,
  isPaired,
  listAcquiring,
  withCallers,
  type Site,
} from '../../../project/description/sites/index.ts';
import { findHoldingInstance, isValueOfInstance } from '../../../project/description/sites/instance.ts';
import { isRecursive } from '../../../project/description/sites/requests.ts';
import { isShutdownHook } from '../../../project/description/sites/shutdown.ts';
import { isSharedState } from '../../../project/description/sites/shared-state.ts';
import type { JavaScriptUse, KeyUses } from '../../../project/description/uses/index.ts';
import { storedIn } from '../../../semantic/resolution/members.ts';
import { fileOf, nodesOfType, sourceOf, textOf } from '../../../semantic/sources.ts';
import { classOf, functionOf, isCallOf, isOfThis, rootOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { activationOf, asParameter } from '../../../semantic/syntax/functions.ts';
import { bindingOf, writesOf } from '../../../semantic/syntax/variables.ts';
import { inputOf } from '../../../semantic/syntax/inputs.ts';
import type { Node } from '../../../support/types.ts';
import { namesSameAt } from '../text/names.ts';
import { takesOver } from '../token/selection.ts';
import { findOwnerOfRequest, isAlwaysPaired, storedAt, type Owner } from './value.ts';

interface OwnerOfInstance extends Owner {
  /** False for a release that may run in another process, or may mean to clear the key. */
  readonly isSentByHolder: boolean;
}

export function findOwnerOfInstance(
  site: Site,
  { all, uses }: KeyUses & LockDescription,
): OwnerOfInstance | null {
  const competitors = all.filter((one) => isSectionElsewhere(one, site, all));
  const acquires = all.filter((one) => isAcquire(one) && !competitors.includes(one));
  const owner = findConstantId(site, acquires) ?? findAssignedId(site, acquires);
  if (!owner || takesOver(site, all)) return null;
  const ofHolder = all.filter((one) => one === site || isAcquire(one) || one.use.role === 'renew');
  const holds = isAlwaysPaired(site) || !!findHoldingInstance(ofHolder);
  return {
    value: owner.value,
    isShown: owner.isShown && holds && competitors.length === 0,
    mayBeShared: !holds && (site.use.role === 'release' || !!site.use.command.value),
    isSentByHolder:
      holds ||
      site.use.role === 'renew' ||
      stopsTimerOfLock(site, uses) ||
      endsOwnSection(site, all) ||
      !!findHoldingInstance(ofHolder, 'one'),
  };
}

/** True if only the object's own sections send a release, and its shutdown hook, which has the same id. */
const endsOwnSection = (site: Site, all: readonly Site[]): boolean =>
  isPaired(site) &&
  holdsOnEveryPath(site, (one) => {
    if (one.partners.length > 0 || isRecursive(one)) return true;
    if (classOf(one.call) !== classOf(site.call)) return false;
    if (listAcquiring(all).some(({ call }) => activationOf(call) === activationOf(one.call))) return true;
    return one.helper?.callers.length ? null : isShutdownHook(one);
  });

/** True for an acquire, such as a migration's, whose function has its own release, and whose file never sends this command. */
const isSectionElsewhere = (acquire: Site, site: Site, all: readonly Site[]): boolean =>
  isAcquire(acquire) &&
  all.some(({ use, call }) => use.role === 'release' && activationOf(call) === activationOf(acquire.call)) &&
  withCallers(site).every(({ call }) => fileOf(call).path !== acquire.use.path);

function findConstantId(site: Site, acquires: Site[]): Owner | null {
  const owner = findOwnerOfRequest({ ...site, partners: acquires });
  const holder = classOf(site.call) ?? sourceOf(site.call).ast;
  return owner && isValueOfInstance(owner.value, holder) ? owner : null;
}

/** A leader's id that one function is given, as in `start(id) { this.id = id }`. Only a review shows that it is given once. */
function findAssignedId({ call, use }: Site, acquires: readonly Site[]): Owner | null {
  const [value, ...others] = acquires.map(storedAt);
  if (!use.isOfLeader || !value || !isSharedState(value)) return null;
  if (![value, ...others].every((one) => one && textOf(one) === textOf(value) && namesSameAt(one, call)))
    return null;
  const [given, another] = listAssignedValues(value);
  return given && !another && (inputOf(given) ?? asParameter(rootOf(given)))
    ? { value, isShown: false }
    : null;
}

/** What a field or an outer variable gets after its initialisation. */
function listAssignedValues(state: Node): Node[] {
  const [variable, owner] = [bindingOf(state), classOf(state)];
  if (variable)
    return writesOf(variable).flatMap(({ init, writeExpr, identifier }) =>
      init ? [] : (writeExpr ?? identifier),
    );
  return (owner ? storedIn(owner, propertyName(state) ?? '') : []).filter((value) => {
    const fn = functionOf(value);
    return fn && propertyName(fn.parent) !== 'constructor';
  });
}

/** True if the function of a release clears a timer that renews the lock. Only the holder has such a timer. */
function stopsTimerOfLock({ call }: Site, uses: readonly JavaScriptUse[]): boolean {
  const kept = uses
    .filter(({ role }) => role === 'renew')
    .flatMap((use) => ancestorsOf(use.call))
    .flatMap((node) => (isCallOf(node, ['setInterval']) ? (findStore(node.parent) ?? []) : []));
  return nodesOfType(activationOf(call), 'CallExpression')
    .flatMap((one) => (isCallOf(one, ['clearInterval']) ? (findStore(one.arguments[0]) ?? []) : []))
    .some((cleared) =>
      kept.some((store) => textOf(store) === textOf(cleared) && namesSameAt(store, cleared)),
    );
}

/** The field or variable in `this.timers[id] = …`, `timers.set(id, …)` and `timers.get(id)`. */
function findStore(access: Node | undefined): Node | null {
  const node = access && unwrap(access);
  if (!node || bindingOf(node) || isOfThis(node)) return node ?? null;
  if (node.type === 'AssignmentExpression') return findStore(node.left);
  if (node.type === 'CallExpression') return findStore(node.callee);
  return node.type === 'MemberExpression' ? findStore(node.object) : null;
}
