/** Models the packages that turn a rejection into a value, as in `const [error, reply] = await to(redis.set(…))`. */
import { callValue } from '../interpreter/calls.ts';
import { catchThrown } from '../interpreter/flow.ts';
import { pending, rejected, resolve, whenReady } from '../interpreter/promises.ts';
import type { ExternalCall } from '../interpreter/run.ts';
import { bool, constant, listOf, NULL, plainObject, UNDEFINED, type Value } from '../interpreter/values.ts';
import { resultShapeOf, type ResultShape } from '../knowledge/result-wrappers.ts';

/** Returns undefined for any other call. */
export function callResultWrapper(call: ExternalCall): Value | undefined {
  const { callee, name, site, scope } = call;
  const shape = callee.kind === 'unknown' ? resultShapeOf(callee.module, name) : undefined;
  if (!shape || shape === 'value') return undefined;
  const promise = pending(scope.activation.idAt(site));
  whenReady(scope.run, startWork(call), (state, value) => {
    resolve(scope.run, promise, wrapOutcome(shape, `outcome:${promise.id}`, state === 'fulfilled', value));
  });
  return promise;
}

function startWork({ args: [work = UNDEFINED, ...rest], site, scope }: ExternalCall): Value {
  if (work.kind === 'promise' || (work.kind === 'unknown' && work.origin === 'result')) return work;
  if (work.kind !== 'function' && work.kind !== 'native' && work.kind !== 'unknown') return work;
  const fail = (error: Value): Value => rejected(scope.activation.idAt(site), error);
  return catchThrown(() => callValue(work, null, rest, site, scope), fail);
}

function wrapOutcome(shape: ResultShape, id: string, isFulfilled: boolean, value: Value): Value {
  if (shape === 'pair') return listOf(id, isFulfilled ? [NULL, value] : [value, UNDEFINED]);
  return plainObject(id, [
    ['status', constant(isFulfilled ? 'fulfilled' : 'rejected')],
    [isFulfilled ? 'value' : 'reason', value],
    ['isFulfilled', bool(isFulfilled)],
    ['isRejected', bool(!isFulfilled)],
  ]);
}
