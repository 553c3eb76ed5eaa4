/** Adapts the user's lock functions to the interface of `proveLock`. */
import { randomUUID } from 'node:crypto';
import type { LockFunctions } from '../../testing/prove.ts';
import { functionsOfSection, type Entered } from '../../testing/sections.ts';
import type { AnyFunction, Call, Found, Owner } from './functions.ts';
import { flatten, type Parameter, type Role } from './parameters.ts';

/** The arguments that all calls share. */
export interface SharedArguments {
  client: unknown;
  ttlMs: number;
  /** The values of `--arg`, by parameter name. */
  args: Readonly<Record<string, unknown>>;
}

/** One call of the acquire: its receiver, the token passed, and its result. */
export interface Acquisition {
  readonly owner: object;
  readonly token: string;
  readonly result: unknown;
}

type Values = Partial<Record<Role, unknown>>;
type Operation = (key: string, held: Acquisition) => unknown;

function argumentsFor(parameters: readonly Parameter[], given: SharedArguments, values: Values): unknown[] {
  const { client, ttlMs, args } = given;
  const takesKey = flatten(parameters).some(({ role }) => role === 'key');
  const all: Values = {
    client,
    ttlMs,
    ttlSeconds: Math.ceil(ttlMs / 1_000),
    options: takesKey ? { ttlMs } : { ttlMs, key: values.key },
    keys: [values.key],
    ...values,
  };
  const valueOf = ({ name, role, properties }: Parameter): unknown => {
    if (Object.hasOwn(args, name)) return args[name];
    if (properties) return Object.fromEntries(properties.map((each) => [each.name, valueOf(each)]));
    if (role === 'left out' || role === 'unknown') return undefined;
    // If the acquire returned `{ lockValue }`, a parameter `lockValue` gets that field.
    const { handle } = values;
    return (role === 'token' || role === 'handle') && hasField(handle, name) ? handle[name] : all[role];
  };
  return parameters.map(valueOf);
}

const hasField = (value: unknown, name: string): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, name);

const call = (owner: object, { name, parameters }: Call, given: SharedArguments, values: Values): unknown =>
  (owner as Record<string, AnyFunction>)[name]?.(...argumentsFor(parameters, given, values));

/** Returns the receiver for a key. A class is instantiated once, unless its constructor takes the key. */
function ownerOf({ object, constructed }: Owner, given: SharedArguments): (key: string) => object {
  if (!constructed) return () => object;
  const { constructor: Class } = object as { constructor: new (...args: unknown[]) => object };
  const make = (key: string): object => new Class(...argumentsFor(constructed, given, { key }));
  if (constructed.some(({ role }) => role === 'key')) return make;
  let shared: object | null = null;
  return (key) => (shared ??= make(key));
}

/** Calls the acquire once, without interpreting its result. */
export function bindAcquire(found: Found, given: SharedArguments): (key: string) => Promise<Acquisition> {
  const ownerFor = ownerOf(found.owner, given);
  return async (key) => {
    const token = randomUUID();
    const owner = ownerFor(key);
    return { owner, token, result: await call(owner, found.acquire, given, { key, token }) };
  };
}

/** The section of a module as `proveLock` takes it. */
export function bindSection({ owner, acquire }: Found, given: SharedArguments): LockFunctions<Entered> {
  const ownerFor = ownerOf(owner, given);
  return functionsOfSection(async (key, work) => {
    await call(ownerFor(key), acquire, given, { key, work, token: randomUUID() });
  });
}

/**
 * The functions of a module as `proveLock` takes them.
 *
 * @param taken the result of a successful acquire, which may be undefined
 * @param ttlMs the TTL that the key really had, which renewals also use
 * @returns null if there is no way to release
 */
export function bindFunctions(
  found: Found,
  given: SharedArguments,
  taken: unknown,
  ttlMs: number,
): LockFunctions<Acquisition> | null {
  const acquire = bindAcquire(found, given);
  const ownToken = flatten(found.acquire.parameters).some(({ role }) => role === 'token');
  const act = (named: Call | null, own: readonly string[]): Operation | null => {
    if (named)
      return (key, held) =>
        call(held.owner, named, { ...given, ttlMs }, { key, ...identityOf(held, key, ownToken) });
    const method = own.find(
      (name) => typeof (taken as Record<string, unknown> | null)?.[name] === 'function',
    );
    return method === undefined
      ? null
      : (_key, { result }) => (result as Record<string, AnyFunction>)[method]?.(ttlMs);
  };
  const release = act(found.release, ['release', 'unlock']) ?? bindReturnedRelease(taken);
  const renew = act(found.renew, ['renew', 'extend']);
  if (!release) return null;
  return {
    acquire: async (key) => {
      const held = await acquire(key);
      return isRefusal(held.result) && held.result !== taken ? null : held;
    },
    release: async (key, held) => await release(key, held),
    ...(renew && { renew: async (key: string, held: Acquisition) => await renew(key, held) }),
  };
}

/** An acquire may return its release function. */
const bindReturnedRelease = (taken: unknown): Operation | null =>
  typeof taken === 'function' ? (_key, { result }) => (result as AnyFunction)() : null;

/** Identifies the lease to a release: by the token passed to the acquire, or by the acquire's result. */
function identityOf({ token, result }: Acquisition, key: string, ownToken: boolean): Values {
  if (ownToken) return { token, handle: token };
  if (typeof result === 'object' && result !== null) {
    return { token: 'token' in result ? result.token : result, handle: result };
  }
  // A plain success value identifies nothing, so the key is used.
  const handle = typeof result === 'string' && result !== 'OK' ? result : key;
  return { token: handle, handle };
}

/** True if the result of an acquire means failure, such as null or `{ acquired: false }`. */
export function isRefusal(result: unknown): boolean {
  if (typeof result === 'number') return result <= 0;
  if (typeof result !== 'object' || result === null) return !result;
  const fields = result as Record<string, unknown>;
  return (
    Boolean(fields.error) || ['acquired', 'success', 'locked', 'ok'].some((name) => fields[name] === false)
  );
}
