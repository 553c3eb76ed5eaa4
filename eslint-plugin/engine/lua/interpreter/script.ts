/** The state of one run of a script. */
import { not } from '../../interpreter/operators.ts';
import { unknown, type Unknown, type Value } from '../../interpreter/values.ts';
import { rangeOf, type Call, type Range } from '../ast.ts';
import { TooLong, type ScriptError } from './errors.ts';
import { NIL, type Lua } from './values.ts';

export interface ScriptHost {
  /**
   * Sends a command to the server model and returns the raw reply.
   * @param command in upper case
   * @throws Thrown for an error reply
   */
  readonly send: (command: string, args: readonly Value[], range: Range, call: Call) => Value;
  /** Receives the script's mistakes. After an undefined variable the run continues, to show what the script was meant to do. */
  readonly onError?: (error: ScriptError) => void;
  /** Receives the operands of each `==` and `~=`, unless one is nil or false. */
  readonly onCompare?: (left: Value, right: Value) => void;
  /** Decides an unknown condition. */
  readonly decide: (value: Value, byDefault: boolean) => boolean;
}

/** Where a function is called. */
export interface Site {
  readonly script: Script;
  readonly node: object;
}

const MAX_STEPS = 40_000;
const MAX_DEPTH = 200;
const CONDITION = 'condition';

/** An undecided comparison: true or false, never any other value. */
export const condition = (id: string, from: readonly Value[], predicate?: Unknown['predicate']): Value =>
  unknown(id, 'computed', { name: CONDITION, from, predicate });

export class Script {
  readonly host: ScriptHost;
  /** The offsets of the script's calls. */
  readonly calls: readonly number[];
  /** The offsets of those that set or delete its lock. */
  readonly lockWrites: readonly number[];
  /** The values that JavaScript interpolates, by placeholder. */
  readonly holes: ReadonlyMap<string, Value>;
  /** The number of unknown conditions so far. */
  branchCount = 0;
  /** The callbacks given to `redis.register_function`. */
  readonly registered: Lua[] = [];
  /** The nils that were read from KEYS and ARGV. Each is a mistake only if the script then relies on it. */
  readonly missingArguments = new Map<Lua, ScriptError>();
  /** The statement that is running. */
  statement: object = {};
  steps = 0;
  private depth = 0;
  private readonly visits = new Map<number, number>();
  /** The ids of the caller's keys and arguments, which are never nil. */
  private readonly given: ReadonlySet<string>;

  constructor(
    options: Pick<Script, 'host' | 'calls' | 'holes'> & {
      given: ReadonlySet<string>;
      lockWrites?: readonly number[];
    },
  ) {
    this.lockWrites = options.lockWrites ?? [];
    ({ host: this.host, calls: this.calls, holes: this.holes, given: this.given } = options);
  }

  /** Reports a value that is an entry of KEYS or ARGV which the call did not pass. */
  requireArgument(value: Lua): void {
    const error = this.missingArguments.get(value);
    if (error) this.host.onError?.(error);
  }

  step(): void {
    if (++this.steps > MAX_STEPS) throw new TooLong();
  }

  /** Runs a nested block, expression or call within the depth limit. */
  nested<T>(run: () => T): T {
    if (++this.depth > MAX_DEPTH) throw new TooLong();
    try {
      return run();
    } finally {
      this.depth--;
    }
  }

  /** Identifies this evaluation of a node. */
  name(node: object): string {
    const [start] = rangeOf(node);
    const visit = (this.visits.get(start) ?? 0) + 1;
    this.visits.set(start, visit);
    return visit === 1 ? `lua:${start}` : `lua:${start}.${visit}`;
  }

  /** Lua's truthiness: only nil and false are false. Null if unknown. */
  truth(value: Lua): boolean | null {
    if (this.given.has(value.id)) return true;
    if (value.kind === 'unknown') return null;
    if (value.kind === 'constant') return value.value !== null && value.value !== false;
    if (value.kind !== 'reply') return true;
    const [first, ...others] = value.variants.map((variant) => variant !== null && variant !== false);
    return first !== undefined && others.every((other) => other === first) ? first : null;
  }

  decide(value: Lua, byDefault: boolean): boolean {
    const truth = this.truth(value);
    if (truth !== null) return truth;
    this.branchCount++;
    return this.host.decide(truthOf(value as Value), byDefault);
  }
}

/** The condition that a value is truthy in Lua, where '' and 0 are. */
export function truthOf(value: Value): Value {
  if (value.kind === 'unknown' && (value.predicate ?? value.name === CONDITION)) return value;
  return not(isMissing(value));
}

export const isMissing = (value: Value): Value =>
  condition(`${value.id}===${NIL.id}`, [value], { kind: 'same', left: value, right: NIL });
