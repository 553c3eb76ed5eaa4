/** Lexical scopes and call frames. */
import type { Script } from './script.ts';
import { NIL, type Lua } from './values.ts';

/** One call of a function, or the script itself. */
export interface Frame {
  readonly script: Script;
  /** What `...` stands for. */
  readonly rest: readonly Lua[];
  /** Where the text of the function ends. */
  readonly end: number;
  /** True in the last iteration of an unbounded loop, where branches default to the exit. */
  prefersExit: boolean;
}

export class Scope {
  readonly frame: Frame;
  private readonly parent: Scope | null;
  private readonly names = new Map<string, Lua>();

  constructor(parent: Scope | null, frame: Frame) {
    this.parent = parent;
    this.frame = frame;
  }

  get script(): Script {
    return this.frame.script;
  }

  inner(): Scope {
    return new Scope(this, this.frame);
  }

  read(name: string): Lua | undefined {
    return this.names.get(name) ?? this.parent?.read(name);
  }

  declare(name: string, value: Lua = NIL): void {
    this.names.set(name, value);
  }

  /** Redis forbids new globals. They are allowed here, to show what the script was meant to do. */
  assign(name: string, value: Lua): void {
    if (this.names.has(name) || !this.parent) this.names.set(name, value);
    else this.parent.assign(name, value);
  }
}
