/** The order service over HTTP. */
import type { FastifyInstance } from 'fastify';
import type { Order } from '../shop.js';
import type { Outcome } from './place-order.js';

/** On 202 and 503 the client retries with the same idempotency key. */
const STATUS: Readonly<Record<Outcome, number>> = {
  placed: 201,
  received: 202,
  paying: 202,
  refunding: 202,
  refunded: 409,
  rejected: 409,
  busy: 503,
};

const SCHEMA = {
  headers: {
    type: 'object',
    required: ['idempotency-key'],
    properties: { 'idempotency-key': { type: 'string', minLength: 1, maxLength: 100 } },
  },
  body: {
    type: 'object',
    required: ['sku', 'units'],
    properties: {
      sku: { type: 'string', minLength: 1, maxLength: 100 },
      units: { type: 'integer', minimum: 1, maximum: 1_000_000 },
    },
  },
};

interface Request {
  Headers: { 'idempotency-key': string };
  Body: Omit<Order, 'id'>;
}

/**
 * `POST /orders` places an order once for each `Idempotency-Key`. A repeated request returns the order's state.
 *
 * @param options.place places an order, or returns the state of an existing one
 */
export function ordersApi(
  app: FastifyInstance,
  { place }: { place: (order: Order) => Promise<Outcome> },
  done: () => void,
): void {
  app.post<Request>('/orders', { schema: SCHEMA }, async ({ headers, body }, reply) => {
    const id = headers['idempotency-key'];
    const state = await place({ id, ...body });
    if (state === 'busy') reply.header('retry-after', 1);
    return reply.code(STATUS[state]).send({ id, state });
  });
  done();
}
