/** PostgreSQL writes that stay correct after a lost lock: guarded by a fencing token, or by an idempotency key. */
export type { ConnectionPool, PooledConnection, Queryable } from './connection.ts';
export {
  fenceColumnSql,
  guardedUpdate,
  guardedUpdateOutcome,
  guardedUpdateSql,
  type GuardedUpdate,
  type GuardedUpdateOutcome,
  type SqlStatement,
} from './guarded-update.ts';
export {
  idempotencyTableSql,
  once,
  OnceInProgressError,
  type OnceOptions,
  type OnceOutcome,
} from './once.ts';
