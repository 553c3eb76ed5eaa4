import { randomBytes } from 'node:crypto';
import pg from 'pg';
import { createConnectionError } from '../server-address.js';
import type { Database, Queries, Row } from './database.js';

/** Uses a new schema, which `close` drops, so existing tables are never touched. */
export async function openPostgres(url: string): Promise<Database> {
  const schema = `lockproof_demo_${randomBytes(6).toString('hex')}`;
  const pool = new pg.Pool({
    connectionString: url,
    // oxlint-disable-next-line @typescript-eslint/no-misused-promises -- the pool waits for it, its types don't say so
    onConnect: (client) => client.query(`set search_path to ${schema}`),
  });
  // The pool replaces a broken idle connection, and the next query reports an outage.
  pool.on('error', () => undefined);
  const close = async (): Promise<void> => {
    try {
      await pool.query(`drop schema if exists ${schema} cascade`);
    } finally {
      await pool.end();
    }
  };
  try {
    await pool.query(`create schema ${schema}`);
  } catch (error) {
    await pool.end();
    throw createConnectionError('PostgreSQL', url, error);
  }
  return { name: 'PostgreSQL', ...queriesOf(pool), transaction: (work) => transaction(pool, work), close };
}

const queriesOf = (connection: pg.Pool | pg.PoolClient): Queries => ({
  query: (sql, params) => connection.query<Row>(sql, params),
});

async function transaction(pool: pg.Pool, work: (tx: Queries) => Promise<boolean>): Promise<boolean> {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const commit = await work(queriesOf(client));
    await client.query(commit ? 'commit' : 'rollback');
    client.release();
    return commit;
  } catch (error) {
    client.release(true); // ends the connection, and the server rolls back
    throw error;
  }
}
