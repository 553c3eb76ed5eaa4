/** Operators, on known and unknown values. */
import type { Node, TSESTree } from '../syntax.ts';
import { refineInText } from './approximations.ts';
import { typeError } from './built-in/errors.ts';
import { callValue } from './calls.ts';
import { raise } from './flow.ts';
import { recordOperands } from './folded-numbers.ts';
import { nameOfKey } from './keys.ts';
import { propertyOf } from './members.ts';
import type { Scope } from './scope.ts';
import {
  bool,
  concat,
  constant,
  isClock,
  isNullish,
  isOversized,
  leavesOf,
  somePart,
  TRUE,
  UNDEFINED,
  unknown,
  unwrapTemplate,
  type Constant,
  type Fresh,
  type Primitive,
  type Reply,
  type Value,
} from './values.ts';

type Compute = (left: never, right: never) => Primitive;

export const ON_CONSTANTS: Readonly<Record<string, Compute>> = {
  '+': (a: string, b: string) => a + b,
  '-': (a: number, b: number) => a - b,
  '*': (a: number, b: number) => a * b,
  '/': (a: number, b: number) => a / b,
  '%': (a: number, b: number) => a % b,
  '**': (a: number, b: number) => a ** b,
  '&': (a: number, b: number) => a & b,
  '|': (a: number, b: number) => a | b,
  '^': (a: number, b: number) => a ^ b,
  '<<': (a: number, b: number) => a << b,
  '>>': (a: number, b: number) => a >> b,
  '>>>': (a: number, b: number) => a >>> b,
  '<': (a: number, b: number) => a < b,
  '<=': (a: number, b: number) => a <= b,
  '>': (a: number, b: number) => a > b,
  '>=': (a: number, b: number) => a >= b,
};

const EQUALITY = new Set(['===', '==', '!==', '!=']);

export function binary(operator: string, left: Value, right: Value, site: Node, scope: Scope): Value {
  const { run } = scope;
  const [a, b] =
    operator === '+'
      ? [refineInText(left, scope), refineInText(right, scope)]
      : [run.refine(left), run.refine(right)];
  if (EQUALITY.has(operator)) {
    if (a.kind === 'reply' || b.kind === 'reply') run.comparisons.push([a, b]);
    if (!isNullish(a) && !isNullish(b))
      run.equalityTests.push({ operands: [left, right], site, eventIndex: run.events.length });
    const loose = operator.length === 2;
    const same = loose ? equalLoosely(a, b, scope) : equal(a, b);
    const negated = operator.startsWith('!');
    if (same !== null) return bool(same !== negated);
    const condition = unknown(`${a.id}${loose ? '==' : '==='}${b.id}`, 'computed', {
      from: [a, b],
      predicate: { kind: 'same', left: a, right: b },
    });
    return negated ? not(condition) : condition;
  }
  if (operator === 'instanceof') return known(isInstance(a, b, scope), a, operator, b);
  if (operator === 'in') return known(hasName(a, b, scope), a, operator, b);
  // Comparisons are normalised to `<`, so that `a < b` and `a >= b` cannot both hold.
  if (operator === '>') return binary('<', b, a, site, scope);
  const [x, y] = [asConstant(a, scope), asConstant(b, scope)];
  const compute = ON_CONSTANTS[operator];
  // `round % 50 === 0` holds eventually, although not within the loop bound.
  if (operator === '%' && run.seeksGoal) return known(null, a, operator, b);
  if (x && y && compute && !isHugeBigInt(operator, x, y)) return calculate(compute, x, y, scope);
  if (operator === '<=') return not(binary('<', b, a, site, scope));
  if (operator === '>=') return not(binary('<', a, b, site, scope));
  if (operator === '+' && (isString(a) || isString(b)))
    return concat([asString(a, scope), asString(b, scope)]);
  return known(operator === '<' ? isBefore(a, b) : null, a, operator, b);
}

/** Timestamps and remaining TTLs are positive. */
function isBefore(a: Value, b: Value): boolean | null {
  const isZero = (value: Value): boolean => value.kind === 'constant' && Number(value.value) <= 0;
  if (isClock(a) && isZero(b)) return false;
  return isZero(a) && isClock(b) ? true : null;
}

const known = (result: boolean | null, a: Value, operator: string, b: Value): Value =>
  result === null
    ? unknown(`${a.id}${operator}${b.id}`, 'computed', { name: operator, from: [a, b] })
    : bool(result);

/** Mixing BigInt and Number throws in the program. */
function calculate(compute: Compute, left: Constant, right: Constant, scope: Scope): Value {
  try {
    const result = compute(left.value as never, right.value as never);
    return typeof result === 'string'
      ? concat([constant(result)])
      : recordOperands(constant(result), [left, right]);
  } catch (error) {
    return raise(typeError((error as Error).message, scope));
  }
}

const MAX_BIGINT_DIGITS = 100;

/** BigInt arithmetic is the only kind whose cost grows with its operands. */
const isHugeBigInt = (operator: string, left: Constant, right: Constant): boolean =>
  typeof left.value === 'bigint' &&
  (left.id.length + right.id.length > MAX_BIGINT_DIGITS ||
    (/^(?:\*\*|<<|>>)$/.test(operator) && Math.abs(Number(right.value)) > 256));

const GLOBAL_CLASS: Partial<Record<Value['kind'], string>> = {
  class: 'Function',
  function: 'Function',
  list: 'Array',
  native: 'Function',
  promise: 'Promise',
};

/** Implements `instanceof`; null if unknown. */
function isInstance(value: Value, type: Value, scope: Scope): boolean | null {
  if (value.kind === 'constant' || value.kind === 'reply' || value.kind === 'template') return false;
  const own = value.kind === 'collection' ? value.type : GLOBAL_CLASS[value.kind];
  if (own) return type.kind === 'unknown' ? type.name === own || type.name === 'Object' : false;
  if (
    value.kind === 'unknown' &&
    type.kind === 'unknown' &&
    type.path.length > 0 &&
    value.path.join() === `${type.path.join()},new`
  )
    return true;
  if (value.kind !== 'object') return null;
  if (type.kind === 'unknown' && type.path.join() === 'Object') return true;
  const wanted = propertyOf(type, 'prototype', scope);
  let at = value.proto;
  while (at?.kind === 'object') {
    if (at.id === wanted.id) return true;
    at = at.proto;
  }
  return at === null ? false : at.id === wanted.id || null;
}

function hasName(key: Value, of: Value, scope: Scope): boolean | null {
  const name = nameOfKey(key);
  if (of.kind === 'list' && !of.open) return name in of.items;
  for (let at: Value | null = of; at; at = at.proto) {
    if (at.kind !== 'object') return null;
    if (at.properties.has(name)) return true;
    if (at.open) return null;
  }
  return scope.run.refine(key).kind === 'constant' ? false : null;
}

/** JavaScript's ToString. */
export function asString(value: Value, scope: Scope, depth = 10): Value {
  const is = refineInText(value, scope);
  if (depth === 0) return unknown(`text of ${is.id}`, 'computed', { from: [is] });
  switch (is.kind) {
    case 'constant':
      return constant(String(is.value));
    case 'list':
      return is.open || isOversized(is) ? is : joinItems(is.items, scope, undefined, depth - 1);
    case 'object': {
      const method = propertyOf(is, 'toString', scope);
      if (method.kind === 'native' && method.id === 'object.toString') return constant('[object Object]');
      return callValue(method, is, [], scope.activation.here, scope);
    }
    case 'collection':
      return constant(`[object ${is.type}]`);
    case 'promise':
      return is.mayBePlain ? asString(is.value, scope, depth - 1) : constant('[object Promise]');
    default:
  }
  return is;
}

export function joinItems(
  items: readonly Value[],
  scope: Scope,
  by: Value = constant(','),
  depth?: number,
): Value {
  const texts = items.map((item) =>
    scope.run.isMissing(item) ? constant('') : asString(item, scope, depth),
  );
  return concat(texts.flatMap((text, index) => (index > 0 ? [by, text] : [text])));
}

export const isString = (value: Value): boolean =>
  value.kind === 'template' ||
  (value.kind === 'constant' && typeof value.value === 'string') ||
  (value.kind === 'fresh' && value.source === 'unique');

/** Converts to a concrete primitive. A reply converts if all its variants are the same number, as 1 and true are. */
function asConstant(value: Value, scope: Scope): Constant | null {
  if (value.kind === 'constant') return value;
  if (value.kind === 'list' || value.kind === 'object') {
    const own = value.kind === 'object' ? value.properties.get('valueOf') : undefined;
    const result = own && callValue(own, value, [], scope.activation.here, scope);
    if (result?.kind === 'constant') return result;
    const string = asString(value, scope);
    return string.kind === 'constant' ? string : null;
  }
  if (value.kind !== 'reply') return null;
  if (value.variants.length === 1) return constant(value.variants[0]);
  const numbers = new Set(value.variants.map(Number));
  const [only] = numbers;
  return numbers.size === 1 && only !== undefined && !Number.isNaN(only) ? constant(only) : null;
}

/** Implements `==`, converting an object that is compared with a primitive. */
function equalLoosely(a: Value, b: Value, scope: Scope): boolean | null {
  const [x, y] = [a, b].map((value) => value.kind === 'list' || value.kind === 'object');
  const missing = [a, b].some((value) => scope.run.isMissing(value) === true);
  if (x === y || missing) return equal(a, b, true);
  return equal(asConstant(a, scope) ?? a, asConstant(b, scope) ?? b, true);
}

/** Null if equality is unknown. */
export function equal(a: Value, b: Value, loose = false): boolean | null {
  if (a.kind === 'constant' && b.kind === 'constant') return sameConstant(a.value, b.value, loose);
  if (a.kind === 'reply') return matches(a, b, loose);
  if (b.kind === 'reply') return matches(b, a, loose);
  // The Redis model stores `${token}` as `token`.
  if (unwrapTemplate(a).id === unwrapTemplate(b).id) return true;
  if (isFromCompetitor(a) !== isFromCompetitor(b)) return false;
  // Unique values, and values of different requests, are never equal.
  if (a.kind === 'fresh' && b.kind === 'fresh') return sameFresh(a, b);
  if (a.kind === 'unknown' || b.kind === 'unknown')
    return isFromCompetitor(a) || isFromCompetitor(b)
      ? false
      : withoutConversions(a).id === withoutConversions(b).id || null;
  if (a.kind === 'template' || b.kind === 'template') return sameText(a, b);
  return false;
}

function sameConstant(a: Primitive, b: Primitive, loose: boolean): boolean {
  return loose ? a == b : a === b;
}

/** A reply equals each of its variants, since the client may be any of them. */
function matches({ variants }: Reply, other: Value, loose: boolean): boolean | null {
  if (other.kind === 'reply') return variants.some((variant) => other.variants.includes(variant));
  if (other.kind !== 'constant') return other.kind === 'unknown' ? null : false;
  return variants.some((variant) => sameConstant(variant, other.value, loose));
}

const CONVERSIONS = new Set(['JSON.parse', 'Number', 'parseFloat', 'parseInt', 'String', 'toString']);

/** Ignores conversions between strings and numbers, so an id read back from Redis equals the one that was stored. */
export const withoutConversions = (value: Value): Value =>
  value.kind === 'unknown' && value.origin === 'computed' && CONVERSIONS.has(value.name) && value.from[0]
    ? withoutConversions(value.from[0])
    : value;

const sameFresh = (a: Fresh, b: Fresh): boolean | null =>
  a.source === 'unique' || b.source === 'unique' || a.by !== b.by ? false : null;

/** True if the value contains something that request B generated. */
const isFromCompetitor = (value: Value): boolean =>
  somePart(
    value,
    (part) => part.kind === 'fresh' && part.by === 'B',
    (part) => {
      if (part.kind !== 'unknown') return part.kind === 'template' ? part.parts : null;
      if (part.name === 'JSON.stringify') return part.from.flatMap(leavesOf);
      return part.origin === 'computed' || part.origin === 'member' ? part.from : null;
    },
  );

function sameText(a: Value, b: Value): boolean | null {
  const [x = [], y = []] = [a, b].map((value) => (value.kind === 'template' ? value.parts : [value]));
  const result = (parts: readonly Value[]): string[] =>
    parts.filter((part) => part.kind === 'fresh' && part.source === 'unique').map((part) => part.id);
  const [madeOfA, madeOfB] = [result(x), result(y)];
  if (madeOfA.join() !== madeOfB.join()) return x.some(isOpen) || y.some(isOpen) ? null : false;
  const [start, other] = [x[0], y[0]];
  if (start?.kind !== 'constant' || other?.kind !== 'constant') return null;
  const [first, second] = [String(start.value), String(other.value)];
  return first.startsWith(second) || second.startsWith(first) ? null : false;
}

const isOpen = (part: Value): boolean => part.kind === 'unknown';

export const not = (value: Value): Value =>
  unknown(`!${value.id}`, 'computed', { from: [value], predicate: { kind: 'not', of: value } });

export function unary(operator: TSESTree.UnaryExpression['operator'], value: Value, scope: Scope): Value {
  const is = scope.run.refine(value);
  switch (operator) {
    case '!': {
      const truth = scope.run.truthOf(value);
      return truth === null ? not(value) : bool(!truth);
    }
    case 'void':
      return UNDEFINED;
    case 'delete':
      return TRUE;
    case 'typeof':
      return typeOf(is);
    default: {
      const number = asConstant(is, scope);
      if (!number)
        return unknown(`${operator}${is.id}`, 'computed', { name: `unary ${operator}`, from: [is] });
      if (operator === '+') return asNumber(number, scope);
      return calculate(operator === '-' ? (_, b: number) => -b : (_, b: number) => ~b, number, number, scope);
    }
  }
}

/** JavaScript's ToNumeric, for concrete values. */
export function asNumber(value: Value, scope: Scope): Value {
  const known = asConstant(value, scope);
  if (!known) return value;
  return typeof known.value === 'bigint' ? known : constant(Number(known.value));
}

function typeOf(value: Value): Value {
  switch (value.kind) {
    case 'constant':
      return constant(typeof value.value);
    case 'template':
      return constant('string');
    case 'function':
    case 'native':
    case 'class':
      return constant('function');
    case 'unknown':
    case 'reply':
    case 'fresh':
      return isString(value)
        ? constant('string')
        : unknown(`typeof ${value.id}`, 'computed', { from: [value] });
    default:
      return constant('object');
  }
}
