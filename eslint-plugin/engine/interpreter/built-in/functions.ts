/** Methods of functions. */
import { callMethod, callValue } from '../calls.ts';
import { itemsOf } from '../iteration.ts';
import { nativeFunction, UNDEFINED, type Unknown, type Value } from '../values.ts';
import type { CallSite, Method, Methods } from './index.ts';

export const itemsIn = (args: Value | undefined, { site, scope }: CallSite): readonly Value[] =>
  args && args.kind !== 'constant' ? itemsOf(args, site, scope) : [];

const call: Method = (fn, [self = UNDEFINED, ...args], { site, scope }) =>
  callValue(fn, self, args, site, scope);

export const apply: Method = (fn, [self = UNDEFINED, list], callSite) => {
  const { site, scope } = callSite;
  if (list?.kind === 'unknown' || (list?.kind === 'list' && list.open)) scope.run.openSpreads.add(site);
  return callValue(fn, self, itemsIn(list, callSite), site, scope);
};

export const FUNCTION: Methods<Value> = {
  call,
  apply,
  bind: (fn, [self = UNDEFINED, ...first], { site, scope }) =>
    fn.kind === 'function'
      ? { ...fn, bound: { self: fn.bound?.self ?? self, args: [...(fn.bound?.args ?? []), ...first], site } }
      : nativeFunction(`bound:${scope.activation.idAt(site)}`, (args, at) =>
          callValue(fn, self, [...first, ...args], at, scope),
        ),
};

/** Other objects have a `call` or `apply` of their own, as in `this.redis.call('SET', …)`. A function's gets the object that it was read from. */
const ifOnOwner =
  (invoke: Method): Method =>
  (fn, args, callSite) =>
    fn.kind === 'unknown' && fn.origin === 'member' && args[0] && fn.from[0]?.id === args[0].id
      ? invoke(fn, args, callSite)
      : undefined;

/** `client.set.apply(client, words)`, where the code of `set` is not known. */
export const UNREAD_METHOD: Methods<Value> = { call: ifOnOwner(call), apply: ifOnOwner(apply) };

/** `Array.prototype.slice.call(arguments)`: a method of all values of a kind, on this one. */
export const BORROWED: Methods<Unknown> = {
  call: ({ name }, [self = UNDEFINED, ...args], { site, scope }) => callMethod(self, name, args, site, scope),
  apply: ({ name }, [self = UNDEFINED, args], callSite) =>
    callMethod(self, name, itemsIn(args, callSite), callSite.site, callSite.scope),
};
