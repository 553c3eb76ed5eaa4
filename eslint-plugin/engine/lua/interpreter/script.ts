/** One run of a script: its host, the names that it uses up, and how much it has done. */
import { not } from '../../interpreter/operators.js';
import { unknown, type Unknown, type Value } from '../../interpreter/values.js';
import { rangeOf, type Call, type Range } from '../ast.js';
import { TooLong, type ScriptError } from './errors.js';
import { NIL, type Lua } from './values.js';

export interface ScriptHost {
  /**
   * Sends a command to the simulated server.
   *
   * @param command upper case
   * @param args as texts
   * @param range the place in the script
   * @returns what the server answers: 'OK', numbers, texts, null, lists
   * @throws Thrown where the server answers with an error
   */
  readonly send: (command: string, args: readonly Value[], range: Range, call: Call) => Value;
  /** Receives the script's mistakes. After an undefined variable the run continues, to show what the script was meant to do. */
  readonly onError?: (error: ScriptError) => void;
  /** Which way does a condition go that can't be known? */
  readonly decide: (value: Value, usual: boolean) => boolean;
}

/** Where a function is called. */
export interface Site {
  readonly script: Script;
  readonly node: object;
}

const MAX_STEPS = 40_000;
const DEEPEST = 200;
const CONDITION = 'condition';

/** An undecided comparison: true or false, never any other value. */
export const condition = (id: string, from: readonly Value[], predicate?: Unknown['predicate']): Value =>
  unknown(id, 'computed', { name: CONDITION, from, predicate });

export class Script {
  readonly host: ScriptHost;
  /** Where the text calls functions. */
  readonly calls: readonly number[];
  /** What JavaScript fills in, by the name that stands for it. */
  readonly holes: ReadonlyMap<string, Value>;
  /** How many conditions could not be known. */
  guesses = 0;
  /** The callbacks given to `redis.register_function`. */
  readonly registered: Lua[] = [];
  /** The nils that were read from KEYS and ARGV. Each is a mistake only if the script then relies on it. */
  readonly missingArguments = new Map<Lua, ScriptError>();
  /** The statement that is running. */
  statement: object = {};
  steps = 0;
  private depth = 0;
  private readonly visits = new Map<number, number>();
  /** Ids of texts that the caller gave: they are never missing. */
  private readonly given: ReadonlySet<string>;

  constructor(options: Pick<Script, 'host' | 'calls' | 'holes'> & { given: ReadonlySet<string> }) {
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

  /** Runs what may contain more of its kind: a block, an expression, a call. */
  nested<T>(run: () => T): T {
    if (++this.depth > DEEPEST) throw new TooLong();
    try {
      return run();
    } finally {
      this.depth--;
    }
  }

  /** A name for what is made at this node now. The second time it is another name. */
  name(node: object): string {
    const [start] = rangeOf(node);
    const visit = (this.visits.get(start) ?? 0) + 1;
    this.visits.set(start, visit);
    return visit === 1 ? `lua:${start}` : `lua:${start}.${visit}`;
  }

  /** Only nil and false are false. Null where it can't be told. */
  truth(value: Lua): boolean | null {
    if (this.given.has(value.id)) return true;
    if (value.kind === 'unknown') return null;
    if (value.kind === 'constant') return value.value !== null && value.value !== false;
    if (value.kind !== 'reply') return true;
    const [first, ...others] = value.variants.map((spelling) => spelling !== null && spelling !== false);
    return first !== undefined && others.every((other) => other === first) ? first : null;
  }

  decide(value: Lua, usual: boolean): boolean {
    const truth = this.truth(value);
    if (truth !== null) return truth;
    this.guesses++;
    return this.host.decide(truthOf(value as Value), usual);
  }
}

/** The condition that a value counts as true: the text '' and the number 0 do. */
export function truthOf(value: Value): Value {
  if (value.kind === 'unknown' && (value.predicate ?? value.name === CONDITION)) return value;
  return not(isMissing(value));
}

export const isMissing = (value: Value): Value =>
  condition(`${value.id}===${NIL.id}`, [value], { kind: 'same', left: value, right: NIL });
