/** Finds the declarations that can go once nothing reads a name. */
import { contains, isFunction } from 'lockproof-engine/syntax';
import { calleeName, classOf, isCallOf, isClass, unwrap } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { takenMethod } from '../../../semantic/redis/commands.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { scriptOf } from '../../../semantic/redis/scripts.ts';
import { hasNodeOfType, nodesOfType } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { bindingOf, readsOf, writesOf } from '../../../semantic/syntax/variables.ts';
import type { Node, TSESTree } from '../../../support/types.ts';
import {
  isKeptToClass,
  isPrivate,
  membersNamed,
  usesOfMember,
  withBareConstructor,
} from '../../../project/description/private-members.ts';

interface Binding {
  /** The name in its declaration, or the member. */
  readonly declared: Node;
  readonly reads: readonly Node[];
  /** What to remove. Null if the declaration has to stay, because it has side effects or callers pass it. */
  readonly findParts: (isDead: (node: Node) => boolean) => readonly Node[] | null;
}

/** Null for a name that other code may read, or that is better left in place. */
export const findBinding = (read: Node): Binding | null =>
  read.type === 'MemberExpression' ? findMember(read) : findVariable(read);

function findVariable(read: Node): Binding | null {
  const variable = bindingOf(read);
  const node: Node | undefined = variable?.defs[0]?.node;
  const [declared, another] = variable?.identifiers ?? [];
  if (!variable || !node || !declared || another) return null;
  const reads = readsOf(variable);
  if (node.parent.type === 'ImportDeclaration') {
    const { parent } = node;
    return {
      declared,
      reads,
      findParts: (isDead) =>
        isLastOf(parent.specifiers, node, isDead) ? [parent] : node.type === 'ImportSpecifier' ? [node] : [],
    };
  }
  if (node.type !== 'VariableDeclarator' && 'id' in node && node.id === declared) {
    const isInert = node.type === 'FunctionDeclaration' || (!isClass(node) && isPure(node));
    return isInert && statementsIn(node.parent) && writesOf(variable).length === 0
      ? { declared, reads: reads.filter((one) => !contains(node, one)), findParts: () => [node] }
      : null;
  }
  const isLocal = node.type === 'VariableDeclarator' && node.parent.parent.type !== 'ExportNamedDeclaration';
  if (!isLocal && !isFunction(node)) return null;
  const findParts: Binding['findParts'] = (isDead) => {
    const writes = writesOf(variable).filter(({ identifier, init }) => !init && !isDead(identifier));
    const parts = [
      findOwnPart(declared, isDead),
      ...writes.map(({ identifier }) => removableWriteOf(identifier)),
    ];
    return parts.every((part) => part !== null) ? parts : null;
  };
  return { declared, reads, findParts };
}

const isLastOf = (items: readonly Node[], item: Node, isDead: (node: Node) => boolean): boolean =>
  items.every((other) => other === item || isDead(other));

/** What can go from a declaration or a pattern together with one of its names. */
function findOwnPart(name: Node, isDead: (node: Node) => boolean): Node | null {
  const item = name.parent?.type === 'AssignmentPattern' ? name.parent.parent : name.parent;
  const pattern = item?.type === 'Property' ? item.parent : null;
  if (item && pattern) {
    if (!isPure(item) || pattern.properties.some(({ type }) => type !== 'Property')) return null;
    if (!isLastOf(pattern.properties, item, isDead)) return item;
  }
  const declarator = (pattern ?? name).parent;
  if (declarator?.type !== 'VariableDeclarator' || !statementsIn(declarator.parent.parent)) return null;
  const { init, parent: declaration } = declarator;
  if (!init || isFunction(init) || isPure(init) || onlyPrepares(init))
    return isLastOf(declaration.declarations, declarator, isDead) ? declaration : declarator;
  if (declaration.declarations.length > 1) return null;
  if (isCallOf(unwrap(init), ['require'])) return declaration;
  return init.type === 'AwaitExpression' ? pattern : null;
}

/** True for a call that changes nothing that other code could see: it loads a script or a module of Node.js, or takes a client's method. */
function onlyPrepares(expression: Node): boolean {
  const call = unwrap(expression);
  if (call.type !== 'CallExpression') return false;
  if (/^script(?:Load)?$/.test(calleeName(call) ?? '')) return !!scriptOf(call);
  const isBuiltIn = ['crypto', 'os', 'util'].includes(qualifiedNameOf(call) ?? '');
  return isBuiltIn || nodesOfType(call, 'CallExpression').every((one) => takenMethod(one));
}

/** The statement that does nothing but assign to this variable or field. */
function removableWriteOf(target: Node): Node | null {
  const { parent } = target;
  return parent?.type === 'AssignmentExpression' &&
    parent.left === target &&
    isPure(parent.right) &&
    parent.parent.type === 'ExpressionStatement' &&
    statementsIn(parent.parent.parent)
    ? withBareConstructor(parent.parent)
    : null;
}

function findMember(access: TSESTree.MemberExpression): Binding | null {
  const [owner, members] = [classOf(access), membersNamed(access)];
  const isField =
    access.object.type === 'ThisExpression' && members.every((member) => !holdsFunction(member));
  if (!owner || !(members.some(isPrivate) || isField)) return null;
  const uses = usesOfMember(access).filter((use) => !members.some((member) => contains(member, use)));
  const writes = uses.filter((use) => use.parent?.type === 'AssignmentExpression' && use.parent.left === use);
  const findParts: Binding['findParts'] = (isDead) => {
    if (!members.some(isPrivate) && !isKeptToClass(access, owner)) return [];
    const parts = writes.filter((write) => !isDead(write)).map(removableWriteOf);
    if (members.every(isRemovableMember) && parts.every((part) => part !== null))
      return [...members, ...parts];
    return members.some(isPrivate) ? null : [];
  };
  return { declared: members[0] ?? owner, reads: uses.filter((use) => !writes.includes(use)), findParts };
}

const holdsFunction = (member: Node): boolean =>
  member.type === 'MethodDefinition' ||
  (member.type === 'PropertyDefinition' && !!member.value && isFunction(member.value));

/** A decorator may hand the member to a framework. */
const isRemovableMember = (member: Node): boolean =>
  (holdsFunction(member) ||
    (member.type === 'PropertyDefinition' && (!member.value || isPure(member.value)))) &&
  !hasNodeOfType(member, 'Decorator');
