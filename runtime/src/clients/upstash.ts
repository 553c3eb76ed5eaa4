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
  request(request: { body: string[] }): Promise<{ result?: unknown; error?: string }>;
}

export function upstash(client: UpstashClient): ClientAdapter {
  const requester = (client as unknown as { client: Requester }).client;
  return {
    library: '@upstash/redis',
    clock: systemClock,
    keyPrefix: '',
    isClosed: () => false,
    ...byCommand(async (command, args) => {
      const { result, error } = await requester.request({ body: [command, ...args] }).catch(throwRedacted);
      if (error !== undefined) throw new Error(error);
      return result;
    }),
  };
}

/** Error messages end with the whole command, which includes the token. */
export function throwRedacted(error: unknown): never {
  const text = error instanceof Error ? error.message : String(error);
  throw new Error(text.replace(/, command was: .*/s, ''));
}
