/** Evaluates pure built-ins natively, converting concrete values to real JavaScript values and back. */
import { callValue } from '../calls.ts';
import { raise, Stopped } from '../flow.ts';
import { ownEntries } from '../members.ts';
import {
  constant,
  isOversized,
  listOf,
  MAX_STRING_LENGTH,
  plainObject,
  propertyIn,
  type Function,
  type Primitive,
  type Value,
} from '../values.ts';
import { itemsOfCollection } from './collections.ts';
import { makeError } from './errors.ts';
import type { CallSite } from './index.ts';
import { compileRegExp, NotConcrete } from './regexp.ts';

/** Marks a value that is not concrete. */
const UNKNOWN = Symbol('unknown');

/** The prototype that identifies a regular expression. */
export const REGEXP_PROTOTYPE = plainObject('RegExp.prototype');

const MAX_DEPTH = 6;

export function toRegExp(value: Value): RegExp | null {
  if (value.kind !== 'object' || value.proto !== REGEXP_PROTOTYPE) return null;
  return compileRegExp(textOf(value, 'source'), textOf(value, 'flags'));
}

function toHost(value: Value, callSite: CallSite, depth = 0): unknown {
  if (depth > MAX_DEPTH || (depth === 0 && isOversized(value))) return UNKNOWN;
  switch (value.kind) {
    case 'constant':
      return value.value;
    case 'list': {
      if (value.open) return UNKNOWN;
      const items = value.items.map((item) => toHost(item, callSite, depth + 1));
      return items.includes(UNKNOWN) ? UNKNOWN : items;
    }
    case 'collection': {
      const items = itemsOfCollection(value).map((item) => toHost(item, callSite, depth + 1));
      if (value.open || items.includes(UNKNOWN)) return UNKNOWN;
      return value.type === 'Set' ? new Set(items) : new Map(items as [unknown, unknown][]);
    }
    case 'object': {
      if (value.proto === REGEXP_PROTOTYPE) return toRegExp(value) ?? UNKNOWN;
      if (value.proto || value.open) return UNKNOWN;
      const result: Record<string, unknown> = {};
      for (const [key, item] of ownEntries(value, callSite.scope)) {
        const known = toHost(item, callSite, depth + 1);
        if (known === UNKNOWN || key.kind !== 'constant') return UNKNOWN;
        result[String(key.value)] = known;
      }
      return result;
    }
    case 'function':
      return (...args: unknown[]) => callBack(value, args, callSite);
    default:
      return UNKNOWN;
  }
}

/** Calls an interpreted function from a native one. */
function callBack(fn: Function, args: readonly unknown[], callSite: CallSite): unknown {
  const id = callSite.scope.activation.idAt(callSite.site);
  const given = args.map((arg, index) => fromHost(arg, `${id}.${index}`, callSite));
  if (!given.every((arg) => arg !== undefined)) throw new NotConcrete();
  const result = toHost(callValue(fn, null, given, callSite.site, callSite.scope), callSite);
  if (result === UNKNOWN) throw new NotConcrete();
  return result;
}

const textOf = (value: Value, name: string): string => {
  const text = propertyIn(value, name);
  return text?.kind === 'constant' ? String(text.value) : '';
};

function fromHost(value: unknown, id: string, callSite: CallSite): Value | undefined {
  if (Array.isArray(value)) {
    const items = (value as unknown[]).map((item, index) => fromHost(item, `${id}.${index}`, callSite));
    if (!items.every((item) => item !== undefined)) return undefined;
    const result = listOf(`list:${id}`, items);
    // The result of `match` also has named properties.
    for (const [name, item] of Object.entries(value).slice(items.length)) {
      const known = fromHost(item, `${id}.${name}`, callSite);
      if (known) callSite.scope.run.expandos.set(`${result.id}.${name}`, known);
    }
    return result;
  }
  if (typeof value === 'string' && value.length > MAX_STRING_LENGTH) return undefined;
  if (
    value === null ||
    (typeof value !== 'object' && typeof value !== 'function' && typeof value !== 'symbol')
  )
    return constant(value as Primitive);
  if (![null, Object.prototype].includes(Object.getPrototypeOf(value) as null)) return undefined;
  const result = plainObject(`object:${id}`);
  for (const [name, item] of Object.entries(value)) {
    const known = fromHost(item, `${id}.${name}`, callSite);
    if (!known) return undefined;
    result.properties.set(name, known);
  }
  return result;
}

/** Calls a native function and rethrows its errors in the program. Returns undefined if a value is not concrete. */
export function callHost(
  fn: (...args: never[]) => unknown,
  self: Value | null,
  args: readonly Value[],
  callSite: CallSite,
): Value | undefined {
  const { run, activation } = callSite.scope;
  const [known, ...given] = [self ?? constant(undefined), ...args].map((arg) =>
    toHost(run.refine(arg), callSite),
  );
  if (known === UNKNOWN || given.includes(UNKNOWN)) return undefined;
  try {
    return fromHost(Reflect.apply(fn, known, given), activation.idAt(callSite.site), callSite);
  } catch (error) {
    if (error instanceof NotConcrete) return undefined;
    if (!(error instanceof Error) || error instanceof Stopped) throw error;
    return raise(
      makeError(error.name, [constant(error.message)], activation.idAt(callSite.site), callSite.scope),
    );
  }
}
