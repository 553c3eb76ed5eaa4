/** One run of a program: which way it took where that could not be known, and what was seen of it from outside. */
import type { Node, Program } from '../syntax.js';
import type { CallCost } from './call-budget.js';
import { raise, Stopped } from './flow.js';
import type { Module } from './module.js';
import { PathCondition } from './path-condition.js';
import { Scheduler } from './scheduler.js';
import type { Scope } from './scope.js';
import { truthFromCompetitor, type Steering } from './steering.js';
import { unknown, type Class, type Function, type Unknown, type Value } from './values.js';

/** A call of something that the program did not write. */
export interface ExternalCall {
  readonly scope: Scope;
  readonly site: Node;
  /** What is called; for a method, the unknown that reading it brings. */
  readonly callee: Value;
  /** The object of a method call. */
  readonly self: Value | null;
  /** The last name: that of the method or function. */
  readonly name: string;
  readonly args: readonly Value[];
  /** The arguments as the program passed them, before a model rewrote `args`. */
  written?: readonly Value[];
  readonly isNew: boolean;
  /** Was it given a signal that is aborted already? */
  readonly isAborted?: boolean;
}

/** All that is not the program: Redis, libraries, the platform. */
export interface Externals {
  /** The answer to a call; undefined for what this world doesn't know. */
  call: (call: ExternalCall) => Value | undefined;
  /** A property of something from outside; undefined for what has no special meaning. */
  member: (of: Unknown, name: string, scope: Scope) => Value | undefined;
  /** Does this function lead to what is being watched? Its timers then fire while work goes on. */
  reachesLock: (fn: Function) => boolean;
  /** Is a function worth running? One that isn't is like somebody else's. */
  shouldEnter: (fn: Function) => boolean;
  /** Can a long run do without a function, once that took its time? */
  canSkip: (fn: Function) => boolean;
  /** Is another file worth running for what it exports under this name? */
  shouldLoad: (program: Program, name: string) => boolean;
  /** Is a class worth making, where one is asked for? */
  shouldInstantiate: (owner: Class) => boolean;
  /** Where a condition can't be known: does the way through `node` lead to what is being watched, and what comes after it not? */
  prefersBranch: (node: Node, scope: Scope) => boolean;
}

/**
 * What others can see of a program, in order: this list is what two runs are compared by.
 * - `call`: somebody else's function is called, with what
 * - `log`: the same, where nobody acts on it
 * - `command`: something is sent to the watched server
 * - `write`: something changes that outlives the request
 * - `return`, `throw`: how the request ended
 */
export interface TraceEvent {
  readonly kind: 'call' | 'log' | 'command' | 'write' | 'return' | 'throw';
  readonly site: Node;
  /** The name of what was called or written. */
  readonly name: string;
  /** Equal in two runs that show the same here. */
  readonly id: string;
  readonly scope: Scope;
  /** What was handed over, written or brought. */
  readonly values: readonly Value[];
  /** The object whose method was called. */
  readonly self: Value | null;
}

/** A condition that could not be known, and the way that was taken. */
export interface Branch {
  readonly id: string;
  readonly condition: Value;
  readonly value: boolean;
  /** How much had been seen by then. */
  readonly eventIndex: number;
  /** The expression or statement that asked. */
  readonly site: Node | null;
  /** Was it settled when a module was loaded, and not by a request? */
  readonly loading: boolean;
}

const MAX_STEPS = 4_000;
/** For what still runs when the work has been cut short: the `catch` and `finally` around it. */
const STEPS_TO_LEAVE = 500;
const TOO_LONG = 'too many steps';
export const TOO_DEEP = 'nested too deeply';
const CUT_SHORT = unknown('error of long work', 'member', { name: 'Error' });

export class Run extends PathCondition {
  readonly scheduler = new Scheduler();
  readonly events: TraceEvent[] = [];
  readonly branches: Branch[] = [];
  /** Properties that the program gave to things from outside. */
  readonly expandos = new Map<string, Value>();
  /** The one object of a class that serves all requests. */
  readonly services = new Map<string, Value>();
  /** The files that were loaded, by their paths. */
  readonly modules = new Map<string, Module>();
  /** Is a module being loaded, or a service being made? What is made now is made once. */
  loading = false;
  /** Is something being loaded that other runs may have from this one? */
  hidden = false;
  /** Is the constructor of a service running? */
  starting = false;
  /** In the last round of a loop whose end isn't known: what makes each of its changes unknown. */
  widenings: (() => void)[] | null = null;
  /** Replies that clients spell differently, and what they were compared with. */
  readonly comparisons: (readonly [Value, Value])[] = [];
  /** The operands of equality tests against something other than null, with the number of events before each. */
  readonly equalityTests: { readonly operands: readonly Value[]; readonly eventIndex: number }[] = [];
  /** The call expressions that were evaluated. */
  readonly reachedCalls: Set<Node> = new Set<Node>();
  /** The places that started timers which nobody stopped. */
  readonly activeIntervals: Set<Node> = new Set<Node>();
  /** The functions that have nothing to do with Redis. */
  readonly callCosts: Map<Node, CallCost> = new Map<Node, CallCost>();
  /** Why it did not end by itself. */
  stopped: string | null = null;
  /** How many nodes were evaluated. */
  steps = 0;
  /** Those of loading other files are counted apart, so that the first run gets as far as the others. */
  hiddenSteps = 0;

  readonly externals: Externals;
  readonly steering: Steering;
  private calls = 0;

  constructor(externals: Externals, steering: Steering = {}) {
    super();
    this.externals = externals;
    this.steering = steering;
  }

  /** To be asked once for each call of somebody else's function. */
  callFails(): boolean {
    return ++this.calls === this.steering.failingCall;
  }

  /** Work that takes too long ends as if it had failed, which any work may do: what gives a lock back then still runs. */
  step(): void {
    if (this.hiddenSteps > MAX_STEPS) throw new Stopped(TOO_LONG);
    if (++this.steps <= MAX_STEPS) return;
    if (this.steps > MAX_STEPS + STEPS_TO_LEAVE) throw new Stopped(TOO_LONG);
    if (this.stopped) return;
    this.stopped = TOO_LONG;
    raise(CUT_SHORT);
  }

  /** True if a limit of the interpreter, not the program, ended the run. */
  get isTruncated(): boolean {
    return this.stopped === TOO_LONG || this.stopped === TOO_DEEP;
  }

  /** True while heading for an unreached call. Assumptions about a typical request may be what hid it, so they are dropped. */
  get seeksGoal(): boolean {
    return this.steering.goal !== undefined;
  }

  resetSteps(): void {
    this.steps = this.hiddenSteps = 0;
    this.stopped = null;
  }

  record(event: TraceEvent): void {
    this.events.push(event);
  }

  /** Which way does a condition go? Where that can't be known, the run takes the planned way, else the `usual` one, and remembers. */
  decide(value: Value, usual: boolean, site: Node | null = null): boolean {
    const settled = this.truthOf(value);
    if (settled !== null) return settled;
    const taken = this.steering.branchOverrides?.get(value.id) ?? truthFromCompetitor(value) ?? usual;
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

  /** Runs `make` as part of loading: what it makes is there once for all requests. */
  whileLoading<T>(make: () => T): T {
    const before = this.loading;
    this.loading = true;
    try {
      return make();
    } finally {
      this.loading = before;
    }
  }

  /** Runs `make` as a part of making a service, or not. */
  whileStarting<T>(starting: boolean, make: () => T): T {
    const before = this.starting;
    this.starting = starting;
    try {
      return make();
    } finally {
      this.starting = before;
    }
  }

  /** Loads something that other runs may have from this one: nobody sees what happens meanwhile. */
  untraced<T>(load: () => T): T {
    const { calls, steps, events, branches, hidden } = this;
    this.hidden = true;
    const [sights, guesses] = [events.length, branches.length];
    try {
      return this.whileLoading(load);
    } finally {
      this.hidden = hidden;
      this.calls = calls;
      this.hiddenSteps += this.steps - steps;
      this.steps = steps;
      events.length = sights;
      branches.length = guesses;
    }
  }
}
