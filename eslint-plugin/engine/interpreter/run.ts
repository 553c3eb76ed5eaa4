/**
 * The state of one run: the branches that it took and the events that it produced. All comparisons use this one list of events, in
 * which logs are marked: a log line handles a failed release, but does not stop the work after a failed renewal.
 */
import type { Node, Program } from '../syntax.ts';
import type { CallSite } from './built-in/index.ts';
import type { CallCost } from './call-budget.ts';
import { raise, Stopped } from './flow.ts';
import type { Module } from './module.ts';
import { PathCondition } from './path-condition.ts';
import { Scheduler } from './scheduler.ts';
import type { Scope } from './scope.ts';
import { withoutMark, type SecondRequest } from './second-request.ts';
import { truthFromCompetitor, type Steering } from './steering.ts';
import { unknown, type Class, type Function, type Guess, type Unknown, type Value } from './values.ts';

/** A call of a function whose code is not available. */
export interface ExternalCall extends CallSite {
  /** For a method call, the unknown value of the property. */
  readonly callee: Value;
  /** The receiver of a method call. */
  readonly self: Value | null;
  /** The unqualified name of the function or method. */
  readonly name: string;
  readonly args: readonly Value[];
  /** The arguments as the program passed them, before a model rewrote `args`. */
  written?: readonly Value[];
  /** For a closure that the run skips, the values of the variables that it has captured. */
  readonly captured?: readonly Value[];
  readonly isNew: boolean;
}

/** The interpreter's interface to the models, and to the policy on what to execute. */
export interface Externals {
  /** Returns undefined if no model handles the call. */
  call: (call: ExternalCall) => Value | undefined;
  /** Returns undefined if no model handles the property. */
  member: (of: Unknown, name: string) => Value | undefined;
  /** True if a command has been refused a key, or has found B to hold it, since the event with this index. */
  isKeptOutSince: (eventIndex: number) => boolean;
  /** True if the function may lead to a lock operation. Its timers then fire during external work. */
  reachesLock: (fn: Function) => boolean;
  /** If false, the function is treated as external. */
  shouldEnter: (fn: Function, caller: Scope, site: Node, args?: readonly Value[]) => boolean;
  /** True if a long run may skip the function once it has proved expensive. */
  canSkip: (fn: Function) => boolean;
  /** True if a file is worth loading for this export. */
  shouldLoad: (program: Program, name: string) => boolean;
  /** True if an injected dependency is worth creating. */
  shouldInstantiate: (owner: Class) => boolean;
  /** True if this side of a branch leads to a lock operation and the code after it does not. */
  prefersBranch: (node: Node, scope: Scope) => boolean;
}

/**
 * An observable effect. Two runs are compared by their lists of events.
 * - `call`: an external function is called
 * - `log`: an external call that only logs or counts
 * - `command`: a command is sent to Redis
 * - `write`: state that outlives the request changes
 * - `return`, `throw`: a step ends
 */
export interface TraceEvent {
  readonly kind: 'call' | 'log' | 'command' | 'write' | 'return' | 'throw';
  readonly site: Node;
  /** The name of what was called or written. */
  readonly name: string;
  /** Equal for the same effect in two runs. */
  readonly id: string;
  readonly scope: Scope;
  /** The arguments, or the value that was written, returned or thrown. */
  readonly values: readonly Value[];
  /** For an external call, the function and the unknown value that it returned. */
  readonly callee?: Value;
  result?: Value;
  /** The receiver of a method call. */
  readonly self: Value | null;
}

/** An unknown condition and the side that was taken. */
export interface Branch {
  readonly id: string;
  readonly condition: Value;
  readonly value: boolean;
  /** The number of events before it. */
  readonly eventIndex: number;
  /** The branching statement or its condition. */
  readonly site: Node | null;
  /** True if it was decided at load time rather than in a request. */
  readonly loading: boolean;
}

/** A call that is no event, and its position among the events. */
interface Marker extends CallSite {
  readonly eventIndex: number;
}

/** A sleep or a `setTimeout`. */
export interface Delay extends Marker {
  readonly ms: Value;
  /** The number of events when it ended; null if it never did. */
  readonly endedAt: number | null;
}

const MAX_STEPS = 4_000;
/** Extra steps for the `catch` and `finally` blocks around work that was cut short. */
const STEPS_TO_UNWIND = 500;
const TOO_LONG = 'too many steps';
export const TOO_DEEP = 'nested too deeply';
const CUT_SHORT = unknown('error of long work', 'member', { name: 'Error' });

export class Run extends PathCondition {
  readonly scheduler: Scheduler;
  readonly events: TraceEvent[] = [];
  readonly branches: Branch[] = [];
  /** The ids of the conditions that a plan could have overridden, also those of untraced code. */
  readonly decided: Set<string> = new Set<string>();
  readonly guesses: Guess[] = [];
  /** The number of events when the run had spent its steps; null if it never did. */
  cutAt: number | null = null;
  /** The tests that an earlier branch has answered. */
  readonly recalled: Pick<Branch, 'eventIndex' | 'id'>[] = [];
  /** Properties that the program assigned to external values. */
  readonly expandos = new Map<string, Value>();
  /** The singleton instance of each class. */
  readonly services = new Map<string, Value>();
  /** The files that were loaded, by their paths. */
  readonly modules = new Map<string, Module>();
  /** True while a module or singleton initialises. Values created meanwhile are shared by all requests. */
  loading = false;
  /** True inside `untraced`. */
  hidden = false;
  /** True while a singleton's constructor runs. */
  starting = false;
  /** Inside a loop: for each mutation, an action that makes its target unknown if the loop is cut short. */
  widenings: (() => void)[] | null = null;
  /** The operands of each equality test that involves a reply. */
  readonly comparisons: (readonly [Value, Value])[] = [];
  /** The operands of equality tests against something other than null, with the number of events before each. */
  readonly equalityTests: {
    readonly operands: readonly Value[];
    /** Absent for a method such as `startsWith`. */
    readonly site?: Node;
    readonly eventIndex: number;
  }[] = [];
  /** For the id of each awaited promise or external result, the number of events when it first resumed a waiter. */
  readonly settledAt = new Map<string, number>();
  readonly delays: Delay[] = [];
  /** For each read of a property of null or undefined, the number of events before it. */
  readonly nullReads: number[] = [];
  /** The `using` declarations that have thrown because they lack an `await`. */
  readonly unawaitedResources: Node[] = [];
  /** The first `process.exit`. */
  exit: Marker | null = null;
  /** The call expressions that were evaluated. */
  readonly reachedCalls: Set<Node> = new Set<Node>();
  /** The functions that a process has called. */
  readonly entered: Set<Node> = new Set<Node>();
  /** The calls that leave a parameter of a lock's function undefined. */
  readonly incompleteCalls: Set<Node> = new Set<Node>();
  /** The jumps and compound statements that were started, each with the number of branches before its first start. */
  readonly reachedStatements: Map<Node, number> = new Map<Node, number>();
  /** The calls and array literals with a spread of unknown length. They may have more items than the run saw. */
  readonly openSpreads: Set<Node> = new Set<Node>();
  /** The `setInterval` calls whose timers have not been cleared. */
  readonly activeIntervals: Set<Node> = new Set<Node>();
  /** Stays true after the timer has been cleared. */
  hasStartedInterval = false;
  /** The cost of each function that is unrelated to Redis. */
  readonly callCosts: Map<Node, CallCost> = new Map<Node, CallCost>();
  /** Why the run ended early; null if it finished. */
  stopped: string | null = null;
  /** How many loops were left at their bound, and not by their own test. */
  cutLoops = 0;
  /** How many nodes were evaluated. */
  steps = 0;
  /** Steps inside `untraced`. They count separately, so the first run gets as far as runs that reuse its imports. */
  hiddenSteps = 0;

  /** Null unless two requests overlap in this run. */
  secondRequest: SecondRequest | null = null;
  readonly externals: Externals;
  readonly steering: Steering;
  private calls = 0;
  private readonly maxSteps: number;
  private stepLimit: number;

  constructor(externals: Externals, steering: Steering = {}, maxSteps = MAX_STEPS) {
    super();
    this.stepLimit = this.maxSteps = maxSteps;
    this.externals = externals;
    this.steering = steering;
    this.scheduler = new Scheduler(!!steering.process);
  }

  /** Counts an external call, and returns true if the plan makes it fail. Calls that are no events do not count. */
  callFails(): boolean {
    return !this.hidden && ++this.calls === this.steering.failingCall;
  }

  /** At the step limit the running code throws, as any work may, so that the release in a `finally` still runs. */
  step(): void {
    if (this.hiddenSteps > MAX_STEPS) throw new Stopped(TOO_LONG);
    if (++this.steps <= this.stepLimit) return;
    if (this.steps > this.stepLimit + STEPS_TO_UNWIND) throw new Stopped(TOO_LONG);
    if (this.stopped) return;
    this.stopped = TOO_LONG;
    this.cutAt = this.events.length;
    raise(CUT_SHORT);
  }

  /** True if a limit of the interpreter, not the program, ended the run. */
  get isTruncated(): boolean {
    return this.stopped === TOO_LONG || this.stopped === TOO_DEEP;
  }

  /** True if the run has not ended although it had steps left, as when it waits for a promise that nothing settles. */
  get isStuck(): boolean {
    return this.stopped !== null && !this.isTruncated;
  }

  /** True once the call that the plan stalls has started. */
  get isStalled(): boolean {
    const { stalledCall } = this.steering;
    return !!stalledCall && this.events.some(({ result }) => result?.id === stalledCall);
  }

  /** True while heading for an unreached call. Assumptions about a typical request may be what hid it, so they are dropped. */
  get seeksGoal(): boolean {
    return this.steering.goal !== undefined;
  }

  /** Makes a call as request B, which has its own share of steps. */
  startSecondRequest<Result>(call: () => Result): Result | undefined {
    this.stepLimit = 2 * this.maxSteps;
    return this.secondRequest?.start(call);
  }

  /** Starts the next tick of a process, which has its own share of steps. */
  tick(): void {
    this.stepLimit = this.steps + this.maxSteps;
    this.scheduler.tick();
  }

  /** True if a variable or field still has its initial value, because no earlier request can have changed it. */
  isInitial(name: string): boolean {
    return this.steering.process?.isInitial(name) ?? false;
  }

  parkSecondRequest(): void {
    if (this.secondRequest) this.secondRequest.parkedAt = this.events.length;
  }

  markSettled({ id }: Value): void {
    if (!this.settledAt.has(id)) this.settledAt.set(id, this.events.length);
  }

  resetSteps(): void {
    this.steps = this.hiddenSteps = 0;
    this.stopped = this.cutAt = null;
  }

  protected override recall({ id }: Value): void {
    if (!this.loading) this.recalled.push({ id, eventIndex: this.events.length });
  }

  /** Decides a condition. Every branch of the JavaScript and Lua interpreters goes through here. */
  decide(value: Value, byDefault: boolean, site: Node | null = null): boolean {
    const settled = this.truthOf(value);
    if (settled !== null) return settled;
    const id = this.secondRequest ? withoutMark(value.id) : value.id;
    this.decided.add(id);
    const taken = this.steering.branchOverrides?.get(id) ?? truthFromCompetitor(value) ?? byDefault;
    const { loading, events } = this;
    this.branches.push({
      id: value.id,
      condition: value,
      value: taken,
      eventIndex: events.length,
      site,
      loading,
    });
    this.learn(value, taken);
    return taken;
  }

  whileLoading<T>(action: () => T): T {
    return this.withFlag('loading', true, action);
  }

  /** Sets a flag for the duration of an action. */
  withFlag<T>(flag: 'loading' | 'starting', value: boolean, action: () => T): T {
    const before = this[flag];
    this[flag] = value;
    try {
      return action();
    } finally {
      this[flag] = before;
    }
  }

  /** Runs lazy initialisation without recording events or branches, because runs differ in whether and when it happens. */
  untraced<T>(load: () => T): T {
    const { steps, events, branches, hidden } = this;
    this.hidden = true;
    const [eventCount, branchCount] = [events.length, branches.length];
    try {
      return this.whileLoading(load);
    } finally {
      this.hidden = hidden;
      this.hiddenSteps += this.steps - steps;
      this.steps = steps;
      events.length = eventCount;
      branches.length = branchCount;
    }
  }
}
