/** The result of a run, and the state that runs share. */
import { Run, type TraceEvent } from '../interpreter/run.ts';
import type { Value } from '../interpreter/values.ts';
import type { Command, Server } from '../models/redis/server.ts';
import type { Program, TSESTree } from '../syntax.ts';
import { Budget } from './budget.ts';
import type { Owner, ProjectView } from './host.ts';
import type { Plan } from './plan.ts';
import { ScannedFiles } from './prescan/scanned-files.ts';
import { Receivers } from './receivers.ts';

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

export interface StepResult {
  /** The step's index ranges in the trace's events and commands, with exclusive ends. */
  readonly events: readonly [number, number];
  readonly commands: readonly [number, number];
  readonly result: Value;
  readonly threw: boolean;
}

/** A lock operation whose code or script comes from a module that was not read. */
export interface OpaqueCall extends Pick<Command, 'site' | 'activation'> {
  readonly source: string;
  readonly pattern: string | null;
}

/** What runs the analysis: it knows the project, and may limit and observe the runs. */
export interface Host extends ProjectView {
  /** The class or object literal whose method a call runs to get a key. */
  readonly findKeyBuilder?: (call: TSESTree.CallExpression) => Owner | null;
  /** Replaces the step limit of one run. A smaller limit may lose findings, but must not add any. */
  readonly stepsPerRun?: number;
  /** Called before each run. It cancels the analysis by throwing. */
  readonly checkCancelled?: () => void;
  /** Called after each run, for benchmarks. */
  readonly onRun?: (trace: Trace) => void;
}
