/**
 * Mocks, and wrappers that hide which client they forward to. The libraries disagree on how EVAL is called, so each way is tried
 * until one gets a reply. That is safe: a script that is called in another library's way gets no keys, and changes nothing.
 */
import { systemClock } from '../clock.js';
import type { ClientAdapter } from './adapter.js';
import { throwRedacted } from './upstash.js';

/** A mock needs only `eval`, as ioredis defines it. */
export interface EvalOnlyClient {
  eval(script: string, keyCount: number, ...keysAndArgs: string[]): unknown;
}

type Method = 'eval' | 'customCommand' | 'send' | 'createScript';
/** Returns undefined if the client has no such method. */
type Invoke = (method: Method, ...args: unknown[]) => unknown;
type Convention = (
  invoke: Invoke,
  script: string,
  keys: readonly string[],
  args: readonly string[],
) => unknown;

/** A cluster of node-redis 4 sends `eval` to random nodes, and gives up with MOVED after a few. */
const asNodeRedis: Convention = async (invoke, script, keys, args) => {
  for (let retries = 3; ; retries -= 1) {
    try {
      return await invoke('eval', script, { keys, arguments: args });
    } catch (error) {
      if (retries === 0 || !String(error).includes('MOVED')) throw error;
    }
  }
};

const asUpstash: Convention = (invoke, script, keys, args) =>
  Promise.resolve(invoke('eval', script, keys, args)).catch(throwRedacted);

/** Those of ioredis, node-redis, valkey-glide and Bun. */
const CONVENTIONS: readonly Convention[] = [
  (invoke, script, keys, args) => invoke('eval', script, keys.length, ...keys, ...args),
  asNodeRedis,
  (invoke, script, keys, args) =>
    invoke('customCommand', ['EVAL', script, String(keys.length), ...keys, ...args]),
  (invoke, script, keys, args) => invoke('send', 'EVAL', [script, String(keys.length), ...keys, ...args]),
];

/** The client has no such method, or the script ran without keys. Wrappers may wrap the error. */
const isWrongCall = (error: unknown): boolean =>
  /not a function|reading '(?:apply|call|bind)'|arguments must be strings/i.test(String(error)) ||
  (error instanceof Error && error.cause !== undefined && isWrongCall(error.cause));

/** Upstash is asked first, by a call that sends nothing: a wrong `eval` would mix up the replies of its automatic pipeline. */
async function isUpstash(script: unknown): Promise<boolean> {
  const made = (await Promise.resolve(script).catch(() => undefined)) as { eval?: unknown } | undefined;
  return typeof made?.eval === 'function';
}

export function opaque(client: object): ClientAdapter {
  let known: Convention | undefined;
  const invoke: Invoke = (method, ...args) => {
    const member = orUndefined(() => (client as Record<Method, unknown>)[method]);
    return typeof member === 'function' ? Reflect.apply(member, client, args) : undefined;
  };
  return {
    library: 'custom',
    clock: systemClock,
    keyPrefix: '',
    isOpaque: true,
    isClosed: () => false,
    connection: () => undefined,
    async eval(script, keys, args) {
      if (known) return await known(invoke, script, keys, args);
      const probe = orUndefined(() => invoke('createScript', ''));
      let cause: unknown;
      for (const call of probe !== undefined && (await isUpstash(probe)) ? [asUpstash] : CONVENTIONS) {
        try {
          const reply = await call(invoke, script, keys, args);
          // No script returns nil: the wrapper ignored the call, or swallowed its error.
          if (reply === undefined || reply === null) continue;
          known = call;
          return reply;
        } catch (error) {
          if (!isWrongCall(error)) throw error;
          cause ??= error;
        }
      }
      throw new Error('the client returned no reply to EVAL: does it forward eval()?', { cause });
    },
  };
}

function orUndefined(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    return undefined;
  }
}
