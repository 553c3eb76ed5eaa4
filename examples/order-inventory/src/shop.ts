/** What the service before and after the repair has in common. */
import type { Database } from './database/database.js';

export interface Order {
  /** Chosen by the caller and kept when the request is sent again. */
  readonly id: string;
  readonly sku: string;
  readonly units: number;
}

/** Charges an order; `false` if the payment is declined. It can outlast the TTL. */
export type Pay = (order: Order) => Promise<boolean>;

export interface Shop {
  readonly db: Database;
  readonly pay: Pay;
}

export type Outcome = 'placed' | 'busy' | 'declined' | 'sold out';
