/** Evaluates keys and values symbolically, so that two spellings of one string compare equal. */
import { isOneValue, type KeyReading } from 'lockproof-engine';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  isCallOf,
  propertyValue,
  stringValue,
  unwrap,
} from '../syntax/ast.ts';
import { functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { builderOf, dropsOnlyEmpty } from './builders.ts';
import { resolve, soleValueOf } from '../resolution/values.ts';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { isEmptyValue, targetOf, valuesOf } from '../resolution/definitions.ts';
import {
  asParameter,
  declaredParameterOf,
  hasSpreadArgument,
  listOfItem,
  parametersOf,
  resultsOf,
  type Invocation,
} from '../syntax/functions.ts';
import { findLastWrite } from '../flow/last-write.ts';
import { findAbsentInput } from '../redis/optional-token.ts';
import { storedIn } from '../resolution/members.ts';
import { fileOf, nodesIn, textOf } from '../sources.ts';
import { bindingOf, gainsElements, isReassigned, readsOf } from '../syntax/variables.ts';
import { PROJECT, type Reach } from '../reach.ts';
import { mayHaveType } from '../types/infer.ts';
import { bounded } from '../budget.ts';

/** Literal text with the node that spells it, or a hole for a run-time value. Holes with equal ids hold equal values. */
export type Part = ({ readonly text: string } | { readonly hole: string }) & {
  readonly node: Node;
  /** The element of a joined list that this part belongs to, if a `filter` drops that element in some calls. */
  readonly optionalElement?: Node;
};

/** The calls through which an expression is reached, innermost first. They bind its parameters. */
export type CallStack = readonly Invocation[];

const MAX_DEPTH = 14;

export const evaluateString = (expression: Node, stack: CallStack = [], reach = PROJECT): Part[] =>
  evaluateParts(expression, stack, reach, 0);

const evaluateParts = bounded((expression: Node, stack: CallStack, reach: Reach, depth: number): Part[] => {
  const node = unwrap(expression);
  const next = (inner: Node, calls = stack): Part[] => evaluateParts(inner, calls, reach, depth + 1);
  if (depth > MAX_DEPTH) return [holeFor(node)];
  if (node.type === 'Literal') return [{ text: String(node.value), node }];
  if (node.type === 'BinaryExpression' && node.operator === '+')
    return [...next(node.left), ...next(node.right)];
  if (node.type === 'TemplateLiteral')
    return node.quasis.flatMap(({ value }, index) => [
      { text: value.cooked ?? value.raw, node },
      ...(node.expressions[index] ? next(node.expressions[index]) : []),
    ]);
  const source = stepBack(node, stack, depth, reach);
  if (source) return next(source.node, source.stack);
  // A list of one key is that key, both to DEL and as a string.
  const mayGrow = node.type === 'ArrayExpression' && node.parent.type !== 'CallExpression';
  const only = !mayGrow && findOnlyElement(node, stack, reach);
  if (only) return next(only.node, only.stack);
  if (node.type === 'CallExpression') return evaluateBuiltIn(node, stack, next, reach);
  if (node.type !== 'MemberExpression') return [holeFor(node)];
  return [
    lazyHole(
      node,
      () => `${identityOf(next(node.object))}.${propertyName(node) ?? identityOf(next(node.property))}`,
    ),
  ];
});

function evaluateBuiltIn(
  call: CallExpression,
  stack: CallStack,
  next: (node: Node, calls?: CallStack) => Part[],
  reach: Reach,
): Part[] {
  const [name, receiver, [first]] = [calleeName(call), calledOn(call), call.arguments];
  if (name === 'String' && first) return next(first);
  const template = name === 'format' ? stringValue(first && resolve(first)) : null;
  if (first && template !== null)
    return template.split(/%[sdv]/).flatMap((text, index) => {
      const argument = index > 0 ? call.arguments[index] : undefined;
      return [...(argument ? next(argument) : []), { text, node: resolve(first) }];
    });
  if (name === 'toString' && receiver && !first) return next(receiver);
  const elements = name === 'join' && receiver && listElements(receiver, stack, reach);
  if (elements && first) return joinElements(elements, next(first), next);
  const normalized = name === 'trim' ? receiver : name === 'encodeURIComponent' ? first : null;
  const word = normalized && next(normalized);
  // Neither function changes a plain word.
  if (word?.every((part) => 'text' in part && /^[\w.-]*$/.test(part.text))) return word;
  if ((name === 'toLowerCase' || name === 'toUpperCase') && receiver)
    return next(receiver).map((part) =>
      'text' in part ? { ...part, text: part.text[name]() } : { ...part, hole: `${name}(${part.hole})` },
    );
  // A call without inputs, such as `Date.now()`, returns something new each time.
  if (!first && !/^(?:to|trim|get)/.test(name ?? '')) return [holeFor(call)];
  return [
    lazyHole(
      call,
      () =>
        `${name ?? ''}(${[...(receiver ? [receiver] : []), ...call.arguments].map((input) => identityOf(next(input))).join()})`,
    ),
  ];
}

interface Element extends Source {
  /** True if a `filter` drops the element in some calls. */
  readonly isOptional?: boolean;
}

/** An optional element takes one separator with it. */
function joinElements(
  elements: readonly Element[],
  separator: readonly Part[],
  evaluate: (node: Node, stack: CallStack) => Part[],
): Part[] {
  const first = Math.max(
    0,
    elements.findIndex(({ isOptional }) => !isOptional),
  );
  return elements.flatMap(({ node, stack, isOptional }, index) => {
    const parts = [
      ...(index > first ? separator : []),
      ...evaluate(node, stack),
      ...(index < first ? separator : []),
    ];
    return isOptional ? parts.map((part) => ({ ...part, optionalElement: node })) : parts;
  });
}

/** The elements of an array literal or of a rest parameter, also after `filter` and `map`. Null for any other list. */
const listElements = bounded((list: Node, stack: CallStack, reach: Reach): Element[] | null => {
  if (list.type === 'CallExpression') return transformElements(list, stack, reach);
  if (list.type === 'ArrayExpression') return expandSpreads(list.elements, stack, reach);
  const variable = bindingOf(list);
  // A second read could add an element.
  const value = variable && readsOf(variable).length === 1 ? soleValueOf(list) : null;
  if (
    value?.type === 'ArrayExpression' ||
    (value?.type === 'CallExpression' && value.range[1] <= list.range[0])
  )
    return listElements(value, stack, reach);
  const passed = variable && stack.length > 0 && asParameter(list) && stepBack(list, stack, 0, reach);
  if (passed && passed.stack.length < stack.length && !gainsElements(variable))
    return listElements(passed.node, passed.stack, reach);
  const rest = variable?.identifiers[0]?.parent;
  const fn = rest?.type === 'RestElement' && isFunction(rest.parent) ? rest.parent : null;
  const level = fn ? stack.findIndex((call) => enters(call, fn, reach)) : -1;
  const collected = fn && stack[level]?.arguments.slice(parametersOf(fn).length - 1);
  return collected ? expandSpreads(collected, stack.slice(level + 1), reach) : null;
});

const expandSpreads = (nodes: readonly (Node | null)[], stack: CallStack, reach: Reach): Element[] =>
  nodes.flatMap((node) => {
    if (!node) return [];
    return (
      (node.type === 'SpreadElement' ? listElements(node.argument, stack, reach) : null) ?? { node, stack }
    );
  });

function findOnlyElement(list: Node, stack: CallStack, reach: Reach): Source | null {
  const [only, another] = listElements(list, stack, reach) ?? [];
  return only && !another && !only.isOptional && only.node.type !== 'SpreadElement' ? only : null;
}

function transformElements(call: CallExpression, stack: CallStack, reach: Reach): Element[] | null {
  const [name, list, [callback]] = [calleeName(call), calledOn(call), call.arguments];
  if (!list || !callback || callback.type === 'SpreadElement') return null;
  const isKnown = name === 'map' || (name === 'filter' && dropsOnlyEmpty(callback));
  const elements = isKnown ? listElements(list, stack, reach) : null;
  if (!elements) return null;
  if (name === 'filter')
    return elements.flatMap((element) => {
      const isEmpty = isEmptyElement(element, reach);
      return isEmpty ? [] : { ...element, ...(isEmpty === null && { isOptional: true }) };
    });
  if (elements.some(({ node }) => node.type === 'SpreadElement')) return null;
  // Each element is read as the call `callback(element)`. The callback may also use the parameters around the list.
  return elements.map((element) => ({
    ...element,
    node: { ...call, callee: callback, arguments: [element.node] } as CallExpression,
    stack: [...element.stack, ...stack],
  }));
}

/** Whether the element is null or undefined. Null if that varies, and for `''`, 0 and `false`, which only some filters drop. */
function isEmptyElement({ node, stack }: Source, reach: Reach): boolean | null {
  const { fn } = asParameter(node) ?? {};
  if (fn && stack.some((call) => enters(call, fn, reach) && !hasSpreadArgument(call))) {
    const argument = stepBack(unwrap(node), stack, 0, reach);
    return !argument || isEmptyElement(argument, reach);
  }
  const value = resolve(node);
  if (value.type === 'Literal' && value.value !== null && !value.value) return null;
  return isEmptyValue(node) || (mayHaveType(node, 'empty') ? null : false);
}

/** A key's pattern needs no identity, which would evaluate every operand. */
const lazyHole = (node: Node, identify: () => string): Part => ({
  node,
  get hole() {
    return identifyHole(node, identify);
  },
});

/** The holes within a hole are read after their evaluation has returned, so they need a budget of their own. */
const identifyHole = bounded((_hole: Node, identify: () => string) => identify());

function holeFor(node: Node): Part {
  const declared =
    node.type === 'Identifier'
      ? bindingOf(node)?.defs[0]?.name
      : node.type === 'ThisExpression'
        ? classOf(node)
        : node;
  return { hole: declared ? `${fileOf(node).path}:${declared.range.join()}` : textOf(node), node };
}

interface Source {
  readonly node: Node;
  readonly stack: CallStack;
}

/** The one expression that a name, member or call gets its value from. */
const stepBack = bounded((node: Node, stack: CallStack, depth: number, reach: Reach): Source | null => {
  if (node.type === 'CallExpression') {
    const fn = builderOf(node, reach);
    return onlyValue(fn ? resultsOf(fn) : [], [node, ...stack]);
  }
  const side = chooseSide(node, stack, depth, reach);
  if (side) return side;
  if (node.type === 'ConditionalExpression') return onlyValue([node.consequent, node.alternate], stack);
  if (node.type === 'MemberExpression')
    return (
      stepBackToProperty({ node: node.object, stack }, propertyName(node), depth, reach) ??
      constantOf(node, stack, reach)
    );
  if (node.type !== 'Identifier') return null;
  const list = stack.length > 0 && listOfItem(node);
  // A call of the stack binds the parameter of a callback that `listElements` has mapped.
  const item =
    list &&
    !stack.some(({ callee }) => callee === asParameter(node)?.fn) &&
    findOnlyElement(list, stack, reach);
  if (item) return item;
  const variable = bindingOf(node);
  const written = variable && isReassigned(variable) ? findLastWrite(node) : 'argument';
  if (written && written !== 'argument') return { node: written, stack };
  const declared = written && variable?.identifiers[0];
  const bound = declared && sourceOfPattern(declared, stack, depth, reach);
  if (bound) return isRequire(bound.node) ? constantOf(node, stack, reach) : bound;
  const value = soleValueOf(node);
  if (value) return { node: value, stack };
  const parameter = variable?.identifiers[0]?.parent;
  if (parameter?.type === 'AssignmentPattern' && isFunction(parameter.parent))
    return stack.length > 0 ? { node: parameter.right, stack } : null;
  return constantOf(node, stack, reach);
});

/** Whether the calls of the stack leave a parameter empty. Null if that is not known, and for any other expression. */
function isLeftEmpty(parameter: Node, stack: CallStack, depth: number, reach: Reach): boolean | null {
  const { fn } = declaredParameterOf(parameter) ?? {};
  const isCalled = fn && stack.some((call) => enters(call, fn, reach) && !hasSpreadArgument(call));
  if (!isCalled || findLastWrite(parameter) !== 'argument') return null;
  const argument = stepBack(unwrap(parameter), stack, depth, reach);
  const isEmpty = !argument || isEmptyElement(argument, reach);
  if (isEmpty !== false) return isEmpty;
  const parts = evaluateParts(parameter, stack, reach, depth + 1);
  return parts.some((part) => 'text' in part && part.text !== '') ? false : null;
}

/** The side of `area || 'default'` or of `area === undefined ? a : b` that a call chooses, by passing a text or nothing. */
function chooseSide(node: Node, stack: CallStack, depth: number, reach: Reach): Source | null {
  if (node.type === 'LogicalExpression' && node.operator !== '&&') {
    const isEmpty = isLeftEmpty(node.left, stack, depth, reach);
    return isEmpty === null ? null : { node: isEmpty ? node.right : node.left, stack };
  }
  if (node.type !== 'ConditionalExpression' || stack.length === 0) return null;
  const { test, consequent, alternate } = node;
  const whenEmpty = [true, false].find((isTrue) => findAbsentInput(test, isTrue)?.option === null);
  // `=== null` and `=== ''` do not hold for an argument that is left out.
  const isPlain = whenEmpty !== undefined && !nodesIn(test).some((one) => one.type === 'Literal');
  const read = isPlain ? nodesIn(test).find(asParameter) : undefined;
  const isEmpty = read ? isLeftEmpty(read, stack, depth, reach) : null;
  return isEmpty === null ? null : { node: isEmpty === whenEmpty ? consequent : alternate, stack };
}

/** The calls of a stack are known to lead to each other, so for a method with several implementations its name is enough. */
function enters({ callee }: Invocation, fn: FunctionNode, reach: Reach): boolean {
  const target = targetOf(callee, reach);
  return target ? target === fn : propertyName(unwrap(callee)) === (functionName(fn) ?? '');
}

/** The argument of a parameter, or the property that a name is destructured from. */
function sourceOfPattern(pattern: Node, stack: CallStack, depth: number, reach: Reach): Source | null {
  const { parent } = pattern;
  if (parent?.type === 'AssignmentPattern') return sourceOfPattern(parent, stack, depth, reach);
  if (parent?.type === 'VariableDeclarator') return parent.init && { node: parent.init, stack };
  if (parent?.type === 'Property') {
    const object = sourceOfPattern(parent.parent, stack, depth, reach);
    return object && stepBackToProperty(object, propertyName(parent), depth, reach);
  }
  if (!parent || !isFunction(parent)) return null;
  const level = stack.findIndex((call) => enters(call, parent, reach));
  const argument = stack[level]?.arguments[parametersOf(parent).indexOf(pattern)];
  return argument ? { node: argument, stack: stack.slice(level + 1) } : null;
}

function stepBackToProperty(object: Source, name: string | null, depth: number, reach: Reach): Source | null {
  const owner = object.node.type === 'ThisExpression' ? classOf(object.node) : null;
  if (name === null) return null;
  if (owner) return onlyValue(storedIn(owner, name), object.stack);
  let holder: Source | null = object;
  for (let steps = depth; holder && steps < MAX_DEPTH; steps++) {
    const node = unwrap(holder.node);
    const value = propertyValue(node, name);
    if (value) return { node: value, stack: holder.stack };
    const returned = node.type === 'CallExpression' && findReturnedProperty(node, name, reach);
    if (returned) return { node: returned, stack: [node, ...holder.stack] };
    holder = stepBack(node, holder.stack, steps + 1, reach);
  }
  return null;
}

/** The `key` of a function that returns `{ isFree: false, key }` in one place, and `{ isFree: true, key }` in another. */
function findReturnedProperty(call: CallExpression, name: string, reach: Reach): Node | null {
  const fn = builderOf(call, reach);
  const results = (fn ? resultsOf(fn) : []).map(unwrap).filter((result) => !isEmptyValue(result));
  if (results.length < 2 || !results.every(showsAllProperties)) return null;
  const [first, ...others] = results
    .flatMap((result) => propertyValue(result, name) ?? [])
    .filter((value) => !isEmptyValue(value));
  const variable = first && bindingOf(first);
  const isShared = (other: Node): boolean =>
    !!variable && !isReassigned(variable) && bindingOf(other) === variable;
  return first && others.every(isShared) ? first : null;
}

const showsAllProperties = (object: Node): boolean =>
  object.type === 'ObjectExpression' && object.properties.every((one) => propertyName(one) !== null);

const isRequire = (node: Node): boolean =>
  node.type === 'MemberExpression' ? isRequire(node.object) : isCallOf(node, ['require']);

function onlyValue(nodes: readonly Node[], stack: CallStack): Source | null {
  const [node, another] = nodes.filter((one) => !isEmptyValue(one));
  return node && !another ? { node, stack } : null;
}

/** A module-level constant or a getter, possibly of another file. */
function constantOf(name: Node, stack: CallStack, reach: Reach): Source | null {
  let root = name;
  while (root.type === 'MemberExpression') root = unwrap(root.object);
  const declared = bindingOf(root)?.defs[0]?.name;
  if (root.type !== 'ThisExpression' && (!declared || functionOf(declared))) return null;
  const [only, another] = valuesOf(name, reach);
  return only?.kind === 'value' && !another ? { node: only.node, stack } : null;
}

/** Equal for expressions that yield the same string within one request. */
export const identityOf = (parts: readonly Part[]): string =>
  parts.map((part) => ('text' in part ? part.text : `‹${part.hole}›`)).join('');

/** Such as `order:lock:*`. */
export const keyPatternOf = (parts: readonly Part[]): string =>
  parts
    .map((part) => ('text' in part ? part.text : '*'))
    .join('')
    .replaceAll(/\*+/g, '*');

export const keyReadingOf = (parts: readonly Part[]): KeyReading => ({
  pattern: keyPatternOf(parts),
  symbolicKey: identityOf(parts),
});

export const evaluateKey = (key: Node, stack?: CallStack): KeyReading =>
  keyReadingOf(evaluateString(key, stack));

export const isOneKey = (a: Node, b: Node): boolean => isOneValue(evaluateKey(a), evaluateKey(b));

const MAX_OPTIONAL_ELEMENTS = 4;

/** The pattern of the whole string, then one for each choice of optional elements that it may lack. */
export function keyPatternsOf(parts: readonly Part[]): string[] {
  const optional = [...new Set(parts.flatMap(({ optionalElement }) => optionalElement ?? []))];
  const variants = [parts];
  for (const element of optional.slice(0, MAX_OPTIONAL_ELEMENTS))
    variants.push(...variants.map((variant) => variant.filter((part) => part.optionalElement !== element)));
  return variants.map(keyPatternOf);
}

/** Null if a part of the string varies. */
export function constantTextOf(node: Node, stack?: CallStack): string | null {
  const parts = evaluateString(node, stack).map((part) =>
    'text' in part && !part.optionalElement ? part.text : null,
  );
  return parts.includes(null) ? null : parts.join('');
}
