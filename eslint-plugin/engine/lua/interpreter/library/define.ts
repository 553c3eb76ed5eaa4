/** Helpers for defining Lua library functions. */
import { constant, type Primitive } from '../../../interpreter/values.ts';
import { raise } from '../errors.ts';
import { isAscii } from '../operators.ts';
import { asNumber, asString, derived, isNil, table, type Lua, type Routine, type Table } from '../values.ts';

export const routine = (id: string, call: Routine['call']): Routine => ({ kind: 'routine', id, call });

/** A table of functions and constants, as `string` and `redis` are. */
export const library = (name: string, members: Readonly<Record<string, Routine['call'] | Lua>>): Table =>
  table(
    name,
    Object.entries(members).map(([key, member]) => [
      constant(key),
      typeof member === 'function' ? routine(`${name}.${key}`, member) : member,
    ]),
    true,
  );

/** Parameter types: `s` string, `n` number, upper case if optional; `B` any value, converted to a boolean. */
type Kind = 's' | 'n' | 'S' | 'N' | 'B';

/**
 * Defines a pure function. With unknown arguments, its result is an unknown value derived from them.
 * @param kinds one letter per argument; the last one repeats
 * @param compute returns undefined if the result is unknown
 */
export const pure =
  (
    name: string,
    kinds: string,
    compute: (...args: never[]) => Primitive | readonly Primitive[],
  ): Routine['call'] =>
  (args) => {
    const count = Math.max(args.length, kinds.search(/[SNB]|$/));
    const values = Array.from({ length: count }, (_, index) =>
      argument(args[index], (kinds[index] ?? kinds.at(-1)) as Kind, `${name}: bad argument #${index + 1}`),
    );
    if (values.includes(null)) return [derived(name, args)];
    const result = compute(...(values as never[]));
    if (result === undefined) return [derived(name, args)];
    return Array.isArray(result)
      ? result.map((item: Primitive) => constant(item))
      : [constant(result as Primitive)];
  };

/** Converts an argument; null if it is unknown. */
function argument(value: Lua | undefined, kind: Kind, problem: string): Primitive {
  if (kind === 'B') return Boolean(value && !isNil(value) && value.id !== 'false');
  const mayMiss = kind === 'S' || kind === 'N';
  if (!value || isNil(value)) return mayMiss ? undefined : raise(problem);
  if (value.kind === 'table' || value.kind === 'routine') return raise(problem);
  if (value.kind !== 'constant') return null;
  if (kind.toLowerCase() === 'n') return asNumber(value) ?? raise(problem);
  const text = asString(value);
  if (text?.kind !== 'constant') return raise(problem);
  return isAscii(String(text.value)) ? String(text.value) : null;
}
