/** Queries on the syntax tree that the engine does not need. The others are in `lockproof-engine/syntax`. */
import {
  ancestorsOf,
  isFunction,
  isTransparent,
  propertyName,
  unwrapExpression,
} from 'lockproof-engine/syntax';
import type { CallExpression, ClassNode, FunctionNode, Node, TSESTree } from '../../support/types.ts';

/** The node's parent; `undefined` only for the program. */
export const parentOf = (node: Node): Node | undefined => node.parent;

/** Strips casts, `!`, optional chains and `await`. */
export function unwrap(node: Node): Node {
  const inner = unwrapExpression(node);
  return inner.type === 'AwaitExpression' ? unwrap(inner.argument) : inner;
}

/** The outermost cast or chain around a node: the node whose parent really uses the value. */
export const wrapped = (node: Node): Node =>
  node.parent && isTransparent(node.parent) ? wrapped(node.parent) : node;

/** True for a function, or an identifier that is named like a Node-style callback. */
export const isCallback = (node: Node): boolean =>
  isFunction(node) || (node.type === 'Identifier' && /^(?:cb|callback|done|next)$/.test(node.name));

export const isClass = (node: Node): node is ClassNode =>
  node.type === 'ClassDeclaration' || node.type === 'ClassExpression';

/** The nearest ancestor that `test` accepts. */
function ancestor<T extends Node>(node: Node, test: (node: Node) => node is T): T | null {
  for (let up = parentOf(node); up; up = parentOf(up)) if (test(up)) return up;
  return null;
}

export const functionOf = (node: Node): FunctionNode | null => ancestor(node, isFunction);
export const classOf = (node: Node): ClassNode | null => ancestor(node, isClass);

/** Innermost first. */
export const functionsAround = (node: Node): FunctionNode[] => ancestorsOf(node).filter(isFunction);

/** The property of an object literal by name. */
export function objectProperty(object: TSESTree.ObjectExpression, name: string): TSESTree.Property | null {
  for (const property of object.properties) {
    if (property.type === 'Property' && propertyName(property) === name) return property;
  }
  return null;
}

/** The value of that property. Undefined also for a node that is no object literal. */
export const propertyValue = (node: Node | null | undefined, name: string): Node | undefined =>
  node?.type === 'ObjectExpression' ? objectProperty(node, name)?.value : undefined;

/** The values of an object literal, without those that it spreads. Empty for any other node. */
export const propertyValuesOf = (node: Node | null | undefined): Node[] =>
  node?.type === 'ObjectExpression'
    ? node.properties.flatMap((one) => ('value' in one ? one.value : []))
    : [];

/** The members of a class, an interface, a type literal or an object literal. Empty for any other node. */
export function membersOf(node: Node): readonly Node[] {
  if (isClass(node) || node.type === 'TSInterfaceDeclaration') return node.body.body;
  if (node.type === 'ClassBody' || node.type === 'TSInterfaceBody') return node.body;
  if (node.type === 'TSTypeLiteral') return node.members;
  return node.type === 'ObjectExpression' ? node.properties : [];
}

/** The text of a string literal, or that of a template as it is written, with a mark for each hole. */
export const textWithHoles = (node: Node | undefined, mark: string): string | null =>
  node?.type === 'TemplateLiteral' ? node.quasis.map(({ value }) => value.raw).join(mark) : stringValue(node);

/** The text of a string literal or of a template without holes. */
export function stringValue(node: Node | null | undefined): string | null {
  if (!node) return null;
  const inner = unwrap(node);
  if (inner.type === 'Literal' && typeof inner.value === 'string') return inner.value;
  if (inner.type === 'TemplateLiteral' && inner.expressions.length === 0)
    return inner.quasis[0]?.value.cooked ?? null;
  return null;
}

/** `name` of a call's method, or of the called function; null for computed callees. */
export function calleeName(call: CallExpression): string | null {
  const callee = unwrap(call.callee);
  if (callee.type === 'Identifier') return callee.name;
  return callee.type === 'MemberExpression' ? propertyName(callee) : null;
}

/** What a method is called on; null for a plain function. */
export function calledOn(call: CallExpression): Node | null {
  const callee = unwrap(call.callee);
  return callee.type === 'MemberExpression' ? unwrap(callee.object) : null;
}

/** The leftmost operand of a chain of members and calls, such as `this` in `this.pool.get().client`. */
export function rootOf(expression: Node): Node {
  const node = unwrap(expression);
  if (node.type === 'MemberExpression') return rootOf(node.object);
  return node.type === 'CallExpression' ? rootOf(node.callee) : node;
}

/** True if a `?.` may skip the call. */
export function isOptionalChain(node: Node): boolean {
  if (node.type === 'MemberExpression') return node.optional || isOptionalChain(node.object);
  if (node.type === 'CallExpression') return node.optional || isOptionalChain(node.callee);
  return isTransparent(node) && isOptionalChain(unwrapExpression(node));
}

/** True for the operand of an assignment, `++`, `--` or `delete`. */
export function isWriteTarget(node: Node): boolean {
  const { parent } = wrapped(node);
  if (parent?.type === 'AssignmentExpression') return parent.left === wrapped(node);
  return (
    parent?.type === 'UpdateExpression' ||
    (parent?.type === 'UnaryExpression' && parent.operator === 'delete')
  );
}

/** True for a call of a function or method with one of the names. */
export const isCallOf = (node: Node | null | undefined, names: readonly string[]): boolean =>
  node?.type === 'CallExpression' && names.includes(calleeName(node) ?? '');

export const isOfThis = (node: Node): boolean =>
  node.type === 'MemberExpression' && node.object.type === 'ThisExpression';
