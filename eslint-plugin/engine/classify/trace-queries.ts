/** The questions about a trace's commands and events that the classifier and all later stages ask. */
import { callStack, hasEffect, stepIndexOf, type KeyUse } from '../explore/key-context.js';
import { unreachedBy } from '../explore/path.js';
import type { StepResult } from '../explore/steps.js';
import type { Trace } from '../explore/trace.js';
import type { Branch, TraceEvent } from '../interpreter/run.js';
import type { Activation } from '../interpreter/scope.js';
import { derivesFrom, type Value } from '../interpreter/values.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, EffectKind, KeyState } from '../models/redis/server.js';
import type { Node } from '../syntax.js';

/** True for a delete that has not found its key, or whose comparison has failed. */
export const failsToDelete = ({ effects }: Command): boolean =>
  effects.some(({ attempted }) => attempted === 'delete');

/** True if a command names this key, even while another request holds it. */
export const namesKey = ({ effects }: Command, { symbolicKey }: KeyState): boolean =>
  effects.some(({ key }) => symbolicKeyOf(key) === symbolicKey);

/** True if a command creates or finds this very acquisition of a key. */
export const actsOn = ({ effects }: Command, held: KeyState): boolean =>
  effects.some(({ keyState }) => keyState === held);

export const meetsCompetitor = ({ effects }: Command): boolean =>
  effects.some(({ holder }) => holder === 'B');

export const commandsWith = (uses: readonly KeyUse[], ...kinds: readonly EffectKind[]): Command[] =>
  uses.flatMap((use) => (hasEffect(use, ...kinds) ? use.command : []));

export const stepOf = (trace: Trace, command: Command): StepResult | undefined =>
  trace.stepResults[stepIndexOf(trace, command)];

/** The commands of the step that has sent this one. */
export function commandsOfStep(trace: Trace, command: Command): Command[] {
  const step = stepIndexOf(trace, command);
  return trace.commands.filter((other) => stepIndexOf(trace, other) === step);
}

/** The outermost call of a function; undefined in top-level code. */
export const entryCallOf = (inner: Pick<Command, 'activation'>): Activation | undefined =>
  callStack(inner).findLast(({ fn }) => fn);

/** The number of events when the promise of an external call settled; undefined if nothing has waited for it. */
export const settledAt = ({ scope, result }: TraceEvent): number | undefined =>
  result && scope.run.settledAt.get(result.id);

export const isSettled = (event: TraceEvent): boolean => settledAt(event) !== undefined;

export const passesToCall = ({ kind, values }: TraceEvent, value: Value): boolean =>
  kind === 'call' && values.some((given) => derivesFrom(given, value));

/** The unknown conditions that depend on a value. */
export const listTestsOf = (value: Value | null, { run }: Trace): Branch[] =>
  value ? run.branches.filter(({ condition }) => derivesFrom(condition, value)) : [];

/** True if another run has taken the other side of a branch. */
export const isFlippedIn = ({ run }: Trace, { id, value }: Branch): boolean =>
  run.branches.some((other) => other.id === id && other.value !== value);

/** The two operands of `a === b` or its negation, if neither is a constant, and whether the branch takes them to be equal. */
export function readComparison({ condition, value }: Pick<Branch, 'condition' | 'value'>): Comparison | null {
  const test = condition.kind === 'unknown' ? condition.predicate : undefined;
  if (test?.kind === 'not') return readComparison({ condition: test.of, value: !value });
  const isOfVariables = test && test.left.kind !== 'constant' && test.right.kind !== 'constant';
  return isOfVariables ? { operands: [test.left, test.right], isEqual: value } : null;
}

interface Comparison {
  readonly operands: readonly Value[];
  readonly isEqual: boolean;
}

export function listUnreached(traces: readonly Trace[], calls: readonly Node[]): Node[] {
  const paths = traces.map((trace) => ({ trace }));
  return unreachedBy(paths, calls);
}
