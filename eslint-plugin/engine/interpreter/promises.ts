/**
 * Promises and async functions on the simulated event loop. They share its clock with the timers, because renewals must fire during
 * the work.
 */
import { catchThrown, Stopped, Thrown, Yielded, type Flow } from './flow.ts';
import { bodyBehind } from './generators.ts';
import { TOO_DEEP, type Run } from './run.ts';
import type { Activation } from './scope.ts';
import { isCallResult, UNDEFINED, type Promised, type Value } from './values.ts';

export const pending = (id: string): Promised => ({
  kind: 'promise',
  id: `~${id}`,
  state: 'pending',
  value: UNDEFINED,
  waiting: [],
});

export const fulfilled = (id: string, value: Value): Value =>
  value.kind === 'promise' ? value : { ...pending(id), state: 'fulfilled', value };

export const rejected = (id: string, reason: Value): Promised => ({
  ...pending(id),
  state: 'rejected',
  value: reason,
});

export function reject(run: Run, promise: Promised, reason: Value): void {
  settle(run, promise, 'rejected', reason);
}

/** Runs an action, and rejects the promise with what the analysed program throws in it. */
export function rejectOnThrow(run: Run, promise: Promised, action: () => unknown): void {
  catchThrown(action, (error) => {
    reject(run, promise, error);
  });
}

/** Promises that have adopted another one, so nothing else may settle them. */
const adopting = new WeakSet<Promised>();

/** As `resolve` does: a promise is followed, any other value fulfils. */
export function resolve(run: Run, promise: Promised, value: Value): void {
  if (promise.state !== 'pending' || adopting.has(promise)) return;
  if (value.kind !== 'promise' && !isCallResult(value)) {
    settle(run, promise, 'fulfilled', value);
    return;
  }
  adopting.add(promise);
  const follow = (): void => {
    whenReady(run, value, (state, result) => {
      adopting.delete(promise);
      settle(run, promise, state, result);
    });
  };
  // JavaScript adopts a promise one microtask later.
  if (value.kind === 'promise') run.scheduler.enqueue(follow);
  else follow();
}

function settle(run: Run, promise: Promised, state: 'fulfilled' | 'rejected', value: Value): void {
  if (promise.state !== 'pending' || adopting.has(promise)) return;
  promise.state = state;
  promise.value = value;
  if (promise.activation) promise.activation.endedAt = run.events.length;
  for (const resume of promise.waiting.splice(0)) run.scheduler.enqueue(resume);
}

/** Calls back when a value has settled, always asynchronously. */
export function whenReady(
  run: Run,
  value: Value,
  resume: (state: 'fulfilled' | 'rejected', value: Value) => void,
): void {
  if (value.kind !== 'promise') {
    const action = (): void => {
      if (isCallResult(value)) run.markSettled(value);
      resume('fulfilled', value);
    };
    // Work that a singleton's constructor started completes only if the request waits for it.
    if (isCallResult(value) && run.starting) run.scheduler.whenIdle(action);
    else if (value.id === run.steering.stalledCall) run.scheduler.afterTimers(action);
    else if (isCallResult(value)) run.scheduler.afterWork(action);
    else run.scheduler.enqueue(action);
    return;
  }
  const notify = (): void => {
    run.markSettled(value);
    // An error is never null or empty.
    if (value.state === 'rejected') run.assume(value.value);
    if (value.state !== 'pending') resume(value.state, value.value);
  };
  if (value.state === 'pending') value.waiting.push(notify);
  else run.scheduler.enqueue(notify);
}

/** The value that a flow waits for. A yielded generator is run as a coroutine. */
function awaited(run: Run, wanted: Value | Yielded): Value {
  if (!(wanted instanceof Yielded)) return wanted;
  const body = bodyBehind(wanted.value);
  return body ? start(run, body, wanted.value.id) : wanted.value;
}

/** Runs a flow that may wait, as the body of an async function. */
export function start(run: Run, flow: Flow, id: string, activation?: Activation): Promised {
  const promise = pending(id);
  promise.activation = activation;
  const resume = (send: () => IteratorResult<Value | Yielded, Value>): void => {
    let step: IteratorResult<Value | Yielded, Value>;
    try {
      step = send();
    } catch (error) {
      if (!(error instanceof Thrown)) throw stopping(error);
      if (activation) activation.error = error.value;
      reject(run, promise, error.value);
      return;
    }
    if (step.done) {
      if (activation) activation.result = step.value;
      resolve(run, promise, step.value);
    } else {
      whenReady(run, awaited(run, step.value), (state, value) => {
        resume(state === 'fulfilled' ? () => flow.next(value) : () => flow.throw(new Thrown(value)));
      });
    }
  };
  resume(() => flow.next(UNDEFINED));
  return promise;
}

/** Runs a flow to completion, advancing the scheduler whenever it waits. */
export function finish<Result>(run: Run, flow: Flow<Result>): Result {
  try {
    let step = flow.next(UNDEFINED);
    while (!step.done) {
      const promise = awaited(run, step.value);
      if (promise.kind === 'promise') waitFor(run, promise);
      run.markSettled(promise);
      const { state, value } = promise.kind === 'promise' ? promise : { state: 'fulfilled', value: promise };
      step = state === 'rejected' ? flow.throw(new Thrown(value)) : flow.next(value);
    }
    return step.value;
  } catch (error) {
    throw stopping(error);
  }
}

/** A stack overflow ends the run, not the analysis. */
const stopping = (error: unknown): unknown => (error instanceof RangeError ? new Stopped(TOO_DEEP) : error);

/** Advances the scheduler until a promise has settled. */
export function waitFor({ scheduler }: Run, promise: Promised): void {
  scheduler.runUntil(() => promise.state !== 'pending');
  if (promise.state === 'pending') throw new Stopped('waits for ever');
}
