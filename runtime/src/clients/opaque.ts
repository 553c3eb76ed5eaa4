/**
 * Mocks, and wrappers that hide which client they forward to. The libraries disagree on how EVAL is called, so each way is tried
 * until one gets a reply. That is safe: a script that is called in another library's way gets no keys, and changes nothing.
 */
import { systemClock } from '../clock.ts';
import { orUndefined } from '../proxies.ts';
import type { ClientAdapter, ScriptArgument } from './adapter.ts';
import { toIoredisArgument } from './ioredis.ts';
import { carryKeys, toNodeRedisArgument } from './node-redis.ts';
import { hasMockFunction } from './stand-ins.ts';

/** A mock needs only `eval`, as ioredis defines it. */
export interface EvalOnlyClient {
  eval(script: string, keyCount: number, ...keysAndArgs: string[]): unknown;
}

type Method = 'eval' | 'customCommand' | 'send' | 'createScript' | 'getMasters';
/** Returns undefined if the client has no such method. */
type Invoke = (method: Method, ...args: unknown[]) => unknown;
type Convention = (
  invoke: Invoke,
  script: string,
  keys: readonly string[],
  args: readonly ScriptArgument[],
) => unknown;

const asNodeRedis: Convention = (invoke, script, keys, args) =>
  invoke('eval', carryKeys(script, keys), { keys, arguments: args });

const asUpstash: Convention = (invoke, script, keys, args) => invoke('eval', script, keys, args);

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

/**
 * Two clients are identified first, by calls that send nothing, because a wrong `eval` harms them. It mixes up the replies of the
 * automatic pipeline of Upstash, and blocks the process on a closed cluster of node-redis 4 or 5.
 */
async function selectConventions(script: unknown, masters: unknown): Promise<readonly Convention[]> {
  const [made, nodes] = await Promise.all(
    [script, masters].map((answer) => Promise.resolve(answer).catch(() => undefined)),
  );
  if (typeof (made as { eval?: unknown } | undefined)?.eval === 'function') return [asUpstash];
  const isCluster = Array.isArray(nodes) && nodes.every((node: { address?: unknown }) => node.address);
  return isCluster ? [asNodeRedis] : CONVENTIONS;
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
    mixesReplies: true,
    mayBeMock: true,
    isMock: () => hasMockFunction(client, 'eval'),
    toArgument(token) {
      if (known === asNodeRedis) return toNodeRedisArgument(token);
      // The client behind the wrapper may be ioredis, or still turn out to be node-redis, whose EVAL refuses these types.
      return typeof token === 'number' || typeof token === 'boolean'
        ? String(token)
        : toIoredisArgument(token);
    },
    async eval(script, keys, args) {
      if (known) return await known(invoke, script, keys, args);
      const made = orUndefined(() => invoke('createScript', ''));
      const masters = orUndefined(() => invoke('getMasters'));
      const conventions = (made ?? masters) ? await selectConventions(made, masters) : CONVENTIONS;
      let cause: unknown;
      for (const call of conventions) {
        try {
          const reply = await call(invoke, script, keys, args);
          // No script returns nil: the wrapper ignored the call, or swallowed its error.
          if (reply === undefined || reply === null) continue;
          if (reply === client) throw new TypeError('the client queues its commands: pass the client itself');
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
