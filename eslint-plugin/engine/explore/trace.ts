/** Executes a plan (entry points, branch choices and injected faults) and returns its trace. */
import type { Files, MayExport, Resolve, SourceFile } from '../interpreter/files.js';
import { Module } from '../interpreter/module.js';
import { Run, type Branch, type TraceEvent } from '../interpreter/run.js';
import type { Steering } from '../interpreter/steering.js';
import type { Defect } from '../knowledge/defects.js';
import { once } from '../memoize.js';
import type { ProjectSettings } from '../models/index.js';
import type { Command, Server, ServerFaults } from '../models/redis/server.js';
import type { FunctionNode, Node, Program } from '../syntax.js';
import { Budget } from './budget.js';
import type { Entry } from './entries.js';
import type { Meanwhile, Overlap } from './overlap.js';
import type { Helper } from './prescan/imported-helpers.js';
import { ScannedFiles } from './prescan/scanned-files.js';
import { runProcess, type Process } from './process.js';
import { Receivers, type ReceiverHost } from './receivers.js';
import { GuidedEnvironment, type OpaqueCall } from './relevance.js';
import { runSteps, type StepResult } from './steps.js';

/** A call of an entry, or of a function that an earlier step returned. */
export type Step = { readonly entry: Entry } | ReturnedStep;

export interface ReturnedStep {
  /** The method to call on the result; null calls the result itself. */
  readonly returned: string | null;
  /** The index to use if the result is a list. */
  readonly item?: number;
  /** The index of the step whose result is used; by default the previous one. */
  readonly by?: number;
}

export interface Plan extends Steering, ServerFaults {
  readonly steps: readonly Step[];
  /** Runs request B through the program. An `interleaving` only models B's effect on the key. */
  readonly overlap?: Overlap;
  readonly meanwhile?: Meanwhile;
  /** Runs the steps as the start of a process. The trace then has one result for each tick. */
  readonly process?: Process;
  /** Selects the functions and files that are run although they do not lead to Redis. */
  readonly follows?: (code: Node) => boolean;
  /** Loads only constants from other files. */
  readonly isolated?: boolean;
}

/** The same steps on their default path. */
export const withoutFaults = ({ steps, isolated = false }: Plan): Plan => ({ steps, isolated });

/** The same plan, taking the other side of one branch. */
export const flipBranch = (plan: Plan, { id, value }: Branch): Plan => ({
  ...plan,
  branchOverrides: new Map(plan.branchOverrides).set(id, !value),
});

export interface Trace {
  readonly context: AnalysisContext;
  readonly plan: Plan;
  readonly run: Run;
  readonly events: readonly TraceEvent[];
  readonly commands: readonly Command[];
  readonly server: Server;
  readonly opaqueCalls: readonly OpaqueCall[];
  readonly stepResults: readonly StepResult[];
  /** Why the run ended early; null if it finished. */
  readonly stopped: string | null;
}

/** The state that all runs of one program share. */
export interface AnalysisContext extends Omit<Host, 'resolve' | 'receivers'> {
  readonly budget: Budget;
  readonly program: Program;
  readonly files: ScannedFiles;
  readonly receivers: Receivers;
  /** The traces so far, by their first step. Many checks ask for the same run. */
  readonly runs: Map<object | undefined, Trace[]>;
  /** The traces of an earlier analysis of the same tree. What other files say of its locks changes no run. */
  readonly earlier: readonly Trace[];
}

/** The engine's view of the surrounding project. */
export interface Host extends ProjectSettings {
  readonly path: string;
  /** Resolves imports. The exports of an unresolved module are unknown values. */
  readonly resolve: Resolve;
  /** True if a specifier should name a file of the project, but none was found or it could not be parsed. */
  readonly isUnresolved?: (from: string, source: string) => boolean;
  /** The lock helpers that an imported module exports; see `listExportedHelpers`. */
  readonly helpersOf?: (from: string, source: string) => readonly Helper[];
  /** False if an imported module surely lacks an export. It is then not parsed in the search for that name. */
  readonly mayExport?: MayExport;
  /** The lock helpers that a file may call without importing them. */
  readonly helpersReceivedBy?: (program: Program) => readonly Helper[];
  readonly receivers?: ReceiverHost;
  /** The project's Lua scripts that no JavaScript import leads to. */
  readonly scripts?: Files['scripts'];
  /** The expressions in the project that call a function or pass it on; null if they are not all known. */
  readonly referencesTo?: (fn: FunctionNode) => readonly Node[] | null;
  /** True if code outside its file can call the function. */
  readonly isExported?: (fn: FunctionNode) => boolean;
  /** True for a defect that no enabled rule reports. Its checker and replays are left out, unless other results rest on them. */
  readonly isUnreported?: (defect: Defect) => boolean;
  /** The other application files that may use a module, and mention this name. */
  readonly usersOf?: (path: string, name: string) => readonly SourceFile[];
  readonly crossFile?: CrossFileFacts;
  /** False for a language that returns errors instead of throwing them. */
  readonly throws?: boolean;
  /** True for a language whose requests run in threads. What they share is then not known. */
  readonly hasThreads?: boolean;
  /** Returns the `lockproof:` comment that applies to a call, in any file. */
  readonly annotationAt?: (node: Node) => 'lock' | 'not-a-lock' | null;
  /** True if a caller in another file uses this acquire or release as part of a lock. */
  readonly isConfirmedByCaller?: (site: Node) => boolean;
  /** The offsets of this file's acquires whose callers in other files all keep the tokens of two requests apart. */
  readonly separatedByCallers?: ReadonlySet<number>;
  /** The calls of this file at which a section in another file loses the reply of its release. */
  readonly uncheckedInSections?: ReadonlySet<Node>;
  /** Replaces the step limit of one run. A smaller limit may lose findings, but must not add any. */
  readonly stepsPerRun?: number;
  /** Called before each run. It cancels the analysis by throwing. */
  readonly checkCancelled?: () => void;
  /** Called after each run, for benchmarks. */
  readonly onRun?: (trace: Trace) => void;
}

/** For each key pattern of this file, another file that acquires or releases it. */
export interface CrossFileFacts {
  readonly taken: ReadonlyMap<string, string>;
  /** Includes releases that compare no token. */
  readonly released: ReadonlyMap<string, string>;
  /** The patterns in `taken` whose holders all release the lock themselves, without the help of this file. */
  readonly selfReleased?: ReadonlySet<string>;
  /** The patterns in `taken` whose key outlives the request that acquires it. */
  readonly lifetimes?: ReadonlyMap<string, 'hold' | 'leadership'>;
}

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

/** Runs a plan, or returns the trace of an equal plan that has run before. */
export function execute(context: AnalysisContext, plan: Plan): Trace {
  const start = originOf(plan.steps[0]);
  const own = context.runs.get(start) ?? [];
  const cached = own.find((trace) => isSamePlan(trace.plan, plan));
  if (cached) return cached;
  const earlier = context.earlier.find((trace) => isSamePlan(trace.plan, plan, isSameEntry));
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

const isSamePlan = (a: Plan, b: Plan, isSame = isSameStep): boolean =>
  faultSignature(a) === faultSignature(b) &&
  a.steps.length === b.steps.length &&
  a.steps.every((step, index) => isSame(step, b.steps[index])) &&
  a.branchOverrides?.size === b.branchOverrides?.size &&
  [...(a.branchOverrides ?? [])].every(([id, value]) => b.branchOverrides?.get(id) === value) &&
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

const faultSignature = once(({ interleaving, overlap, preheld, absent, ...plan }: Plan): string =>
  [
    [interleaving?.at, interleaving?.when, interleaving?.stores?.id, interleaving?.isAlike],
    overlap && JSON.stringify([overlap.acquire, overlap.repeats, ...overlap.distinct]),
    [preheld, absent].map((fault) => [fault?.at, fault?.key.id]),
    plan.failingCall,
    plan.outage,
    plan.compared?.join(' '),
    !!plan.isolated,
  ].join(),
);
