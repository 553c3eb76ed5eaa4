/** The states of an order. Each transition is one conditional update, so only one of two concurrent attempts succeeds. */
import type { Queries } from '../database/database.js';

/**
 * `received` → `paying` → `placed`: the customer is charged, then the units are taken.
 * `paying` → `refunding` → `refunded`: the customer may have been charged, but gets no units.
 * `rejected`: nothing was charged.
 */
export type State = 'received' | 'paying' | 'placed' | 'refunding' | 'refunded' | 'rejected';

export const TABLES = [
  `create table stock (
     sku text primary key,
     units integer not null check (units >= 0),
     fence bigint not null default 0
   )`,
  `create table orders (
     id text primary key,
     sku text not null,
     units integer not null,
     state text not null,
     changed_at timestamptz not null default now()
   )`,
];

/** @returns false if the order was no longer in the state `from` */
export async function move(db: Queries, id: string, from: State, to: State): Promise<boolean> {
  const { rows } = await db.query(
    'update orders set state = $3, changed_at = now() where id = $1 and state = $2 returning id',
    [id, from, to],
  );
  return rows.length > 0;
}

export async function stateOf(db: Queries, id: string): Promise<State | null> {
  const { rows } = await db.query('select state from orders where id = $1', [id]);
  return (rows[0]?.state as State | undefined) ?? null;
}
