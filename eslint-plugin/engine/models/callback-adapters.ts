/** Models `util.promisify` and `util.callbackify` around a function of the project. The model of a client takes both styles by itself. */
import { callValue } from '../interpreter/calls.ts';
import { pending, reject, rejectOnThrow, resolve, whenReady } from '../interpreter/promises.ts';
import type { Adapter } from '../interpreter/value-kinds.ts';
import { nativeFunction, NULL, UNDEFINED, unknown, type Value } from '../interpreter/values.ts';

const promisify: Adapter = (call, args, site, { run, activation }) => {
  const promise = pending(activation.idAt(site));
  const settle = ([error = NULL, value = UNDEFINED]: readonly Value[]): Value => {
    // The error of a failed call is unknown too, so only a value that is known to be falsy means success.
    if (run.truthOf(error) === false) resolve(run, promise, value);
    else reject(run, promise, error);
    return UNDEFINED;
  };
  rejectOnThrow(run, promise, () => call([...args, nativeFunction(`callback:${promise.id}`, settle)]));
  // The callback may have gone to code that was not read, which is assumed to call it eventually.
  run.scheduler.whenIdle(() => {
    resolve(run, promise, unknown(`answer:${promise.id}`, 'result'));
  });
  return promise;
};

const callbackify: Adapter = (call, args, site, scope) => {
  whenReady(scope.run, call(args.slice(0, -1)), (state, value) => {
    callValue(args.at(-1) ?? UNDEFINED, null, state === 'rejected' ? [value] : [NULL, value], site, scope);
  });
  return UNDEFINED;
};

/** @param path the qualified name of `promisify` or `callbackify`. Each undoes the other. */
export const adaptCallStyle = (path: string, fn: Value | undefined): Value | undefined =>
  fn?.kind === 'function'
    ? { ...fn, adapter: fn.adapter ? undefined : path.endsWith('promisify') ? promisify : callbackify }
    : fn;
