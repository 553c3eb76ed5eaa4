/** Completes orders that a crashed process left unfinished. */
import { refund, type Shop } from './place-order.js';
import { move } from './states.js';

/**
 * Refunds orders that may have been charged, and rejects the others. It is safe beside a request that is only slow, because
 * each state change succeeds once.
 *
 * @param olderThanMs orders that changed more recently are skipped
 * @returns the number of orders handled
 */
export async function recover(shop: Pick<Shop, 'db' | 'payments'>, olderThanMs: number): Promise<number> {
  const { rows } = await shop.db.query(
    `select id, state from orders
     where state in ('received', 'paying', 'refunding') and changed_at <= now() - $1 * interval '1 millisecond'`,
    [olderThanMs],
  );
  for (const { id, state } of rows) {
    if (state === 'received') await move(shop.db, String(id), 'received', 'rejected');
    else await refund(shop, String(id));
  }
  return rows.length;
}
