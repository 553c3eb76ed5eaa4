/** Methods of promises, and `Promise` itself. */
import { callValue } from '../calls.ts';
import { fulfilled, pending, reject, rejected, rejectOnThrow, resolve, whenReady } from '../promises.ts';
import {
  constant,
  isCallResult,
  listOf,
  nativeFunction,
  plainObject,
  UNDEFINED,
  unknown,
  type Promised,
  type Value,
} from '../values.ts';
import { makeError } from './errors.ts';
import type { CallSite, Methods } from './index.ts';

type Handler = ((outcome: Value) => Value) | undefined;

/** Implements `then`. An outcome without a handler is passed on. */
function chain(value: Value, { site, scope }: CallSite, then: Handler, otherwise?: Handler): Promised {
  const { run } = scope;
  const next = pending(scope.activation.idAt(site));
  whenReady(run, value, (state, result) => {
    const handler = state === 'fulfilled' ? then : otherwise;
    rejectOnThrow(run, next, () => {
      if (handler) resolve(run, next, handler(result));
      else (state === 'fulfilled' ? resolve : reject)(run, next, result);
    });
  });
  return next;
}

const handlerOf = (fn: Value | undefined, { site, scope }: CallSite): Handler =>
  fn && fn.kind !== 'constant' ? (outcome) => callValue(fn, null, [outcome], site, scope) : undefined;

export const PROMISE: Methods<Value> = {
  then: (self, [then, otherwise], at) => chain(self, at, handlerOf(then, at), handlerOf(otherwise, at)),
  catch: (self, [otherwise], at) => chain(self, at, undefined, handlerOf(otherwise, at)),
  finally: (self, [fn = UNDEFINED], at) => {
    const cleanUp = (outcome: Value) => chain(callValue(fn, null, [], at.site, at.scope), at, () => outcome);
    return chain(self, at, cleanUp, (reason) => cleanUp(rejected('finally', reason)));
  },
};

/**
 * Waits for a list of promises.
 * @param decisive the outcomes of a single promise that settle the result at once
 * @param wrap converts any other outcome to its item in the result
 */
function gather(
  list: Value,
  { site, scope }: CallSite,
  decisive: readonly Promised['state'][],
  wrap: (value: Value, state: Promised['state']) => Value = (value) => value,
): Value {
  const { run, activation } = scope;
  const next = pending(activation.idAt(site));
  if (list.kind !== 'list') return list;
  const items: Value[] = [];
  let left = list.items.length;
  const conclude = (): void => {
    const all = listOf(`all:${activation.idAt(site)}`, items);
    if (decisive.includes('fulfilled')) reject(run, next, aggregateError(all, next.id, scope));
    else resolve(run, next, all);
  };
  if (left === 0) resolve(run, next, list);
  const wait = (item: Value, index: number): void => {
    whenReady(run, item, (state, value) => {
      if (decisive.includes(state)) (state === 'rejected' ? reject : resolve)(run, next, value);
      else {
        items[index] = wrap(value, state);
        if (--left === 0) conclude();
      }
    });
  };
  for (const [index, item] of list.items.entries())
    // An unknown rival in a race, such as the promise of a cancellation, is pending. So it takes as long as unread work does.
    if (decisive.includes('fulfilled') && item.kind === 'unknown' && !isCallResult(item))
      run.scheduler.afterWork(() => {
        wait(item, index);
      });
    else wait(item, index);
  return next;
}

function aggregateError(errors: Value, id: string, scope: CallSite['scope']): Value {
  const error = makeError('AggregateError', [constant('All promises were rejected')], id, scope);
  error.properties.set('errors', errors);
  return error;
}

/** `Promise.all(list)` */
export const gatherAll = (list: Value, callSite: CallSite): Value => gather(list, callSite, ['rejected']);

export const PROMISE_STATICS: Readonly<Record<string, (argument: Value, callSite: CallSite) => Value>> = {
  resolve: (value, { site, scope }) => fulfilled(scope.activation.idAt(site), value),
  reject: (reason, { site, scope }) => rejected(scope.activation.idAt(site), reason),
  all: gatherAll,
  allSettled: (list, callSite) =>
    gather(list, callSite, [], (value, state) =>
      plainObject(`settled:${callSite.scope.activation.idAt(callSite.site)}`, [
        ['status', constant(state)],
        [state === 'rejected' ? 'reason' : 'value', value],
      ]),
    ),
  race: (list, callSite) => gather(list, callSite, ['fulfilled', 'rejected']),
  any: (list, callSite) => gather(list, callSite, ['fulfilled']),
};

/** `new Promise((resolve, reject) => …)` */
export function makePromise([executor = UNDEFINED]: readonly Value[], { site, scope }: CallSite): Value {
  const { run } = scope;
  const promise = pending(scope.activation.idAt(site));
  const native = (id: string, settle: typeof resolve): Value =>
    nativeFunction(id, ([value = UNDEFINED]) => {
      settle(run, promise, value);
      return UNDEFINED;
    });
  const args = [native('resolve', resolve), native('reject', reject)];
  rejectOnThrow(run, promise, () => callValue(executor, null, args, site, scope));
  // External code may hold `resolve`, as after `waiting.set(id, resolve)`, so assume that it is called eventually.
  if (executor.kind === 'function' && executor.node.params.length > 0)
    run.scheduler.whenIdle(() => {
      if (promise.waiting.length > 0) resolve(run, promise, unknown(`answer:${promise.id}`, 'result'));
    });
  return promise;
}
