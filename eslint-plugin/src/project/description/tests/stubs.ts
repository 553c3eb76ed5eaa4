/** Finds where test code stands in for a method, and what it asserts about the calls. Methods are matched by name. */
import { ancestorsOf, childrenOf, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import {
  calledOn,
  calleeName,
  isCallOf,
  isWriteTarget,
  parentOf,
  rootOf,
  unwrap,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { chainedCall, invocationOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { IMPORTS } from '../../../semantic/reach.ts';
import { referencesIn } from '../../../semantic/resolution/references.ts';
import { fileOf, nodesByName, nodesOfType, textOf } from '../../../semantic/sources.ts';
import { constantTextOf } from '../../../semantic/strings/evaluate.ts';
import { resolve, soleValueOf } from '../../../semantic/resolution/values.ts';
import { bindingOf, readsOfName } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, TSESTree } from '../../../support/types.ts';
import { ARGUMENT_MATCHERS, callsIn, isStubMember, readsArguments, SETS_REPLY, SPIES } from './frameworks.ts';
import { isListedName } from './listed-names.ts';
import { mayReadFromCalls } from './recorded-calls.ts';
import type { Suite } from './suite.ts';
import { isImportedByTests, listTestImporters } from './test-files.ts';

export type Member = TSESTree.MethodDefinition | TSESTree.Property | TSESTree.PropertyDefinition;

/** The identifiers, strings, accesses and members with a name. */
export const nodesNamed = ({ programs }: Scope, name: string): Node[] =>
  programs.flatMap((program) => nodesByName(program).get(name) ?? []);

/** The names under which a test may stub the callee. The caller's file may have imported it under another one. */
export function stubNamesOf(call: CallExpression): string[] {
  const callee = unwrap(call.callee);
  const target = callee.type === 'Identifier' ? targetOf(callee, IMPORTS) : null;
  const binder = bindingOf(callee)?.identifiers[0]?.parent;
  const imported =
    binder?.type === 'ImportSpecifier' ? binder.imported : binder?.type === 'Property' ? binder : null;
  const names = [imported ? propertyName(imported) : calleeName(call), target && functionName(target)];
  return [...new Set(names.filter((name) => typeof name === 'string'))];
}

/** True for a member of an object literal or class that may be a function. */
export const isMember = (node: Node): node is Member =>
  (node.type === 'MethodDefinition' ||
    node.type === 'PropertyDefinition' ||
    (node.type === 'Property' && node.parent.type === 'ObjectExpression')) &&
  node.value?.type !== 'Literal';

export const membersNamed = (suite: Scope, name: string): Member[] =>
  nodesNamed(suite, name).filter(isMember);

/** All members of the same object or class. */
export const siblingsOf = ({ parent }: Member): Member[] => childrenOf(parent).filter(isMember);

export const siblingOf = (member: Member, name: string): Member | undefined =>
  siblingsOf(member).find((node) => propertyName(node) === name);

/** True if a member's code calls another method of its own object. */
export const callsOwnMethod = (member: Member, name: string): boolean =>
  callsIn(member).some((call) => calleeName(call) === name && calledOn(call)?.type === 'ThisExpression');

/** The calls such as `spyOn(client, 'del')`, and the targets of assignments such as `client.del = …`. */
export const listSpies = (suite: Scope, name: string): Node[] =>
  nodesNamed(suite, name).flatMap((node): Node | Node[] => {
    if (node.type !== 'Literal') return node.type === 'MemberExpression' && isWriteTarget(node) ? node : [];
    const constant = node.parent.type === 'VariableDeclarator' && node.parent.id;
    const names = constant
      ? [...new Set([...readsOfName(constant), ...importedUsesOf(suite, node)])]
      : [node];
    return names.flatMap(({ parent }) => {
      if (parent && isCallOf(parent, SPIES)) return parent;
      if (parent?.type !== 'CallExpression')
        return isListedName(node) ? listSpiesByVariable(suite.programs) : [];
      const helper = targetOf(parent.callee, IMPORTS);
      if (!helper) return mayBeForeignSpy(parent, node) ? parent : [];
      return listSpiesByVariable([helper]).length > 0 ? parent : [];
    });
  });

/** False for a spy that passes its calls on to the method. */
export const setsReply = (spy: Node): boolean =>
  !isCallOf(spy, ['spyOn', 'spy']) || isCallOf(chainedCall(spy), SETS_REPLY);

/** Heuristic: a package's function that gets an object and a method's name, as in `mock.data(app.redis, 'get', value)`. */
function mayBeForeignSpy({ callee, arguments: [object, method] }: CallExpression, name: Node): boolean {
  const words = object && method === name ? `${textOf(callee)} ${textOf(object)}` : '';
  return /mock|stub|spy|fake|patch|replace|redis|valkey/i.test(words) && !/^(?:assert|expect)\b/.test(words);
}

/** A spy whose method varies, as in a helper or a loop, may be given any name that the tests pass or list. */
const listSpiesByVariable = (roots: readonly Node[]): Node[] =>
  roots
    .flatMap((root) => nodesOfType(root, 'CallExpression', 'AssignmentExpression'))
    .flatMap((node) => {
      if (node.type === 'CallExpression') {
        const method = isCallOf(node, SPIES) && node.arguments.length > 1 ? node.arguments[1] : null;
        return method?.type === 'Identifier' && constantTextOf(method) === null ? node : [];
      }
      const { left, right } = node;
      const isStub = isFunction(right) || isCallOf(rootCallOf(right), ['fn', 'spy', 'stub']);
      return left.type === 'MemberExpression' && propertyName(left) === null && isStub ? left : [];
    });

/** The `vi.fn()` of `vi.fn().mockResolvedValue(1)`. */
export function rootCallOf(node: Node): Node {
  const inner = node.type === 'CallExpression' ? calledOn(node) : null;
  return inner?.type === 'CallExpression' ? rootCallOf(inner) : node;
}

/** One place that configures a stub, or asserts on it. */
export interface StubUse {
  readonly node: Node;
  /** The names that follow the stub or its `expect(…)`, such as `not` and `toHaveBeenCalled`. */
  readonly members: readonly string[];
  /** The last call of that chain. */
  readonly call: CallExpression | null;
  readonly isAssertion: boolean;
}

/** Follows the stubs of a method through the variables that hold them. */
export function listStubUses(suite: Scope, name: string): StubUse[] {
  const stubs = new Set([
    ...nodesNamed(suite, name).flatMap((node) => stubsAt(suite, node)),
    ...listSpies(suite, name),
  ]);
  const uses: StubUse[] = [];
  for (const stub of stubs) {
    const node = wrapped(stub);
    const parent = parentOf(node);
    if (!parent || invocationOf(node)) continue;
    // Under the method's own name, every use has been found already.
    const imported = propertyName(parent) === name ? [] : importedUsesOf(suite, node);
    for (const alias of [...aliasesOf(node, parent), ...imported]) stubs.add(alias);
    const isAssertion =
      parent.type === 'CallExpression' &&
      ['expect', 'assert', 'sinon'].includes(propertyName(rootOf(parent)) ?? '');
    const chain = readChain(isAssertion ? parent.callee : node);
    if (isAssertion || chain.members.some(isStubMember)) uses.push({ node, ...chain, isAssertion });
  }
  return uses;
}

/** True where a test gives a function its reply, or asserts on its calls. That does not call it, unlike `expect(unlock).toThrow()`. */
export function onlyHandlesStub(reference: Node): boolean {
  const { path, project } = fileOf(reference);
  const parent = parentOf(wrapped(reference));
  if (!parent || !project.isTest(path) || invocationOf(reference)) return false;
  if (isCallOf(parent, ['mocked'])) return onlyHandlesStub(parent);
  if (isCallOf(parent, ['expect'])) return readChain(parent).members.some((name) => name.includes('Called'));
  return readChain(reference).members.slice(0, 1).some(isStubMember);
}

/** The expressions that yield the stub, given a node that has the method's name. */
function stubsAt(suite: Scope, node: Node): Node[] {
  if (node.type === 'MemberExpression') return [node];
  if (node.type === 'Identifier')
    return node.parent.type === 'ImportSpecifier' ? readsOfName(node.parent.local) : [];
  if ((node.type !== 'Property' && node.type !== 'PropertyDefinition') || !node.value) return [];
  // A hoisted factory forwards its calls, as in `del: (...args) => mockDel(...args)`.
  const value = unwrap(node.value);
  const stub = isFunction(value) && value.body.type === 'CallExpression' ? value.body.callee : value;
  return stub.type === 'MemberExpression'
    ? nodesNamed(suite, propertyName(stub) ?? '').filter(({ type }) => type === 'MemberExpression')
    : [...readsOfName(stub), ...[soleValueOf(stub) ?? []].flat()];
}

/** The test code to look at. */
interface Scope extends Pick<Suite, 'programs'> {
  /** Also looks at every test that imports a stub from these programs. */
  readonly withImporters?: boolean;
}

/** Where tests use a value that one of their helpers names, under whatever name they import or require it. */
function importedUsesOf({ programs, withImporters = false }: Scope, value: Node): Node[] {
  const isNamed = /^(?:VariableDeclarator|Property|Assignment|Export)/.test(parentOf(value)?.type ?? '');
  const { path, project } = fileOf(value);
  if (!isNamed || !isImportedByTests(project, path)) return [];
  const paths = withImporters ? listTestImporters(project, path) : programs.map((each) => fileOf(each).path);
  return referencesIn(paths, value);
}

function aliasesOf(node: Node, parent: Node): Node[] {
  if (parent.type === 'VariableDeclarator') return readsOfName(parent.id);
  if (parent.type === 'AssignmentExpression')
    return readsOfName(parent.left === node ? parent.right : parent.left);
  if (isCallOf(parent, ['mocked'])) return [parent];
  // Each method that configures a stub returns it.
  const configured = chainedCall(node);
  return configured && isStubMember(calleeName(configured) ?? '') ? [configured] : [];
}

function readChain(start: Node): Pick<StubUse, 'call' | 'members'> {
  const members = start.type === 'MemberExpression' ? [propertyName(start) ?? ''].filter(readsArguments) : [];
  let call: CallExpression | null = null;
  for (let node = wrapped(start); node.parent; node = wrapped(node.parent)) {
    const { parent } = node;
    if (parent.type === 'MemberExpression' && parent.object === node)
      members.push(propertyName(parent) ?? '');
    else if (parent.type === 'CallExpression' && parent.callee === node) call = parent;
    else break;
  }
  return { members, call };
}

/** The arguments that a matcher of Jest or Vitest expects; null for any other use. */
export function expectedArguments({ call }: StubUse): Node[] | null {
  const skipped = call ? ARGUMENT_MATCHERS.get(calleeName(call) ?? '') : undefined;
  return call && skipped !== undefined ? call.arguments.slice(skipped) : null;
}

/** False if a use cannot notice the argument at this position, as `mock.calls[0][0]` or a count of the calls. */
export function mayReadArgument(use: StubUse, position: number | null): boolean {
  const { members, call } = use;
  if (expectedArguments(use) || members.some((member) => /Exact|Snapshot/.test(member))) return true;
  const index = members.findIndex(readsArguments);
  if (index < 0) return false;
  if (members[index] === 'calls') {
    const calls = ancestorsOf(use.node).find((node) => propertyName(node) === 'calls');
    return !calls || mayReadFromCalls(calls, position);
  }
  // Sinon compares only as many arguments as the matcher is given.
  const given =
    call && /with/i.test(members[index] ?? '') && call.arguments.filter((each) => each !== use.node);
  return !given || position === null || given.length > position;
}

/** What a stub without effects returns; null if that is unknown. */
export function constantReplyOf(stub: Node): unknown {
  const node = resolve(stub);
  if (node.type === 'Literal') return node.value;
  if (node.type === 'CallExpression' && isCallOf(node, [...SETS_REPLY, 'fn', 'stub', 'resolve'])) {
    const isChained = callsIn(node.callee).some((inner) => !isCallOf(inner, ['fn', 'stub']));
    return isChained ? null : node.arguments[0] && constantReplyOf(node.arguments[0]);
  }
  if (!isFunction(node)) return null;
  const [result] = resultsOf(node);
  const hasEffects =
    node.body.type === 'BlockStatement' && node.body.body.some(({ type }) => type !== 'ReturnStatement');
  return hasEffects ? null : result && constantReplyOf(result);
}
