/** Generator objects. */
import { GeneratorClosed, Stopped, Thrown, Yielded, type Flow } from './flow.ts';
import { iteratorResult } from './iteration.ts';
import { ASYNC_ITERATOR, ITERATOR } from './keys.ts';
import { start } from './promises.ts';
import type { Run } from './run.ts';
import { nativeFunction, plainObject, UNDEFINED, type Instance, type Native, type Value } from './values.ts';

type Step = IteratorResult<Value | Yielded, Value>;
type Resume = () => Step;

/** The bodies behind generator objects, for frameworks that run them as if `yield` were `await`. */
const bodies = new WeakMap<Value, Flow>();

export const bodyBehind = (value: Value): Flow | undefined => bodies.get(value);

/** @param isAsync true if its methods return promises and its body can await */
export function generatorObject(run: Run, flow: Flow, id: string, isAsync: boolean): Instance {
  let count = 0;
  let busy: Value | null = null;

  /** Runs to the next `yield`, after the previous request has settled. */
  function* resumeAsync(before: Value | null, resume: Resume, name: string): Flow {
    if (before?.kind === 'promise' && before.state === 'pending') yield before;
    let step = untilEnded(resume);
    while (!step.done && !(step.value instanceof Yielded)) {
      const awaited = step.value;
      let next: Resume;
      try {
        const value = yield awaited;
        next = () => flow.next(value);
      } catch (error) {
        next = () => flow.throw(error);
      }
      step = untilEnded(next);
    }
    return result(step, name);
  }

  const generator = plainObject(`generator:${id}`);
  const define = (method: string, resume: (sent: Value) => Step): void => {
    const call: Native['call'] = ([sent = UNDEFINED]) => {
      const name = `${id}:${++count}`;
      if (!isAsync) return result(resume(sent), name);
      const request = resumeAsync(busy, () => resume(sent), name);
      return (busy = start(run, request, name));
    };
    generator.properties.set(method, nativeFunction(`${id}.${method}`, call));
  };
  define('next', (sent) => flow.next(sent));
  define('throw', (sent) => flow.throw(new Thrown(sent)));
  define('return', (sent) => untilEnded(() => flow.throw(new GeneratorClosed()), sent));
  const iterate = nativeFunction(`${id}.iterator`, () => generator);
  generator.properties.set(isAsync ? ASYNC_ITERATOR : ITERATOR, iterate);
  bodies.set(generator, flow);
  return generator;
}

function result(step: Step, name: string): Value {
  if (step.value instanceof Yielded) return iteratorResult(name, step.value.value, false);
  if (!step.done) throw new Stopped('a generator waits for ever');
  return iteratorResult(name, step.value, true);
}

/** Resumes the body, and converts `GeneratorClosed` into normal completion. */
function untilEnded(resume: Resume, value: Value = UNDEFINED): Step {
  try {
    return resume();
  } catch (error) {
    if (!(error instanceof GeneratorClosed)) throw error;
    return { done: true, value };
  }
}
