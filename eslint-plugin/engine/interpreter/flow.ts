/** A flow is interpreted code that can suspend: a generator that yields what it awaits and resumes with the result. */
import type { Value } from './values.ts';

/** Distinguishes the program's own `yield` from an `await`. */
export class Yielded {
  readonly value: Value;

  constructor(value: Value) {
    this.value = value;
  }
}

export type Flow<Result = Value> = Generator<Value | Yielded, Result, Value>;

/** An exception of the analysed program. It does not extend Error, because capturing a stack trace is slow. */
export class Thrown {
  readonly value: Value;

  constructor(value: Value) {
    this.value = value;
  }
}

export const raise = (value: Value): never => rethrow(new Thrown(value));

export function rethrow(error: unknown): never {
  throw error;
}

/** Runs an action, and hands an error of the analysed program to `handle`. */
export function catchThrown<Result>(action: () => Result, handle: (error: Value) => Result): Result {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof Thrown)) throw error;
    return handle(error.value);
  }
}

/** Discards an error of the analysed program, as when a timer or handler throws. */
export const ignoreThrown = (action: () => unknown): unknown => catchThrown(action, () => undefined);

/** Ends a run that exceeds a limit or waits forever. */
export class Stopped extends Error {}

/** Evaluates code outside any path. The result is undefined if that code throws or is stopped. */
export function ignoreAborts<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof Thrown || error instanceof Stopped) return undefined;
    throw error;
  }
}

/** Implements a generator's `return()`: it unwinds the body, running `finally` blocks. */
export class GeneratorClosed extends Error {}

/** A completed flow, which is cheaper than a generator. */
class Finished<Result> {
  private readonly value: Result;

  constructor(value: Result) {
    this.value = value;
  }
  next(): IteratorReturnResult<Result> {
    return { done: true, value: this.value };
  }
  [Symbol.iterator](): this {
    return this;
  }
}

export const finished = <Result>(value: Result): Flow<Result> =>
  new Finished(value) as unknown as Flow<Result>;
