/** The service's SQL interface, on PGlite or PostgreSQL. */
import { openPglite } from './pglite.js';
import { openPostgres } from './postgres.js';

export type Row = Readonly<Record<string, unknown>>;

/** Compatible with a pool or client of pg. */
export interface Queries {
  query(sql: string, params?: unknown[]): Promise<{ rows: Row[] }>;
}

export interface Database extends Queries {
  readonly name: 'PGlite' | 'PostgreSQL';
  /**
   * Runs the work in one transaction.
   *
   * @returns the work's result: `true` commits, `false` rolls back. An error rolls back and is rethrown
   */
  transaction(work: (tx: Queries) => Promise<boolean>): Promise<boolean>;
  /** Drops what was created and disconnects. */
  close(): Promise<void>;
}

/**
 * Opens an empty database: embedded PGlite, or a new schema on a PostgreSQL server.
 *
 * @param url address of the server, as in `DATABASE_URL`; embedded when left out
 */
export const openDatabase = (url?: string): Promise<Database> => (url ? openPostgres(url) : openPglite());

/** Recreates the tables and stocks one item, in a transaction, so that concurrent readers never miss a table. */
export async function stockUp(
  db: Database,
  tables: readonly string[],
  sku: string,
  units: number,
): Promise<void> {
  await db.transaction(async (tx) => {
    await tx.query('drop table if exists stock');
    await tx.query('drop table if exists orders');
    for (const table of tables) await tx.query(table);
    await tx.query('insert into stock (sku, units) values ($1, $2)', [sku, units]);
    return true;
  });
}
