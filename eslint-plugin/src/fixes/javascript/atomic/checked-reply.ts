/** Finds where the reply of a check's GET arrives: in a variable, in the parameter of a callback, or in a list of replies. */
import { dialectOf } from 'lockproof-engine/clients';
import { contains, isFunction, isLoop } from 'lockproof-engine/syntax';
import { listPathIn } from '../ordering/work.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import {
  calledOn,
  calleeName,
  functionOf,
  isCallOf,
  rootOf,
  unwrap,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { execOf, replyNode } from '../../../semantic/redis/commands.ts';
import { isEmptyValue } from '../../../semantic/resolution/definitions.ts';
import { asParameter, chainedCall } from '../../../semantic/syntax/functions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import {
  conditionsAround,
  conditionsOf,
  holderOf,
  isEquality,
  otherOperand,
  outcomeAt,
  readsOfReply,
  widenTest,
  withEmptyFallback,
} from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript, nodesIn, textOf } from '../../../semantic/sources.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { hasType, mayHaveType } from '../../../semantic/types/infer.ts';
import { resolve, soleValueOf } from '../../../semantic/resolution/values.ts';
import {
  asConstant,
  bindingOf,
  readsOf,
  variableNamed,
  writesOf,
} from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { decline, tag } from '../../draft/index.ts';
import { channelOfClient } from '../command/channel.ts';
import { stringRef, type TokenRef } from '../command/token-ref.ts';
import { insertBefore, replaceRange, withParentheses } from '../text/edits.ts';
import type { TokenPlan } from '../token/plan.ts';

/** The parameter that gets the reply: the second of a Node-style callback, or the first of a `then`. */
function findReplyParameter({ call, command, wrappers }: JavaScriptUse): Node | undefined {
  if (command.callback && wrappers.length === 0) return command.callback.params[1];
  const then = replyNode(call) === call ? chainedCall(call) : null;
  const [callback] = then && calleeName(then) === 'then' ? then.arguments : [];
  return callback && isFunction(callback) ? callback.params[0] : undefined;
}

export function listReads(read: JavaScriptUse): Node[] {
  const parameter = findReplyParameter(read);
  const variable = parameter && bindingOf(parameter);
  return variable ? readsOf(variable).map(wrapped) : readsOfReply(withEmptyFallback(read.call));
}

/** The reply of the GET at the command. One that is used in place gets a variable first. */
export function nameValueRead(plan: TokenPlan, call: CallExpression, read: JavaScriptUse): TokenRef {
  const get = withEmptyFallback(read.call);
  const reply = replyNode(get);
  const isNullable =
    outcomeAt(call, get) !== true && !isNarrowedByChain(call, get) && !equalsOwner(call, read);
  const parameter = findReplyParameter(read);
  const variable = parameter ? bindingOf(parameter) : holderOf(reply);
  if (variable) {
    const other = writesOf(variable).find(
      ({ writeExpr = null }) => writeExpr !== reply && !isEmptyValue(writeExpr),
    );
    if (other || variableNamed(call, variable.name) !== variable)
      decline('readNotKept', other?.identifier ?? read.call);
    return stringRef(variable.name, isNullable);
  }
  const statement = statementOf(reply);
  if (
    reply.type !== 'AwaitExpression' ||
    !statement?.parent ||
    !contains(statement.parent, call) ||
    !mayMoveAhead(reply, statement)
  )
    decline('readNotKept', read.call);
  const name = plan.names.declare(statement.parent, 'stored', 'storedLock');
  plan.edits.push(
    ...tag('narrow', [
      insertBefore(statement, `const ${name} = ${textOf(reply)};`),
      replaceRange(reply, withParentheses(reply), name),
    ]),
  );
  return stringRef(name, isNullable);
}

/** True behind `if (value === owner)`, if the owner is never missing. TypeScript has to know that too. */
const equalsOwner = (place: Node, read: JavaScriptUse): boolean =>
  listEqualOwners(place, read).some((owner) =>
    isTypeScript(owner) ? hasType(owner, 'string') : !mayHaveType(owner, 'empty'),
  );

/** The expressions that the branches around a place have found equal to the reply of a GET. */
export const listEqualOwners = (
  place: Node,
  read: JavaScriptUse,
  replies: readonly Node[] = listReads(read),
): Node[] =>
  replies.flatMap((reply) => {
    const test = reply.parent;
    if (!isEquality(test)) return [];
    const direct = widenTest(test, test.operator.startsWith('='));
    const flag = asConstant(holderOf(direct.node));
    const tests = flag ? readsOf(flag).map((one) => widenTest(one, direct.isPositive)) : [direct];
    return outcomeAt(place, read.call, tests) === true ? otherOperand(test, reply) : [];
  });

/** True behind `if (raw?.startsWith(owner))`, which fails for a missing key. */
function isNarrowedByChain(place: Node, get: CallExpression): boolean {
  const accesses = readsOfReply(get).flatMap(({ parent }) =>
    parent?.type === 'MemberExpression' && parent.optional ? parent : [],
  );
  return conditionsAround(place)
    .filter(([condition, isTrue]) => isTrue && condition.type === 'ChainExpression')
    .some(([chain]) =>
      accesses.some((access) => contains(chain, access) && access.range[0] === chain.range[0]),
    );
}

/** True if the statement always evaluates the expression, once, and has no effect before that. */
export const mayMoveAhead = (expression: Node, statement: Node): boolean =>
  listPathIn(statement, expression).every(
    (node) => conditionsOf(node).length === 0 && !(node.parent && isLoop(node.parent)),
  ) && nodesIn(statement).every((node) => node.range[1] > expression.range[0] || isPure(node));

/** True if the expression starts with a constant that has the same name at this place. */
export function isSameAt(place: Node, expression: Node): boolean {
  const variable = asConstant(bindingOf(rootOf(expression)));
  return !!variable && variableNamed(place, variable.name) === variable;
}

/** A call that replies with the GET's reply among others. */
interface ReplyList {
  readonly call: CallExpression;
  /** The indices that lead to the reply. Null stands for any. */
  readonly path: readonly (string | null)[];
}

/** For an MGET, a GET in a pipeline, and one in a `Promise.all`. */
export function findReplyList({ call, command, wrappers }: JavaScriptUse): ReplyList | null {
  if (wrappers.length > 0 || command.callback) return null;
  if (command.op === 'mget') return { call, path: [null] };
  if (command.queued) {
    const exec = execOf(command);
    const { batchItem } = dialectOf(channelOfClient(command).library);
    return exec && batchItem ? { call: exec, path: batchItem === 'pair' ? [null, '1'] : [null] } : null;
  }
  const { parent } = replyNode(call);
  const isMapped = parent?.type === 'ArrowFunctionExpression' && isCallOf(parent.parent, ['map']);
  const items = isMapped ? parent.parent : parent?.type === 'ArrayExpression' ? parent : null;
  const all = items?.parent;
  if (all?.type !== 'CallExpression' || qualifiedNameOf(all.callee) !== 'Promise.all') return null;
  const index = items?.type === 'ArrayExpression' ? items.elements.findIndex((one) => one === call) : null;
  return { call: all, path: [index === null ? null : String(index)] };
}

/** The reads of the one reply in the list on which the branches around a place depend, nearest first. Empty if there are several. */
export function listTestedItems(place: Node, list: ReplyList): Node[] {
  const sources = new Set(conditionsAround(place).map(([condition]) => condition));
  const items = new Map<Node, string>();
  for (const source of sources)
    for (const node of nodesIn(source).filter((one) => unwrap(one) === one)) {
      const path = findPath(node, list.call);
      const isItem =
        path?.length === list.path.length && list.path.every((index, at) => (index ?? path[at]) === path[at]);
      if (isItem) items.set(wrapped(node), path.join());
      const value = !path && node.type === 'Identifier' && soleValueOf(node);
      if (value && functionOf(value)) sources.add(value);
    }
  return new Set(items.values()).size === 1 ? [...items.keys()] : [];
}

/** The indices by which an expression takes a part of a call's reply, also through variables, destructuring and `forEach`. */
function findPath(expression: Node, list: CallExpression): string[] | null {
  const node = expression.type === 'MemberExpression' ? expression : resolve(expression);
  const within = (outer: Node | null, index: string): string[] | null => {
    const path = outer && outer.range[0] <= node.range[0] && findPath(outer, list);
    return path ? [...path, index] : null;
  };
  if (node === list) return [];
  if (node.type === 'LogicalExpression' && textOf(node.right) === '[]') return findPath(node.left, list);
  if (node.type === 'MemberExpression')
    return node.computed ? within(node.object, textOf(node.property)) : null;
  const variable = asConstant(bindingOf(node));
  if (!variable) return null;
  const parameter = asParameter(node);
  const loop = parameter?.index === 0 ? parameter.fn.parent : null;
  if (loop?.type === 'CallExpression' && /^(?:forEach|map)$/.test(calleeName(loop) ?? ''))
    return within(calledOn(loop), variable.name);
  let pattern: Node = variable.identifiers[0] ?? node;
  const indices: string[] = [];
  for (; pattern.parent?.type === 'ArrayPattern'; pattern = pattern.parent)
    indices.unshift(String((pattern.parent.elements as readonly (Node | null)[]).indexOf(pattern)));
  const init = indices.length > 0 && pattern.parent?.type === 'VariableDeclarator' && pattern.parent.init;
  const path = init && !contains(init, node) && findPath(init, list);
  return path ? [...path, ...indices] : null;
}
