/** The unguarded writes, so that the lock alone has to prevent overselling. */
export * from '../before/stock.js';
