/**
 * Evaluates a function for a call that passes one string to a parameter. Its tests of that argument's type then have known results:
 *
 *     typeof value === 'string' ? value : JSON.stringify(value)        the string itself
 *     Array.isArray(key) ? key : [key]                                 a list of that string alone
 *
 * A variable that a loop or a closure writes is unknown, and so is a list that other code may change.
 */
import { alwaysExits, ancestorsOf, contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import type { CallExpression, FunctionNode, Node, TSESTree, Variable } from '../../support/types.ts';
import {
  calledOn,
  calleeName,
  functionOf,
  stringValue,
  textWithHoles,
  unwrap,
  wrapped,
} from '../syntax/ast.ts';
import { argumentOfJson, qualifiedNameOf, TYPE_TESTS } from '../effects/built-ins.ts';
import { targetOf } from '../resolution/definitions.ts';
import { dropsOnlyEmpty } from '../strings/builders.ts';
import { isInvocation, parametersOf, patternOf, senderOf, type Invocation } from '../syntax/functions.ts';
import { conditionsOf, isEquality, type Condition } from './reply-uses.ts';
import { fileOf } from '../sources.ts';
import { logCallAround } from './trace.ts';
import { bindingOf, readsOf, writesOf } from '../syntax/variables.ts';
import { bounded } from '../budget.ts';

type Form = 'list' | 'string';

/** The parameter that is assumed to receive the string. */
export interface StringArgument {
  readonly fn: FunctionNode;
  readonly index: number;
  readonly variable: Variable;
  readonly isRest: boolean;
  /** False within a helper, which ends the recursion. */
  readonly followsCalls: boolean;
}

function assumeString(fn: FunctionNode, index: number, followsCalls: boolean): StringArgument | null {
  const parameter = parametersOf(fn)[index];
  const isRest = parameter?.type === 'RestElement';
  const variable = parameter && bindingOf(isRest ? parameter.argument : patternOf(parameter));
  return variable ? { fn, index, variable, isRest, followsCalls } : null;
}

/** The parameter whose string an expression yields, and in which form. */
export function findStringArgument(expression: Node): (StringArgument & { readonly form: Form }) | null {
  const fn = senderOf(expression);
  for (const index of fn?.params.keys() ?? []) {
    const argument = fn && assumeString(fn, index, true);
    const form = argument && formOf(expression, argument);
    if (form) return { ...argument, form };
  }
  return null;
}

/** Null for an expression that may yield anything else. */
export const formOf = bounded((expression: Node, argument: StringArgument): Form | null => {
  const node = unwrap(expression);
  const convert = (operand: Node | undefined): Form | null =>
    operand && formOf(operand, argument) === 'string' ? 'string' : null;
  switch (node.type) {
    case 'Identifier': {
      const form = formOfVariable(node, argument);
      return form === 'list' && mayChangeList(node, argument) ? null : form;
    }
    case 'TemplateLiteral':
      return textWithHoles(node, '*') === '*' ? convert(node.expressions[0]) : null;
    case 'BinaryExpression': {
      const [operand, another] = [node.left, node.right].filter((side) => stringValue(side) !== '');
      return node.operator === '+' && !another ? convert(operand) : null;
    }
    case 'ConditionalExpression': {
      const isTrue = truthOf(node.test, argument);
      return isTrue === null ? null : formOf(isTrue ? node.consequent : node.alternate, argument);
    }
    case 'ArrayExpression': {
      const [only] = node.elements;
      if (!only || node.elements.length > 1) return null;
      const isSpread = only.type === 'SpreadElement';
      return formOf(isSpread ? only.argument : only, argument) === (isSpread ? 'list' : 'string')
        ? 'list'
        : null;
    }
    case 'NewExpression':
    case 'CallExpression':
      if (copiesList(node))
        return node.arguments[0] && formOf(node.arguments[0], argument) === 'list' ? 'list' : null;
      return node.type === 'CallExpression' ? formOfCall(node, argument) : null;
    default:
      return null;
  }
});

/** `new Set(keys)` and `Array.from(keys)` */
export const copiesList = ({ callee, arguments: args }: Invocation): boolean =>
  args.length === 1 && ['Array.from', 'Set'].includes(qualifiedNameOf(callee) ?? '');

function formOfCall(call: CallExpression, argument: StringArgument): Form | null {
  const [receiver, name, [first, second]] = [calledOn(call), calleeName(call), call.arguments];
  if (!first) {
    const form = receiver && formOf(receiver, argument);
    return name === (form === 'list' ? 'flat' : 'toString') ? form : null;
  }
  if (name === 'filter' && receiver && dropsOnlyEmpty(first))
    return formOf(receiver, argument) === 'list' ? 'list' : null;
  const form = second ? null : formOf(first, argument);
  if (form && name === 'concat' && receiver?.type === 'ArrayExpression')
    return receiver.elements.length === 0 ? 'list' : null;
  if (form !== 'string') return null;
  if (qualifiedNameOf(call.callee) === 'String') return form;
  const helper = argument.followsCalls ? targetOf(call.callee) : null;
  const inner = helper && assumeString(helper, 0, false);
  const result = inner && findResult(inner);
  return result && formOf(result, inner);
}

/** The argument of `JSON.stringify(value)`, or of a helper that does just that to a string. */
export function argumentOfSerialiser(node: Node): Node | null {
  const direct = argumentOfJson(node, 'stringify');
  if (direct || node.type !== 'CallExpression' || node.arguments.length !== 1) return direct;
  const helper = targetOf(node.callee);
  const inner = helper && assumeString(helper, 0, true);
  const result = inner && findResult(inner);
  const operand = result && argumentOfJson(result, 'stringify');
  return operand && formOf(operand, inner) === 'string' ? (node.arguments[0] ?? null) : null;
}

/** What a helper such as `serialize(value)` returns for a string, if it only chooses between results. */
function findResult(argument: StringArgument): Node | null {
  const isPassed = (statement: Node): boolean =>
    statement.type === 'IfStatement' ? branchOf(statement, argument) === null : declaresFunctions(statement);
  const evaluate = (node: Node): Node | null => {
    switch (node.type) {
      case 'BlockStatement': {
        const first = node.body.find((one) => !isPassed(one));
        return first && alwaysExits(node) ? evaluate(first) : null;
      }
      case 'IfStatement': {
        const branch = branchOf(node, argument);
        return branch ? evaluate(branch) : null;
      }
      case 'ReturnStatement':
        return node.argument;
      default:
        return node;
    }
  };
  return argument.fn.async || argument.fn.generator ? null : evaluate(argument.fn.body);
}

const declaresFunctions = (statement: Node): boolean =>
  statement.type === 'VariableDeclaration'
    ? statement.declarations.every(({ init }) => !!init && isFunction(init))
    : isFunction(statement);

/** The branch that runs: null for none, undefined if the test depends on more than the argument's type. */
export function branchOf(
  { test, consequent, alternate }: TSESTree.ConditionalExpression | TSESTree.IfStatement,
  argument: StringArgument,
): Node | null | undefined {
  const isTrue = truthOf(test, argument);
  return isTrue === null ? undefined : isTrue ? consequent : alternate;
}

const RUNS_IN_ORDER: ReadonlySet<string> = new Set([
  'AssignmentExpression',
  'BlockStatement',
  'ExpressionStatement',
  'IfStatement',
  'TryStatement',
  'VariableDeclaration',
  'VariableDeclarator',
]);

/** Each write may evaluate all those before it. */
const MAX_WRITES = 4;

/** The last write that runs before the read decides. */
function formOfVariable(read: Node, argument: StringArgument): Form | null {
  const { fn, variable: parameter, isRest } = argument;
  const variable = bindingOf(read);
  if (variable?.scope.variableScope.block !== fn || writesOf(variable).length > MAX_WRITES) return null;
  let form: Form | null = variable === parameter ? (isRest ? 'list' : 'string') : null;
  for (const { identifier, writeExpr } of listWrites(variable, argument)) {
    const { parent: write } = identifier;

    const path = ancestorsOf(identifier).filter((node) => contains(fn.body, node));
    const isPlain =
      write.type === 'VariableDeclarator' ||
      (write.type === 'AssignmentExpression' && write.operator === '=');
    if (!isPlain || !writeExpr || !path.every(({ type }) => RUNS_IN_ORDER.has(type))) return null;
    if (functionOf(read) !== fn) return null;
    if (write.range[1] > read.range[0]) continue;
    const apart = path.filter((node) => !contains(node, read));
    const outermost = apart.at(-1);
    // An error may skip a write within `try`. The exits above the outermost statement also precede the read.
    if (apart.some(({ type }) => type === 'TryStatement')) return null;
    if (outermost?.parent?.type !== 'BlockStatement') return null;
    const holds = apart
      .slice(0, -1)
      .flatMap(conditionsOf)
      .map((one) => isMet(one, argument));
    if (!holds.includes(false)) form = holds.includes(null) ? null : formOf(writeExpr, argument);
  }
  return form;
}

/** Without the parameter's default value, which does not replace a string. */
const listWrites = (variable: Variable, argument: StringArgument): Variable['references'] =>
  writesOf(variable).filter(({ identifier }) => identifier !== argument.variable.identifiers[0]);

/** True if code other than this read gets hold of the list. */
function mayChangeList(own: Node, argument: StringArgument): boolean {
  const variable = bindingOf(own);
  if (!variable) return true;
  const isStillString = (read: Node): boolean =>
    variable === argument.variable &&
    !argument.isRest &&
    functionOf(read) === argument.fn &&
    listWrites(variable, argument).every(({ identifier }) => identifier.parent.range[1] > read.range[0]);
  return readsOf(variable).some(
    (read) => read !== own && !onlyInspects(wrapped(read)) && !isStillString(read),
  );
}

function onlyInspects(read: Node): boolean {
  const { parent } = read;
  if (parent?.type === 'MemberExpression')
    return (
      ['filter', 'flat', 'forEach', 'join', 'length', 'map', 'slice'].includes(propertyName(parent) ?? '') &&
      !['AssignmentExpression', 'UpdateExpression'].includes(parent.parent.type)
    );
  return (
    ['ForOfStatement', 'SpreadElement', 'TemplateLiteral', 'UnaryExpression'].includes(parent?.type ?? '') ||
    (isInvocation(parent) && copiesList(parent)) ||
    (parent?.type === 'CallExpression' && isSentAsKeys(parent)) ||
    !!logCallAround(read)
  );
}

const isSentAsKeys = (call: CallExpression): boolean =>
  qualifiedNameOf(call.callee) === 'Array.isArray' || fileOf(call).facts().commandOf.has(call);

/** Null if the test depends on anything but the argument's type. One with a result has no side effect. */
function truthOf(test: Node, argument: StringArgument): boolean | null {
  const node = unwrap(test);
  const negate = (truth: boolean | null, isNegated = true): boolean | null =>
    truth === null ? null : truth !== isNegated;
  switch (node.type) {
    case 'UnaryExpression':
      return node.operator === '!' ? negate(truthOf(node.argument, argument)) : null;
    case 'LogicalExpression': {
      if (node.operator === '??') return null;
      const [left, right] = [truthOf(node.left, argument), truthOf(node.right, argument)];
      const decisive = node.operator === '||';
      if (left !== null) return left === decisive ? left : right;
      // The string may be empty, which makes no difference to `value && typeof value === 'object'`.
      return right === decisive && formOf(node.left, argument) ? right : null;
    }
    case 'CallExpression': {
      const form = node.arguments[0] ? formOf(node.arguments[0], argument) : null;
      const tested = form && TYPE_TESTS.get(qualifiedNameOf(node.callee) ?? '');
      return tested ? tested === form : null;
    }
    case 'BinaryExpression': {
      const { left, operator, right } = node;
      if (operator === 'instanceof') return formOf(left, argument) === 'string' ? false : null;
      if (operator === '>') return isLengthAndZero(left, right, argument) ? true : null;
      const isEqual = areEqual(left, right, argument) ?? areEqual(right, left, argument);
      return isEquality(node) ? negate(isEqual, operator.startsWith('!')) : null;
    }
    default:
      return isLength(node, argument) || formOf(node, argument) === 'list' ? true : null;
  }
}

function areEqual(operand: Node, constant: Node, argument: StringArgument): boolean | null {
  if (operand.type === 'UnaryExpression' && operand.operator === 'typeof') {
    const [form, type] = [formOf(operand.argument, argument), stringValue(constant)];
    return form && type ? type === (form === 'list' ? 'object' : 'string') : null;
  }
  const isNothing =
    constant.type === 'Literal' ? constant.raw === 'null' : qualifiedNameOf(constant) === 'undefined';
  return (isNothing && formOf(operand, argument)) || isLengthAndZero(operand, constant, argument)
    ? false
    : null;
}

const isLength = (node: Node, argument: StringArgument): boolean =>
  node.type === 'MemberExpression' &&
  propertyName(node) === 'length' &&
  formOf(node.object, argument) === 'list';

const isLengthAndZero = (length: Node, zero: Node, argument: StringArgument): boolean =>
  zero.type === 'Literal' && zero.value === 0 && isLength(unwrap(length), argument);

function isMet([test, isTrue]: Condition, argument: StringArgument): boolean | null {
  const truth = truthOf(test, argument);
  return truth === null ? null : truth === isTrue;
}

/** True for code that the call with a string does not reach. */
export const isSkipped = (node: Node, argument: StringArgument): boolean =>
  [node, ...ancestorsOf(node)]
    .filter((one) => contains(argument.fn.body, one))
    .flatMap(conditionsOf)
    .some((condition) => isMet(condition, argument) === false);
