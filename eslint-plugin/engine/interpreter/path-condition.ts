/**
 * What the branches taken so far imply about unknown values. It keeps a path consistent without a solver. For example, `mode === 'a'`
 * and `mode === 'b'` never both hold.
 */
import { bool, derivesFromListItem, isNullish, truth, type Unknown, type Value } from './values.ts';

/** Decides `length === 0`, `0 < length` and `length < 1` for a list that is not empty. */
function testPositiveLength({ name, predicate, from: [left, right] }: Unknown): boolean | null {
  if (predicate) return left?.id === '0' || right?.id === '0' ? false : null;
  if (name !== '<') return null;
  return left?.id === '0' ? true : right?.id === '1' ? false : null;
}

/** The `ttl` of `0 < ttl`. No falsy value is greater than a number that is not negative. */
const findPositiveOperand = ({ name, from: [bound, operand] }: Unknown): Value | undefined =>
  name === '<' && bound?.kind === 'constant' && typeof bound.value === 'number' && bound.value >= 0
    ? operand
    : undefined;

export class PathCondition {
  private readonly truths = new Map<string, boolean>();
  private readonly equals = new Map<string, Value>();

  /** Called when an earlier branch answers a test. */
  protected recall?(value: Value): void;

  /** The value that an unknown is known to equal on this path, or the value itself. */
  refine(value: Value): Value {
    return value.kind === 'unknown' && this.equals.size > 0 ? (this.equals.get(value.id) ?? value) : value;
  }

  /** The value's truthiness on this path; null if undecided. */
  truthOf(value: Value): boolean | null {
    const known = truth(this.refine(value));
    if (known !== null) return known;
    const remembered = this.truths.get(value.id);
    if (remembered !== undefined) this.recall?.(value);
    if (remembered !== undefined || value.kind !== 'unknown') return remembered ?? null;
    const { predicate } = value;
    if (predicate?.kind !== 'not' && value.from.some((operand) => this.isPositiveLength(operand)))
      return testPositiveLength(value);
    if (!predicate) return null;
    if (predicate.kind === 'not') {
      const inner = this.truthOf(predicate.of);
      return inner === null ? null : !inner;
    }
    const [left, right] = [this.refine(predicate.left), this.refine(predicate.right)];
    if (left.id === right.id) return true;
    if (left.kind === 'constant' && right.kind === 'constant') return false;
    const [a, b] = [this.isMissing(left), this.isMissing(right)];
    return a !== null && b !== null && a !== b ? false : null;
  }

  private isPositiveLength(value: Value): boolean {
    return value.kind === 'unknown' && value.name === 'length' && this.truths.get(value.id) === true;
  }

  /** Assumes that a value is truthy. */
  assume(value: Value): void {
    if (value.kind === 'unknown') this.truths.set(value.id, true);
  }

  isMissing(value: Value): boolean | null {
    const known = isNullish(this.refine(value));
    return known ?? (this.truths.get(value.id) === true ? false : null);
  }

  /** Records which way a condition went. */
  learn(value: Value, holds: boolean): void {
    this.truths.set(value.id, holds);
    if (value.kind !== 'unknown') return;
    const positive = holds && findPositiveOperand(value);
    if (positive && this.truthOf(positive) === null) this.assume(positive);
    if (!value.predicate) return;
    const { predicate } = value;
    if (predicate.kind === 'not') {
      if (this.truthOf(predicate.of) === null) this.learn(predicate.of, !holds);
    } else if (holds) {
      const [open, other] =
        predicate.left.kind === 'unknown'
          ? [predicate.left, predicate.right]
          : [predicate.right, predicate.left];
      // A search of one list for the items of another would make all of those items equal.
      if (derivesFromListItem(open) && derivesFromListItem(other)) return;
      // What equals a truthy value is truthy too.
      if (this.truths.get(open.id) === true && !this.truths.has(other.id)) this.assume(other);
      // Code does not compare data with a promise: that is the `get` of an unresolved map, taken for a command.
      if (open.kind === 'unknown' && other.kind !== 'promise') this.equals.set(open.id, other);
    }
  }

  asBoolean(value: Value): Value {
    const known = this.truthOf(value);
    return known === null ? value : bool(known);
  }
}
