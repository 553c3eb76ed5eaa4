/** @upstash/redis and @vercel/kv: Redis over HTTP. The client retries a request that got no response. */
import { systemClock } from '../clock.ts';
import { byCommand, type ClientAdapter, type ScriptArgument } from './adapter.ts';
import { hasMockFunction } from './stand-ins.ts';

/** The methods that identify this client. */
export interface UpstashClient {
  createScript(...args: never[]): unknown;
  eval(...args: never[]): unknown;
  evalsha(...args: never[]): unknown;
}

interface Callable {
  client: { request(request: { body: ScriptArgument[] }): Promise<{ result?: unknown; error?: string }> };
  eval(script: string, keys: readonly string[], args: readonly ScriptArgument[]): Promise<unknown>;
}

export function upstash(client: UpstashClient): ClientAdapter {
  const callable = client as unknown as Callable;
  // The library's own `eval` would hold a lock command in a pipeline with the application's, so that gets a request of its own.
  const direct = byCommand(async (command, args) => {
    const { result, error } = await callable.client.request({ body: [command, ...args] });
    if (error !== undefined) throw new Error(error);
    return result;
  });
  // The library creates that method on each read, so only its source identifies it. Any other `eval` is called.
  const isWrapped = (): boolean => !String(Reflect.get(client, 'eval')).includes('withAutoPipeline');
  return {
    library: '@upstash/redis',
    clock: systemClock,
    keyPrefix: '',
    isClosed: () => false,
    isWrapped,
    isMock: () => hasMockFunction(client, 'eval'),
    ...direct,
    eval: (script, keys, args) => (isWrapped() ? callable : direct).eval(script, keys, args),
    evalOnce: (script, keys, args) => callable.eval(script, keys, args),
    // The library stores null and objects, buffers included, as JSON.
    toArgument: (token) => (typeof token === 'object' ? JSON.stringify(token) : (token ?? null)),
  };
}
