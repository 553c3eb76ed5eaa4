/**
 * A leader holds its lock across calls: one call acquires it, later ones renew it, and a stop releases it. No request connects them,
 * so the token belongs to the object or module that has these functions.
 */
import { ancestorsOf, contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { calleeName, classOf, functionOf, functionsAround, isClass } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { conditionsAround } from '../../../semantic/flow/reply-uses.ts';
import { fileOf, nodesIn } from '../../../semantic/sources.ts';
import { evaluateString, type Part } from '../../../semantic/strings/evaluate.ts';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { bindingOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { expectsStoredValue } from './same-key.ts';
import { isUnderFlag, listFlagsSetBy, listLeaderFlags, servesOwnTerm } from './leader.ts';
import { isSharedState } from './shared-state.ts';
import { isShutdownHook } from './shutdown.ts';
import { holdsOnEveryPath, isAcquire, isPaired, withCallers, type Site } from './index.ts';

type Callers = 'every' | 'one';

/**
 * The class, factory function or module whose instance holds the lock; null if requests hold it, or may pass it between processes.
 * @param callers whether every caller of a helper that is given its key has to be the holder, or one is enough
 */
export function findHoldingInstance(sites: readonly Site[], callers: Callers = 'every'): Node | null {
  const [acquires, others] = [sites.filter(isAcquire), sites.filter((site) => !isAcquire(site))];
  const releases = others.filter(({ use }) => use.role === 'release');
  const [first] = acquires;
  const acquiring = acquires.flatMap(withCallers).map(({ call }) => functionOf(call));
  const sharesTickWithAcquire = (site: Site): boolean =>
    withCallers(site)
      .filter(({ call }) => classOf(call) === classOf(site.call) && fileOf(call) === fileOf(site.call))
      .some(({ call }) => acquiring.includes(functionOf(call)));
  // A caller that starts and stops a leader is no request: one tick acquires, and later ones renew.
  const renewsLater = others.some(
    (site) => site.use.role === 'renew' && !isPaired(site) && sharesTickWithAcquire(site),
  );
  const isInRequest = (site: Site): boolean => site.partners.length > 0 || (isPaired(site) && !renewsLater);
  if (!first || others.every(isPaired) || releases.some(isInRequest)) return null;
  const isAroundAll = (node: Node): boolean =>
    sites.every(
      ({ call }) => fileOf(call) === fileOf(node) && contains(node, call) && functionOf(call) !== node,
    );
  const owner = ancestorsOf(first.call).find(
    (node) => (isClass(node) || isFunction(node) || node.type === 'Program') && isAroundAll(node),
  );
  if (!owner || (!isClass(owner) && sites.some(({ call }) => classOf(call) !== classOf(owner)))) return null;
  const hasOneKey =
    others.every(({ use }) => use.isOfLeader) ||
    sites.every(({ use }) => isFixedWithin(evaluateString(use.key), owner));
  // An instance with a flag for its acquire holds one lock at a time.
  const flags = acquires.map(({ call }) => listFlagsSetBy(call));
  const holdsOneLock = (): boolean =>
    flags.every(({ length }) => length > 0) &&
    others.every((site) => site.use.value ?? flags.flat().some((flag) => isUnderFlag(site, flag)));
  if (!hasOneKey && !holdsOneLock()) return null;
  // A lease that is neither renewed nor held until shutdown covers one piece of work, and two pieces may overlap.
  const isLongLived = others.some(({ use }) => use.role === 'renew') || releases.some(isShutdownHook);
  return isLongLived && others.every((site) => isSentByHolder(site, acquires, callers)) ? owner : null;
}

/** True if the string is the same in every call of the owner's functions. */
const isFixedWithin = (parts: readonly Part[], owner: Node): boolean =>
  parts
    .flatMap((part) => ('text' in part ? [] : nodesIn(part.node)))
    .every((node) => !isSharedState(node) && isDeclaredOutsideCalls(node, owner));

/** True if the expression names one value for the life of an instance, such as a constant field or `process.pid`. */
export const isValueOfInstance = (value: Node, owner: Node): boolean =>
  nodesIn(value).every(
    (node) => !isSharedState(node) && !computesValue(node) && isDeclaredOutsideCalls(node, owner),
  );

const computesValue = (node: Node): boolean =>
  node.type === 'CallExpression' &&
  qualifiedNameOf(node.callee) !== 'String' &&
  calleeName(node) !== 'toString';

function isDeclaredOutsideCalls(node: Node, owner: Node): boolean {
  const { parent } = node;
  const isProperty = parent?.type === 'MemberExpression' && parent.property === node && !parent.computed;
  const scope = isProperty ? undefined : bindingOf(node)?.scope.variableScope.block;
  const isOfConstructor = scope?.parent?.type === 'MethodDefinition' && scope.parent.kind === 'constructor';
  return !scope || scope.type === 'Program' || isOfConstructor || contains(scope, owner);
}

/** True if the command compares the instance's value, or the process that sends it has to be the one that acquired. */
function isSentByHolder(site: Site, acquires: readonly Site[], callers: Callers): boolean {
  if (!acquires.every((acquire) => expectsStoredValue(site, acquire))) return false;
  if (isPaired(site) || site.use.guard?.owner || site.use.isAtomic || site.use.role === 'compareOwner')
    return true;
  const written = new Set(
    acquires
      .flatMap(withCallers)
      .flatMap(({ call }) => functionsAround(call).slice(0, 1))
      .flatMap(nodesIn)
      .flatMap((node): Node | [] => (node.type === 'AssignmentExpression' ? node.left : []))
      .concat(listLeaderFlags(acquires))
      .flatMap((target) => stateNamedBy(target) ?? []),
  );
  const readsState = (node: Node): boolean =>
    nodesIn(node).some((one) => written.has(stateNamedBy(one) ?? ''));
  const dependsOnState = ({ call }: Site): boolean =>
    conditionsAround(call).some(([condition]) => readsState(condition)) ||
    readsState(functionOf(call) ?? call);
  if (servesOwnTerm(site)) return true;
  // A helper that is given its key may also end a hold, which any process may do. So one caller says nothing about the others.
  if (callers === 'every' && evaluateString(site.use.key).some(({ node }) => asParameter(node)))
    return holdsOnEveryPath(
      site,
      (one) => dependsOnState(one) || (one.helper?.callers.length ? null : isShutdownHook(one)),
    );
  return withCallers(site).some(dependsOnState) || isShutdownHook(site);
}

const stateNamedBy = (node: Node): string | null => (isSharedState(node) ? propertyName(node) : null);

/** The statement of a module or function above which a variable is initialised before any function can read it. */
export function findDeclarationPlace(owner: Node): Node | undefined {
  const runsOwnCode = (node: Node): boolean => {
    const target = node.type === 'CallExpression' ? targetOf(node.callee) : null;
    return isFunction(node) || isClass(node) || (!!target && ancestorsOf(target).includes(owner));
  };
  return statementsIn(isFunction(owner) ? owner.body : owner)?.find((statement) =>
    nodesIn(statement).some(runsOwnCode),
  );
}
