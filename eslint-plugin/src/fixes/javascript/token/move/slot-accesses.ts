/** A slot is a field, a map or an outer variable that keeps a token between an acquire and its release. This finds the code that uses one. */
import { contains, propertyName } from 'lockproof-engine/syntax';
import { qualifiedNameOf } from '../../../../semantic/effects/built-ins.ts';
import { isPure } from '../../../../semantic/effects/purity.ts';
import { isCondition } from '../../../../semantic/flow/reply-uses.ts';
import {
  calledOn,
  calleeName,
  classOf,
  isOfThis,
  isWriteTarget,
  unwrap,
  wrapped,
} from '../../../../semantic/syntax/ast.ts';
import { activationOf, chainedCall, isInvocation } from '../../../../semantic/syntax/functions.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import { bindingOf, declaratorOf } from '../../../../semantic/syntax/variables.ts';
import type { Node } from '../../../../support/types.ts';
import {
  isKeptToClass,
  isPrivate,
  usesOfMember,
  withBareConstructor,
} from '../../../../project/description/private-members.ts';
import { nodesOfType, sourceOf } from '../../../../semantic/sources.ts';
import { isEmptyValue } from '../../../../semantic/resolution/definitions.ts';

export interface Slot {
  /** Empty for a field that only assignments make; null if other files may use the slot. */
  readonly declarations: readonly Node[] | null;
  readonly accesses: readonly Node[];
}

/** The `slot` of `slot = value`, `slot[key] = value` and `slot.set(key, value)`. A condition or a record may stand around the value. */
export function findStore(value: Node): Node | null {
  const { parent } = value;
  if (parent?.type === 'ConditionalExpression') return findStore(parent);
  if (parent?.type === 'Property') return findStore(parent.parent);
  if (parent?.type === 'AssignmentExpression')
    return parent.left.type === 'MemberExpression' && parent.left.computed ? parent.left.object : parent.left;
  const isEntry =
    parent?.type === 'CallExpression' && parent.arguments.length === 2 && parent.arguments[1] === value;
  return isEntry && calleeName(parent) === 'set' ? calledOn(parent) : null;
}

export const describeSlot = (access: Node): Slot | null =>
  access.type === 'Identifier' ? describeVariable(access) : describeField(access);

function describeVariable(name: Node): Slot | null {
  const variable = bindingOf(name);
  const declarator = declaratorOf(variable);
  if (!variable || !declarator || contains(activationOf(name), declarator)) return null;
  const { id, init, parent } = declarator;
  const isAlone = id.type === 'Identifier' && parent.declarations.length === 1 && (!init || isInert(init));
  return {
    declarations: isAlone && statementsIn(parent.parent) ? [parent] : null,
    accesses: variable.references.filter(({ init }) => !init).map(({ identifier }) => identifier),
  };
}

function describeField(target: Node): Slot | null {
  if (target.type !== 'MemberExpression') return null;
  const [owner, holder] = [classOf(target), bindingOf(target.object)?.identifiers[0]];
  if (!isOfThis(target) && (!holder || contains(activationOf(target), holder))) return null;
  // Any code that gets a plain object may read its properties, so they stay.
  if (!owner || (!isOfThis(target) && holder !== owner.id))
    return {
      declarations: null,
      accesses: nodesOfType(sourceOf(target).ast, 'MemberExpression').filter(
        (node) =>
          propertyName(node) === propertyName(target) &&
          node.object.type === target.object.type &&
          bindingOf(node.object) === bindingOf(target.object),
      ),
    };
  const name = propertyName(target);
  const field = owner.body.body.find((member) => propertyName(member) === name);
  const isPlain = !field || (field.type === 'PropertyDefinition' && (!field.value || isInert(field.value)));
  const isOwn = (!!field && isPrivate(field)) || isKeptToClass(target, owner);
  const uses = usesOfMember(target);
  const accesses = uses.filter(({ type }) => type === 'MemberExpression');
  return {
    declarations: isPlain && isOwn && accesses.length === uses.length ? [field ?? []].flat() : null,
    accesses,
  };
}

/** The slot itself, `slot[key]` or `slot.method(key)`. */
function entryOf(access: Node): Node {
  const { parent } = access;
  const isIndexed = parent?.type === 'MemberExpression' && parent.object === access && parent.computed;
  return isIndexed ? parent : (chainedCall(access) ?? access);
}

/** The expression that yields the token, or tests for it. */
export function asRead(access: Node): Node | null {
  const entry = entryOf(access);
  const { parent } = wrapped(entry);
  if (entry.type === 'CallExpression')
    return calleeName(entry) === 'get' || (calleeName(entry) === 'has' && isCondition(entry)) ? entry : null;
  return isWriteTarget(entry) || parent?.type === 'MemberExpression' ? null : entry;
}

/** The statement that does nothing but store or clear the token. */
export function asWrite(access: Node): Node | null {
  const entry = entryOf(access);
  const action = entry.type === 'CallExpression' ? entry : entry.parent;
  const statement = action?.parent;
  if (statement?.type !== 'ExpressionStatement') return null;
  const operands =
    action?.type === 'CallExpression'
      ? entry === action && /^(?:set|delete|clear)$/.test(calleeName(action) ?? '') && action.arguments
      : action?.type === 'AssignmentExpression'
        ? action.left === entry && [action.right]
        : action?.type === 'UnaryExpression' && action.operator === 'delete' && [];
  if (!operands || !operands.every(isPure)) return null;
  // `if (ok) tokens.set(key, token);` goes as a whole.
  const branch = statementsIn(statement.parent)?.length === 1 ? statement.parent : statement;
  const { parent } = branch;
  if (
    parent?.type === 'IfStatement' &&
    !parent.alternate &&
    isPure(parent.test) &&
    statementsIn(parent.parent)
  )
    return parent;
  return statementsIn(statement.parent) ? withBareConstructor(statement) : null;
}

/** True for a map or object that was not made for the slot, so that other code may read its entries. */
export function mayBeSharedTable({ declarations, accesses }: Slot): boolean {
  const assigned = accesses.flatMap((access) =>
    access.parent?.type === 'AssignmentExpression' && access.parent.left === access
      ? access.parent.right
      : [],
  );
  const initial = (declarations ?? []).flatMap((declaration) => {
    if (declaration.type === 'PropertyDefinition') return declaration.value ?? [];
    return declaration.type === 'VariableDeclaration' ? (declaration.declarations[0].init ?? []) : [];
  });
  const values = [...initial, ...assigned].map(unwrap);
  return (
    accesses.some((access) => entryOf(access) !== access) &&
    (values.length === 0 || !values.every(isEmptyTable))
  );
}

const isInert = (value: Node): boolean => isPure(value) || isEmptyTable(unwrap(value));

function isEmptyTable(node: Node): boolean {
  if (node.type === 'ObjectExpression') return node.properties.length === 0;
  return (
    isInvocation(node) &&
    ['Map', 'Object.create'].includes(qualifiedNameOf(node.callee) ?? '') &&
    node.arguments.every(isEmptyValue)
  );
}
