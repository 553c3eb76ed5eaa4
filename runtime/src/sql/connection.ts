/** The parts of pg that are used, as structural types, so that pg stays optional. */
import type { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { show, wrongType } from '../arguments.ts';
import { hidesItsMembers } from '../proxies.ts';

/** Anything that runs a statement with `$1` parameters: a `Pool`, `Client` or `PoolClient` of pg. */
export interface Queryable {
  query(text: string, values?: unknown[]): PromiseLike<{ rows: unknown[] }>;
}

/** A connection that `pool.connect()` returned. */
export interface PooledConnection extends Queryable {
  release(destroy?: boolean): void;
}

/** A `Pool` of pg. */
export interface ConnectionPool<Connection extends PooledConnection = PooledConnection> {
  connect(): PromiseLike<Connection>;
  connect(callback: never): void;
}

const EXPECTED = 'pass a Pool or a client of pg';

const has = (value: unknown, name: string): boolean =>
  typeof value === 'object' && value !== null && typeof (value as never)[name] === 'function';

export function checkQueryable(db: unknown): Queryable {
  if (has(db, 'query')) return db as Queryable;
  return wrongType(
    typeof db === 'function'
      ? `db is ${show(db)}, not a connection: ${EXPECTED}, for example new Pool()`
      : `db must have query(text, values), got ${show(db)}: ${EXPECTED}`,
  );
}

interface ReservedConnection {
  connection: Queryable;
  /** @param isBroken our transaction may still be open, so the connection is closed and the server rolls back */
  release: (isBroken: boolean) => void | Promise<void>;
}

/** Connections on which a `once` is running. */
const reserved = new WeakSet<Queryable>();

export const rejectSharedConnection = (): never =>
  wrongType(
    'db is a client inside a transaction of another once call or of other code: pass the Pool, or await each call',
  );

const ACTIVE_SQL_TRANSACTION = '25001';

/**
 * Begins a transaction. Other code can begin one after {@link reserveConnection} has checked, which the server reports only as a
 * notice. Wrappers around a client emit no notices, so each `once` also marks its transaction with a local setting.
 *
 * @returns false if the connection was in a transaction already, which must then be left open
 */
export async function beginTransaction(connection: Queryable): Promise<boolean> {
  const notices: unknown[] = [];
  const stopListening = listen(connection, 'notice', ({ code }) => void notices.push(code));
  try {
    await connection.query('begin isolation level read committed');
  } finally {
    stopListening();
  }
  if (notices.includes(ACTIVE_SQL_TRANSACTION)) return false;
  const { rows } = await connection.query(
    "select before, set_config('lockproof.once', 'open', true) from (select current_setting('lockproof.once', true) as before offset 0) as old",
  );
  return (rows[0] as { before: string | null } | undefined)?.before !== 'open';
}

/**
 * Reserves a pool connection, or the caller's own client, for a new transaction.
 *
 * @throws TypeError if the connection is in a transaction already, which is left as it is
 */
export async function reserveConnection(db: Queryable): Promise<ReservedConnection> {
  const pooled = await checkOut(db);
  const connection = pooled?.connection ?? db;
  if (reserved.has(connection)) return rejectSharedConnection();
  reserved.add(connection);
  const release = async (isBroken: boolean): Promise<void> => {
    if (isBroken && !pooled) await abandonTransaction(connection);
    reserved.delete(connection);
    await pooled?.release(isBroken);
  };
  const isBusy = await isInTransaction(connection).catch(async (error: unknown) => {
    // No transaction of ours has begun, so the caller's own client is left as it is.
    await release(pooled !== null);
    throw error;
  });
  if (!isBusy) return { connection, release };
  await release(false);
  return wrongType(
    pooled
      ? 'the pool returned a connection inside a transaction, which once would commit: commit or roll back before release()'
      : 'db is a client inside a transaction, which once would commit: pass the Pool, or a client before its begin',
  );
}

const ROLLBACK_RETRY_MS = 50;

/**
 * Makes sure that the caller's later writes do not succeed inside a transaction that nobody will commit. pg drops a ROLLBACK that
 * times out behind a slow statement, so the client is closed. A wrapper without `end` is asked to roll back until it has.
 */
async function abandonTransaction(
  client: Queryable & { end?(): unknown; release?(destroy: boolean): unknown },
): Promise<void> {
  // Not awaited: the client refuses statements at once, and a dead server would never confirm.
  const close = (how: () => unknown): void =>
    void new Promise((resolve) => {
      resolve(how());
    }).catch(() => undefined);
  if (has(client, 'end')) {
    close(() => client.end?.());
    return;
  }
  for (;;) {
    try {
      await client.query('rollback');
      return;
    } catch (error) {
      if (!/time(?:d )?out/i.test(String(error))) break;
      await sleep(ROLLBACK_RETRY_MS);
    }
  }
  close(() => client.release?.(true));
}

/** Returns null if `db` is a single connection. */
async function checkOut(db: Queryable): Promise<ReservedConnection | null> {
  const isHidden = hidesItsMembers(db);
  if (!isHidden && (has(db, 'release') || has(db, 'escapeIdentifier') || 'connectionParameters' in db))
    return null;
  if (!has(db, 'connect')) {
    return wrongType(
      `db must be one connection or have connect(), got ${show(db)}: ${EXPECTED}, since a transaction needs a connection of its own`,
    );
  }
  let connection: PooledConnection;
  try {
    connection = await (db as unknown as ConnectionPool).connect();
  } catch (error) {
    // Behind such a Proxy, only this error tells a client from a pool, on which BEGIN would capture other code's writes.
    if (isHidden && String(error).includes('already been connected')) return null;
    throw error;
  }
  if (isHidden && !has(connection, 'release')) return null;
  // An unhandled `error` event between two statements would end the process. The next statement reports the failure anyway.
  const stopIgnoring = listen(connection, 'error', () => undefined);
  return {
    connection,
    release: (isBroken) => {
      stopIgnoring();
      connection.release(isBroken);
    },
  };
}

const IN_FAILED_SQL_TRANSACTION = '25P02';

/**
 * Most versions of pg do not expose the transaction status, so a transaction-local setting is the probe: it survives its statement
 * only inside a transaction block. The first statement also waits for a BEGIN that the client has queued.
 */
async function isInTransaction(
  connection: Queryable & { getTransactionStatus?(): unknown },
): Promise<boolean> {
  try {
    await connection.query("select set_config('lockproof.probe', 'open', true)");
    if (connection.getTransactionStatus?.() === 'I') return false;
    const { rows } = await connection.query(
      "select 1 where current_setting('lockproof.probe', true) = 'open'",
    );
    return rows.length > 0;
  } catch (error) {
    if ((error as { code?: unknown }).code === IN_FAILED_SQL_TRANSACTION) return true;
    throw error;
  }
}

/** Returns a function that removes the listener. Does nothing on a connection without events. */
function listen(
  connection: object,
  event: string,
  listener: (detail: { code?: unknown }) => void,
): () => void {
  if (!has(connection, 'on') || !has(connection, 'off')) return () => undefined;
  const emitter = connection as EventEmitter;
  emitter.on(event, listener);
  return () => {
    emitter.off(event, listener);
  };
}
