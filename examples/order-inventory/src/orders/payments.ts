import type { Order } from '../shop.js';

/** The payment provider. Both calls are idempotent by order id. */
export interface Payments {
  /**
   * @param signal aborts the call if the lease is lost; it is then unknown whether the customer was charged
   * @returns false when the payment is declined
   */
  charge(order: Order, signal: AbortSignal): Promise<boolean>;
  /** Refunds the charge, if there was one. */
  refund(id: string): Promise<void>;
}
