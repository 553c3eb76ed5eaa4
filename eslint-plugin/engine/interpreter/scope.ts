/** Where names live, and the call that they live in. */
import type { FunctionNode, Node } from '../syntax.js';
import type { Module } from './module.js';
import type { Run } from './run.js';
import { UNDEFINED, type Value } from './values.js';

/** One call of a function, or the body of a module. */
export class Activation {
  /** The way here: the places of the calls that led to this one. The same in two runs that came the same way. */
  readonly callPath: string;
  readonly depth: number;
  /** Most calls make nothing that needs a name. */
  private visits: Map<Node, number> | null = null;
  /** What it was handed. */
  args: readonly Value[] = [];
  /** What it brought; undefined while it runs. */
  result: Value | undefined;
  /** The last `return` or `throw` that ran in it; null where it went on to its end. */
  exit: Node | null = null;
  /** In the last round of a loop that may never end: conditions that lead out are taken. */
  prefersExit = false;
  /** How many conditions had been guessed when it began. */
  readonly branchCount: number;

  readonly run: Run;
  readonly module: Module;
  readonly self: Value;
  readonly fn: FunctionNode | null;
  readonly caller: Activation | null;
  readonly site: Node | null;
  /** Runs because a timer fired or an event came. */
  readonly background: boolean;

  constructor(
    run: Run,
    module: Module,
    self: Value,
    fn: FunctionNode | null,
    caller: Activation | null,
    site: Node | null,
    background: boolean,
  ) {
    this.run = run;
    this.module = module;
    this.self = self;
    this.fn = fn;
    this.caller = caller;
    this.site = site;
    this.background = background;
    this.callPath = caller && site ? `${caller.callPath}>${caller.visitId(site)}` : module.tag;
    this.branchCount = run.branches.length;
    this.depth = caller ? caller.depth + 1 : 0;
  }

  /** A place for what happens between two steps: where this was called. */
  get here(): Node {
    return this.site ?? this.module.program;
  }

  /** A name for what is made at this node now. The second time in the same call it is another name. */
  visitId(node: Node): string {
    this.visits ??= new Map();
    const visit = (this.visits.get(node) ?? 0) + 1;
    this.visits.set(node, visit);
    return visit === 1 ? String(node.range[0]) : `${node.range[0]}.${visit}`;
  }

  /** The same with the way here, for values that other calls of this function don't share. */
  idAt(node: Node): string {
    return `${this.callPath}@${this.visitId(node)}`;
  }
}

export class Scope {
  readonly names = new Map<string, Value>();

  readonly parent: Scope | null;
  readonly activation: Activation;

  constructor(parent: Scope | null, activation: Activation) {
    this.parent = parent;
    this.activation = activation;
  }

  get run(): Run {
    return this.activation.run;
  }

  declaringScope(name: string): Scope | null {
    if (this.names.has(name)) return this;
    if (this.parent) return this.parent.declaringScope(name);
    return this.activation.module.declares(name) ? this : null;
  }

  /** A scope within this one. */
  inner(): Scope {
    return new Scope(this, this.activation);
  }

  declare(name: string, value: Value = UNDEFINED): void {
    this.names.set(name, value);
  }
}
