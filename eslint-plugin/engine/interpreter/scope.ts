/** Lexical scopes and call frames. */
import { ancestorsOf, isFunction, type FunctionNode, type Node } from '../syntax.ts';
import type { Module } from './module.ts';
import type { Run, TraceEvent } from './run.ts';
import { MARK_OF_B, withoutMark } from './second-request.ts';
import { UNDEFINED, type Request, type Value } from './values.ts';

interface CallOrigin {
  readonly caller: Activation;
  readonly site: Node;
  readonly background?: boolean;
}

/** One call of a function, or the body of a module. */
export class Activation {
  /** The call sites that led here. It is stable across runs of the same path. */
  readonly callPath: string;
  readonly depth: number;
  /** Counted by start offset, which the calls of `list.filter(…).map(…)` share. Allocated lazily, since many calls create no value. */
  private visits: Map<number, number> | null = null;
  args: readonly Value[] = [];
  /** The names of the unknown arguments that external code has passed to it. */
  inputNames: Set<string> | undefined;
  /** The scopes of its body and its blocks. */
  readonly scopes: Scope[] = [];
  /** Undefined until the call returns. */
  result: Value | undefined;
  /** What an async function has thrown. */
  error: Value | undefined;
  /** The number of events when the call returned or threw, or its promise settled. */
  endedAt: number | null = null;
  /** The last `return` or `throw` that ran; null if the body ran to its end. */
  exit: Node | null = null;
  /** True in the last iteration of an unbounded loop, where branches default to the exit. */
  prefersExit = false;
  /** The number of branches that the run had taken at the call. */
  readonly branchCount: number;

  /** The request that the call serves. Initialisation belongs to A. */
  readonly request: Request;
  /** Makes the same call again. It is set for calls from external code. */
  repeat: (() => Value) | undefined;
  readonly run: Run;
  readonly module: Module;
  readonly self: Value;
  readonly fn: FunctionNode | null;
  readonly caller: Activation | null;
  readonly site: Node | null;
  /** True inside a timer or an event handler. */
  readonly background: boolean;

  constructor(module: Module, self: Value, fn: FunctionNode | null, from?: CallOrigin) {
    const { caller = null, site = null } = from ?? {};
    const { run } = caller ?? module;
    this.run = run;
    this.module = module;
    this.self = self;
    this.fn = fn;
    this.caller = caller;
    this.site = site;
    this.background = from?.background ?? caller?.background ?? false;
    this.request = run.loading || !caller ? 'A' : run.secondRequest?.isStarting ? 'B' : caller.request;
    const startsB = this.request === 'B' && caller?.request === 'A';
    this.callPath =
      caller && site
        ? `${caller.callPath}>${startsB ? String(site.range[0]) + MARK_OF_B : caller.visitId(site)}`
        : module.tag;
    this.branchCount = run.branches.length;
    this.depth = caller ? caller.depth + 1 : 0;
  }

  /** The site for implicit calls, such as getters. */
  get here(): Node {
    return this.site ?? this.module.program;
  }

  /** True if a module's top-level code has led to this call site, through any number of calls. */
  isReachedFromTopLevel(site: Node): boolean {
    const isStaticInitialiser = !this.fn && this.self.kind === 'class';
    if (this.caller && !isStaticInitialiser)
      return !!this.site && this.caller.isReachedFromTopLevel(this.site);
    const isCall = site.type === 'CallExpression' || site.type === 'NewExpression';
    return isCall && this.run.loading && !ancestorsOf(site).some(isFunction);
  }

  /** Identifies this evaluation of a node within the call. */
  visitId(node: Node): string {
    // Where a program starts depends on what a fix puts in front of its first statement.
    const start = node.type === 'Program' ? 0 : node.range[0];
    this.visits ??= new Map();
    const visit = (this.visits.get(start) ?? 0) + 1;
    this.visits.set(start, visit);
    return visit === 1 ? String(start) : `${start}.${visit}`;
  }

  /** Identifies this evaluation of a node within the run. */
  idAt(node: Node): string {
    return `${this.callPath}@${this.visitId(node)}`;
  }

  /** Like `idAt`, for a value that comes from outside. It is the same in both requests. */
  inputIdAt(node: Node): string {
    return this.request === 'A' ? this.idAt(node) : withoutMark(this.idAt(node));
  }

  /** This request's version of an argument or a result that comes from outside. */
  receive(input: Value): Value {
    return (this.request === 'B' ? this.run.secondRequest?.receive(input) : undefined) ?? input;
  }

  /** In a run of two requests, notes a write that the other request may read. */
  noteWrite(target: string, value: Value, site: Node, entry?: Value): void {
    const second = this.run.secondRequest;
    if (!second || target.includes(MARK_OF_B)) return;
    (this.request === 'B' ? second.sharedWrites : second.writesOfA).push({ target, site, value, entry });
  }
}

export class Scope {
  readonly names = new Map<string, Value>();

  readonly parent: Scope | null;
  readonly activation: Activation;

  constructor(parent: Scope | null, activation: Activation) {
    this.parent = parent;
    this.activation = activation;
    activation.scopes.push(this);
  }

  get run(): Run {
    return this.activation.run;
  }

  declaringScope(name: string): Scope | null {
    if (this.names.has(name)) return this;
    if (this.parent) return this.parent.declaringScope(name);
    return this.activation.module.declares(name) ? this : null;
  }

  /** Records an event of this scope that has no receiver. */
  record(kind: TraceEvent['kind'], site: Node, name: string, id: string, values: readonly Value[]): void {
    this.run.events.push({ kind, site, name, id, scope: this, values, self: null });
  }

  inner(): Scope {
    return new Scope(this, this.activation);
  }

  declare(name: string, value: Value = UNDEFINED): void {
    this.names.set(name, value);
  }
}
