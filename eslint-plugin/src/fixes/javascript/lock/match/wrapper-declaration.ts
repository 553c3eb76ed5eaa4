/** Finds where a copy of a wrapper can be declared, so that a caller reaches it as it reaches the original. */
import { ancestorsOf, propertyName } from 'lockproof-engine/syntax';
import { calledOn, functionOf, stringValue } from '../../../../semantic/ast.js';
import { valuesOf } from '../../../../semantic/definitions.js';
import { invocationOf } from '../../../../semantic/functions.js';
import { referencesTo } from '../../../../semantic/references.js';
import { fileOf, isTypeScript, projectOf, sourceOf, textOf } from '../../../../semantic/sources.js';
import { annotationOf, namedType } from '../../../../semantic/type-annotations.js';
import { bindingOf, readsOf } from '../../../../semantic/variables.js';
import type { CallExpression, ClassNode, FunctionNode, Node, TSESTree } from '../../../../support/types.js';
import { isPrivate } from '../../clean-up/private-members.js';

export interface WrapperDeclaration {
  /** The statement or member to copy. */
  readonly whole: Node;
  readonly name: TSESTree.Identifier;
  /** The items of `export { del }` and `module.exports = { del }`. */
  readonly listings: readonly Node[];
  /** The module from which the caller imports the function by name. */
  readonly source: string | null;
}

/** True if the original goes once its last call has moved to the copy, so that no comment should name it. */
export const mayBeRemoved = ({ whole, listings }: WrapperDeclaration): boolean =>
  isPrivate(whole) || (/^(?:Function|Variable)Declaration$/.test(whole.type) && listings.length === 0);

/** Null if the caller's import or type may not have the copy. */
export function findWrapperDeclaration(fn: FunctionNode, call: CallExpression): WrapperDeclaration | null {
  const { parent } = fn;
  const receiver = calledOn(call);
  const holders = receiver ? valuesOf(receiver) : [];
  if (parent.type === 'MethodDefinition' || parent.type === 'Property') {
    if (!receiver || parent.key.type !== 'Identifier' || holders.some(({ kind }) => kind === 'shape'))
      return null;
    const hasType =
      parent.type === 'Property'
        ? hasInferredType(receiver, parent.parent)
        : !parent.override && hasClassType(receiver, parent.parent.parent);
    return hasType || !isTypeScript(call)
      ? { whole: parent, name: parent.key, listings: [], source: null }
      : null;
  }
  const name = findDeclaredName(fn);
  const whole = [fn, ...ancestorsOf(fn)].find((node) => node.parent?.type === 'Program');
  if (!name || !whole || functionOf(fn) || propertyName(call.callee) !== name.name) return null;
  const variable =
    parent.type === 'AssignmentExpression'
      ? null
      : sourceOf(fn).getDeclaredVariables(
          whole.type === 'ExportNamedDeclaration' ? (whole.declaration ?? whole) : whole,
        )[0];
  if (variable && variable.defs.length > 1) return null;
  const listings = (variable ? readsOf(variable) : []).flatMap(({ parent: item }) =>
    (item?.type === 'ExportSpecifier' || item?.type === 'Property') && textOf(item) === name.name ? item : [],
  );
  const isExported = whole.type === 'ExportNamedDeclaration' || !variable || listings.length > 0;
  const declaration = { whole, name, listings, source: null };
  if (receiver) {
    const hasCopy = holders.every(
      ({ kind, node }) =>
        node &&
        (kind === 'module'
          ? fileOf(node) === fileOf(fn)
          : listings.some((item) => item.parent === node) && hasInferredType(receiver, node)),
    );
    return isExported && holders.length > 0 && hasCopy ? declaration : null;
  }
  if (variable && bindingOf(call.callee) === variable) return declaration;
  const source = findImportSource(call.callee);
  const isDirect = source !== null && projectOf(call).resolve(fileOf(call).path, source) === fileOf(fn).path;
  return isExported && isDirect ? { ...declaration, source } : null;
}

function findDeclaredName({ id, parent, type }: FunctionNode): TSESTree.Identifier | null {
  if (type === 'FunctionDeclaration') return parent.type === 'ExportDefaultDeclaration' ? null : id;
  if (parent.type === 'VariableDeclarator')
    return parent.id.type === 'Identifier' &&
      !parent.id.typeAnnotation &&
      parent.parent.declarations.length === 1
      ? parent.id
      : null;
  const target =
    parent.type === 'AssignmentExpression' && parent.parent.parent?.type === 'Program' ? parent.left : null;
  const isExport = target?.type === 'MemberExpression' && propertyName(target.object) === 'exports';
  return isExport && target.property.type === 'Identifier' ? target.property : null;
}

function findImportSource(name: Node): string | null {
  const declared: Node | undefined = bindingOf(name)?.defs[0]?.node;
  if (declared?.type === 'ImportSpecifier')
    return stringValue('source' in declared.parent ? declared.parent.source : null);
  const init =
    declared?.type === 'VariableDeclarator' && declared.id.type === 'ObjectPattern' && !functionOf(declared)
      ? declared.init
      : null;
  return init?.type === 'CallExpression' && propertyName(init.callee) === 'require'
    ? stringValue(init.arguments[0])
    : null;
}

const hasInferredType = (receiver: Node, object: Node): boolean =>
  !annotationOf(receiver) && !declaredTypeAt(object) && object.parent?.type !== 'TSSatisfiesExpression';

/** False if the receiver's type may be an interface, a base class or a part of the class, which would lack the copy. */
function hasClassType(receiver: Node, owner: ClassNode): boolean {
  const namesOwner = (type: TSESTree.TypeNode | null | undefined): boolean =>
    !type || namedType(type)?.name === owner.id?.name;
  const declared = annotationOf(receiver);
  if (declared) return namesOwner(declared);
  // An inferred type comes from the place that makes the object.
  return referencesTo(owner)
    .flatMap((node) => invocationOf(node) ?? [])
    .every((made) => namesOwner(declaredTypeAt(made)));
}

/** The type that the variable, field, cast or function around an expression declares for it. */
function declaredTypeAt(value: Node): TSESTree.TypeNode | null | undefined {
  const { parent } = value;
  switch (parent?.type) {
    case 'VariableDeclarator':
      return parent.id.typeAnnotation?.typeAnnotation;
    case 'AssignmentExpression':
      return annotationOf(parent.left);
    case 'PropertyDefinition':
      return parent.typeAnnotation?.typeAnnotation;
    case 'TSAsExpression':
      return parent.typeAnnotation;
    case 'ArrowFunctionExpression':
    case 'ReturnStatement':
      return functionOf(value)?.returnType?.typeAnnotation;
    default:
      return null;
  }
}
