/** Runs the steps of a plan in order, as an outside caller would. */
import { callValue } from '../interpreter/calls.ts';
import { Stopped, Thrown } from '../interpreter/flow.ts';
import { propertyOf } from '../interpreter/members.ts';
import type { Module } from '../interpreter/module.ts';
import { waitFor } from '../interpreter/promises.ts';
import type { Run } from '../interpreter/run.ts';
import { SecondRequest } from '../interpreter/second-request.ts';
import { serviceOf, widenClosure } from '../interpreter/services.ts';
import { fingerprint, UNDEFINED, unknown, type Request, type Value } from '../interpreter/values.ts';
import { isLockName } from '../knowledge/vocabulary.ts';
import type { Environment } from '../models/index.ts';
import type { Server } from '../models/redis/server.ts';
import type { Entry } from './entries.ts';
import { interruptWork, isAtWork, keyOfRequest } from './overlap.ts';
import type { Plan, ReturnedStep, Step } from './plan.ts';
import type { StepResult } from './trace.ts';

export function runSteps(
  { steps, overlap, meanwhile }: Plan,
  module: Module,
  environment: Environment,
): StepResult[] {
  const { run } = module;
  const { server } = environment;
  const results: Record<Request, StepResult[]> = { A: [], B: [] };
  const runAs = (request: Request, from: number, to?: number): void => {
    for (const step of steps.slice(from, to)) {
      const call = (): Value => startStep(step, steps, results[request], module, environment);
      const start = request === 'A' ? call : (): Value => run.startSecondRequest(call) ?? UNDEFINED;
      results[request].push(runStep(start, module, server));
    }
  };
  run.secondRequest = overlap ? new SecondRequest(overlap.distinct) : null;
  if (meanwhile)
    run.scheduler.interruptWhen(
      () => isAtWork('A', meanwhile, run, server),
      () => {
        run.scheduler.park();
        settle(() => startStep(meanwhile.step, [], results.A, module, environment), run);
        run.scheduler.runUntil();
      },
    );
  try {
    if (!overlap) runAs('A', 0);
    else if ('depth' in overlap.repeats) {
      const finishB = interruptWork(overlap, overlap.repeats.depth, run, server);
      runAs('A', 0);
      finishB();
    } else {
      const { step } = overlap.repeats;
      runAs('A', 0, step + 1);
      server.expireKeys(keyOfRequest(server, overlap, 'A'));
      results.B = results.A.slice(0, step);
      runAs('B', step, step + 1);
      run.parkSecondRequest();
      runAs('A', step + 1);
      runAs('B', step + 1);
    }
  } catch (error) {
    if (error instanceof Stopped) run.stopped = error.message;
    else if (!(error instanceof Thrown)) throw error;
  }
  return results.A;
}

function runStep(start: () => Value, { run, scope, program }: Module, server: Server): StepResult {
  const [events, commands] = [run.events.length, server.commands.length];
  server.nextStep();
  const { value, threw } = settle(start, run);
  const kind = threw ? 'throw' : 'return';
  scope.record(kind, run.events.at(-1)?.site ?? program, '', `${kind}s ${fingerprint(value)}`, [value]);
  run.scheduler.runUntil();
  return {
    events: [events, run.events.length],
    commands: [commands, server.commands.length],
    result: value,
    threw,
  };
}

/** @param results those of the request's earlier steps */
export function startStep(
  step: Step,
  [first]: readonly Step[],
  results: readonly Pick<StepResult, 'result'>[],
  module: Module,
  environment: Environment,
): Value {
  if (!('entry' in step)) return callReturned(step, results, module, environment.server);
  const handle = results.findLast(({ result }) => environment.isLock(result))?.result;
  const shared = first && 'entry' in first ? sharedArguments(first.entry, step.entry) : [];
  return step.entry.enter(module, (handle && argumentsWithHandle(step.entry, handle)) ?? shared);
}

function callReturned(
  step: ReturnedStep,
  results: readonly Pick<StepResult, 'result'>[],
  { scope, program }: Module,
  server: Server,
): Value {
  const result = results.at(step.by ?? -1)?.result ?? UNDEFINED;
  const item = step.item === undefined ? result : propertyOf(result, String(step.item), scope);
  const self = item.kind === 'class' ? serviceOf(item, scope.activation) : item;
  const fn = step.returned === null ? self : propertyOf(self, step.returned, scope);
  // A factory that sent no command may have run long ago, and other requests may have changed its closure since.
  if (fn.kind === 'function' && server.commands.length === 0) widenClosure(fn);
  // A function is not its own `this`, or `work.call(this)` would hand it to the work, which could call it again.
  return callValue(fn, fn === self ? UNDEFINED : self, [], program, scope, { fromOutside: true });
}

/** Runs a step and awaits its result. */
function settle(start: () => Value, run: Run): { value: Value; threw: boolean } {
  try {
    const value = start();
    if (value.kind !== 'promise') return { value, threw: false };
    waitFor(run, value);
    return { value: value.value, threw: value.state === 'rejected' };
  } catch (error) {
    if (!(error instanceof Thrown)) throw error;
    return { value: error.value, threw: true };
  }
}

/** Passes the same first argument to `acquire(key)` and `release(lockName)`, although they name it differently. */
function sharedArguments(first: Entry, second: Entry): Value[] {
  const [name] = first.parameters;
  const [other] = second.parameters;
  if (!name || !other || first.parameters.includes(other) || second.parameters.includes(name)) return [];
  return [unknown(name, 'parameter', { name })];
}

/** Passes the handle that `acquire(key)` returned to `release(lock)`. */
function argumentsWithHandle({ parameters }: Entry, lock: Value): Value[] | null {
  const at = parameters.findIndex(isLockName);
  if (at < 0) return null;
  return [...parameters.slice(0, at).map((name) => unknown(name, 'parameter', { name })), lock];
}
