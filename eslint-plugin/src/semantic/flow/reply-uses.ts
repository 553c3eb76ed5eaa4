/** How code consumes the reply of a call, and what its branches imply about that reply. */
import { recursive } from '../recursive.ts';
import { calleeName, functionOf, isCallOf, parentOf, unwrap, wrapped } from '../syntax/ast.ts';
import { tracked } from 'lockproof-engine/caches';
import { alwaysExits, ancestorsOf, contains, isOfType, propertyName } from 'lockproof-engine/syntax';
import { qualifiedNameOf } from '../effects/built-ins.ts';
import { replyNode } from '../redis/commands.ts';
import type { CallExpression, FunctionNode, Node, TSESTree, Variable } from '../../support/types.ts';
import { isEmptyValue, targetOf } from '../resolution/definitions.ts';
import { chainedCall, isInvocation, resultsOf } from '../syntax/functions.ts';
import { callersOf } from '../resolution/references.ts';
import { findFile, nodesIn, textOf } from '../sources.ts';
import { bindingOf, readsOf } from '../syntax/variables.ts';

/** An expression that is truthy exactly when the call succeeded, or exactly when it did not. */
export interface Test {
  readonly node: Node;
  readonly isPositive: boolean;
}

export const isEquality = (node: Node | undefined): node is TSESTree.BinaryExpression =>
  node?.type === 'BinaryExpression' && /^[!=]==?$/.test(node.operator);

export const otherOperand = ({ left, right }: TSESTree.BinaryExpression, operand: Node): Node =>
  left === operand ? right : left;

/** Widens a reply to the largest expression that only tests it, such as `!reply` or `reply === 'OK'`. */
export function widenTest(expression: Node, isPositive = true): Test {
  const node = wrapped(expression);
  const parent = parentOf(node);
  if (parent?.type === 'UnaryExpression' && parent.operator === '!') return widenTest(parent, !isPositive);
  if (parent && isCallOf(parent, ['Boolean'])) return widenTest(parent, isPositive);
  if (parent?.type !== 'BinaryExpression') return { node, isPositive };
  const other = unwrap(otherOperand(parent, node));
  const value = other.type === 'Literal' ? other.value : undefined;
  if (parent.operator === '>' && parent.left === node && value === 0) return widenTest(parent, isPositive);
  const meansSuccess = value === 'OK' || value === 1 || value === true;
  if (!isEquality(parent) || !(meansSuccess || value === 0 || value === null || value === false))
    return { node, isPositive };
  return widenTest(parent, (meansSuccess === parent.operator.startsWith('=')) === isPositive);
}

/** The variable that an expression is stored in. */
export function holderOf(node: Node): Variable | null {
  const parent = parentOf(node);
  if (parent?.type === 'VariableDeclarator') return bindingOf(parent.id);
  return parent?.type === 'AssignmentExpression' && parent.operator === '=' ? bindingOf(parent.left) : null;
}

/** The expressions that hold a call's reply: the awaited call, or the reads of its variable. */
export function readsOfReply(call: CallExpression): Node[] {
  const reply = replyNode(call);
  const variable = holderOf(reply);
  if (!variable) return [reply];
  const assignment = parentOf(reply);
  return [...readsOf(variable), ...(assignment && isUsedAssignment(assignment) ? [assignment] : [])].map(
    wrapped,
  );
}

/** True for the assignment in `(value = read()) === '1'`. */
export const isUsedAssignment = ({ type, parent }: Node): boolean =>
  type === 'AssignmentExpression' && !isOfType(parent, 'ExpressionStatement', 'ForStatement');

/** Widens `get(key)` to `get(key).catch(() => null)`, which takes an error for a missing key. */
export function withEmptyFallback(call: CallExpression): CallExpression {
  const caught = chainedCall(call);
  const [handler] = caught && calleeName(caught) === 'catch' ? caught.arguments : [];
  const body = handler?.type === 'ArrowFunctionExpression' ? handler.body : null;
  const isEmpty = body?.type === 'BlockStatement' ? body.body.length === 0 : isEmptyValue(body);
  return caught && isEmpty ? caught : call;
}

/** Every test of a reply, also through variables. */
export function testsOf(call: CallExpression): Test[] {
  // A Node-style callback gets the reply after the error.
  const parameter = findFile(call)?.facts().commandOf.get(call)?.callback?.params[1];
  const given = parameter && bindingOf(parameter);
  const helper = findFile(call)?.facts().commandOf.has(call) ? null : targetOf(call.callee);
  const isPositive = !helper || !reportsRefusal(helper);
  const tests = (given ? readsOf(given) : [replyNode(call)]).map((reply) => widenTest(reply, isPositive));
  const seen = new Set<Variable>();
  for (const { node, isPositive } of tests) {
    const variable = holderOf(node);
    if (!variable || seen.has(variable)) continue;
    seen.add(variable);
    tests.push(...readsOf(variable).map((read) => widenTest(read, isPositive)));
  }
  return tests;
}

/** True for a helper such as `isRunningElsewhere`, which acquires the lock and returns true if it could not. */
export const reportsRefusal: (fn: FunctionNode) => boolean = recursive<FunctionNode, boolean>((fn) => {
  const [acquire, another] = (findFile(fn)?.facts().commands ?? []).filter(
    ({ call, options }) => options.nx && functionOf(call) === fn,
  );
  if (!acquire || another || acquire.options.get) return false;
  const refusals = testsOf(acquire.call).flatMap(({ node, isPositive }) => (isPositive ? [] : node));
  const is = (result: Node, value: boolean): boolean => result.type === 'Literal' && result.value === value;
  const others = resultsOf(fn).filter(
    (result) => !is(result, true) || outcomeAt(result, acquire.call) === true,
  );
  return (
    others.length > 0 &&
    others.every(
      (result) =>
        refusals.includes(result) || (is(result, false) && outcomeAt(result, acquire.call) === true),
    )
  );
}, false);

/** Whether the call has succeeded whenever `place` runs; null if the branches around it do not say. */
export function outcomeAt(
  place: Node,
  call: CallExpression,
  tests: readonly Test[] = testsOf(call),
): boolean | null {
  const imply = (condition: Node, isTrue: boolean): boolean | null => {
    const test = tests.find(({ node }) => node === condition);
    if (test) return test.isPositive === isTrue;
    if (condition.type !== 'LogicalExpression' || condition.operator === '??') return null;
    const [left, right] = [imply(condition.left, isTrue), imply(condition.right, isTrue)];
    const bothHold = condition.operator === (isTrue ? '&&' : '||');
    return bothHold ? (left ?? right) : left === right ? left : null;
  };
  return (
    conditionsAround(place)
      .filter(([condition]) => condition.range[1] > call.callee.range[1])
      .map(([condition, isTrue]) => imply(condition, isTrue))
      .find((outcome) => outcome !== null) ?? null
  );
}

export type Condition = [condition: Node, isTrue: boolean];

/** `a && b` being true is two conditions, and so is `a || b` being false. */
export const splitCondition = ([node, isTrue]: Condition): Condition[] =>
  node.type === 'LogicalExpression' && node.operator === (isTrue ? '&&' : '||')
    ? [node.left, node.right].flatMap((side) => splitCondition([side, isTrue]))
    : [[node, isTrue]];

/** The conditions under which a parent runs this child, with their truth values, nearest first. */
export function conditionsOf(child: Node): Condition[] {
  const parent = parentOf(child);
  switch (parent?.type) {
    case 'IfStatement':
    case 'ConditionalExpression':
      return child === parent.test ? [] : [[parent.test, child === parent.consequent]];
    case 'WhileStatement':
      return child === parent.body ? [[parent.test, true]] : [];
    case 'LogicalExpression':
      return child === parent.right && parent.operator !== '??'
        ? [[parent.left, parent.operator === '&&']]
        : [];
    case 'BlockStatement':
    case 'Program':
      return listEarlyExits(parent)
        .filter(({ range }) => range[1] <= child.range[0])
        .reverse()
        .map(({ test }) => [test, false]);
    default:
      return [];
  }
}

const listEarlyExits = tracked(({ body }: { readonly body: readonly Node[] }) =>
  body
    .filter((statement) => statement.type === 'IfStatement')
    .filter(({ consequent }) => alwaysExits(consequent)),
);

/** All conditions under which a node runs, nearest first. */
export const conditionsAround = (node: Node): Condition[] =>
  [node, ...ancestorsOf(node)].flatMap(conditionsOf);

/** True if only the node's truthiness matters. */
export function isCondition(node: Node): boolean {
  const parent = parentOf(node);
  if (parent?.type === 'LogicalExpression') return parent.operator !== '??' && isCondition(wrapped(parent));
  if (parent?.type === 'UnaryExpression') return parent.operator === '!';
  return !!parent && parent.type !== 'SwitchCase' && 'test' in parent && parent.test === node;
}

/** True if the node is only compared with nothing, or used as a condition. */
export function testsPresence(node: Node): boolean {
  const parent = parentOf(node);
  if (isEquality(parent)) return isEmptyValue(otherOperand(parent, node));
  return isCondition(node) || isCallOf(parent, ['Boolean']);
}

/** Built-in functions that expect a certain format. */
const PARSES = /^(?:BigInt|Date(?:\.parse)?|JSON\.parse|Math\.\w+|Number|(?:Number\.)?parse(?:Float|Int))$/;

export const isParsed = ({ parent }: Node): boolean =>
  isInvocation(parent) && PARSES.test(qualifiedNameOf(parent.callee) ?? '');

/** The methods of strings that answer a question about the text, unlike those that only format it. */
const EXAMINES_TEXT =
  /^(?:at|char(?:Code)?At|codePointAt|(?:ends|starts)With|includes|indexOf|lastIndexOf|localeCompare|match(?:All)?|search|split)$/;

/** True if a text is compared, parsed, searched or looked up. A test of its presence or its type does not count. */
export function testsContent(node: Node): boolean {
  const parent = parentOf(node);
  if (!parent || testsPresence(node)) return false;
  if (parent.type === 'BinaryExpression') return parent.operator !== '+' && parent.operator !== 'instanceof';
  if (parent.type === 'UnaryExpression') return /^[+~-]$/.test(parent.operator);
  if (parent.type !== 'MemberExpression')
    return (
      parent.type === 'SwitchStatement' ||
      isParsed(node) ||
      isCallOf(parent, ['has', 'includes', 'indexOf', 'test'])
    );
  const name = propertyName(parent) ?? '';
  return (
    parent.property === node || EXAMINES_TEXT.test(name) || (name === 'length' && isEquality(parent.parent))
  );
}

/** True if no code and no declared type depends on the reply. */
export function isDropped(call: CallExpression): boolean {
  const reply = replyNode(call);
  const parent = parentOf(reply);
  const chained = chainedCall(reply);
  if (chained) {
    const [callback] = chained.arguments;
    return calleeName(chained) === 'then'
      ? !!callback && 'params' in callback && callback.params.length === 0
      : isDropped(chained);
  }
  switch (parent?.type) {
    case 'ExpressionStatement':
      return true;
    case 'UnaryExpression':
      return parent.operator === 'void';
    case 'LogicalExpression':
      return parent.right === reply && parent.parent.type === 'ExpressionStatement';
    case 'ArrayExpression':
      return isDroppedBy(parent.parent, /^(?:all|allSettled|race)$/);
    case 'ArrowFunctionExpression':
    case 'ReturnStatement':
      return isResultDropped(functionOf(reply));
    default:
      return isDroppedBy(parent, /^all(?:Settled)?$/);
  }
}

const isDroppedBy = (node: Node | undefined, callee: RegExp): boolean =>
  node?.type === 'CallExpression' && callee.test(calleeName(node) ?? '') && isDropped(node);

function isResultDropped(fn: FunctionNode | null): boolean {
  if (!fn || fn.returnType) return false;
  const { parent } = fn;
  if (parent.type === 'CallExpression')
    return (
      /^(?:finally|forEach|on|once|set(?:Interval|Timeout|Immediate))$/.test(calleeName(parent) ?? '') ||
      isDroppedBy(parent, /^(?:map|then|catch)$/)
    );
  const { calls, escape, isExported } = callersOf(fn);
  return (
    !escape &&
    !isExported &&
    calls.every(
      (call) => call.type === 'CallExpression' && replyNode(call).parent?.type === 'ExpressionStatement',
    )
  );
}

/** True if the branches around a place show that an expression has a value or, without `isPresent`, that it has none. */
export const isPresenceAt = (place: Node, text: string, isPresent: boolean, within?: Node): boolean =>
  [place, ...ancestorsOf(place)]
    .filter((node) => !within || (node !== within && contains(within, node)))
    .flatMap(conditionsOf)
    .flatMap(splitCondition)
    .some(([condition, isTrue]) =>
      nodesIn(condition).some(
        (one) =>
          textOf(one) === text &&
          widenTest(one).node === condition &&
          widenTest(one).isPositive === (isTrue === isPresent),
      ),
    );
