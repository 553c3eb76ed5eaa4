/** The SQL functions for named locks, of PostgreSQL, MySQL and SQL Server. */
const ADVISORY_LOCK =
  /\bpg_(?:try_)?advisory_|\bselect\s+(?:get|release)_lock\s*\(|\bsp_(?:get|release)applock\b/i;

export const takesAdvisoryLock = (sql: string): boolean => ADVISORY_LOCK.test(sql);
