/**
 * Runs one process from its start, tick by tick. At each tick its timers fire once. A function that has left no timer behind is called
 * again instead, as a scheduler or the next request would call it.
 */
import { ignoreThrown, Stopped } from '../interpreter/flow.ts';
import type { Module } from '../interpreter/module.ts';
import { listOf, UNDEFINED, type Value } from '../interpreter/values.ts';
import type { Environment } from '../models/index.ts';
import { isFunction } from '../syntax.ts';
import type { Process, Step } from './plan.ts';
import { startStep } from './steps.ts';
import type { StepResult } from './trace.ts';

/** @returns one result for each tick, whose value lists what the steps have returned in it */
export function runProcess(
  steps: readonly Step[],
  { ticks, takeoverAt, stop }: Process,
  module: Module,
  environment: Environment,
): StepResult[] {
  const { run } = module;
  const { scheduler } = run;
  const { server, processEvents } = environment;
  const returned: Pick<StepResult, 'result'>[] = [];
  const call = (step: Step, index = steps.length): Value => {
    let value: Value = UNDEFINED;
    ignoreThrown(() => (value = startStep(step, [], returned.slice(0, index), module, environment)));
    scheduler.runUntil();
    returned[index] = { result: settledValueOf(value) };
    return settledValueOf(value);
  };
  const results: StepResult[] = [];
  let due = [...steps.entries()];
  try {
    for (let tick = 0; tick < ticks && !run.exit && !run.stopped; tick++) {
      const [events, commands] = [run.events.length, server.commands.length];
      if (tick === takeoverAt) server.expireAll();
      if (tick === stop?.at) {
        due = [];
        if (stop.step) call(stop.step);
        processEvents.exit();
      }
      run.tick();
      scheduler.runUntil();
      const items: Value[] = [];
      due = due.filter(([index, step]) => {
        const { taskCount } = scheduler;
        items.push(call(step, index));
        return scheduler.taskCount <= taskCount && isRepeatable(step, steps[index + 1]);
      });
      results.push({
        events: [events, run.events.length],
        commands: [commands, server.commands.length],
        result: listOf(`tick ${tick}`, items),
        threw: false,
      });
    }
  } catch (error) {
    if (!(error instanceof Stopped)) throw error;
    run.stopped = error.message;
  }
  return results;
}

const settledValueOf = (value: Value): Value => (value.kind === 'promise' ? value.value : value);

/** Top-level code runs once, and so does a factory whose result the next step uses. */
const isRepeatable = (step: Step, next: Step | undefined): boolean =>
  !(next && 'returned' in next) && (!('entry' in step) || isFunction(step.entry.node));
