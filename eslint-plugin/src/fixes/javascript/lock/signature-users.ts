/** Finds what else depends on a lock helper's signature: declarations, other implementations, tests and unseen callers. */
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { escapeRegExp } from '../../../support/regexp.js';
import { classOf, functionOf, parentOf, wrapped } from '../../../semantic/ast.js';
import { functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import type { FunctionNode, Node, TSESTree } from '../../../support/types.js';
import { isPublished } from '../../manifest.js';
import { decline, Obstacle } from '../../plan/draft.js';
import { listContracts, listInterfaces, signaturesOf } from '../../../semantic/contracts.js';
import { targetOf, valuesOf } from '../../../semantic/definitions.js';
import { invocationOf, type Invocation } from '../../../semantic/functions.js';
import { isLogCall } from '../../../semantic/logging.js';
import {
  callersOf,
  findCallers,
  isForeignCall,
  moduleNameOf,
  referencesTo,
} from '../../../semantic/references.js';
import {
  fileOf,
  nodesIn,
  openProgram,
  projectOf,
  searchFiles,
  searchPrograms,
  sourceOf,
  spanOf,
  textOf,
} from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import { statementOf } from '../text/edits.js';
import { tokenPosition } from './signatures.js';
import type { TokenPlan } from './token.js';
import type { Reach } from '../../../semantic/reach.js';

/** What follows a helper's name in a test that depends on its signature. */
const CALLED = /\(/;
const MOCKED = /['")\s]*\.(?:toHaveBeen\w+With|mockResolvedValue\w*\((?:true|false))/;

/** Declines unless every caller is known, and records those that cannot be changed along. */
export function openSignature(
  plan: TokenPlan,
  fn: FunctionNode,
  reach: Reach,
  changed: 'parameters' | 'result',
): void {
  const { escape, isExported, calls } = findCallers(fn, reach, true);
  const missed = calls.find((call) => !callersOf(fn, reach).calls.includes(call));
  if (missed) decline('fixedSignature', missed);
  if (escape) throw new Obstacle('fixedSignature', escape);
  if (
    fn.generator ||
    hasDeclarationFile(fn) ||
    hasOtherDeclaration(
      fn,
      changed === 'parameters' ? calls.flatMap((call) => overrideAround(call, reach) ?? []) : [],
    ) ||
    sourceOf(fn).getScope(fn.body).set.get('arguments')?.references.length
  )
    decline('fixedSignature', fn);
  plan.signatures.push(spanOf(fn));
  if (!isExported) return;
  const outsider =
    calls.length === 0
      ? fn
      : ([fn, ...signaturesOf(fn)].find((node) => isPublished(fileOf(node).path)) ?? findOutsideCaller(fn));
  if (outsider) plan.caveats.push({ change: 'newSignature', at: spanOf(outsider) });
  const fake = findFake(fn, changed);
  if (fake) plan.caveats.push({ change: 'testsSignature', at: spanOf(fake) });
  const project = projectOf(fn);
  const name = functionName(fn) ?? '';
  const called = reach.tests ? '' : `|${CALLED.source}`;
  const usage = new RegExp(`\\b${escapeRegExp(name)}(?:${MOCKED.source}${called})`);
  for (const path of project
    .filesContaining(name)
    .filter((one) => project.isTest(one) && one !== fileOf(fn).path)) {
    const offset = project.textOf(path)?.search(usage) ?? -1;
    if (offset >= 0) plan.caveats.push({ change: 'testsSignature', at: { path, range: [offset, offset] } });
  }
}

/** For `super.unlock(id)`, the `unlock` around it, if nothing calls that by its own class. It can pass a new parameter on. */
export function overrideAround(call: Invocation, reach: Reach): FunctionNode | null {
  const fn = functionOf(call);
  const { callee } = call;
  if (fn?.parent.type !== 'MethodDefinition' || callee.type !== 'MemberExpression') return null;
  if (callee.object.type !== 'Super' || propertyName(callee) !== functionName(fn)) return null;
  const { calls, escape } = findCallers(fn, reach, true);
  return calls.length === 0 && !escape && !hasOtherImplementation(fn.parent, [targetOf(callee) ?? fn])
    ? fn
    : null;
}

/** A stand-in for the function in a test. Any one has the old result; one that names a later parameter would get the token there. */
function findFake(fn: FunctionNode, changed: 'parameters' | 'result'): Node | undefined {
  const project = projectOf(fn);
  const name = functionName(fn) ?? '';
  const replacesFunction = (node: Node): boolean =>
    node.type === 'Literal'
      ? node.value === name && /(?:spyOn|stub|method)$/.test(textOf(node.parent).replace(/\(.*/s, ''))
      : node.type !== 'Identifier' &&
        propertyName(node) === name &&
        node.parent?.type !== 'ObjectPattern' &&
        !invocationOf(node);
  const namesLaterParameter = (node: Node): boolean =>
    nodesIn(
      node.type === 'Literal' || node.type === 'MemberExpression' ? (statementOf(node) ?? node) : node,
    ).some((inner) => isFunction(inner) && inner.params.length > tokenPosition(fn));
  return project
    .filesContaining(name)
    .filter((path) => project.isTest(path) && path !== fileOf(fn).path)
    .flatMap((path) => openProgram(fn, path) ?? [])
    .flatMap(nodesIn)
    .find((node) => replacesFunction(node) && (changed === 'result' || namesLaterParameter(node)));
}

/** Overloads, a declared function type, decorators and subclasses all repeat or depend on the signature. */
function hasOtherDeclaration(fn: FunctionNode, overrides: readonly Node[]): boolean {
  const { parent } = fn;
  if (parent.type === 'VariableDeclarator') return !!parent.id.typeAnnotation;
  if (parent.type === 'Property')
    return (
      parent.parent.parent.type === 'VariableDeclarator' &&
      !!parent.parent.parent.id.typeAnnotation &&
      signaturesOf(fn).length === 0
    );
  if (parent.type !== 'MethodDefinition')
    return sourceOf(fn)
      .getDeclaredVariables(fn)
      .some(({ defs }) => defs.length > 1);
  const namesakes = parent.parent.body.filter(
    (member) => 'key' in member && sourceOf(fn).getText(member.key) === functionName(fn),
  );
  return (
    namesakes.length > 1 ||
    (parent.override && signaturesOf(fn).length === 0) ||
    hasOtherImplementation(parent, overrides) ||
    nodesIn(parent).some(({ type }) => type === 'Decorator')
  );
}

/** A hand-written `.d.ts` beside a JavaScript module. */
function hasDeclarationFile(fn: FunctionNode): boolean {
  const { path } = fileOf(fn);
  const declarations = path.replace(/\.([cm]?)js$/, '.d.$1ts');
  return (
    declarations !== path &&
    !!projectOf(fn)
      .textOf(declarations)
      ?.includes(functionName(fn) ?? '')
  );
}

/** Heuristic: a subclass, a class that implements this one, or an object literal of its type has a member of the same name. */
function hasOtherImplementation(method: TSESTree.MethodDefinition, overrides: readonly Node[]): boolean {
  const owner = method.parent.parent;
  const name = propertyName(method) ?? '';
  const typeName = owner.id?.name;
  const contracts = listContracts(owner).flatMap(({ id }) => id?.name ?? []);
  if (!typeName || (contracts.length === 0 && !isUsedAsContract(typeName, method))) return false;
  const types = [typeName, ...contracts];
  return searchPrograms(method, name)
    .flatMap(nodesIn)
    .some((node) => {
      if (node === method || overrides.some(({ parent }) => parent === node) || propertyName(node) !== name)
        return false;
      if (node.type === 'Property')
        return isFunction(node.value) && types.some((type) => sourceOf(node).text.includes(type));
      const other = node.parent?.type === 'ClassBody' ? node.parent.parent : null;
      return !!other && (!!other.superClass || listContracts(other).includes(owner));
    });
}

/** Spares parsing every file with a common method name. */
function isUsedAsContract(typeName: string, from: Node): boolean {
  const name = escapeRegExp(typeName);
  const usage = new RegExp(
    `(?:\\b(?:extends|implements|satisfies) [\\w, ]*|(?:Partial|Pick|Omit)<)${name}\\b|: ${name} = \\{`,
  );
  const test = (text: string): boolean => usage.test(text);
  return searchFiles(from, typeName, { id: `contract ${typeName}`, test }).some((path) =>
    test(projectOf(from).textOf(path) ?? ''),
  );
}

/** The interfaces of these frameworks declare their hooks, and no lock. */
const isFrameworkHook = (contract: Node): boolean =>
  valuesOf(contract).every((one) => one.kind === 'package' && /^@(?:nestjs|angular)\//.test(one.name));

/** A place through which code that no search by name finds may call the function. */
function findOutsideCaller(fn: FunctionNode): Node | null {
  const owner = fn.parent.type === 'MethodDefinition' ? classOf(fn) : null;
  if (!owner) return listNamespaces(fn).find(losesMembers) ?? null;
  const contracts = [
    ...listInterfaces(owner).filter((node) => !isFrameworkHook(node)),
    ...(owner.superClass && hasLockWord(textOf(owner.superClass)) ? [owner.superClass] : []),
  ];
  const instances = referencesTo(owner).flatMap((node) => {
    const made = invocationOf(node);
    return made?.type === 'NewExpression' ? [made, ...referencesTo(made)] : [];
  });
  return (
    contracts.find((node) => valuesOf(node).some(({ kind }) => kind === 'package' || kind === 'unknown')) ??
    instances.find(losesMembers) ??
    null
  );
}

/** The reads of variables that hold the function's whole module. */
function listNamespaces(fn: FunctionNode): Node[] {
  const { path: home } = fileOf(fn);
  return searchPrograms(fn, moduleNameOf(home), BINDS_MODULE)
    .flatMap(nodesIn)
    .flatMap((node) => {
      if (node.type === 'ImportNamespaceSpecifier') return node.local;
      return node.type === 'VariableDeclarator' && node.init && textOf(node.init).startsWith('require(')
        ? node.id
        : [];
    })
    .filter((name) =>
      valuesOf(name).some(({ kind, node }) => kind === 'module' && fileOf(node).path === home),
    )
    .flatMap((name) => bindingOf(name) ?? [])
    .flatMap(readsOf);
}

const BINDS_MODULE = { id: 'namespace', test: (text: string) => /\* as \w|\w\s*=\s*require\(/.test(text) };

/** True if the object's members are selected by a computed name, or handed to code outside the project. */
function losesMembers(object: Node): boolean {
  const parent = parentOf(wrapped(object));
  if (parent?.type === 'MemberExpression') return propertyName(parent) === null;
  const call = parent?.type === 'Property' ? parent.parent.parent : parent;
  return isForeignCall(call) && !isLogCall(call);
}
