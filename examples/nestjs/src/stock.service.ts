import { Injectable } from '@nestjs/common';
import { guardedUpdate } from 'lockproof/sql';
import { Pool } from 'pg';
import { currentLease, Locked } from './locked.js';

@Injectable()
export class StockService {
  constructor(private readonly db: Pool) {}

  /** Stores the warehouse's stock count. */
  @Locked((sku: string) => `stock:lock:${sku}`, { waitMs: 2_000 })
  async recount(sku: string): Promise<number> {
    const { signal, fence } = currentLease();
    // The signal aborts the request if the lease is lost.
    const response = await fetch(`${process.env.WAREHOUSE_URL}/${encodeURIComponent(sku)}`, { signal });
    const { units } = (await response.json()) as { units: number };
    // The fencing token makes the database reject a stale write.
    const outcome = await guardedUpdate(this.db, { table: 'stock', key: { sku }, set: { units }, fence });
    if (!outcome.written) throw new Error(`the count of ${sku} was not written: ${outcome.reason}`);
    return units;
  }
}
