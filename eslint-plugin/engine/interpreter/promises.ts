/** Promises as values: they settle when what they stand for has happened, and what waits for them goes on then. */
import { Stopped, Thrown, Yielded, type Flow } from './flow.js';
import { bodyBehind } from './generators.js';
import { TOO_DEEP, type Run } from './run.js';
import type { Activation } from './scope.js';
import { UNDEFINED, type Promised, type Value } from './values.js';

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

/** Somebody else's answer that may take its time. */
const takesTime = (value: Value): boolean => value.kind === 'unknown' && value.origin === 'result';

export function reject(run: Run, promise: Promised, reason: Value): void {
  settle(run, promise, 'rejected', reason);
}

/** Promises that were told what to follow, so that nothing else settles them. */
const following = new WeakSet<Promised>();

/** As `resolve` does: a promise is followed, any other value fulfils. */
export function resolve(run: Run, promise: Promised, value: Value): void {
  if (promise.state !== 'pending' || following.has(promise)) return;
  if (value.kind !== 'promise' && !takesTime(value)) {
    settle(run, promise, 'fulfilled', value);
    return;
  }
  following.add(promise);
  const follow = (): void => {
    whenReady(run, value, (state, result) => {
      following.delete(promise);
      settle(run, promise, state, result);
    });
  };
  // JavaScript asks another promise one turn later.
  if (value.kind === 'promise') run.scheduler.enqueue(follow);
  else follow();
}

function settle(run: Run, promise: Promised, state: 'fulfilled' | 'rejected', value: Value): void {
  if (promise.state !== 'pending' || following.has(promise)) return;
  promise.state = state;
  promise.value = value;
  for (const go of promise.waiting.splice(0)) run.scheduler.enqueue(go);
}

/** Calls back when a value is there: later, even if it is there already. */
export function whenReady(
  run: Run,
  value: Value,
  go: (state: 'fulfilled' | 'rejected', value: Value) => void,
): void {
  if (value.kind !== 'promise') {
    const happen = (): void => {
      go('fulfilled', value);
    };
    // What a service began when it was made goes on by itself, and the request only sees it if it waits for that.
    if (takesTime(value) && run.starting) run.scheduler.whenIdle(happen);
    else if (takesTime(value)) run.scheduler.afterWork(happen);
    else run.scheduler.enqueue(happen);
    return;
  }
  const goOn = (): void => {
    // An error is never null or empty.
    if (value.state === 'rejected') run.assume(value.value);
    if (value.state !== 'pending') go(value.state, value.value);
  };
  if (value.state === 'pending') value.waiting.push(goOn);
  else run.scheduler.enqueue(goOn);
}

/** What a flow waits for. Frameworks that run generators wait for what these yield, also for other generators. */
function awaited(run: Run, wanted: Value | Yielded): Value {
  if (!(wanted instanceof Yielded)) return wanted;
  const body = bodyBehind(wanted.value);
  return body ? start(run, body, wanted.value.id) : wanted.value;
}

/** Runs a flow that may wait, as the body of an async function. */
export function start(run: Run, flow: Flow, id: string, activation?: Activation): Promised {
  const promise = pending(id);
  const go = (send: () => IteratorResult<Value | Yielded, Value>): void => {
    let step: IteratorResult<Value | Yielded, Value>;
    try {
      step = send();
    } catch (error) {
      if (!(error instanceof Thrown)) throw stopping(error);
      reject(run, promise, error.value);
      return;
    }
    if (step.done) {
      if (activation) activation.result = step.value;
      resolve(run, promise, step.value);
    } else {
      whenReady(run, awaited(run, step.value), (state, value) => {
        go(state === 'fulfilled' ? () => flow.next(value) : () => flow.throw(new Thrown(value)));
      });
    }
  };
  go(() => flow.next(UNDEFINED));
  return promise;
}

/** Runs a flow to its end here and now, and lets time pass where it waits. */
export function finish(run: Run, flow: Flow): Value {
  try {
    let step = flow.next(UNDEFINED);
    while (!step.done) {
      const promise = awaited(run, step.value);
      if (promise.kind !== 'promise') step = flow.next(promise);
      else {
        run.scheduler.runUntil(() => promise.state !== 'pending');
        if (promise.state === 'pending') throw new Stopped('waits for ever');
        step =
          promise.state === 'rejected' ? flow.throw(new Thrown(promise.value)) : flow.next(promise.value);
      }
    }
    return step.value;
  } catch (error) {
    throw stopping(error);
  }
}

/** A program that nests too deeply for this interpreter ends the run, not the linter. */
const stopping = (error: unknown): unknown => (error instanceof RangeError ? new Stopped(TOO_DEEP) : error);
