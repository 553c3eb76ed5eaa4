/** Methods of promises, and `Promise` itself. */
import { callValue } from '../calls.js';
import { Thrown } from '../flow.js';
import { fulfilled, pending, reject, rejected, resolve, whenReady } from '../promises.js';
import { constant, plainObject, UNDEFINED, unknown, type Promised, type Value } from '../values.js';
import { makeError } from './errors.js';
import type { CallSite, Method, Methods } from './index.js';

/** Implements `then`. An outcome without a handler is passed on. */
function chain(
  value: Value,
  then: Value | undefined,
  otherwise: Value | undefined,
  { site, scope }: CallSite,
): Promised {
  const { run } = scope;
  const next = pending(scope.activation.idAt(site));
  whenReady(run, value, (state, result) => {
    const handler = state === 'fulfilled' ? then : otherwise;
    if (!handler || handler.kind === 'constant') {
      if (state === 'fulfilled') resolve(run, next, result);
      else reject(run, next, result);
      return;
    }
    try {
      resolve(run, next, callValue(handler, null, [result], site, scope));
    } catch (error) {
      if (!(error instanceof Thrown)) throw error;
      reject(run, next, error.value);
    }
  });
  return next;
}

const after: Method = (self, [fn = UNDEFINED], callSite) => {
  const { site, scope } = callSite;
  const call = (then: (value: Value) => Value): Value => ({
    kind: 'native',
    id: 'finally',
    call: ([value = UNDEFINED]) => {
      const done = callValue(fn, null, [], site, scope);
      return chain(done, { kind: 'native', id: 'pass on', call: () => then(value) }, undefined, callSite);
    },
  });
  return chain(
    self,
    call((value) => value),
    call((value) => rejected('finally', value)),
    callSite,
  );
};

export const PROMISE: Methods<Value> = {
  then: (self, [then, otherwise], callSite) => chain(self, then, otherwise, callSite),
  catch: (self, [otherwise], callSite) => chain(self, undefined, otherwise, callSite),
  finally: after,
};

/** Waits for a list of promises. The callback receives each outcome and settles the result. */
function gather(
  args: readonly Value[],
  callSite: CallSite,
  collect: (
    results: Map<number, Value>,
    all: number,
    next: Promised,
    state: Promised['state'],
    index: number,
    value: Value,
  ) => void,
): Value {
  const [list = UNDEFINED] = args;
  const next = pending(callSite.scope.activation.idAt(callSite.site));
  if (list.kind !== 'list') return list;
  const results = new Map<number, Value>();
  if (list.items.length === 0) resolve(callSite.scope.run, next, list);
  for (const [index, item] of list.items.entries())
    whenReady(callSite.scope.run, item, (state, value) => {
      collect(results, list.items.length, next, state, index, value);
    });
  return next;
}

const inOrder = (results: ReadonlyMap<number, Value>, { site, scope }: CallSite): Value => ({
  kind: 'list',
  id: `all:${scope.activation.idAt(site)}`,
  items: [...results].sort(([a], [b]) => a - b).map(([, value]) => value),
  open: false,
});

/** `Promise.all(list)` */
export const gatherAll = (list: Value, callSite: CallSite): Value =>
  gather([list], callSite, (results, all, next, state, index, value) => {
    if (state === 'rejected') reject(callSite.scope.run, next, value);
    else if (results.set(index, value).size === all)
      resolve(callSite.scope.run, next, inOrder(results, callSite));
  });

export const PROMISE_STATICS: Readonly<
  Record<string, (args: readonly Value[], callSite: CallSite) => Value>
> = {
  resolve: ([value = UNDEFINED], { site, scope }) => fulfilled(scope.activation.idAt(site), value),
  reject: ([reason = UNDEFINED], { site, scope }) => rejected(scope.activation.idAt(site), reason),
  all: ([list = UNDEFINED], callSite) => gatherAll(list, callSite),
  allSettled: (args, callSite) =>
    gather(args, callSite, (results, all, next, state, index, value) => {
      const outcome = plainObject(`settled:${callSite.scope.activation.idAt(callSite.site)}`, [
        ['status', constant(state)],
        [state === 'rejected' ? 'reason' : 'value', value],
      ]);
      if (results.set(index, outcome).size === all)
        resolve(callSite.scope.run, next, inOrder(results, callSite));
    }),
  race: (args, callSite) =>
    gather(args, callSite, (_results, _all, next, state, _index, value) => {
      if (state === 'rejected') reject(callSite.scope.run, next, value);
      else resolve(callSite.scope.run, next, value);
    }),
  any: (args, callSite) =>
    gather(args, callSite, (results, all, next, state, index, value) => {
      if (state === 'fulfilled') resolve(callSite.scope.run, next, value);
      else if (results.set(index, value).size === all) {
        const { site, scope } = callSite;
        const error = makeError('AggregateError', [constant('All promises were rejected')], next.id, scope);
        error.properties.set('errors', inOrder(results, { site, scope }));
        reject(scope.run, next, error);
      }
    }),
};

/** `new Promise((resolve, reject) => …)` */
export function makePromise([executor = UNDEFINED]: readonly Value[], { site, scope }: CallSite): Value {
  const { run } = scope;
  const promise = pending(scope.activation.idAt(site));
  const native = (id: string, settle: typeof resolve): Value => ({
    kind: 'native',
    id,
    call: ([value = UNDEFINED]) => {
      settle(run, promise, value);
      return UNDEFINED;
    },
  });
  try {
    callValue(executor, null, [native('resolve', resolve), native('reject', reject)], site, scope);
  } catch (error) {
    if (!(error instanceof Thrown)) throw error;
    reject(run, promise, error.value);
  }
  // External code may hold `resolve`, as after `waiting.set(id, resolve)`, so assume that it is called eventually.
  if (executor.kind === 'function' && executor.node.params.length > 0)
    run.scheduler.whenIdle(() => {
      if (promise.waiting.length > 0) resolve(run, promise, unknown(`answer:${promise.id}`, 'result'));
    });
  return promise;
}
