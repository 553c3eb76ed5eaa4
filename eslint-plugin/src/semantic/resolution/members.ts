/** Resolves members of modules (ESM and CommonJS), classes, object literals and types. */
import { tracked } from 'lockproof-engine/caches';
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { defineScan } from 'lockproof-engine/scans';
import { recursive } from '../recursive.ts';
import { classOf, isClass, membersOf, objectProperty, stringValue } from '../syntax/ast.ts';
import type { ClassNode, Node, Program, TSESTree } from '../../support/types.ts';
import { listSignatures, soleImplementationOf, type Contract } from '../types/contracts.ts';
import { refine } from '../types/declared-types.ts';
import {
  definitionsOf,
  evaluateResult,
  instantiate,
  isSameDefinition,
  select,
  UNKNOWN,
  type Definition,
} from './definitions.ts';
import { patternOf } from '../syntax/functions.ts';
import { fileOf, nodesIn, openProgram, projectOf, sourceOf } from '../sources.ts';
import { closureOf, getOrInsert } from '../../support/groups.ts';
import { FILE, type Reach } from '../reach.ts';

const PACKAGE_NAME = /^(?:@[\w-]+\/)?\w/;

export function importModule(specifier: Node, reach: Reach): readonly Definition[] {
  const name = stringValue(specifier) ?? '';
  const isOpaque = reach === FILE || name === 'lockproof';
  const path = isOpaque ? null : projectOf(specifier).resolve(fileOf(specifier).path, name);
  const program = path !== null && reach.opens(path) ? openProgram(specifier, path) : null;
  if (program) return [{ kind: 'module', node: program }];
  return isOpaque || PACKAGE_NAME.test(name) ? [{ kind: 'package', name, member: '', node: null }] : UNKNOWN;
}

export function requireModule(specifier: Node, reach: Reach): readonly Definition[] {
  return importModule(specifier, reach).flatMap((module) => {
    // An exported object literal may get more members later, so only the module knows them all.
    const whole =
      module.kind === 'module'
        ? assignedExports(module.node, '', reach).filter(({ node }) => node?.type !== 'ObjectExpression')
        : [];
    return whole.length > 0 ? whole : module;
  });
}

/** `module.exports.lock`; null if a part is neither a name nor a member with a known name. */
export function dottedNameOf(node: Node): string | null {
  if (node.type === 'Identifier') return node.name;
  const object = node.type === 'MemberExpression' ? dottedNameOf(node.object) : null;
  const name = object && propertyName(node);
  return name ? `${object}.${name}` : null;
}

/** A file's assignments, by the dotted name of their target. */
const assignmentsIn = defineScan('assignments', (program: Node) =>
  Map.groupBy(
    nodesIn(program).filter((node) => node.type === 'AssignmentExpression'),
    ({ left }) => dottedNameOf(left),
  ),
);

const assignedTo = (target: string, program: Node, reach: Reach): Definition[] =>
  (assignmentsIn(program).get(target) ?? []).flatMap(({ right }) => definitionsOf(right, reach));

export const isEsModule = tracked(({ body }: Program) => body.some(({ type }) => type.startsWith('Export')));

const assignedExports = (program: Program, suffix: string, reach: Reach): Definition[] =>
  isEsModule(program)
    ? []
    : [`module.exports${suffix}`, `exports${suffix}`].flatMap((target) => assignedTo(target, program, reach));

/** Base classes, `export *` and spreads may lead to one object on many paths, and in cycles. */
const memberQueryFor = tracked((reach: Reach) =>
  recursive(
    (_node: Node, object: Definition, name: string) => findMember(object, name, reach),
    [],
    ({ kind }, name) => `${kind} ${name}`,
  ),
);

export function memberOf(object: Definition, name: string, reach: Reach): readonly Definition[] {
  return object.kind === 'package' || object.kind === 'unknown'
    ? findMember(object, name, reach)
    : memberQueryFor(reach)(object.node, object, name);
}

function findMember(object: Definition, name: string, reach: Reach): readonly Definition[] {
  const found = lookUp(object, name, reach);
  return found.length > 0 ? found : (findAttachedExport(object, name, reach) ?? UNKNOWN);
}

/** The `stop` of `module.exports = start; module.exports.stop = stop`, which becomes a member of `start`. */
function findAttachedExport({ kind, node }: Definition, name: string, reach: Reach): Definition[] | null {
  if (!node || (!isFunction(node) && !isClass(node))) return null;
  const { ast } = sourceOf(node);
  const attached = assignedExports(ast, `.${name}`, reach);
  return attached.length > 0 &&
    assignedExports(ast, '', reach).some((one) => one.kind === kind && one.node === node)
    ? attached
    : null;
}

function lookUp(object: Definition, name: string, reach: Reach): readonly Definition[] {
  if (object.kind === 'package') return [{ ...object, member: memberPath(object.member, name), node: null }];
  if (object.kind === 'unknown') return [];
  if (object.kind === 'constructed')
    return assignedTo(`${object.node.id?.name ?? ''}.prototype.${name}`, sourceOf(object.node).ast, reach);
  const { node } = object;
  if (isClass(node)) return classMember(node, name, object.kind === 'value', reach);
  switch (node.type) {
    case 'Program':
      return exportOf(node, name, reach);
    case 'ObjectExpression':
      return literalMember(node, name, reach);
    case 'TSEnumDeclaration':
      return storedIn(node, name).flatMap((one) => definitionsOf(one, reach));
    case 'TSInterfaceBody':
      return interfaceMember(node.parent, name, reach);
    case 'TSTypeLiteral':
      return declaredProperty(membersOf(node), name, reach);
    default:
      return [];
  }
}

/**
 * In `{ ...base, del }`, the literal's own `del` hides that of `base`.
 * @param seen after each `state = { ...state, step }`, all of those literals spread each other. Each is read once, not on every path.
 */
function literalMember(
  literal: TSESTree.ObjectExpression,
  name: string,
  reach: Reach,
  seen = new Set<Node>(),
): readonly Definition[] {
  if (seen.has(literal)) return [];
  seen.add(literal);
  const own = literal.properties.findLastIndex((one) => propertyName(one) === name);
  const found = literal.properties.flatMap((one, index) => {
    if (one.type === 'Property') return propertyName(one) === name ? evaluateMember(one, reach) : [];
    return (index > own ? definitionsOf(one.argument, reach) : []).flatMap((base) =>
      base.kind === 'value' && base.node.type === 'ObjectExpression'
        ? literalMember(base.node, name, reach, seen)
        : memberOf(base, name, reach),
    );
  });
  return found.length > 0 || literal.properties.some(({ type }) => type === 'SpreadElement')
    ? found
    : UNKNOWN;
}

function interfaceMember(
  contract: TSESTree.TSInterfaceDeclaration,
  name: string,
  reach: Reach,
): readonly Definition[] {
  const own = [
    ...declaredProperty(membersOf(contract), name, reach),
    ...implementedMethod(contract, name, reach),
  ];
  if (own.length > 0 || listSignatures(contract, name).length > 0) return own;
  // An inherited method has other implementations than those of its base.
  const bases = contract.extends.flatMap(({ expression }) =>
    instantiate(definitionsOf(expression, reach), reach),
  );
  return select(bases, name, reach).filter(({ kind }) => kind === 'instance' || kind === 'shape');
}

export const declaredProperty = (members: readonly Node[], name: string, reach: Reach): Definition[] =>
  members.flatMap((member) =>
    member.type === 'TSPropertySignature' && propertyName(member) === name
      ? refine([], member.typeAnnotation, reach)
      : [],
  );

function implementedMethod(contract: Contract, name: string, reach: Reach): readonly Definition[] {
  const owner =
    reach.searches && listSignatures(contract, name).length > 0 ? soleImplementationOf(contract) : null;
  return owner ? memberOf({ kind: 'instance', node: owner }, name, reach) : [];
}

const evaluateMember = (
  { kind, value }: TSESTree.Property | TSESTree.MethodDefinition,
  reach: Reach,
): readonly Definition[] =>
  kind === 'get' && isFunction(value) ? evaluateResult(value, reach) : definitionsOf(value, reach);

const findDeclared = (owner: ClassNode, name: string, isStatic: boolean): Node | undefined =>
  owner.body.body.findLast(
    (member) => propertyName(member) === name && 'static' in member && member.static === isStatic,
  );

function classMember(owner: ClassNode, name: string, isStatic: boolean, reach: Reach): readonly Definition[] {
  const declared = findDeclared(owner, name, isStatic);
  if (declared?.type === 'MethodDefinition') return evaluateMember(declared, reach);
  if (listSignatures(owner, name).length > 0) return implementedMethod(owner, name, reach);
  const values = storedIn(owner, name).flatMap((one) => definitionsOf(one, reach));
  if (declared?.type === 'PropertyDefinition') return refine(values, declared.typeAnnotation, reach);
  return values.length > 0 || !owner.superClass
    ? values
    : inheritedMember(owner.superClass, name, isStatic, reach);
}

/** Looks for a member in the nearest base classes that mention it. */
function inheritedMember(
  superClass: Node,
  name: string,
  isStatic: boolean,
  reach: Reach,
): readonly Definition[] {
  const findNext = ({ node }: Definition): Node | null =>
    node &&
    isClass(node) &&
    !findDeclared(node, name, isStatic) &&
    listSignatures(node, name).length + storedIn(node, name).length === 0
      ? node.superClass
      : null;
  const lists = closureOf([listBases(superClass, reach)], (bases) =>
    bases.flatMap((base) => findNext(base) ?? []).map((next) => listBases(next, reach)),
  );
  const holders = lists.flat().filter((base) => !findNext(base));
  return select(isStatic ? holders : instantiate(holders, reach), name, reach);
}

/**
 * Equal lists are one object, so that a search reads them once. In `class Book extends loadModel()`, a result of the type
 * `typeof Model` may be any subclass. So each of those classes has all of them as its possible bases.
 */
const listBases = recursive(
  (superClass: Node, reach: Reach): readonly Definition[] => {
    const bases = definitionsOf(superClass, reach);
    const known = getOrInsert(
      baseListsOf(projectOf(superClass).generation()),
      bases[0]?.node ?? null,
      () => [],
    );
    const equal = known.find(
      (list) =>
        list.length === bases.length && list.every((one, index) => isSameDefinition(one, bases[index])),
    );
    if (!equal) known.push(bases);
    return equal ?? bases;
  },
  [],
  (reach) => reach,
);

/** By the first class of each list. */
const baseListsOf = tracked<object, Map<Node | null, (readonly Definition[])[]>>(() => new Map());

/** A default import stands for its module. */
function memberPath(object: string | null, name: string): string | null {
  if (object === '') return name === 'default' ? '' : name;
  return object && `${object}.${name}`;
}

/** The expressions that a class, an object literal or an enum stores under a name. */
export function storedIn(holder: Node, name: string): readonly Node[] {
  if (isClass(holder)) return (fieldsOf(holder).get(name) ?? []).map(({ value }) => value);
  if (holder.type === 'ObjectExpression') {
    const property = objectProperty(holder, name);
    return property?.kind === 'init' ? [property.value] : [];
  }
  if (holder.type !== 'TSEnumDeclaration') return [];
  return nodesIn(holder).flatMap((member) =>
    member.type === 'TSEnumMember' && propertyName(member.id) === name ? (member.initializer ?? []) : [],
  );
}

/** Initialisers, parameter properties and assignments, by field. */
const fieldsOf = defineScan('fields', (owner: ClassNode) => {
  const writes = nodesIn(owner.body).flatMap((node): { field: Node; value: Node } | [] => {
    if (node.type === 'PropertyDefinition') return node.value ? { field: node, value: node.value } : [];
    if (node.type === 'TSParameterProperty') return { field: patternOf(node), value: patternOf(node) };
    if (node.type !== 'AssignmentExpression' || node.left.type !== 'MemberExpression') return [];
    const { object } = node.left;
    const isOwn =
      object.type === 'ThisExpression' || (object.type === 'Identifier' && object.name === owner.id?.name);
    return isOwn ? { field: node.left, value: node.right } : [];
  });
  return Map.groupBy(
    writes.filter(({ value }) => classOf(value) === owner),
    ({ field }) => propertyName(field),
  );
});

function exportOf(program: Program, name: string, reach: Reach): readonly Definition[] {
  const own = [
    ...program.body.flatMap((statement) => exportedBy(statement, name, reach)),
    ...assignedExports(program, `.${name}`, reach),
  ];
  if (own.length > 0) return own;
  const whole = assignedExports(program, '', reach);
  if (name === 'default') return whole.length > 0 ? whole : [{ kind: 'module', node: program }];
  const forwarded = program.body.flatMap((statement) =>
    statement.type === 'ExportAllDeclaration' && !statement.exported && mayExport(statement.source, name)
      ? importModule(statement.source, reach)
      : [],
  );
  return [
    ...select(whole, name, reach),
    ...select(forwarded, name, reach).filter(({ kind }) => kind !== 'unknown'),
  ];
}

/** Avoids parsing every module behind a barrel file. */
const mayExport = (specifier: TSESTree.StringLiteral, name: string): boolean =>
  projectOf(specifier).maySupply(specifier.value, name);

function exportedBy(statement: Node, name: string, reach: Reach): readonly Definition[] {
  if (statement.type === 'ExportDefaultDeclaration')
    return name === 'default' ? definitionsOf(statement.declaration, reach) : [];
  if (statement.type === 'ExportAllDeclaration')
    return statement.exported?.name === name ? importModule(statement.source, reach) : [];
  if (statement.type !== 'ExportNamedDeclaration') return [];
  const { declaration, specifiers, source } = statement;
  if (declaration?.type === 'VariableDeclaration')
    return sourceOf(statement)
      .getDeclaredVariables(declaration)
      .flatMap((variable) =>
        variable.name === name ? variable.identifiers.flatMap((one) => definitionsOf(one, reach)) : [],
      );
  if (declaration)
    return declaration.id && propertyName(declaration.id) === name ? definitionsOf(declaration, reach) : [];
  const local = specifiers.find(({ exported }) => propertyName(exported) === name)?.local;
  if (!local) return [];
  return source
    ? select(importModule(source, reach), propertyName(local), reach)
    : definitionsOf(local, reach);
}
