/** An example as its callers see it, whatever its framework. */
export interface Example {
  readonly name: string;
  /** What a caller gets whose lease was lost. */
  readonly lost: object;
  /** What a caller gets whose wait times out; null: the call is put off. */
  readonly busy: object | null;
  /** Called once the environment has the addresses of Redis, the database and the warehouse. */
  readonly start: () => Promise<Running>;
}

export interface Running {
  /** Stores the warehouse's stock count. */
  recount(sku: string): Promise<number>;
  /** How many calls are put off, as their lock is busy. */
  putOff?(): Promise<number>;
  close(): Promise<unknown>;
}
