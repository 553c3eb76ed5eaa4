/** Converts Java durations to milliseconds. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.ts';
import { lowerExpression } from './expressions.ts';
import type { JavaFile } from './file.ts';

const UNITS: Readonly<Record<string, number>> = {
  NANO: 1e-6,
  MICRO: 1e-3,
  MILLI: 1,
  SECOND: 1_000,
  MINUTE: 60_000,
  HOUR: 3_600_000,
  DAY: 86_400_000,
};

/** Milliseconds per unit for `TimeUnit.SECONDS` or `ofSeconds`; null for a variable. */
export function unitIn(unit: string): number | null {
  const [, word = ''] =
    /(?:^|\.|of|parse)(nano|micro|milli|second|minute|hour|day)(?:second)?s?$/i.exec(unit) ?? [];
  return UNITS[word.toUpperCase()] ?? null;
}

/** @param factor milliseconds per unit */
export function toMilliseconds(amount: Syntax, factor: number, file: JavaFile): Node {
  const value = lowerExpression(amount, file);
  if (factor === 1) return value;
  // The product is not folded, so that the unit check sees the amount as it is written.
  return file.tree.binary(amount, value, '*', file.tree.literal(amount, factor));
}

/** True for a `Duration`, as opposed to a number. */
export const isDuration = ({ text }: Syntax, { typeOf }: JavaFile): boolean =>
  text.startsWith('Duration.') || typeOf.get(text.split('.').at(-1) ?? '') === 'Duration';
