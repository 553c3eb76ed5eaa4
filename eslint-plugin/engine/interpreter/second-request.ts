/**
 * Request B in a run that overlaps two requests. B repeats one of A's calls in the same heap.
 *
 * What B creates has its own identity, through a mark in its call path. What it receives from outside (arguments and the results of
 * external calls) keeps A's ids, so that both requests work on the same resource and take the same branches.
 */
import type { Node } from '../syntax.ts';
import { fresh, type Value } from './values.ts';

export const MARK_OF_B = '/B';

/** The id that a value of B has in request A. */
export const withoutMark = (id: string): string => id.replaceAll(MARK_OF_B, '');

export interface Write {
  /** The id of the object, or the call path of the variable's scope. */
  readonly target: string;
  readonly site: Node;
  readonly value: Value;
  /** The key in a Map or Set. */
  readonly entry: Value | undefined;
}

export class SecondRequest {
  /** B's writes to variables and objects that it did not create. */
  readonly sharedWrites: Write[] = [];
  /** A's writes, including those while modules load. */
  readonly writesOfA: Write[] = [];
  /** True while B is called. Later calls inherit the request from their caller. */
  isStarting = false;
  /** The number of events when B was parked and A went on; null if B never started. */
  parkedAt: number | null = null;
  private readonly inputs = new WeakSet<Value>();
  private readonly distinct: ReadonlySet<string>;

  /** @param distinct the ids of the inputs for which B receives another value, such as a token from the caller */
  constructor(distinct: ReadonlySet<string>) {
    this.distinct = distinct;
  }

  start<Result>(call: () => Result): Result {
    this.isStarting = true;
    try {
      return call();
    } finally {
      this.isStarting = false;
    }
  }

  /** B's version of a value that it gets from outside. */
  receive(input: Value): Value {
    this.inputs.add(input);
    return this.distinct.has(input.id) ? fresh('unique', input.id, 'perRequest', 'B') : input;
  }

  /** True for B's inputs and their members. They are other objects than A's, whatever their ids. */
  hasReceived(value: Value): boolean {
    const [parent] = value.kind === 'unknown' && value.origin === 'member' ? value.from : [];
    return this.inputs.has(value) || (!!parent && this.hasReceived(parent));
  }
}
