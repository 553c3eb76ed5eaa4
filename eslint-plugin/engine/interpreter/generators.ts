/** Generator functions: an object that runs the body piece by piece. */
import { GeneratorClosed, Stopped, Thrown, Yielded, type Flow } from './flow.js';
import { iteratorResult } from './iteration.js';
import { ASYNC_ITERATOR, ITERATOR } from './keys.js';
import { start } from './promises.js';
import type { Run } from './run.js';
import { plainObject, UNDEFINED, type Instance, type Native, type Value } from './values.js';

type Step = IteratorResult<Value | Yielded, Value>;
type Resume = () => Step;

/** The bodies behind generator objects, for frameworks that run them as if `yield` were `await`. */
const bodies = new WeakMap<Value, Flow>();

export const bodyBehind = (value: Value): Flow | undefined => bodies.get(value);

/** @param isAsync its methods answer with promises, and its body can wait */
export function generatorObject(run: Run, flow: Flow, id: string, isAsync: boolean): Instance {
  let count = 0;
  let busy: Value | null = null;
  const ask = (resume: (given: Value) => Resume): Native['call'] => {
    return ([given = UNDEFINED]) => {
      const name = `${id}:${++count}`;
      if (!isAsync) return result(resume(given)(), name);
      const before = busy;
      return (busy = start(run, answer(before, resume(given), name), name));
    };
  };

  /** Runs on to the next `yield`; what comes before is waited for. */
  function* answer(before: Value | null, resume: Resume, name: string): Flow {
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

  const method = (name: string, resume: (given: Value) => Resume): [string, Native] => [
    name,
    { kind: 'native', id: `${id}.${name}`, call: ask(resume) },
  ];
  const made = plainObject(`generator:${id}`, [
    method('next', (given) => () => flow.next(given)),
    method('throw', (given) => () => flow.throw(new Thrown(given))),
    method('return', (given) => () => untilEnded(() => flow.throw(new GeneratorClosed()), given)),
  ]);
  made.properties.set(isAsync ? ASYNC_ITERATOR : ITERATOR, {
    kind: 'native',
    id: `${id}.iterator`,
    call: () => made,
  });
  bodies.set(made, flow);
  return made;
}

function result(step: Step, name: string): Value {
  if (step.value instanceof Yielded) return iteratorResult(name, step.value.value, false);
  if (!step.done) throw new Stopped('a generator waits for ever');
  return iteratorResult(name, step.value, true);
}

/** The next piece of a body, which may end where it is told to: what it waits for in `finally` comes before that. */
function untilEnded(resume: Resume, value: Value = UNDEFINED): Step {
  try {
    return resume();
  } catch (error) {
    if (!(error instanceof GeneratorClosed)) throw error;
    return { done: true, value };
  }
}
