/** Resolves members of modules (ESM and CommonJS), classes, object literals and types. */
import { classOf, isClass, stringValue } from './ast.js';
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import type { ClassNode, Node, Program, TSESTree } from '../support/types.js';
import { listSignatures, soleImplementationOf, type Contract } from './contracts.js';
import {
  definitionsOf,
  evaluateResult,
  instantiate,
  refine,
  select,
  UNKNOWN,
  type Definition,
} from './definitions.js';
import { patternOf } from './functions.js';
import { fileOf, nodesIn, openProgram, projectOf, sourceOf, textOf } from './sources.js';

const PACKAGE_NAME = /^(?:@[\w-]+\/)?\w/;

export function importModule(specifier: Node, by: 'import' | 'require' = 'import'): readonly Definition[] {
  const name = stringValue(specifier) ?? '';
  const path = projectOf(specifier).resolve(fileOf(specifier).path, name);
  const program = path === null || name === 'lockproof' ? null : openProgram(specifier, path);
  if (!program) return PACKAGE_NAME.test(name) ? [{ kind: 'package', name, node: null }] : UNKNOWN;
  // An exported object literal may get more members later, so only the module knows them all.
  const whole =
    by === 'require' ? assignedExports(program).filter(({ node }) => node?.type !== 'ObjectExpression') : [];
  return whole.length > 0 ? whole : [{ kind: 'module', node: program }];
}

const assignmentsIn = (root: Node): TSESTree.AssignmentExpression[] =>
  nodesIn(root).filter((node) => node.type === 'AssignmentExpression');

function assignedExports(program: Program, suffix = ''): Definition[] {
  if (!sourceOf(program).text.includes('exports')) return [];
  const targets = [`module.exports${suffix}`, `exports${suffix}`];
  return assignmentsIn(program).flatMap(({ left, right }) =>
    targets.includes(textOf(left)) ? definitionsOf(right) : [],
  );
}

/** Objects whose lookup is in progress: `export *` and spreads may form cycles. */
const visiting: { node: Node | null; name: string }[] = [];

export function memberOf(object: Definition, name: string): readonly Definition[] {
  if (visiting.some((one) => one.node === object.node && one.name === name)) return [];
  visiting.push({ node: object.node, name });
  try {
    const found = lookUp(object, name);
    return found.length > 0 ? found : UNKNOWN;
  } finally {
    visiting.pop();
  }
}

function lookUp(object: Definition, name: string): readonly Definition[] {
  if (object.kind === 'package') return [{ ...object, node: null }];
  if (object.kind === 'unknown') return [];
  if (object.kind === 'constructed') return prototypeMember(object.node, name);
  const { node } = object;
  if (isClass(node)) return classMember(node, name, object.kind === 'value');
  switch (node.type) {
    case 'Program':
      return exportOf(node, name);
    case 'ObjectExpression':
      return node.properties.flatMap((property) => {
        if (property.type === 'SpreadElement') return select(definitionsOf(property.argument), name);
        return propertyName(property) === name ? evaluateMember(property) : [];
      });
    case 'TSEnumDeclaration':
      return nodesIn(node).flatMap((member) =>
        member.type === 'TSEnumMember' && propertyName(member.id) === name && member.initializer
          ? definitionsOf(member.initializer)
          : [],
      );
    case 'TSInterfaceBody':
      return [...declaredProperty(node.body, name), ...implementedMethod(node.parent, name)];
    case 'TSTypeLiteral':
      return declaredProperty(node.members, name);
    default:
      return [];
  }
}

const declaredProperty = (members: readonly Node[], name: string): Definition[] =>
  members.flatMap((member) =>
    member.type === 'TSPropertySignature' && propertyName(member) === name
      ? refine([], member.typeAnnotation)
      : [],
  );

function implementedMethod(contract: Contract, name: string): readonly Definition[] {
  const owner = listSignatures(contract, name).length > 0 ? soleImplementationOf(contract) : null;
  return owner ? memberOf({ kind: 'instance', node: owner }, name) : [];
}

const prototypeMember = (fn: TSESTree.FunctionDeclaration, name: string): Definition[] =>
  assignmentsIn(sourceOf(fn).ast).flatMap(({ left, right }) =>
    textOf(left) === `${fn.id?.name ?? ''}.prototype.${name}` ? definitionsOf(right) : [],
  );

const evaluateMember = ({
  kind,
  value,
}: TSESTree.Property | TSESTree.MethodDefinition): readonly Definition[] =>
  kind === 'get' && isFunction(value) ? evaluateResult(value) : definitionsOf(value);

function classMember(owner: ClassNode, name: string, isStatic: boolean): readonly Definition[] {
  const declared = owner.body.body.findLast(
    (member) => propertyName(member) === name && 'static' in member && member.static === isStatic,
  );
  if (declared?.type === 'MethodDefinition') return evaluateMember(declared);
  if (listSignatures(owner, name).length > 0) return implementedMethod(owner, name);
  const values = writesToField(owner, name).flatMap(definitionsOf);
  if (declared?.type === 'PropertyDefinition') return refine(values, declared.typeAnnotation);
  if (values.length > 0 || !owner.superClass) return values;
  const bases = definitionsOf(owner.superClass);
  return select(isStatic ? bases : instantiate(bases), name);
}

/** The expressions that a class stores in one of its fields. */
export function writesToField(owner: ClassNode, name: string): Node[] {
  return nodesIn(owner.body)
    .flatMap((node): Node[] => {
      if (node.type === 'PropertyDefinition')
        return node.value && propertyName(node) === name ? [node.value] : [];
      if (node.type === 'TSParameterProperty')
        return propertyName(patternOf(node)) === name ? [patternOf(node)] : [];
      if (
        node.type !== 'AssignmentExpression' ||
        node.left.type !== 'MemberExpression' ||
        propertyName(node.left) !== name
      )
        return [];
      return ['this', owner.id?.name].includes(textOf(node.left.object)) ? [node.right] : [];
    })
    .filter((node) => classOf(node) === owner);
}

function exportOf(program: Program, name: string): readonly Definition[] {
  const own = [
    ...program.body.flatMap((statement) => exportedBy(statement, name)),
    ...assignedExports(program, `.${name}`),
  ];
  if (own.length > 0) return own;
  const whole = assignedExports(program);
  if (name === 'default') return whole.length > 0 ? whole : [{ kind: 'module', node: program }];
  const forwarded = program.body.flatMap((statement) =>
    statement.type === 'ExportAllDeclaration' && !statement.exported && mayExport(statement.source, name)
      ? importModule(statement.source)
      : [],
  );
  return [...select(whole, name), ...select(forwarded, name).filter(({ kind }) => kind !== 'unknown')];
}

/** Avoids parsing every module behind a barrel file. */
function mayExport(specifier: TSESTree.StringLiteral, name: string): boolean {
  const project = projectOf(specifier);
  const path = project.resolve(fileOf(specifier).path, specifier.value);
  const text = (path && project.textOf(path)) ?? '';
  return text.includes(name) || text.includes('export *');
}

function exportedBy(statement: Node, name: string): readonly Definition[] {
  if (statement.type === 'ExportDefaultDeclaration')
    return name === 'default' ? definitionsOf(statement.declaration) : [];
  if (statement.type === 'ExportAllDeclaration')
    return statement.exported?.name === name ? importModule(statement.source) : [];
  if (statement.type !== 'ExportNamedDeclaration') return [];
  const { declaration, specifiers, source } = statement;
  if (declaration?.type === 'VariableDeclaration')
    return sourceOf(statement)
      .getDeclaredVariables(declaration)
      .flatMap((variable) => (variable.name === name ? variable.identifiers.flatMap(definitionsOf) : []));
  if (declaration)
    return declaration.id && propertyName(declaration.id) === name ? definitionsOf(declaration) : [];
  const local = specifiers.find(({ exported }) => propertyName(exported) === name)?.local;
  if (!local) return [];
  return source ? select(importModule(source), propertyName(local)) : definitionsOf(local);
}
