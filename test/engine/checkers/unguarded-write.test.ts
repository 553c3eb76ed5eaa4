/** A write that comes after the lock was lost overwrites what the next holder wrote. */
import { expectMarked, START } from './analyzed.ts';

const locked = (write: string): string => `${START}
  export async function setStock(sku, units, version, db) {
    const token = randomUUID();
    if (!(await redis.set(sku, token, 'PX', 8000, 'NX'))) return;
    try {
      ${write}
    } finally {
      await redis.eval(UNLOCK, 1, sku, token);
    }
  }`;

expectMarked(['unguardedWrite'], {
  'the stock that the next request has sold is back': locked(
    "await db.query('update stock set units = $1 where sku = $2', [units, sku]); // ! unguardedWrite",
  ),
  'only as much as is there': locked(
    "await db.query('update stock set units = units - $1 where sku = $2 and units >= $1', [units, sku]);",
  ),
  'a read': locked("await db.query('select units from stock where sku = $1', [sku]);"),
  'the row alone, in Prisma': locked(
    'await db.stock.update({ where: { id: sku }, data: { units } }); // ! unguardedWrite',
  ),
  'the row as it was read': locked(
    'await db.stock.update({ where: { id: sku, version }, data: { units } });',
  ),
  'the row alone, in Knex': locked(
    "await db('stock').where({ id: sku }).update({ units }); // ! unguardedWrite",
  ),
  'a hash is no row': `import { createHash } from 'node:crypto';${locked(
    "const digest = createHash('sha256'); digest.update(sku); await db.insert(digest.digest('hex'));",
  )}`,
  'before the lock is taken': `${START}
    export async function setStock(sku, units, db) {
      const token = randomUUID();
      await db.query('update stock set units = $1 where sku = $2', [units, sku]);
      if (!(await redis.set(sku, token, 'PX', 8000, 'NX'))) return;
      await redis.eval(UNLOCK, 1, sku, token);
    }`,
});
