/**
 * Code often keeps a token in a field or a map between the acquire and the release, where the next acquire overwrites it. Once the
 * release is given its token, it reads that instead, and a slot without other readers is removed.
 */
import { ancestorsOf, contains, propertyName } from 'lockproof-engine/syntax';
import { calleeName, classOf, functionOf, isWriteTarget, unwrap, wrapped } from '../../../../semantic/ast.js';
import { activationOf, chainedCall } from '../../../../semantic/functions.js';
import { holderOf, isCondition } from '../../../../semantic/reply-uses.js';
import { nodesIn } from '../../../../semantic/sources.js';
import { statementsIn } from '../../../../semantic/statements.js';
import { bindingOf, isReassigned, readsOf } from '../../../../semantic/variables.js';
import type { Node } from '../../../../support/types.js';
import { isEmptyMap, isPure } from '../../../../semantic/purity.js';
import { removeStatement, replace } from '../../text/edits.js';
import type { TokenPlan } from '../plan.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import {
  isPrivate,
  isKeptToClass,
  usesOfMember,
  withBareConstructor,
} from '../../clean-up/private-members.js';

interface Slot {
  /** Empty for a field that only assignments make; null if other files may use the slot. */
  readonly declarations: readonly Node[] | null;
  readonly accesses: readonly Node[];
}

function findSoleSlot(uses: readonly JavaScriptUse[]): Slot | null {
  const [acquire, another] = uses.filter(({ role }) => role === 'acquire');
  return acquire && !another ? findSlot(acquire) : null;
}

export const hasSlot = (uses: readonly JavaScriptUse[]): boolean => !!findSoleSlot(uses);

export function replaceSlots(plan: TokenPlan): void {
  const uses = [...plan.refs.keys()];
  const slot = findSoleSlot(uses);
  if (!slot) return;
  const remaining = new Set(slot.accesses);
  for (const [use, { text }] of plan.refs) {
    if (use.role === 'acquire') continue;
    const region = findRegion(use, uses);
    for (const access of remaining) {
      const read = contains(region, access) && asRead(access);
      if (!read) continue;
      remaining.delete(access);
      replaceRead(plan, read, text, uses);
    }
  }
  const writes = [...remaining].flatMap((access) => asWrite(access) ?? []);
  if (!slot.declarations || writes.length < remaining.size || mayBeSharedTable(slot)) return;
  plan.edits.push(...[...slot.declarations, ...writes].map((node) => removeStatement(node)));
}

/**
 * The code around a command that waits for nothing but the commands of its kind. A read elsewhere, as in the work or in the branch
 * of a refused request, asks about the process and not about this token.
 */
function findRegion({ call }: JavaScriptUse, uses: readonly JavaScriptUse[]): Node {
  const own = uses.flatMap((use) =>
    use.role === 'acquire' ? [] : [use.call, use.guard?.read.call ?? use.call],
  );
  const doesMore = (node: Node): boolean =>
    uses.some((use) => use.role === 'acquire' && use.call === node) ||
    (node.type === 'AwaitExpression' && !own.some((command) => contains(node, command)));
  const fn = functionOf(call) ?? call;
  return ancestorsOf(call).findLast((node) => contains(fn, node) && !nodesIn(node).some(doesMore)) ?? call;
}

/** True for a map or object that was not made for the slot, so that other code may read its entries. */
function mayBeSharedTable({ declarations, accesses }: Slot): boolean {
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

const isEmptyTable = (node: Node): boolean =>
  node.type === 'ObjectExpression' ? node.properties.length === 0 : isEmptyMap(node);

/** The field or outer variable to which the acquire's function assigns the stored value, itself or as an entry. */
function findSlot({ value, call }: JavaScriptUse): Slot | null {
  const variable = value && bindingOf(unwrap(value));
  const targets = (variable ? readsOf(variable) : []).flatMap((read): Node | [] => {
    const { parent } = read;
    if (parent?.type === 'AssignmentExpression')
      return parent.left.type === 'MemberExpression' && parent.left.computed
        ? parent.left.object
        : parent.left;
    const isEntry = parent?.type === 'CallExpression' && parent !== call && parent.arguments.length === 2;
    return isEntry && parent.callee.type === 'MemberExpression' && calleeName(parent) === 'set'
      ? parent.callee.object
      : [];
  });
  const [target, other] = targets;
  if (!target || other) return null;
  return target.type === 'Identifier' ? describeVariable(target, call) : describeField(target);
}

function describeVariable(name: Node, acquire: Node): Slot | null {
  const variable = bindingOf(name);
  const declarator: Node | undefined = variable?.defs[0]?.node;
  if (!variable || declarator?.type !== 'VariableDeclarator' || contains(activationOf(acquire), declarator))
    return null;
  const { id, init, parent } = declarator;
  const isAlone = id.type === 'Identifier' && parent.declarations.length === 1 && (!init || isPure(init));
  return {
    declarations: isAlone && statementsIn(parent.parent) ? [parent] : null,
    accesses: variable.references.filter(({ init }) => !init).map(({ identifier }) => identifier),
  };
}

function describeField(target: Node): Slot | null {
  const owner =
    target.type === 'MemberExpression' && target.object.type === 'ThisExpression' ? classOf(target) : null;
  if (!owner) return null;
  const name = propertyName(target);
  const field = owner.body.body.find((member) => propertyName(member) === name);
  const isPlain = !field || (field.type === 'PropertyDefinition' && (!field.value || isPure(field.value)));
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
function asRead(access: Node): Node | null {
  const entry = entryOf(access);
  const { parent } = wrapped(entry);
  if (entry.type === 'CallExpression')
    return calleeName(entry) === 'get' || (calleeName(entry) === 'has' && isCondition(entry)) ? entry : null;
  return isWriteTarget(entry) || parent?.type === 'MemberExpression' ? null : entry;
}

/** The statement that does nothing but store or clear the token. */
function asWrite(access: Node): Node | null {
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

/** The operands of the lock's commands are left to the rewrite of those. */
function replaceRead(plan: TokenPlan, read: Node, token: string, uses: readonly JavaScriptUse[]): void {
  const isRewritten = (node: Node): boolean =>
    uses.some(({ value, guard }) => [value, guard?.test.node].some((part) => part && contains(part, node)));
  const whole = wrapped(read);
  const alias = whole.parent?.type === 'VariableDeclarator' ? holderOf(whole) : null;
  const declaration = whole.parent?.parent;
  const isInlined =
    alias &&
    !isReassigned(alias) &&
    declaration?.type === 'VariableDeclaration' &&
    declaration.declarations.length === 1;
  if (isInlined) plan.edits.push(removeStatement(declaration));
  for (const node of isInlined ? readsOf(alias) : [whole])
    if (!isRewritten(node)) plan.edits.push(replace(node, token));
}
