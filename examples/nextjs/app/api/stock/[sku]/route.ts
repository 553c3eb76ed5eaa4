/** `POST /api/stock/apple` stores the warehouse's stock count. */
import { Redis } from 'ioredis';
import { createLocks, LeaseLostError, LockBusyError, LockUnavailableError } from 'lockproof';
import { guardedUpdate } from 'lockproof/sql';
import { Pool } from 'pg';

// `next build` loads this file without a Redis, so the client connects on its first command.
const redis = new Redis(process.env.REDIS_URL ?? 'redis://127.0.0.1:6379', { lazyConnect: true });
const locks = createLocks(redis, { ttlMs: 8_000, waitMs: 2_000, fence: true });
// Without a listener, a broken idle connection ends the process. The pool replaces it.
const db = new Pool().on('error', () => undefined);

export async function POST(
  request: Request,
  { params }: { params: Promise<{ sku: string }> },
): Promise<Response> {
  const { sku } = await params;
  try {
    // A client that disconnects stops waiting.
    return await locks.withLock(
      `stock:lock:${sku}`,
      { signal: request.signal },
      async ({ signal, fence }) => {
        // The lease's signal aborts the request if the lease is lost.
        const counted = await fetch(`${process.env.WAREHOUSE_URL}/${encodeURIComponent(sku)}`, { signal });
        const { units } = (await counted.json()) as { units: number };
        // The fencing token makes the database reject a stale write.
        const outcome = await guardedUpdate(db, { table: 'stock', key: { sku }, set: { units }, fence });
        return outcome.written
          ? Response.json({ sku, units })
          : Response.json({ error: outcome.reason }, { status: 409 });
      },
    );
  } catch (error) {
    return toErrorResponse(error);
  }
}

/** No stale data was written, so the client can retry. */
function toErrorResponse(error: unknown): Response {
  const isOurs = [LockBusyError, LeaseLostError, LockUnavailableError].some((Kind) => error instanceof Kind);
  if (!isOurs) throw error;
  return Response.json({ error: 'try again' }, { status: 503, headers: { 'retry-after': '1' } });
}
