/**
 * Gives a renewing lease to an acquire helper that returns a handle: an object, an array or a function. The handle keeps its shape
 * and gets the lease's token. It gains the lease itself only if a request has to name that.
 *
 *     return ok ? { key, token } : null;        return lease ? { key, token: lease.token, lease } : null;
 */
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { functionOf, objectProperty } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { isEmptyValue } from '../../../semantic/definitions.js';
import { asParameter, resultsOf } from '../../../semantic/functions.js';
import { holderOf, widenTest, type Test } from '../../../semantic/reply-uses.js';
import { fileOf, isTypeScript, nodesIn, textOf } from '../../../semantic/sources.js';
import { bindingOf, isReassigned, readsOf } from '../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node, Variable } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';

import type { TokenPlan } from '../lock/token.js';
import type { JavaScriptUse } from '../lock/uses.js';
import { removeWithComments } from '../text/comments.js';
import { isPure } from '../text/purity.js';
import { append, insertAfter, insertIntoList, replace, statementOf } from '../text/edits.js';
import { assertReached, listUndefinedTests, mayReturnNothing } from './acquire-helper.js';
import { reviseSignature } from './helper-signature.js';
import { acquireOf, isAcquiredAt, type Acquire } from './outcome.js';
import { readRelease } from './release.js';
import { bindLease, type WriteCall } from './replies.js';
import type { LeaseSource } from './source.js';

const PROPERTY = 'lease';

const branchesOf = (result: Node): Node[] =>
  result.type === 'ConditionalExpression'
    ? [result.consequent, result.alternate].flatMap(branchesOf)
    : [result];

const isHandle = (node: Node): boolean =>
  isFunction(node) || /^(?:Array|New|Object)Expression$/.test(node.type);

export const returnsHandle = (fn: FunctionNode): boolean => resultsOf(fn).flatMap(branchesOf).some(isHandle);

export function keepHandle(
  plan: TokenPlan,
  { call, value }: JavaScriptUse,
  fn: FunctionNode,
  write: WriteCall,
  releases: readonly JavaScriptUse[],
): LeaseSource {
  const set = acquireOf(call);
  const shape = readShape(fn, set);
  const variable = value && bindingOf(value);
  const ownToken =
    variable?.scope.variableScope.block === fn && value && !asParameter(value) ? variable : null;
  const rewritten = [call, ...releases.flatMap((use) => readRelease(use).replaced)];
  const tokenReads = ownToken ? readsOf(ownToken).filter((read) => !contains(call, read)) : [];
  const lease = bindLease(plan.names, set, write, { rewritten: [], places: [shape.success, ...tokenReads] });
  const nameToken = (token: Node): string => {
    if (!tokenReads.includes(token)) return textOf(token);
    const isHeld = isAcquiredAt(token, set) && (lease.isConstant || functionOf(token) === fn);
    if (!isHeld && !rewritten.some((part) => contains(part, token))) decline('ownerRead', token);
    return `${lease.name}${isHeld ? '.' : '?.'}token`;
  };
  const isRewritten = (read: Node): boolean =>
    releases.some(
      (use) =>
        use.command.op !== 'releaseLease' && readRelease(use).replaced.some((part) => contains(part, read)),
    );
  const tokenEdits = tokenReads
    .filter((read) => !isRewritten(read))
    .map((read) => replace(read, nameToken(read)));
  const declarations = ownToken ? [findTokenDeclaration(ownToken)] : [];
  const removals = declarations.map((declaration) => removeWithComments(declaration));
  const signature = reviseSignature(
    plan,
    fn,
    [...removals, ...lease.edits, ...tokenEdits],
    [call, ...declarations],
    null,
    true,
  );
  const isOptional = isTypeScript(fn) && (!!fn.returnType || shape.hasOtherHandle);
  const wanted: { readonly name: string; readonly at: Node; readonly edits: readonly DraftEdit[] }[] = [];
  return {
    ...(ownToken && { nameToken }),
    listDropped: signature.listDropped,
    bind(caller, _, places) {
      const acquire = { call: caller, tests: listTests(caller, shape), throwsWhenBusy: shape.throwsWhenBusy };
      const { name, edits, isConstant } = nameLease(
        plan,
        caller,
        !shape.mayBeEmpty || places.every((place) => isAcquiredAt(place, acquire)),
      );
      wanted.push({ name, edits, at: functionOf(caller) ?? caller });
      plan.edits.push(replace(caller, signature.writeCall(caller)));
      plan.replaced.push(caller);
      const isHeldAt = (place: Node): boolean => !isOptional && shape.isHeld && isAcquiredAt(place, acquire);
      return { acquire, name, isHeldAt, reachesCallbacks: isConstant };
    },
    deliver(edits) {
      const needed = wanted.filter(({ name, at }) =>
        edits.some(
          ({ path, range, text }) =>
            path === fileOf(at).path &&
            at.range[0] <= range[0] &&
            range[1] <= at.range[1] &&
            (text.includes(`${name}.`) || text.includes(`${name}?.`) || text.includes(`(${name}`)),
        ),
      );
      if (needed.length === 0) return [];
      return [...needed.flatMap((one) => one.edits), ...addLease(plan, fn, shape, lease.name)];
    },
  };
}

function findTokenDeclaration(token: Variable): Node {
  const [name] = token.identifiers as Node[];
  const declarator = name?.parent;
  const isPlain = declarator?.type === 'VariableDeclarator' && declarator.parent.declarations.length === 1;
  return isPlain && isPure(declarator) && !isReassigned(token)
    ? declarator.parent
    : decline('valueLeftOver', name ?? token.scope.block);
}

interface Shape {
  /** The result that a holder gets. */
  readonly success: Node;
  /** False if a refused request gets it too. */
  readonly isHeld: boolean;
  readonly throwsWhenBusy: boolean;
  readonly mayBeEmpty: boolean;
  /** True if a refused request gets an object too, which has no lease. */
  readonly hasOtherHandle: boolean;
  /** True if every other result is empty. */
  readonly isTruthy: boolean;
  /** The properties or indexes that are truthy exactly for a holder. */
  readonly flags: readonly string[];
}

function readShape(fn: FunctionNode, set: Acquire): Shape {
  const results = resultsOf(fn).flatMap(branchesOf);
  const isTest = (node: Node): boolean => set.tests.some((test) => test.node === node && test.isPositive);
  const [success = decline('leaseOutOfReach', set.call), another] = results.filter(
    (result) => isAcquiredAt(result, set) || [...membersOf(result).values()].some(isTest),
  );
  if (another ?? !isHandle(success)) decline('leaseOutOfReach', another ?? success);
  const statement = statementOf(success.parent ?? success) ?? success;
  if (!contains(statement, set.call)) assertReached(set, statement);
  const others = results.filter((result) => result !== success);
  const isHeld = isAcquiredAt(success, set);
  const isSet = (node: Node): boolean =>
    isTest(node) || (isHeld && (textOf(node) === 'true' || isStored(node, set)));
  const lacks = (result: Node, name: string): boolean => {
    const member = membersOf(result).get(name);
    return member
      ? isEmptyValue(member)
      : result.type === 'ObjectExpression' && !nodesIn(result).some(isSpread);
  };
  return {
    success,
    isHeld,
    throwsWhenBusy: isHeld && others.length === 0 && !mayReturnNothing(fn),
    mayBeEmpty: mayReturnNothing(fn) || !others.every(isHandle),
    hasOtherHandle: others.some(isHandle),
    isTruthy: isHeld && others.every(isEmptyValue),
    flags: [...membersOf(success)].flatMap(([name, member]) =>
      isSet(member) && others.every((result) => lacks(result, name)) ? name : [],
    ),
  };
}

const isSpread = ({ type }: Node): boolean => type === 'SpreadElement';

const isStored = (node: Node, { call }: Acquire): boolean =>
  !!bindingOf(node) && bindingOf(node) === bindingOf(fileOf(call).facts().commandOf.get(call)?.value ?? call);

/** The values of a literal or the targets of a pattern, by name or index. */
function membersOf(node: Node): Map<string, Node> {
  const members = new Map<string, Node>();
  if (node.type === 'ArrayExpression' || node.type === 'ArrayPattern')
    for (const [index, element] of node.elements.entries()) if (element) members.set(String(index), element);
  if (node.type === 'ObjectExpression' || node.type === 'ObjectPattern')
    for (const property of node.properties)
      if (property.type === 'Property') members.set(propertyName(property) ?? '', property.value);
  return members;
}

function listTests(call: CallExpression, { isTruthy, flags }: Shape): Test[] {
  const reply = replyNode(call);
  const variable = holderOf(reply);
  const bound =
    reply.parent?.type === 'VariableDeclarator' ? membersOf(reply.parent.id) : new Map<string, Node>();
  const reads = [
    ...flags
      .flatMap((flag) => bindingOf(bound.get(flag) ?? call) ?? [])
      .flatMap((one) => (isReassigned(one) ? [] : readsOf(one))),
    ...(variable ? readsOf(variable) : []).flatMap(({ parent }) =>
      parent?.type === 'MemberExpression' && flags.includes(propertyName(parent) ?? '') ? parent : [],
    ),
  ];
  return [
    ...(isTruthy ? [...acquireOf(call).tests, ...listUndefinedTests(call)] : []),
    ...reads.map((read) => widenTest(read)),
  ];
}

/** How a request reads the lease from the handle, and the edits that it needs for that. */
function nameLease(
  { names }: TokenPlan,
  call: CallExpression,
  isPresent: boolean,
): { name: string; isConstant: boolean; edits: DraftEdit[] } {
  const reply = replyNode(call);
  if (reply.type !== 'AwaitExpression') decline('notAwaited', call);
  const variable = holderOf(reply);
  if (variable) {
    const isConstant = !isReassigned(variable);
    return {
      name: `${variable.name}${isConstant && isPresent ? '.' : '?.'}${PROPERTY}`,
      isConstant,
      edits: [],
    };
  }
  const pattern =
    reply.parent.type === 'VariableDeclarator' ? reply.parent.id : decline('leaseOutOfReach', call);
  const name = names.declare(functionOf(call) ?? call, PROPERTY, 'lockLease');
  const items = pattern.type === 'ObjectPattern' ? pattern.properties : [];
  const edits =
    items.length > 0
      ? [insertIntoList(items, items.length, name === PROPERTY ? name : `${PROPERTY}: ${name}`)]
      : [];
  return { name, isConstant: true, edits };
}

/** Adds the lease to the handle, and to the helper's declared type. */
function addLease(
  { names }: TokenPlan,
  fn: FunctionNode,
  { success: handle, isHeld }: Shape,
  lease: string,
): DraftEdit[] {
  const last =
    handle.type === 'ObjectExpression' && !objectProperty(handle, PROPERTY) && handle.properties.at(-1);
  if (!last) decline('leaseOutOfReach', handle);
  const edit = insertIntoList(
    handle.properties,
    handle.properties.length,
    lease === PROPERTY ? lease : `${PROPERTY}: ${lease}`,
  );
  if (!fn.returnType) return [edit];
  const keys = [...membersOf(handle).keys()];
  const [members, another] = listObjectTypes(fn.returnType.typeAnnotation).filter((list) =>
    keys.every((key) => list.some((member) => propertyName(member) === key)),
  );
  const member = members?.at(-1);
  if (!member || another) decline('leaseOutOfReach', fn.returnType);
  const field = `${PROPERTY}?: ${names.import(member, 'LockLease')}${isHeld ? '' : ' | null'}`;
  const isInline = member.loc.start.line === member.parent?.loc.start.line;
  return [edit, isInline ? append(member, `; ${field}`) : insertAfter(member, `${field};`)];
}

/** The members of each object type that a result may have, as far as this file declares it. */
function listObjectTypes(type: Node, depth = 4): (readonly Node[])[] {
  const inner = (nodes: readonly (Node | undefined)[]): (readonly Node[])[] =>
    nodes.flatMap((node) => (node && depth > 0 ? listObjectTypes(node, depth - 1) : []));
  switch (type.type) {
    case 'TSTypeLiteral':
      return [type.members];
    case 'TSInterfaceDeclaration':
      return [type.body.body];
    case 'TSTypeAliasDeclaration':
      // Other code uses a generic type such as `Result<T>` too.
      return type.typeParameters ? [] : inner([type.typeAnnotation]);
    case 'TSUnionType':
      return type.types.flatMap((part) => listObjectTypes(part, depth));
    case 'TSTypeReference':
      return inner([
        textOf(type.typeName) === 'Promise'
          ? type.typeArguments?.params[0]
          : bindingOf(type.typeName)?.defs[0]?.node,
      ]);
    default:
      return [];
  }
}
