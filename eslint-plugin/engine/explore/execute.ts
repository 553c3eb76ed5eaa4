/** Executes a plan and returns its trace. */
import { tracked } from '../caches.ts';
import { Module } from '../interpreter/module.ts';
import { Run } from '../interpreter/run.ts';
import type { Program } from '../syntax.ts';
import { Budget } from './budget.ts';
import type { Plan, Step } from './plan.ts';
import { ScannedFiles } from './prescan/scanned-files.ts';
import { runProcess } from './process.ts';
import { Receivers } from './receivers.ts';
import { GuidedEnvironment } from './relevance.ts';
import { runSteps } from './steps.ts';
import type { AnalysisContext, Host, Trace } from './trace.ts';

export function createContext(program: Program, host: Host, previous?: AnalysisContext): AnalysisContext {
  const files = previous?.files ?? new ScannedFiles(program, host);
  const receivers = previous?.receivers ?? new Receivers(files, host.receivers);
  const earlier = [...(previous?.runs.values() ?? [])].flat();
  return { ...host, program, files, receivers, earlier, budget: new Budget(), runs: new Map() };
}

export function startRun(
  context: AnalysisContext,
  plan: Plan,
): { module: Module; environment: GuidedEnvironment; run: Run } {
  const environment = new GuidedEnvironment(context, plan);
  const run = new Run(environment, plan, context.stepsPerRun);
  return { module: new Module(run, context.path, context.program, context.files), environment, run };
}

/** Runs a plan, unless an earlier run shows what it does. The budget is charged for each new plan, so reuse changes no result. */
export function execute(context: AnalysisContext, plan: Plan): Trace {
  const start = originOf(plan.steps[0]);
  const own = context.runs.get(start) ?? [];
  const cached = own.find((trace) => isSameButForFlips(trace.plan, plan) && hasSameFlips(trace.plan, plan));
  if (cached) return cached;
  const earlier =
    own.find((trace) => showsPlan(trace, plan)) ??
    context.earlier.find((trace) => showsPlan(trace, plan, isSameEntry));
  const trace = earlier ? { ...earlier, context, plan } : runPlan(context, plan);
  context.budget.charge(trace.run.steps + trace.run.hiddenSteps);
  context.runs.set(start, [...own, trace]);
  return trace;
}

function runPlan(context: AnalysisContext, plan: Plan): Trace {
  context.checkCancelled?.();
  const { module, environment, run } = startRun(context, plan);
  const { server, opaqueCalls } = environment;
  const stepResults = plan.process
    ? runProcess(plan.steps, plan.process, module, environment)
    : runSteps(plan, module, environment);

  const { events, stopped } = run;
  const { commands } = server;
  const trace: Trace = { context, plan, run, events, commands, server, opaqueCalls, stepResults, stopped };

  context.onRun?.(trace);
  return trace;
}

const isSameStep = (a: Step, b: Step | undefined): boolean => originOf(a) === originOf(b);

/** Each analysis makes its own entries. */
function isSameEntry(a: Step, b: Step | undefined): boolean {
  if (!b || !('entry' in a) || !('entry' in b)) return false;
  return a.entry.node === b.entry.node && a.entry.name === b.entry.name && a.entry.owner === b.entry.owner;
}

/** A flip changes nothing if the run never meets its branch, as a refused request meets no branch of the work. */
const showsPlan = (trace: Trace, plan: Plan, isSame = isSameStep): boolean =>
  isSameButForFlips(trace.plan, plan, isSame) &&
  !listOtherFlips(trace.plan, plan).some((id) => trace.run.decided.has(id));

/** The ids of the conditions that two plans decide differently. */
const listOtherFlips = ({ branchOverrides: a }: Plan, { branchOverrides: b }: Plan): string[] =>
  [...(a?.keys() ?? []), ...(b?.keys() ?? [])].filter((id) => a?.get(id) !== b?.get(id));

const hasSameFlips = (a: Plan, b: Plan): boolean =>
  a.branchOverrides?.size === b.branchOverrides?.size && listOtherFlips(a, b).length === 0;

const isSameButForFlips = (a: Plan, b: Plan, isSame = isSameStep): boolean =>
  faultSignature(a) === faultSignature(b) &&
  a.steps.length === b.steps.length &&
  a.steps.every((step, index) => isSame(step, b.steps[index])) &&
  originOf(a.meanwhile?.step) === originOf(b.meanwhile?.step) &&
  a.meanwhile?.acquire === b.meanwhile?.acquire &&
  a.process === b.process &&
  a.follows === b.follows &&
  a.goal === b.goal &&
  a.exit === b.exit &&
  a.until === b.until &&
  a.skipsOptional === b.skipsOptional &&
  a.completedCall === b.completedCall &&
  a.stalledCall === b.stalledCall &&
  a.earlyDelay === b.earlyDelay;

const originOf = (step: Step | undefined): object | undefined =>
  step && 'entry' in step ? step.entry : step;

const faultSignature = tracked(({ interleaving, overlap, preheld, absent, ...plan }: Plan): string =>
  [
    [interleaving?.at, interleaving?.when, interleaving?.stores?.id, interleaving?.isAlike],
    overlap && JSON.stringify([overlap.acquire, overlap.repeats, ...overlap.distinct]),
    [preheld, absent].map((fault) => [fault?.at, fault?.key.id]),
    plan.failingCall,
    plan.outage,
    plan.aliases && JSON.stringify([...plan.aliases]),
    !!plan.isolated,
  ].join(),
);
