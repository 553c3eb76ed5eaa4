/** Lengths of time, in milliseconds: `TimeUnit.SECONDS`, `Duration.ofSeconds(8)`. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { expression } from './expressions.js';
import type { JavaFile } from './file.js';

const UNITS: Readonly<Record<string, number>> = {
  NANO: 1e-6,
  MICRO: 1e-3,
  MILLI: 1,
  SECOND: 1_000,
  MINUTE: 60_000,
  HOUR: 3_600_000,
  DAY: 86_400_000,
};

/** @param unit `TimeUnit.SECONDS`, `ofSeconds`; a variable says nothing */
export function unitIn(unit: string): number | null {
  const [, word = ''] =
    /(?:^|\.|of|parse)(nano|micro|milli|second|minute|hour|day)(?:second)?s?$/i.exec(unit) ?? [];
  return UNITS[word.toUpperCase()] ?? null;
}

/** @param factor how many milliseconds one of them has */
export function milliseconds(amount: Syntax, factor: number, file: JavaFile): Node {
  const value = expression(amount, file);
  if (factor === 1) return value;
  return value.type === 'Literal'
    ? file.tree.literal(amount, Number(value.value) * factor)
    : file.tree.binary(amount, value, '*', file.tree.literal(amount, factor));
}

/** Is it a `Duration`, and no plain number? */
export const isDuration = ({ text }: Syntax, { typeOf }: JavaFile): boolean =>
  text.startsWith('Duration.') || typeOf.get(text.split('.').at(-1) ?? '') === 'Duration';
