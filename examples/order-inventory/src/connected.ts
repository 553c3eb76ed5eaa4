import type { Redis } from 'ioredis';
import { createConnectionError } from './server-address.js';

/**
 * Connects a client that was created with `lazyConnect`. Its commands report later failures.
 *
 * @throws Error that names the server at `url` when it does not answer
 */
export async function connected<Client extends Redis>(client: Client, url: string): Promise<Client> {
  let cause: unknown;
  client.on('error', (error) => (cause = error));
  try {
    await client.connect();
  } catch (error) {
    client.disconnect();
    throw createConnectionError('Redis', url, cause ?? error);
  }
  return client;
}
