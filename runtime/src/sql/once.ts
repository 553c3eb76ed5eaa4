/** Runs work once per idempotency key, in the transaction that records the key. */
import { checkMs, checkWork, show, wrongType } from '../arguments.ts';
import { showKey } from '../show-key.ts';
import {
  beginTransaction,
  checkQueryable,
  rejectSharedConnection,
  reserveConnection,
  type ConnectionPool,
  type PooledConnection,
  type Queryable,
} from './connection.ts';
import { quoteTable } from './names.ts';

const TABLE = 'idempotency_records';
const WAIT_MS = 5_000;
/** The largest lock_timeout of PostgreSQL, an integer of milliseconds. */
const LONGEST_WAIT_MS = 2 ** 31 - 1;
/** PostgreSQL's error code for an exceeded lock_timeout. */
const LOCK_NOT_AVAILABLE = '55P03';

export interface OnceOptions {
  /** The idempotency key. A retry of a request must use the same one. */
  key: string;
  /** The table of the records, by default `idempotency_records`. {@link idempotencyTableSql} makes it. */
  table?: string;
  /** How long to wait for a running call with this key, in milliseconds; 5000 by default. */
  waitMs?: number;
}

export interface OnceOutcome<T> {
  /** The work's result after a JSON round trip, so the first call and each repeat get the same value. */
  result: T;
  /** True when the work had been done by an earlier call. */
  repeated: boolean;
}

/** Another call with the same key is still running after `waitMs`. Retry later. */
export class OnceInProgressError extends Error {
  readonly code = 'LOCKPROOF_IN_PROGRESS';
  readonly #key: string;

  constructor(key: string, waitMs: number) {
    super(`another call with the key "${showKey(key)}" is still running after ${waitMs} ms`);
    this.name = 'OnceInProgressError';
    this.#key = key;
  }

  /** The whole idempotency key. It may hold a secret, so logs and JSON do not show it. */
  get key(): string {
    return this.#key;
  }
}

/**
 * The table of the idempotency records. Old ones can be deleted at any time: `delete … where created_at < …`.
 *
 * @param options the table, where it is not called `idempotency_records`
 * @returns one `create table if not exists` statement without parameters
 */
export function idempotencyTableSql({ table = TABLE }: Pick<OnceOptions, 'table'> = {}): string {
  return `create table if not exists ${quoteTable(table)} (key text primary key, result json, created_at timestamptz not null default now())`;
}

/**
 * Runs the work in a transaction that also stores the key and the result, so both commit or neither does.
 * A repeat gets the stored result. A concurrent call waits for at most `waitMs`, and runs the work itself if the first fails.
 * An exception, a crash or a broken connection leaves no record.
 * The work must write through `tx`. Other effects, such as an HTTP call, cannot be rolled back.
 *
 * The transaction is READ COMMITTED and ends with the work; the work must not commit or roll back itself.
 *
 * @param db a `Pool` of pg, of which one connection is taken, or a client that is in no transaction and that nothing else uses meanwhile.
 *   Such a client is closed if its transaction cannot be rolled back, as after a `query_timeout`
 * @param work receives the transaction's connection, and returns a JSON-serialisable value
 * @returns the result, and whether it is an earlier call's
 * @throws the work's own error; OnceInProgressError if another call is still running; TypeError (`LOCKPROOF_ARGUMENT`) for
 * wrong arguments or a result that cannot be serialised; database errors unchanged (after one at the commit,
 *   call again: the record tells whether the work was done)
 */
export function once<Connection extends PooledConnection, T>(
  db: ConnectionPool<Connection>,
  options: OnceOptions,
  work: (tx: Connection) => T | PromiseLike<T>,
): Promise<OnceOutcome<T>>;
export function once<Connection extends Queryable, T>(
  db: Connection,
  options: OnceOptions,
  work: (tx: Connection) => T | PromiseLike<T>,
): Promise<OnceOutcome<T>>;
export async function once<T>(
  db: Queryable | ConnectionPool,
  options: OnceOptions,
  work: (tx: never) => T | PromiseLike<T>,
): Promise<OnceOutcome<T>> {
  const checked = checkOptions(options);
  checkWork(work);
  const { connection, release } = await reserveConnection(checkQueryable(db));
  // The connection can only be reused if its transaction has certainly ended.
  let broken = true;
  try {
    if (!(await beginTransaction(connection))) {
      broken = false;
      return rejectSharedConnection();
    }
    try {
      const outcome = await claimOrRead(connection, checked, work);
      await commit(connection);
      broken = false;
      return outcome;
    } catch (error) {
      broken = !(await rollBack(connection));
      throw error;
    }
  } finally {
    await release(broken);
  }
}

/** The server answers the COMMIT of a failed transaction with ROLLBACK, and no error. */
async function commit(connection: Queryable): Promise<void> {
  const { command } = (await connection.query('commit')) as { command?: string };
  if (command !== 'ROLLBACK') return;
  throw new Error(
    'lockproof: a statement failed after the work had returned, so nothing was committed: await every query',
  );
}

async function rollBack(connection: Queryable): Promise<boolean> {
  try {
    await connection.query('rollback');
    return true;
  } catch {
    return false;
  }
}

interface CheckedOptions {
  key: string;
  records: string;
  waitMs: number;
}

type WorkOn<T> = (tx: never) => T | PromiseLike<T>;

async function claimOrRead<T>(
  tx: Queryable,
  { key, records, waitMs }: CheckedOptions,
  work: WorkOn<T>,
): Promise<OnceOutcome<T>> {
  const outcome = (text: string | null, repeated: boolean): OnceOutcome<T> => ({
    result: fromJson(text) as T,
    repeated,
  });
  for (;;) {
    const id = await claim(tx, { key, records, waitMs });
    if (id !== null) {
      const text = toJson(await work(tx as never));
      await store(tx, { key, records }, text, id);
      return outcome(text, false);
    }
    const { rows } = await tx.query(`select result::text as result from ${records} where key = $1`, [key]);
    const record = rows[0] as { result: string | null } | undefined;
    if (record) return outcome(record.result, true);
    // Deleted between the two statements: the key is free again.
  }
}

/** Inserts the key, waiting for a concurrent insert. Returns this transaction's id, or null if a record exists. */
async function claim(tx: Queryable, { key, records, waitMs }: CheckedOptions): Promise<string | null> {
  // The inner select reads the previous lock_timeout, which is restored for the work.
  const { rows: settings } = await tx.query(
    "select before, set_config('lock_timeout', $1, true) from (select current_setting('lock_timeout') as before offset 0) as old",
    [String(Math.max(1, Math.ceil(waitMs)))],
  );
  try {
    const { rows } = await tx.query(
      `insert into ${records} (key) values ($1) on conflict (key) do nothing returning txid_current()::text as id`,
      [key],
    );
    const { before } = settings[0] as { before: string };
    await tx.query("select set_config('lock_timeout', $1, true)", [before]);
    return (rows[0] as { id: string } | undefined)?.id ?? null;
  } catch (error) {
    if ((error as { code?: unknown }).code === LOCK_NOT_AVAILABLE) throw new OnceInProgressError(key, waitMs);
    throw error;
  }
}

async function store(
  tx: Queryable,
  { key, records }: Pick<CheckedOptions, 'key' | 'records'>,
  result: string | null,
  id: string,
): Promise<void> {
  const { rows } = await tx.query(
    `update ${records} set result = $2::json where key = $1 and txid_current()::text = $3 returning 1`,
    [key, result, id],
  );
  if (rows.length === 0) {
    throw new Error(
      'lockproof: the work ended the transaction of once itself: leave out its commit or rollback, and throw to roll back',
    );
  }
}

function toJson(value: unknown): string | null {
  try {
    const text = JSON.stringify(value) as string | undefined;
    return text ?? null;
  } catch (error) {
    return wrongType(
      `the work must return a JSON-serialisable value, got ${show(value)}: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
}

const fromJson = (text: string | null): unknown => (text === null ? undefined : JSON.parse(text));

function checkOptions(options: unknown): CheckedOptions {
  if (typeof options !== 'object' || options === null) {
    return wrongType(`options must be an object such as { key: 'order:1' }, got ${show(options)}`);
  }
  const { key, table = TABLE, waitMs = WAIT_MS } = options as Partial<OnceOptions>;
  if (typeof key !== 'string' || key === '') {
    return wrongType(`key must be a string that names the request, got ${show(key)}`);
  }
  return { key, records: quoteTable(table), waitMs: checkMs('waitMs', waitMs, 0, LONGEST_WAIT_MS) };
}
