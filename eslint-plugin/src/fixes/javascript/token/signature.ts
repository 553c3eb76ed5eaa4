/** Checks a new required parameter, which a function's old callers would not survive. */
import { ancestorsOf, contains, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { handlesFailure } from 'lockproof-engine';
import {
  familyOf,
  isInApplication,
  listCalls,
  rivalsOf,
  type Search,
} from '../../../project/description/sites/callers.ts';
import { calleeName, classOf, isCallOf, isClass, parentOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { listHeritage, ownerOf } from '../../../semantic/types/contracts.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { invocationOf, parametersOf } from '../../../semantic/syntax/functions.ts';
import type { Input } from '../../../semantic/syntax/inputs.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { isForeignCall, moduleNameOf, referencesTo } from '../../../semantic/resolution/references.ts';
import {
  fileOf,
  nodesByName,
  nodesIn,
  openProgram,
  projectOf,
  searchPrograms,
  textOf,
} from '../../../semantic/sources.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { listMixedOverrides } from '../../../semantic/resolution/targets.ts';
import { readsOfName } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node, Program } from '../../../support/types.ts';
import { isPublished } from '../../../workspace/manifests.ts';
import { weighReason } from '../../draft/concerns.ts';
import { caveatAt, decline, Obstacle, unlessDeclined, type Caveat } from '../../draft/index.ts';
import { isPrivate } from '../../../project/description/private-members.ts';
import { listSignatureUses } from '../tests/assertions.ts';
import {
  findComputedCall,
  findOtherDeclaration,
  readsArguments,
  takesAnyCount,
} from '../../../project/description/premises/dependents.ts';
import { matching } from '../../../workspace/text-facts.ts';

/** A function, and the position of its token. */
interface SignatureChange extends Omit<Input, 'option'> {
  /** True if the calls that may run another implementation pass the token already. */
  readonly isGiven?: boolean;
  /** The assertions of tests that change along. */
  readonly assertions?: readonly Node[];
}

/** Declines unless every caller is known, and returns a doubt for each that cannot be changed along. It searches the whole project. */
export const checkSignatures = (changes: readonly SignatureChange[], search: Search): Caveat[] =>
  changes.flatMap((change) => checkSignature(change, changes, search));

/** True if no unknown caller, other implementation or test depends on the positions from `index` on. */
export function mayShiftParameters(change: SignatureChange, search: Search): boolean {
  return unlessDeclined(() => checkSignatures([change], search))?.length === 0;
}

function checkSignature(change: SignatureChange, all: readonly SignatureChange[], search: Search): Caveat[] {
  const { fn } = change;
  if (fn.generator || readsArguments(fn)) decline('fixedSignature', fn);
  const otherDeclaration = findOtherDeclaration(fn);
  if (otherDeclaration) decline('declaredAgain', otherDeclaration);
  const { escape, reason, isExported, calls } = listCalls(fn, search, true);
  // If no other call is known, the unresolved one is what the function is there for, and it would lack the token.
  if (escape && reason === 'unresolvedCall' && calls.length === 0 && escape.range[1] > 0)
    throw new Obstacle(reason, escape);
  const doubts = escape ? weighReason(reason, escape) : [];
  const dispatch = calls.length === 0 && findNameAsString(fn);
  if (dispatch) decline('calledByName', dispatch);
  const contract = !isHidden(fn) && !hasOwnRequests(fn, calls) && findForeignContract(fn);
  if (contract) decline('foreignContract', contract);
  const routed = listCalls(fn, search).calls;
  const missed = calls.find((call) => !routed.includes(call));
  if (missed) decline('fixedSignature', missed);
  // A call that may also reach an unknown function can take a further argument, but no other change.
  const open = calls.find((call) => call.arguments.length > change.index && mayReachUnknown(call, fn));
  if (open) decline('unresolvedCall', open);
  // A mixed-in override may replace one half of the lock, which would then lack the token that the other half uses.
  const rival =
    listMixedOverrides(fn, calls)[0] ??
    rivalsOf(fn, calls).find((other) => !toleratesChange(other, change, all));
  if (rival) decline('otherImplementation', rival);
  const unseen = findUnseenCaller(fn, { calls, isExported });
  if (unseen) doubts.push(caveatAt('newSignature', unseen));
  const test = isExported && findDependentTest(change, search.reach.tests);
  if (test) doubts.push(caveatAt('testsSignature', test));
  return doubts;
}

/** The `'beforeJob'` of `runHooks('beforeJob')`. Such a dispatcher calls a method with the same arguments on every object. */
function findNameAsString(fn: FunctionNode): Node | undefined {
  const name = ownerOf(fn) && functionName(fn);
  if (!name) return undefined;
  return searchPrograms(fn, name)
    .flatMap((program) => nodesByName(program).get(name) ?? [])
    .find(
      (node) =>
        node.type === 'Literal' &&
        node.value === name &&
        (node.parent.type === 'ArrayExpression' ||
          (node.parent.type === 'CallExpression' && !isLogCall(node.parent))),
    );
}

/** A place through which the function may get calls that no search finds. */
export function findUnseenCaller(
  fn: FunctionNode,
  { calls, isExported }: { readonly calls: readonly Node[]; readonly isExported: boolean },
): Node | null {
  const computedCall = findComputedCall(fn);
  if (computedCall || !isExported) return computedCall ?? null;
  if (calls.length === 0 && !isInApplication(fn)) return fn;
  return (
    [fn, ...familyOf(fn).signatures].find((node) => isPublished(fileOf(node).path)) ?? findOutsideCaller(fn)
  );
}

function mayReachUnknown({ callee }: CallExpression, fn: FunctionNode): boolean {
  const targets = valuesOf(callee);
  return targets.some(({ node }) => node === fn) && targets.some(({ kind }) => kind === 'unknown');
}

/**
 * An implementation that ends before the new argument ignores it. That does not hold for a base method, because callers have its
 * type, nor for a subclass, whose other methods would expect a token that it does not store.
 */
function toleratesChange(
  other: FunctionNode,
  { fn, index, isGiven }: SignatureChange,
  all: readonly SignatureChange[],
): boolean {
  if (all.some((change) => change.fn === other && change.index === index)) return true;
  return (
    !familyOf(fn).overridden.includes(other) &&
    !all.some(({ fn: changed }) => familyOf(other).types.includes(ownerOf(changed) ?? changed)) &&
    (!!isGiven || (parametersOf(other).length <= index && !takesAnyCount(other)))
  );
}

/** The first place in a test that calls, replaces or asserts on the function in a way that the change would break. */
function findDependentTest(change: SignatureChange, changesCalls: boolean): Node | undefined {
  const { fn, assertions = [] } = change;
  const name = functionName(fn) ?? '';
  const breaks = (node: Node): boolean => {
    if (invocationOf(node)) return !changesCalls;
    if (assertions.some((one) => contains(one, node))) return false;
    return assertsOnSignature(node) || (isStandIn(node) && standInBreaks(node, change));
  };
  const tests = listTestsNaming(fn);
  return (
    tests.flatMap(nodesIn).find((node) => propertyName(node) === name && breaks(node)) ??
    listSignatureUses(tests, name, change.index).find(({ call }) => !call || !assertions.includes(call))?.node
  );
}

export const listTestsNaming = (fn: FunctionNode): Program[] =>
  projectOf(fn)
    .filesContaining(functionName(fn) ?? '')
    .filter((path) => projectOf(fn).isTest(path) && path !== fileOf(fn).path)
    .flatMap((path) => openProgram(fn, path) ?? []);

/** Matchers of Jest, Vitest and Sinon that compare a mock's arguments. */
const COMPARES_ARGUMENTS = /^(?:to\w*Called\w*With\w*|(?:always)?[cC]alled\w*With\w*)$/;

/** True for `expect(unlock).toHaveBeenCalledWith(key)`. */
function assertsOnSignature(node: Node): boolean {
  const statement = statementOf(node);
  return ancestorsOf(node).some((call) => {
    if (call.type !== 'CallExpression' || !statement || call.range[0] < statement.range[0]) return false;
    return COMPARES_ARGUMENTS.test(calleeName(call) ?? '');
  });
}

function isStandIn(node: Node): boolean {
  const { parent } = node;
  if (node.type === 'Literal') return isCallOf(parent, ['spyOn', 'stub', 'method', 'replace']);
  return node.type !== 'Identifier' && parent?.type !== 'ObjectPattern';
}

/** A stand-in that names a later parameter would get the token there. */
function standInBreaks(node: Node, { index }: SignatureChange): boolean {
  const whole =
    node.type === 'Literal' || node.type === 'MemberExpression' ? (statementOf(node) ?? node) : node;
  return nodesIn(whole).some((inner) => isFunction(inner) && inner.params.length > index);
}

/** The interfaces of these frameworks declare their hooks, and no lock. */
const isFrameworkHook = (contract: Node): boolean =>
  valuesOf(contract).every((one) => one.kind === 'package' && /^@(?:nestjs|angular)\//.test(one.name));

/** An interface or a base class of a method that a package declares, and through which that package may call it. */
export function findForeignContract(fn: FunctionNode): Node | undefined {
  const mayDeclareLock = (name: Node): boolean =>
    name.parent && isClass(name.parent) ? hasLockWord(textOf(name)) : !isFrameworkHook(name);
  return familyOf(fn)
    .types.flatMap(listHeritage)
    .filter(mayDeclareLock)
    .find((name) => valuesOf(name).some(({ kind }) => kind === 'package' || kind === 'unknown'));
}

const isHidden = ({ parent }: FunctionNode): boolean =>
  isPrivate(parent) || ('accessibility' in parent && parent.accessibility === 'protected');

/** False if the project calls a method at most to undo a failure of its own object. It is then there for other callers. */
const hasOwnRequests = (fn: FunctionNode, calls: readonly CallExpression[]): boolean =>
  calls.some((call) => classOf(call) !== classOf(fn) || !handlesFailure([call], []));

/** A place through which code that no search by name finds may call the function. */
function findOutsideCaller(fn: FunctionNode): Node | null {
  const owner = fn.parent.type === 'MethodDefinition' ? classOf(fn) : null;
  if (!owner) return listNamespaces(fn).find(losesMembers) ?? null;
  const instances = referencesTo(owner).flatMap((node) => {
    const made = invocationOf(node);
    return made?.type === 'NewExpression' ? [made, ...referencesTo(made)] : [];
  });
  return findForeignContract(fn) ?? instances.find(losesMembers) ?? null;
}

/** The reads of variables that hold the function's whole module. */
function listNamespaces(fn: FunctionNode): Node[] {
  const { path: home } = fileOf(fn);
  return searchPrograms(fn, moduleNameOf(home), BINDS_MODULE)
    .flatMap(nodesIn)
    .flatMap((node) => {
      if (node.type === 'ImportNamespaceSpecifier') return node.local;
      return node.type === 'VariableDeclarator' && isCallOf(node.init, ['require']) ? node.id : [];
    })
    .filter((name) =>
      valuesOf(name).some(({ kind, node }) => kind === 'module' && fileOf(node).path === home),
    )
    .flatMap(readsOfName);
}

const BINDS_MODULE = matching(/\* as \w|\w\s*=\s*require\(/);

/** True if the object's members are selected by a computed name, or handed to code outside the project. */
function losesMembers(object: Node): boolean {
  const parent = parentOf(wrapped(object));
  if (parent?.type === 'MemberExpression') return propertyName(parent) === null;
  const call = parent?.type === 'Property' ? parent.parent.parent : parent;
  return isForeignCall(call) && !isLogCall(call);
}
