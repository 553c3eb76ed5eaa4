/** Finds the exports that acquire, release and renew a lock, by their names. */
import { LOCK_API_NAMES } from 'lockproof-engine/vocabulary';
import { Problem, tryOrNull } from '../shared.ts';
import type { Texts } from '../texts.ts';
import { flatten, readParameters, type FunctionRole, type Parameter } from './parameters.ts';

export type AnyFunction = (...args: unknown[]) => unknown;
type Act = Exclude<FunctionRole, 'constructor'>;

/** A function of the module, with the roles of its parameters. */
export interface Call {
  readonly name: string;
  readonly parameters: readonly Parameter[];
}

/** The receiver of the functions: the module, an exported object, or a class to instantiate. */
export interface Owner {
  /** The export's name; null for the module itself. */
  readonly name: string | null;
  readonly object: object;
  /** Its parameters, for a class. */
  readonly constructed: readonly Parameter[] | null;
}

export interface Found {
  readonly owner: Owner;
  readonly acquire: Call;
  /** True if `acquire` also runs a callback and releases. */
  readonly isSection: boolean;
  /** Null for a section, and if the acquire returns a handle that releases. */
  readonly release: Call | null;
  readonly renew: Call | null;
}

/**
 * @param given names of parameters that the user has values for
 * @throws Problem if the functions or the roles of their parameters cannot be inferred
 */
export function findLock(module: object, given: ReadonlySet<string>, texts: Texts): Found {
  const found = pickLock(module, given, texts);
  const names = parametersOf(found).map(({ name }) => name);
  const stray = [...given].find((name) => !names.includes(name));
  if (stray !== undefined) throw new Problem(texts.prove.noParameter(stray, formatSignatures(found)));
  const unknown = parametersOf(found).flatMap(({ role, name }) => (role === 'unknown' ? [name] : []));
  if (unknown.length > 0)
    throw new Problem(texts.prove.unknown(formatSignatures(found), [...new Set(unknown)]));
  return found;
}

function pickLock(module: object, given: ReadonlySet<string>, texts: Texts): Found {
  for (const owner of ownersIn(module, given)) {
    const pick = (act: Act, before?: readonly Parameter[]): Call | null => {
      const picked = pickCall(owner.object, act, texts);
      return picked && { name: picked.name, parameters: readParameters(picked.fn, act, given, before) };
    };
    const acquire = pick('acquire');
    if (acquire) {
      const { parameters } = acquire;
      const [release, renew] = [pick('release', parameters), pick('renew', parameters)];
      return { owner, acquire, isSection: false, release, renew };
    }
    const section = pick('section');
    if (section) return { owner, acquire: section, isSection: true, release: null, renew: null };
  }
  throw new Problem(texts.prove.noFunctions(namesIn(module).join(', ')));
}

const callsOf = ({ acquire, release, renew }: Found): Call[] =>
  [acquire, release, renew].filter((call) => call !== null);

/** The parameters of all functions and of the constructor. */
const parametersOf = (found: Found): Parameter[] =>
  flatten([...(found.owner.constructed ?? []), ...callsOf(found).flatMap(({ parameters }) => parameters)]);

/** Names the parameters that were omitted or guessed. A guessed key is verified in Redis, so it is excluded. */
export const listDoubtfulParameters = (found: Found): string[] => {
  const doubtful = parametersOf(found).filter(
    ({ role, guessed }) => role === 'left out' || (guessed && role !== 'key'),
  );
  return [...new Set(doubtful.map(({ name }) => name))];
};

/** The functions as their module has them: `locks.acquire(key), locks.release(key)`. */
export function formatSignatures(found: Found): string {
  const { name: object } = found.owner;
  const owner = object === null || object === 'default' ? '' : `${object}.`;
  return callsOf(found)
    .map(({ name, parameters }) => `${owner}${name}(${parameters.map(textOf).join(', ')})`)
    .join(', ');
}

const textOf = ({ name, properties }: Parameter): string =>
  properties ? `{ ${properties.map(textOf).join(', ')} }` : name;

/** True if the functions need a connected client. */
export const takesClient = (found: Found): boolean =>
  parametersOf(found).some(({ role }) => role === 'client');

/** The module, then its objects and classes. */
function* ownersIn(module: object, given: ReadonlySet<string>): Generator<Owner> {
  yield { name: null, object: module, constructed: null };
  for (const [name, value] of Object.entries(module)) {
    if (typeof value === 'object' && value !== null && !isClient(value as object)) {
      yield { name, object: value as object, constructed: null };
    }
    if (isClass(value)) {
      const { prototype } = value as unknown as { prototype: object };
      yield { name, object: prototype, constructed: readParameters(value, 'constructor', given) };
    }
  }
}

const isClass = (value: unknown): value is AnyFunction =>
  typeof value === 'function' && /^class\b/.test(String(value));

const isClient = (object: object): boolean => 'get' in object && 'set' in object && 'del' in object;

function pickCall(object: object, act: Act, texts: Texts): { name: string; fn: AnyFunction } | null {
  const { exact, like } = LOCK_API_NAMES[act];
  const names = namesIn(object);
  const fitting = names.filter((name) => like.test(nameOf(object, name)));
  const name = names.find((each) => exact.test(nameOf(object, each))) ?? fitting[0];
  const fn = name === undefined ? undefined : functionOf(object, name);
  if (name === undefined || !fn) return null;
  if (fitting.length > 1 && !exact.test(nameOf(object, name))) {
    throw new Problem(texts.prove.severalFunctions(act, fitting.join(', ')));
  }
  return { name, fn };
}

/** The names of an object's functions, also of those that its class has. */
function namesIn(object: object): string[] {
  const own = Object.getOwnPropertyNames(object).filter(
    (name) => name !== 'constructor' && functionOf(object, name) !== undefined,
  );
  const parent = Object.getPrototypeOf(object) as object | null;
  return parent === null || parent === Object.prototype ? own : [...new Set([...own, ...namesIn(parent)])];
}

/** A default export takes the name of its function. */
function nameOf(object: object, name: string): string {
  return name === 'default' ? (functionOf(object, name)?.name ?? name) : name;
}

function functionOf(object: object, name: string): AnyFunction | undefined {
  // A getter of a class throws if it needs an instance.
  const value = tryOrNull(() => (object as Record<string, unknown>)[name]);
  return typeof value === 'function' && !isClass(value) ? (value as AnyFunction) : undefined;
}
