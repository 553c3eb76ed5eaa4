/** Methods of functions. */
import { callMethod, callValue } from '../calls.ts';
import { itemsOf } from '../iteration.ts';
import { nativeFunction, UNDEFINED, type Unknown, type Value } from '../values.ts';
import type { CallSite, Methods } from './index.ts';

export const itemsIn = (args: Value | undefined, { site, scope }: CallSite): readonly Value[] =>
  args && args.kind !== 'constant' ? itemsOf(args, site, scope) : [];

export const FUNCTION: Methods<Value> = {
  call: (fn, [self = UNDEFINED, ...args], { site, scope }) => callValue(fn, self, args, site, scope),
  apply: (fn, [self = UNDEFINED, args], callSite) =>
    callValue(fn, self, itemsIn(args, callSite), callSite.site, callSite.scope),
  bind: (fn, [self = UNDEFINED, ...first], { site, scope }) =>
    fn.kind === 'function'
      ? { ...fn, bound: { self: fn.bound?.self ?? self, args: [...(fn.bound?.args ?? []), ...first], site } }
      : nativeFunction(`bound:${scope.activation.idAt(site)}`, (args, at) =>
          callValue(fn, self, [...first, ...args], at, scope),
        ),
};

/** `Array.prototype.slice.call(arguments)`: a method of all values of a kind, on this one. */
export const BORROWED: Methods<Unknown> = {
  call: ({ name }, [self = UNDEFINED, ...args], { site, scope }) => callMethod(self, name, args, site, scope),
  apply: ({ name }, [self = UNDEFINED, args], callSite) =>
    callMethod(self, name, itemsIn(args, callSite), callSite.site, callSite.scope),
};
