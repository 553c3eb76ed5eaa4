/** The host for one path through a standalone script. Redis may hold anything, so every reply that can differ is a decision. */
import { PathCondition } from '../../interpreter/path-condition.ts';
import { constant, unknown, type Unknown, type Value } from '../../interpreter/values.ts';
import { commandSpec, TTL_OPTIONS, type CommandSpec } from '../../knowledge/commands.ts';
import { comparisonOf, parseOptions } from '../../knowledge/options.ts';
import { callArguments, type Call, type Range } from '../ast.ts';
import type { ScriptError } from '../interpreter/errors.ts';
import type { ScriptHost } from '../interpreter/script.ts';
import { isNil, NIL } from '../interpreter/values.ts';
import { provenanceOf, storedValue } from './values.ts';

export interface Decision {
  /**
   * - `proof`: true if the caller owns the key, has just acquired it, or found it absent.
   * - `input`: the caller can choose either outcome.
   * - `opaque`: not understood, so it may be an ownership check.
   */
  readonly kind: 'proof' | 'input' | 'opaque';
  readonly outcome: boolean;
}

/** A command that changes a key. */
export interface Mutation {
  /** The same on every path: the call and the position of the key. */
  readonly id: string;
  readonly command: string;
  readonly key: Value;
  readonly range: Range;
  readonly variable: string;
  /** `claim` stores a token in a key that was seen to be absent; `conditional` has options that are not understood. */
  readonly mode: 'acquire' | 'claim' | 'guarded' | 'conditional' | 'plain';
  readonly setsTtl: boolean;
  /** The number of decisions before it. */
  readonly depth: number;
}

export class ScriptPath implements ScriptHost {
  readonly decisions: Decision[] = [];
  readonly mutations: Mutation[] = [];
  readonly errors: ScriptError[] = [];
  /** The ids of keys that are used as counters or collections. */
  readonly dataKeys = new Set<string>();
  private readonly absentKeys = new Set<string>();
  private readonly condition = new PathCondition();
  private readonly prefix: readonly boolean[];
  private isOwner = false;
  private hasTestedOwner = false;
  private replies = 0;

  /** @param prefix the outcomes of the first decisions */
  constructor(prefix: readonly boolean[]) {
    this.prefix = prefix;
  }

  decide(value: Value, byDefault: boolean): boolean {
    const known = this.condition.truthOf(value);
    if (known !== null || value.kind !== 'unknown') return known ?? byDefault;
    if (value.predicate?.kind === 'not') return !this.decide(value.predicate.of, !byDefault);
    const outcome = this.decideComparison(value, byDefault);
    this.condition.learn(value, outcome);
    return outcome;
  }

  private decideComparison(value: Unknown, byDefault: boolean): boolean {
    if (value.predicate?.kind === 'same') {
      const { left, right } = value.predicate;
      const [key] = left.kind === 'unknown' && left.origin === 'state' ? left.from : [];
      if (key && isNil(right)) return this.testAbsent(key);
      if ([left, right].map(provenanceOf).sort().join() === 'caller,stored') return this.testOwner();
    }
    // `owned < #KEYS` sums up earlier ownership checks.
    const isTally =
      this.hasTestedOwner &&
      value.from.some((operand) => operand.kind === 'constant' && typeof operand.value === 'number');
    return this.fork(provenanceOf(value) === 'caller' && !isTally ? 'input' : 'opaque', byDefault);
  }

  /** Runtime errors are left out, because this path may assume replies and arguments that never occur. */
  onError(error: ScriptError): void {
    if (error.kind !== 'runtime') this.errors.push(error);
  }

  private fork(kind: Decision['kind'], byDefault: boolean): boolean {
    const outcome = this.prefix[this.decisions.length] ?? byDefault;
    this.decisions.push({ kind, outcome });
    return outcome;
  }

  private testOwner(): boolean {
    const outcome = this.fork('proof', true);
    this.hasTestedOwner = true;
    this.isOwner ||= outcome;
    return outcome;
  }

  private testAbsent({ id }: Value): boolean {
    if (!this.absentKeys.has(id) && this.fork('proof', false)) this.absentKeys.add(id);
    return this.absentKeys.has(id);
  }

  send(command: string, args: readonly Value[], range: Range, call: Call): Value {
    const spec = commandSpec(command.toLowerCase());
    const key = args[spec?.keys === 'countedPairs' ? 1 : 0];
    const id = `${command}#${++this.replies}`;
    if (!spec || !key) return unknown(id, 'result');
    if (spec.kind === 'data' || spec.kind === 'increment') this.dataKeys.add(key.id);
    const options = readOptions(command.toLowerCase(), spec, args);
    for (const [index, each] of (spec.keys === 'all' ? args : [key]).entries()) {
      const mode = this.modeOf(spec, each, args, options);
      if (!mode) continue;
      const node = callArguments(call).at(args.indexOf(each, index) - args.length);
      const variable = node?.type === 'Identifier' ? node.name : '';
      const depth = this.decisions.length;
      this.mutations.push({
        // All keys from one `unpack(…)` share an id.
        id: `${range.join()},${Math.min(index, callArguments(call).length - 2)}`,
        command,
        key: each,
        range,
        variable,
        mode,
        setsTtl: options.setsTtl,
        depth,
      });
      this.isOwner ||= mode === 'claim';
    }
    if (spec.reply === 'value' || spec.reply === 'values' || options.returnsOld) {
      // Re-entrant locks and semaphores store the token as a field or member.
      if (spec.kind !== 'lookup' || spec.reply !== 'value' || !isToken(args[1]))
        return storedValue(id, command, key);
      return this.testOwner() ? storedValue(id, command, key) : NIL;
    }
    if (spec.kind === 'exists' && args.length === 1) return constant(Number(!this.testAbsent(key)));
    const isMembership = spec.reply === 'flag' && spec.kind !== 'expire' && isToken(args[1]);
    const isTest = options.acquires || options.compares || isMembership;
    if (spec.reply === 'status' && spec.kind !== 'lookup')
      return isTest && !this.testOwner() ? NIL : constant('OK');
    if (isTest) return constant(Number(this.testOwner()));
    return unknown(id, spec.reply === 'count' || spec.kind === 'expire' ? 'parameter' : 'result', {
      name: command,
    });
  }

  private modeOf(
    { kind, valueAt = 1 }: CommandSpec,
    key: Value,
    args: readonly Value[],
    options: Options,
  ): Mutation['mode'] | null {
    const isAbsent = this.absentKeys.has(key.id);
    const isClaim = isAbsent && isToken(args[valueAt]);
    // `HINCRBY lock token 1`
    if (kind === 'data') return isClaim && args.length === 3 && args[2]?.kind === 'constant' ? 'claim' : null;
    if (kind !== 'write' && kind !== 'delete' && kind !== 'expire') return null;
    if (options.acquires) return 'acquire';
    if (kind === 'write' && isClaim) return 'claim';
    if (this.isOwner || isAbsent || options.compares) return 'guarded';
    return options.isConditional ? 'conditional' : 'plain';
  }
}

const isToken = (value: Value | undefined): boolean => !!value && provenanceOf(value) === 'caller';

type Options = Readonly<
  Record<'acquires' | 'compares' | 'isConditional' | 'returnsOld' | 'setsTtl', boolean>
>;

const wordOf = (arg: Value | undefined): string =>
  arg?.kind === 'constant' ? String(arg.value).toUpperCase() : '';

function readOptions(name: string, spec: CommandSpec, args: readonly Value[]): Options {
  const { condition, expiry, reply, unread } = parseOptions(name, args, wordOf);
  const comparison = comparisonOf(condition?.keyword);
  const isNx = condition?.keyword === 'NX';
  return {
    acquires: spec.condition === 'absent' || (spec.kind === 'write' && isNx),
    compares: comparison?.actsIf === 'equal' && isToken(condition?.operand),
    // IFNE lets the command change the key of every other holder.
    isConditional: isNx || comparison?.actsIf === 'equal' || unread.length > 0,
    returnsOld: !!reply,
    setsTtl: !!spec.ttl || TTL_OPTIONS.has(expiry?.keyword ?? ''),
  };
}
