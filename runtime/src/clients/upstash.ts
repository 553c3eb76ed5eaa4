/** @upstash/redis and @vercel/kv: Redis over HTTP. The client retries a request that got no response. */
import { systemClock } from '../clock.js';
import { byCommand, type ClientAdapter } from './adapter.js';

/** The methods that identify this client. */
export interface UpstashClient {
  createScript(...args: never[]): unknown;
  eval(...args: never[]): unknown;
  evalsha(...args: never[]): unknown;
}

interface Requester {
  retry?: { attempts: number; backoff(retries: number): number };
  request(request: { body: string[] }): Promise<{ result?: unknown; error?: string }>;
}

export function upstash(client: UpstashClient): ClientAdapter {
  let retries = 0;
  const requester = observeRetries((client as unknown as { client: Requester }).client, () => {
    retries += 1;
  });
  return {
    library: '@upstash/redis',
    clock: systemClock,
    keyPrefix: '',
    connection: () => retries,
    isClosed: () => false,
    ...byCommand(async (command, args) => {
      const { result, error } = await requester.request({ body: [command, ...args] }).catch(throwRedacted);
      if (error !== undefined) throw new Error(error);
      return result;
    }),
  };
}

/** Derives a requester that reports its retries, without changing the user's. */
function observeRetries(requester: Requester, onRetry: () => void): Requester {
  const { retry } = requester;
  if (!retry) return requester;
  const backoff = (retries: number): number => {
    onRetry();
    return retry.backoff(retries);
  };
  return Object.create(requester, { retry: { value: { ...retry, backoff } } }) as Requester;
}

/** Error messages end with the whole command, which includes the token. */
export function throwRedacted(error: unknown): never {
  const text = error instanceof Error ? error.message : String(error);
  throw new Error(text.replace(/, command was: .*/s, ''));
}
