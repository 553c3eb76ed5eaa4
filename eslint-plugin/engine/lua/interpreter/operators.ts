/** Operators, on known and unknown values. */
import { equal, not, ON_CONSTANTS } from '../../interpreter/operators.ts';
import { bool, concat, constant, type Value } from '../../interpreter/values.ts';
import { raise } from './errors.ts';
import { condition, isMissing, truthOf, type Script } from './script.ts';
import { asNumber, asString, derived, isLua, isNil, itemsOf, typeName, type Lua } from './values.ts';

const ARITHMETIC: Readonly<Record<string, (a: number, b: number) => number>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '%': (a, b) => a - Math.floor(a / b) * b,
  '^': (a, b) => a ** b,
};

export function binary(operator: string, left: Lua, right: Lua, script: Script): Lua {
  if (operator === '==') return compared(left, right, script);
  if (operator === '~=') return negated(compared(left, right, script), script);
  if (operator === '..') return concatenated(left, right);
  return operator in ARITHMETIC ? computed(operator, left, right) : ordered(operator, left, right);
}

function compared(left: Lua, right: Lua, script: Script): Value {
  if (!isLua(left) && !isLua(right) && !isNothing(left) && !isNothing(right))
    script.host.onCompare?.(left, right);
  if (left === right) return bool(true);
  if (right.kind !== 'constant') script.requireArgument(left);
  if (left.kind !== 'constant') script.requireArgument(right);
  const tested = isNothing(right) ? left : isNothing(left) ? right : null;
  if (tested?.kind === 'unknown') return script.truth(tested) === true ? bool(false) : isMissing(tested);
  if (isLua(left) || isLua(right))
    return left.kind === 'unknown' || right.kind === 'unknown'
      ? condition(`${left.id}===${right.id}`, [])
      : bool(false);
  const same = equal(left, right);
  if (same !== null) return bool(same);
  return condition(`${left.id}===${right.id}`, [left, right], { kind: 'same', left, right });
}

/** A nil reply is `false` in Lua, but scripts often compare it with `nil`. */
const isNothing = (value: Lua): boolean =>
  isNil(value) || (value.kind === 'constant' && value.value === false);

function negated(value: Lua, script: Script): Value {
  const truth = script.truth(value);
  return truth === null ? not(truthOf(value as Value)) : bool(!truth);
}

function concatenated(left: Lua, right: Lua): Value {
  const [a, b] = [asString(left), asString(right)];
  if (!a || !b) raise(`attempt to concatenate a ${typeName(a ? right : left) ?? ''} value`);
  return concat([a, b]);
}

function ordered(operator: string, left: Lua, right: Lua): Value {
  const [a, b] = [typeName(left), typeName(right)];
  if (a && b && (a !== b || (a !== 'string' && a !== 'number'))) raise(`attempt to compare ${a} with ${b}`);
  if (left.kind === 'constant' && right.kind === 'constant')
    return bool(!!ON_CONSTANTS[operator]?.(left.value as never, right.value as never));
  const operands = [left, right].filter((value): value is Value => !isLua(value));
  return condition(`${left.id}${operator}${right.id}`, operands);
}

function computed(operator: string, left: Lua, right: Lua): Value {
  const [a, b] = [asNumber(left), asNumber(right)];
  const compute = ARITHMETIC[operator];
  if (a !== null && b !== null && compute) return constant(compute(a, b));
  for (const value of [left, right])
    if (isLua(value) || (value.kind === 'constant' && asNumber(value) === null))
      raise(`attempt to perform arithmetic on a ${typeName(value) ?? ''} value`);
  return derived(operator, [left, right]);
}

export function unary(operator: string, value: Lua, script: Script): Value {
  if (operator === 'not') return negated(value, script);
  if (operator === '-') return computed('*', value, constant(-1));
  if (value.kind === 'table') return value.open ? derived('#', [value]) : constant(itemsOf(value).length);
  if (value.kind === 'constant' && typeof value.value === 'string' && isAscii(value.value))
    return constant(value.value.length);
  if (value.kind === 'constant' && typeof value.value !== 'string')
    raise(`attempt to get length of a ${typeName(value) ?? ''} value`);
  return derived('#', [value]);
}

/** True for ASCII, where Lua's byte offsets equal JavaScript's. */
export const isAscii = (value: string): boolean => !/[^\0-\x7f]/.test(value);
