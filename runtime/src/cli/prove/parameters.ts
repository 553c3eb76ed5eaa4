/** Infers the role of each parameter of a lock function from its name. This is a heuristic. */
import { readSignature, type Declared, type Fn } from './signature.ts';

/** What a lock function may be given. */
export type Role =
  | 'client'
  | 'key'
  | 'keys'
  | 'ttlMs'
  | 'ttlSeconds'
  | 'options'
  /** What the lock stores. */
  | 'token'
  /** The result of the acquire. */
  | 'handle'
  | 'work';

export interface Parameter {
  /** As declared. */
  readonly name: string;
  /** `left out`: its default applies. `unknown`: the user must pass a value. */
  readonly role: Role | 'left out' | 'unknown';
  /** The role was inferred from the position alone. */
  readonly guessed: boolean;
  /** The properties of a destructured object; null for a plain parameter. */
  readonly properties: readonly Parameter[] | null;
}

/** Parameters that no lock needs, such as an AbortSignal: they are left out. */
const LEFT_OUT = /signal|logger|retr/i;

/** The first matching pattern decides the role. */
const NAMES: readonly (readonly [Role, RegExp])[] = [
  ['keys', /^(?:keys|resources|names)$/i],
  ['key', /key$|name$|^resource/i],
  ['ttlSeconds', /sec(?:ond)?s?$|^ex$/i],
  ['ttlMs', /ttl|expir|^p?x$|duration|timeout|millis|Ms$|^ms$/i],
  ['client', /redis|valkey|client|^conn(?:ection)?$/i],
  ['work', /^(?:fn|func|function|work|task|callback|cb|body|section|job|action|handler|routine|run)$/i],
  ['options', /^(?:options?|opts?|settings|config)$/i],
  ['token', /token|value|owner|secret|uuid|identifier|requestid|lockid/i],
  ['handle', /lock|lease|handle|mutex|held|existing/i],
];

/** The roles given, in order, to parameters with unrecognised names. */
const POSITIONAL_ROLES = {
  constructor: ['client', 'key'],
  acquire: ['key'],
  release: ['key', 'handle'],
  renew: ['key', 'handle'],
  section: ['key', 'work'],
} as const satisfies Record<string, readonly Role[]>;

export type FunctionRole = keyof typeof POSITIONAL_ROLES;

/**
 * Infers the role of each parameter.
 *
 * @param given names of parameters that the user has values for
 * @param before the parameters of the acquire; the same name has the same role
 */
export function readParameters(
  fn: Fn,
  act: FunctionRole,
  given: ReadonlySet<string>,
  before: readonly Parameter[] = [],
): Parameter[] {
  const signature = readSignature(fn);
  const roleOf = (name: string): Parameter['role'] | undefined => {
    const same = flatten(before).find((each) => each.name === name);
    if (same) return same.role;
    const role = NAMES.find(([, pattern]) => pattern.test(name))?.[0];
    // An acquire has no handle yet, so in `acquire(lock)` the parameter is the key.
    return role === 'handle' && !POSITIONAL_ROLES[act].includes(role as never) ? undefined : role;
  };
  const known = flatten(signature).map(({ name }) => (given.has(name) ? undefined : roleOf(name)));
  const left: Role[] = POSITIONAL_ROLES[act].filter((role) => !known.includes(role));

  const read = ({ name, optional, properties }: Declared, isProperty: boolean): Parameter => {
    const inner = properties?.map((each) => read(each, true)) ?? null;
    const leftOut = { name, role: 'left out', guessed: false, properties: inner } as const;
    if (properties || given.has(name)) return leftOut;
    const role = roleOf(name);
    if (role) return { ...leftOut, role };
    if (optional || LEFT_OUT.test(name)) return leftOut;
    const guess = left.shift();
    if (guess) return { ...leftOut, role: guess, guessed: true };
    // Properties are usually optional.
    return isProperty ? leftOut : { ...leftOut, role: 'unknown' };
  };
  return signature.map((part) => read(part, false));
}

/** Replaces each destructured object by its properties. */
export const flatten = <P extends { readonly properties: readonly P[] | null }>(
  parameters: readonly P[],
): P[] => parameters.flatMap((each) => (each.properties ? flatten(each.properties) : [each]));
