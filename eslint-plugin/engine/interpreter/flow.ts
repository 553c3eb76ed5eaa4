/** Code that can wait: a generator that hands out what it waits for and gets back what that brought. */
import type { Value } from './values.js';

/** What a generator of the program hands to its caller, as opposed to what code waits for. */
export class Yielded {
  readonly value: Value;

  constructor(value: Value) {
    this.value = value;
  }
}

export type Flow<Result = Value> = Generator<Value | Yielded, Result, Value>;

/**
 * An error that the program threw. It passes through the interpreter as it does through the program.
 * It is no Error: those note down where they were made, which takes longer than all the rest.
 */
export class Thrown {
  readonly value: Value;

  constructor(value: Value) {
    this.value = value;
  }
}

export const raise = (value: Value): never => rethrow(new Thrown(value));

/** Throws on what was caught: an error of the program, or one that ends the run. */
export function rethrow(error: unknown): never {
  throw error;
}

/** The run is over: it took too many steps, or waits for something that never comes. */
export class Stopped extends Error {}

/** Somebody stopped asking a generator: it ends where it is, and `finally` still runs. */
export class GeneratorClosed extends Error {}

/** A flow that has nothing to wait for. */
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
