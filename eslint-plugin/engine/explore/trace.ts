/** Runs entries of a program in turn, and keeps what happened. */
import { callValue } from '../interpreter/calls.js';
import { serviceOf, widenClosure } from '../interpreter/classes.js';
import { Files, type Resolve } from '../interpreter/files.js';
import { Stopped, Thrown } from '../interpreter/flow.js';
import { propertyOf } from '../interpreter/members.js';
import { Module } from '../interpreter/module.js';
import { Run, type Steering, type TraceEvent } from '../interpreter/run.js';
import { fingerprint, UNDEFINED, unknown, type Value } from '../interpreter/values.js';
import { isLibrary } from '../knowledge/libraries.js';
import { isLockName } from '../knowledge/vocabulary.js';
import type { Environment, ProjectNames } from '../models/index.js';
import type { Command, Interleaving, PreheldKey, Server } from '../models/redis/server.js';
import type { Node, Program } from '../syntax.js';
import type { Entry } from './entries.js';
import { prescan } from './prescan/index.js';
import { GuidedEnvironment } from './relevance.js';

/** An entry, or something that a step brought, mostly the one before it: a returned function, a method of a returned object. */
export type Step = { readonly entry: Entry } | ReturnedStep;

export interface ReturnedStep {
  /** The name of a method; null for what was returned itself. */
  readonly returned: string | null;
  /** The item that has it, where several things were returned in a list. */
  readonly item?: number;
  readonly by?: number;
}

export interface Plan extends Steering {
  readonly steps: readonly Step[];
  readonly interleaving?: Interleaving;
  readonly preheld?: PreheldKey;
  /** Are other files read for their constants alone? */
  readonly isolated?: boolean;
  /** The numbers of the first command that finds no server, and of the first one after it that does. */
  readonly outage?: readonly [number, number];
}

interface StepResult {
  /** How much had been seen, and sent, when it began and when it ended. */
  readonly events: readonly [number, number];
  readonly commands: readonly [number, number];
  readonly result: Value;
  readonly threw: boolean;
}

/** The same entries, with nothing made to happen. */
export const withoutFaults = ({ steps, isolated = false }: Plan): Plan => ({ steps, isolated });

export interface Trace {
  readonly context: AnalysisContext;
  readonly plan: Plan;
  readonly run: Run;
  readonly events: readonly TraceEvent[];
  readonly commands: readonly Command[];
  readonly server: Server;
  readonly stepResults: readonly StepResult[];
  /** Why it did not come to its end. */
  readonly stopped: string | null;
}

/** What may be spent on one file, in steps and not in milliseconds: the same on every machine. */
interface Budget {
  steps: number;
}

/** A program, and what all its runs share. */
export interface AnalysisContext extends Omit<Host, 'resolve'> {
  readonly budget: Budget;
  readonly program: Program;
  readonly files: Files;
  /** The runs so far: many questions lead to the same one. */
  readonly runs: Trace[];
}

/** What the engine is told of the project around a program. */
export interface Host {
  readonly path: string;
  /** The installed major versions of clients and lock libraries, by package; what is not named is unknown. */
  readonly majors?: Readonly<Record<string, number>>;
  readonly names: ProjectNames;
  /** Finds other files; where it answers null, what they export is unknown. */
  readonly resolve: Resolve;
  readonly crossFile?: CrossFileFacts;
  /** Does a call that fails end the function around it, unless somebody catches that? Not in a language that returns its errors. */
  readonly throws?: boolean;
  /** Returns the `lockproof:` comment that applies to a call, in any file. */
  readonly annotationAt?: (node: Node) => 'lock' | 'not-a-lock' | null;
  /** Called before each run. It cancels the analysis by throwing. */
  readonly checkCancelled?: () => void;
}

/** The locks of this file that others take or release: by the patterns of their keys, these other files. */
export interface CrossFileFacts {
  readonly taken: ReadonlyMap<string, string>;
  /** Only if the stored value is the right one. */
  readonly released: ReadonlyMap<string, string>;
}

export const createContext = (program: Program, { resolve, ...host }: Host): AnalysisContext => ({
  ...host,
  program,
  files: new Files((from, name) => (isLibrary(name) ? null : resolve(from, name))),
  budget: { steps: 0 },
  runs: [],
});

export function startRun(
  { path, program, files, majors = {}, names }: AnalysisContext,
  plan: Plan,
): { module: Module; environment: Environment; run: Run } {
  const environment = new GuidedEnvironment({
    interleaving: plan.interleaving ?? null,
    preheld: plan.preheld ?? null,
    outage: plan.outage ?? null,
    isolated: plan.isolated ?? false,
    scripts: prescan(program).scripts,
    majors,
    names,
  });
  const run = new Run(environment, plan);
  return { module: new Module(run, path, program, files), environment, run };
}

export function execute(context: AnalysisContext, plan: Plan): Trace {
  const known = context.runs.find((trace) => isSamePlan(trace.plan, plan));
  if (known) return known;
  context.checkCancelled?.();
  const { module, environment, run } = startRun(context, plan);
  const { commands } = environment.server;
  const stages: StepResult[] = [];
  let first: Entry | null = null;
  try {
    for (const step of plan.steps) {
      const before = [run.events.length, commands.length] as const;
      environment.server.nextStep();
      const start = (): Value => {
        if ('entry' in step) {
          const lock = stages.findLast(({ result }) => environment.isLock(result))?.result;
          const given = lock && withLock(step.entry, lock);
          return step.entry.enter(module, given ?? (first ? sharedArguments(first, step.entry) : []));
        }
        const result = stages.at(step.by ?? -1)?.result ?? UNDEFINED;
        const given = step.item === undefined ? result : propertyOf(result, String(step.item), module.scope);
        const made = given.kind === 'class' ? serviceOf(given, module.scope.activation) : given;
        const fn = step.returned === null ? made : propertyOf(made, step.returned, module.scope);
        // What made it has only made it: other requests have used it since.
        if (fn.kind === 'function' && commands.length === 0) widenClosure(fn);
        return callValue(fn, made, [], module.program, module.scope, { fromOutside: true });
      };
      const { value, threw } = settle(start, run);
      if ('entry' in step) first ??= step.entry;
      const [event] = run.events.slice(-1);
      run.record({
        kind: threw ? 'throw' : 'return',
        site: event?.site ?? module.program,
        name: '',
        id: `${threw ? 'throws' : 'returns'} ${fingerprint(value)}`,
        scope: module.scope,
        values: [value],
        self: null,
      });
      run.scheduler.runUntil();
      stages.push({
        events: [before[0], run.events.length],
        commands: [before[1], commands.length],
        result: value,
        threw,
      });
    }
  } catch (error) {
    if (error instanceof Stopped) run.stopped = error.message;
    else if (!(error instanceof Thrown)) throw error;
  }
  const { stopped } = run;
  context.budget.steps -= run.steps + run.hiddenSteps;
  const trace = {
    context,
    plan,
    run,
    events: run.events,
    commands,
    server: environment.server,
    stepResults: stages,
    stopped,
  };
  context.runs.push(trace);
  return trace;
}

const isSamePlan = (a: Plan, b: Plan): boolean =>
  a.steps.length === b.steps.length &&
  a.steps.every((step, index) => originOf(step) === originOf(b.steps[index])) &&
  a.branchOverrides === b.branchOverrides &&
  a.goal === b.goal &&
  a.until === b.until &&
  faultSignature(a) === faultSignature(b);

const originOf = (step: Step | undefined): object | undefined =>
  step && 'entry' in step ? step.entry : step;

const faultSignature = ({ interleaving, preheld, outage, failingCall, isolated = false }: Plan): string =>
  [
    interleaving?.at,
    interleaving?.when,
    interleaving?.stores?.id,
    preheld?.at,
    preheld?.key.id,
    failingCall,
    outage,
    isolated,
  ].join();

/** Waits for what a step brings. */
function settle(start: () => Value, run: Run): { value: Value; threw: boolean } {
  try {
    const value = start();
    if (value.kind !== 'promise') return { value, threw: false };
    run.scheduler.runUntil(() => value.state !== 'pending');
    if (value.state === 'pending') throw new Stopped('waits for ever');
    return { value: value.value, threw: value.state === 'rejected' };
  } catch (error) {
    if (!(error instanceof Thrown)) throw error;
    return { value: error.value, threw: true };
  }
}

/** `acquire(key)` and `release(lockName)` get the same thing, whatever they call it. */
function sharedArguments(first: Entry, second: Entry): Value[] {
  const [name] = first.parameters;
  const [other] = second.parameters;
  if (!name || !other || first.parameters.includes(other) || second.parameters.includes(name)) return [];
  return [unknown(name, 'parameter', { name })];
}

/** `release(lock)` gets what `acquire(key)` brought. */
function withLock({ parameters }: Entry, lock: Value): Value[] | null {
  const at = parameters.findIndex(isLockName);
  if (at < 0) return null;
  return [...parameters.slice(0, at).map((name) => unknown(name, 'parameter', { name })), lock];
}
