/** Queries on a trace's steps, commands, events and branches. */
import type { Branch, TraceEvent } from '../interpreter/run.ts';
import { derivesFrom, type Value } from '../interpreter/values.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { ancestorsOf, contains, isLoop, type Node } from '../syntax.ts';
import { callStack, enclosingHandler, entryOf } from './call-stack.ts';
import { actsOn, readsKey, scansKeys } from './commands.ts';
import type { StepResult, Trace } from './trace.ts';

/** The step that a command belongs to. */
export const stepIndexOf = ({ stepResults }: Trace, { number }: Command): number =>
  stepResults.findIndex(({ commands: [start, end] }) => number >= start && number < end);

export const stepOf = (trace: Trace, command: Command): StepResult | undefined =>
  trace.stepResults[stepIndexOf(trace, command)];

/** The commands of the step that has sent this one. */
export function commandsOfStep(trace: Trace, command: Command): Command[] {
  const step = stepIndexOf(trace, command);
  return trace.commands.filter((other) => stepIndexOf(trace, other) === step);
}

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

export const listCommandsAfterAcquire = ({ commands }: Trace, held: KeyState): Command[] =>
  commands.filter((command) => command.number > held.acquire.number && actsOn(command, held));

/** The EXISTS or GET that finds out whether the key is free. */
export const readBeforeAcquire = (baselineTrace: Trace, keyState: KeyState): Command | undefined =>
  readsBeforeAcquire(baselineTrace, keyState)[0];

export function readsBeforeAcquire(baselineTrace: Trace, keyState: KeyState): Command[] {
  const step = stepIndexOf(baselineTrace, keyState.acquire);
  return baselineTrace.commands.filter(
    (command) =>
      command.number < keyState.acquire.number &&
      stepIndexOf(baselineTrace, command) === step &&
      readsKey(command, keyState),
  );
}

/** True if the entry that sends a command searches for its keys by a pattern. */
export const isAfterScan = (command: Command, { commands }: Trace): boolean =>
  commands.some((other) => scansKeys(other) && entryOf(other) === entryOf(command));

/** The key as a later attempt of the run has acquired it. */
export const findRetry = ({ server }: Trace, first: KeyState): KeyState | undefined =>
  server.acquired.find(
    ({ symbolicKey, acquire }) => symbolicKey === first.symbolicKey && acquire.number > first.acquire.number,
  );

/** Two event handlers serve two requests, even if one function registered both. */
export function isSameRequest(a: Command, b: Command, baselineTrace: Trace): boolean {
  if (stepIndexOf(baselineTrace, a) !== stepIndexOf(baselineTrace, b)) return false;

  const runsIn = (inner: Command, outer: Command): boolean => {
    const event = enclosingHandler(outer);
    return !event || callStack(inner).includes(event);
  };
  return runsIn(a, b) || runsIn(b, a);
}

/** An `if`, `case`, `?:`, `&&` or `||` that decides whether some code runs. */
export interface Choice {
  readonly test: Node;
  readonly side: Node;
  /** Empty if the run knew the value of the test. */
  readonly branches: readonly Branch[];
}

/** The choices that lead to some calls, innermost first. */
export const listChoices = (calls: readonly Node[], { run }: Trace): Choice[] =>
  calls
    .flatMap((call) => [call, ...ancestorsOf(call)])
    .flatMap((side) => {
      const { parent } = side;
      if (!parent || isLoop(parent)) return [];
      const test = parent.type === 'LogicalExpression' ? parent.left : 'test' in parent && parent.test;
      if (!test || test === side) return [];
      const branches = run.branches.filter(({ site }) => site && (site === parent || contains(test, site)));
      return { test, side: parent.type === 'SwitchCase' ? parent : side, branches };
    });
