/** Finds where a copy of a wrapper can be declared, so that a caller reaches it as it reaches the original. */
import { ancestorsOf, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { calledOn, calleeName, functionOf, stringValue, unwrap } from '../../../semantic/syntax/ast.ts';
import { declaredTypeOf, ownerOf, supertypesOf, type Signature } from '../../../semantic/types/contracts.ts';
import { select, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { invocationOf } from '../../../semantic/syntax/functions.ts';
import { DISPATCH } from '../../../semantic/reach.ts';
import { fileOf, nodesIn, projectOf, sourceOf, textOf } from '../../../semantic/sources.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../../support/types.ts';
import { isPrivate } from '../../../project/description/private-members.ts';
import { requireSource } from '../import/syntax.ts';

export interface WrapperDeclaration {
  /** The statement or member to copy. */
  readonly whole: Node;
  readonly name: TSESTree.Identifier;
  /** The items of `export { del }` and `module.exports = { del }`. */
  readonly listings: readonly Node[];
  /** The module from which the caller imports the function by name. */
  readonly source: string | null;
  /** The item of `const { del } = await import(…)`, if the caller's function imports the original itself. */
  readonly lateImport?: Node;
}

/** True if the original goes once its last call has moved to the copy, so that no comment should name it. */
export const mayBeRemoved = ({ whole, listings }: WrapperDeclaration): boolean =>
  isPrivate(whole) || (/^(?:Function|Variable)Declaration$/.test(whole.type) && listings.length === 0);

/** What has the name of the copy already, as after an earlier fix: a function, or else any declaration. */
export function findCopy(
  { whole, name: original }: WrapperDeclaration,
  suffix = OWNER_SUFFIX,
): Node | undefined {
  const [nodes, name] = [nodesIn(whole.parent ?? whole), original.name + suffix];
  return (
    nodes.find((node) => isFunction(node) && functionName(node) === name) ??
    nodes.find((node) => node.type === 'Identifier' && node.name === name && !invocationOf(node.parent))
  );
}

function declarationOfMember(member: Node): WrapperDeclaration | null {
  const isOptional = 'optional' in member && member.optional;
  const isComputed = (member as { computed?: boolean }).computed;
  return 'key' in member && member.key.type === 'Identifier' && !isOptional && !isComputed
    ? { whole: member, name: member.key, listings: [], source: null }
    : null;
}

export const declarationOfSignature = (signature: Signature): WrapperDeclaration | null =>
  declarationOfMember([signature, ...ancestorsOf(signature)].find((node) => 'key' in node) ?? signature);

/** Null if the caller's import would not have the copy. Whether its type has it is left to `family.ts`. */
export function findWrapperDeclaration(fn: FunctionNode, call: CallExpression): WrapperDeclaration | null {
  const { parent } = fn;
  const receiver = calledOn(call);
  if (ownerOf(fn)) {
    // A field's own type, or a foreign one that a literal has to satisfy, would reject the copy.
    const hasOwnType =
      parent.type === 'PropertyDefinition'
        ? !!parent.typeAnnotation
        : parent.parent?.parent?.type === 'TSSatisfiesExpression' && supertypesOf(parent.parent).length === 0;
    return receiver && !hasOwnType && calleeName(call) === propertyName(parent)
      ? declarationOfMember(parent)
      : null;
  }
  const name = findDeclaredName(fn);
  const whole = [fn, ...ancestorsOf(fn)].find((node) => node.parent?.type === 'Program');
  const { source, lateImport } = findImport(call.callee);
  if (!name || !whole || functionOf(fn) || propertyName(lateImport ?? call.callee) !== name.name) return null;
  const declared = whole.type === 'ExportNamedDeclaration' ? (whole.declaration ?? whole) : whole;
  const [variable] = sourceOf(fn).getDeclaredVariables(declared);
  if (variable && variable.defs.length > 1) return null;
  const listings = (variable ? readsOf(variable) : []).flatMap(({ parent: item }) =>
    (item?.type === 'ExportSpecifier' || item?.type === 'Property') && textOf(item) === name.name ? item : [],
  );
  const isExported = whole.type === 'ExportNamedDeclaration' || !variable || listings.length > 0;
  const declaration = { whole, name, listings, source: null };
  if (receiver) {
    // The receiver's other objects have functions of their own.
    const holders = valuesOf(receiver, DISPATCH).filter((holder) =>
      select([holder], name.name, DISPATCH).some(({ node }) => node === fn),
    );
    const isListed = holders.every(({ kind, node }) =>
      kind === 'module'
        ? fileOf(node) === fileOf(fn)
        : !!node && listings.some((item) => item.parent === node) && !declaredTypeOf(node),
    );
    return isExported && holders.length > 0 && isListed ? declaration : null;
  }
  if (variable && bindingOf(call.callee) === variable) return declaration;
  const isDirect = source !== null && projectOf(call).resolve(fileOf(call).path, source) === fileOf(fn).path;
  return isExported && isDirect ? { ...declaration, source, ...(lateImport && { lateImport }) } : null;
}

function findDeclaredName({ id, parent, type }: FunctionNode): TSESTree.Identifier | null {
  if (type === 'FunctionDeclaration') return parent.type === 'ExportDefaultDeclaration' ? null : id;
  if (parent.type === 'VariableDeclarator' && parent.parent.declarations.length === 1)
    return parent.id.type === 'Identifier' && !parent.id.typeAnnotation ? parent.id : null;
  const target =
    parent.type === 'AssignmentExpression' && parent.parent.parent?.type === 'Program' ? parent.left : null;
  const isExport = target?.type === 'MemberExpression' && propertyName(target.object) === 'exports';
  return isExport && target.property.type === 'Identifier' ? target.property : null;
}

function findImport(name: Node): Pick<WrapperDeclaration, 'lateImport' | 'source'> {
  const variable = bindingOf(name);
  const declared: Node | undefined = variable?.defs[0]?.node;
  if (declared?.type === 'ImportSpecifier')
    return { source: stringValue('source' in declared.parent ? declared.parent.source : null) };
  const item = variable?.identifiers[0]?.parent;
  if (declared?.type !== 'VariableDeclarator' || !declared.init || item?.parent !== declared.id)
    return { source: null };
  const loaded = unwrap(declared.init);
  const isDynamic = loaded.type === 'ImportExpression';
  const source = stringValue(isDynamic ? loaded.source : requireSource(declared.init));
  return isDynamic || functionOf(declared) ? { source, lateImport: item } : { source };
}
