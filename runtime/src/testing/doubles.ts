/** Lets a hand-written test double of a Redis client answer the scripts that release and renew a lock. */
import { show, wrongType } from '../arguments.ts';
import { ADAPTER } from '../clients/adapter.ts';
import { opaque } from '../clients/opaque.ts';
import { RELEASE, RELEASE_FOREIGN, RENEW, SET_TTL } from '../scripts/index.ts';
import type { ScriptTemplate } from '../scripts/template.ts';

export interface AnswerOptions {
  /** Call the double's `get` first, and leave a key alone unless it holds the token. By default, every token is the owner's. */
  checkOwner?: boolean;
}

/** Fits the `eval` of any type that a project declares for its client, whatever reply that type expects. */
interface Evaluates {
  eval: (...args: unknown[]) => Promise<never>;
}

type Method = (...args: unknown[]) => unknown;
type Double = Partial<Record<'get' | 'del' | 'unlink' | 'expire' | 'pexpire' | 'pExpire' | 'eval', Method>>;

interface KnownScript {
  readonly run: (double: Double, key: unknown, ttlMs: number) => unknown;
  /** The reply for a key that does not exist. */
  readonly absent: number;
}

function release(double: Double, key: unknown): unknown {
  const remove =
    double.del ?? double.unlink ?? wrongType('the mock needs a del or unlink method to release a lock');
  return remove.call(double, key);
}

/** A double without these methods has no TTL to extend. */
const renew = (double: Double, key: unknown, ttlMs: number): unknown =>
  double.expire
    ? double.expire(key, ttlMs / 1000)
    : (double.pexpire ?? double.pExpire)?.call(double, key, ttlMs);

/** The runtime asks who holds a key by extending it by 0 ms, which `expire` would take for an order to delete it. */
const extend: KnownScript['run'] = (double, key, ttlMs) => ttlMs === 0 || renew(double, key, ttlMs);

const compact = (script: unknown): string => String(script).replace(/\s+/g, '');

const ofRuntime = (template: ScriptTemplate): string =>
  compact(template({ count: 1, hasQueues: false, hasFences: false }).text);

/** The script that a fix writes into a project without the runtime. */
const ofFix = (command: string): string =>
  compact(`if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(${command}) end return 0`);

const SCRIPTS = new Map<string, KnownScript>([
  [ofRuntime(RELEASE_FOREIGN), { run: release, absent: -1 }],
  [ofRuntime(RENEW), { run: extend, absent: -1 }],
  [ofRuntime(SET_TTL), { run: renew, absent: -1 }],
  [ofFix("'del', KEYS[1]"), { run: release, absent: 0 }],
  [ofFix("'pexpire', KEYS[1], ARGV[2]"), { run: renew, absent: 0 }],
]);

/** The key and the arguments, as ioredis, Upstash and node-redis pass them. */
function readOperands([first, ...rest]: readonly unknown[]): unknown[] {
  if (Array.isArray(first)) return [first, ...rest].flat();
  if (typeof first !== 'object') return rest;
  const call = first as { keys: unknown[]; arguments: unknown[] };
  return [...call.keys, ...call.arguments];
}

async function answer(
  double: Double,
  { run, absent }: KnownScript,
  operands: readonly unknown[],
  { checkOwner }: AnswerOptions,
): Promise<number> {
  const [key, token, ttlMs] = readOperands(operands);
  if (checkOwner) {
    const holder = (await (double.get ?? wrongType('checkOwner needs a mock with a get method')).call(
      double,
      key,
    )) as string | number | null | undefined;
    if (holder === null || holder === undefined) return absent;
    if (String(holder) !== String(token)) return 0;
  } else if (token === '') {
    // The runtime sends this for the missing token of a refused acquire.
    return absent;
  }
  const reply = await run(double, key, Number(ttlMs));
  return reply === 0 || reply === false ? absent : 1;
}

const refuseScript = (): never =>
  wrongType(
    'this mock answers only a release or renewal by token; for leases and other scripts, use InMemoryRedis or ioredis-mock',
  );

/**
 * Makes an object of stubs, a fake or a fake's class answer a release by calling its own `del`, and a renewal by calling its own
 * `expire`. Assertions on those methods keep their meaning. Other scripts go to the double's own `eval`, and so does a
 * release if it has no `del`.
 *
 * @returns the same double, with `eval` in its type
 */
export function answerLockScripts<T extends object>(double: T, options: AnswerOptions = {}): T & Evaluates {
  const target: unknown =
    typeof (double as object) === 'function' ? (double as { prototype?: unknown }).prototype : double;
  if (typeof target !== 'object' || target === null)
    return wrongType(`double must be an object or a class, got ${show(double)}`);
  const own = (target as Double).eval;
  // A proxy keeps the members of a mock function, such as `mockResolvedValue`.
  const evaluate = new Proxy(own ?? refuseScript, {
    apply(other, self: Double, [text, ...operands]: unknown[]): unknown {
      // The runtime retries a failed release in the background, which would call `del` during a later test.
      if (!own && compact(text) === ofRuntime(RELEASE)) return Promise.resolve(-1);
      const script = SCRIPTS.get(compact(text));
      const isOwnRelease = !!own && script?.run === release && !self.del && !self.unlink;
      return script && !isOwnRelease
        ? answer(self, script, operands, options)
        : Reflect.apply(other, self, [text, ...operands]);
    },
  });
  Object.defineProperties(target, {
    eval: { value: evaluate, configurable: true, writable: true },
    // The runtime tells clients and pipelines apart by their methods, of which a double may have any selection.
    // This property is enumerable so that a spread copy, which may lack `eval`, answers too.
    [ADAPTER]: {
      configurable: true,
      enumerable: true,
      value: (client: Double) =>
        opaque({
          eval: (...args: unknown[]): unknown => Reflect.apply(client.eval ?? evaluate, client, args),
        }),
    },
  });
  return double as T & Evaluates;
}
