/** The interpreter folds `TTL - 500` to one number. This remembers the operands, so that a checker can tell what it was computed from. */
import type { Value } from './values.ts';

const operands = new WeakMap<Value, readonly Value[]>();

export function recordOperands(result: Value, from: readonly Value[]): Value {
  if (result.kind === 'constant' && typeof result.value === 'number') operands.set(result, from);
  return result;
}

/** The values that a known or an unknown number was computed from. */
export const operandsOf = (value: Value): readonly Value[] =>
  value.kind === 'unknown' && value.origin === 'computed' ? value.from : (operands.get(value) ?? []);
