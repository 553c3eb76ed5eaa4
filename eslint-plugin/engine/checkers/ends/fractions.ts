/**
 * Estimates how often a computed number is no integer.
 *
 * The number is read as a sum of terms. Counts and times take every integer value, so `items.length / 50` is a fraction 49 times in
 * 50. Any other unknown is taken to be a round number, so `ttlMs / 1000` is whole.
 */
import type { Run } from '../../interpreter/run.ts';
import { derivesFrom, isClock, unwrapTemplate, type Unknown, type Value } from '../../interpreter/values.ts';
import { isCountName } from '../../knowledge/vocabulary.ts';
import { lastName, receiverName } from '../../syntax.ts';

interface Term {
  /** `one` is the constant term, and `real` is hardly ever an integer. */
  readonly kind: 'one' | 'integer' | 'real' | 'round';
  readonly value: Value;
  readonly factor: number;
}

/** From 0 for a number that is always whole, or of which nothing is known, to 1 for one that never is. */
export function shareOfFractions(value: Value, run: Run): number {
  const terms = termsOf(value, run, MAX_DEPTH);
  if (value.kind === 'constant') return terms.some(({ factor }) => factor % 1 !== 0) ? 1 : 0;
  // In `now - now % 1000`, an operation that was not followed makes the count or time round.
  const isCancelled = (term: Term): boolean =>
    term.kind === 'integer' &&
    terms.some((other) => other.kind === 'round' && derivesFrom(other.value, term.value));
  const sums = new Map<string, Term>();
  for (const term of terms.filter((each) => each.kind !== 'round' && !isCancelled(each))) {
    const id = idOf(term);
    sums.set(id, { ...term, factor: term.factor + (sums.get(id)?.factor ?? 0) });
  }
  return Math.max(0, ...[...sums.values()].map(shareOfTerm));
}

/** Two readings of the clock count as one, because they often fall into the same millisecond. */
const idOf = ({ kind, value }: Term): string =>
  kind === 'one' ? kind : kind === 'integer' && isNow(value) ? 'now' : value.id;

const MAX_DEPTH = 6;
const MAX_DENOMINATOR = 100;

function shareOfTerm({ kind, factor }: Term): number {
  if (kind === 'real') return factor === 0 ? 0 : 1;
  if (kind === 'one') return isWhole(factor) ? 0 : 1;
  for (let denominator = 1; denominator <= MAX_DENOMINATOR; denominator++)
    if (isWhole(factor * denominator)) return 1 - 1 / denominator;
  return 1;
}

/** Allows for the rounding errors of this estimate. */
const isWhole = (amount: number): boolean => !(Math.abs(amount - Math.round(amount)) > 1e-9);

function termsOf(given: Value, run: Run, depth: number): Term[] {
  const value = unwrapTemplate(given);
  if (value.kind === 'constant' && Number.isFinite(Number(value.value)))
    return [{ kind: 'one', value, factor: Number(value.value) }];
  if (isFetchedCount(value, run)) return [{ kind: 'integer', value, factor: 1 }];
  const isComputed = value.kind === 'unknown' && value.origin === 'computed' && depth > 0;
  const terms = isComputed ? termsOfOperation(value, run, depth - 1) : null;
  return terms ?? [{ kind: kindOf(value), value, factor: 1 }];
}

/** Null for an operation that is not followed, such as rounding. */
function termsOfOperation(value: Unknown, run: Run, depth: number): Term[] | null {
  const operands = value.from.map((operand) => termsOf(operand, run, depth));
  const [left = [], right = []] = operands;
  const [a, b] = [constantOf(left), constantOf(right)];
  const isReal = operands.flat().some(({ kind }) => kind === 'real');
  const otherwise = isReal ? [{ kind: 'real' as const, value, factor: 1 }] : null;
  switch (value.name) {
    case '+':
      return [...left, ...right];
    case '-':
      return [...left, ...scale(right, -1)];
    case '*':
      return a !== null ? scale(right, a) : b !== null ? scale(left, b) : otherwise;
    case '/':
      return b ? scale(left, 1 / b) : otherwise;
    case 'Math.max':
    case 'Math.min': {
      // A bound does not round the numbers within it.
      const [only = null, another] = operands.filter((terms) => terms.some(varies));
      return another ? null : only;
    }
    case 'Math.abs':
    case 'Number':
    case 'String':
    case 'toString':
      return operands.length === 1 ? left : null;
    default:
      return null;
  }
}

const varies = ({ kind }: Term): boolean => kind === 'integer' || kind === 'real';

const constantOf = ([only, another]: readonly Term[]): number | null =>
  only?.kind === 'one' && !another ? only.factor : null;

const scale = (terms: readonly Term[], by: number): Term[] =>
  terms.map((term) => ({ ...term, factor: term.factor * by }));

/** `await countRows()`. A size that is not fetched is usually a setting, and so a round number. */
const isFetchedCount = ({ id }: Value, { settledAt, events }: Run): boolean =>
  settledAt.has(id) && events.some(({ result, site }) => result?.id === id && isCountName(lastName(site)));

function kindOf(value: Value): Term['kind'] {
  if (isNow(value)) return 'integer';
  if (value.kind === 'unknown')
    return value.origin !== 'parameter' && /^(?:length|size)$/.test(value.name) ? 'integer' : 'round';
  if (value.kind !== 'fresh' || value.site?.type !== 'CallExpression') return 'round';
  if (receiverName(value.site) === 'Math') return 'real';
  return lastName(value.site) === 'randomInt' ? 'integer' : 'round';
}

/** `Date.now()`, `new Date().getTime()`, or the time that a key has left. */
function isNow(value: Value): boolean {
  const [date] = value.kind === 'unknown' && /^(?:getTime|valueOf)$/.test(value.name) ? value.from : [];
  return isClock(date ?? value);
}
