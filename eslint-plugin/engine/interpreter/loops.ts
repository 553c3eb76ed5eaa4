/** Bounded loop unrolling. */
import { contains, type Node, type TSESTree } from '../syntax.ts';
import { makeError } from './built-in/errors.ts';
import { evaluate } from './expressions.ts';
import { containsAwait, identifiersIn, writtenIn } from './facts.ts';
import { raise, type Flow } from './flow.ts';
import { eachAwaited, eachItem, ITEMS_OF_MANY } from './iteration.ts';
import { knownEntries } from './members.ts';
import { bind, readVariable } from './patterns.ts';
import { pending } from './promises.ts';
import type { TraceEvent } from './run.ts';
import type { Scope } from './scope.ts';
import { executeStatement, type Completion } from './statements.ts';
import { findAbort, waitsForReply } from './waiting-loops.ts';
import { constant, unknown, type Value } from './values.ts';

/** Iteration limits: with an unknown condition, with observable effects, and for pure computation. */
const MAX_OPEN_ROUNDS = 3;
const MAX_TRIES = 10;
const MAX_COUNTED_ROUNDS = 100;

type Loop = TSESTree.WhileStatement | TSESTree.DoWhileStatement | TSESTree.ForStatement;

/** Maps the body's completion to the loop's; `next` continues it. */
function afterRound(end: Completion, labels: readonly string[]): Completion | 'next' {
  if (!end || end.kind === 'return') return end ?? 'next';
  if (end.label && !labels.includes(end.label)) return end;
  return end.kind === 'continue' ? 'next' : null;
}

/** Unrolls a loop to its bound, then widens its variables and exits. A loop without a condition suspends forever instead. */
export function* loop(node: Loop, outer: Scope, labels: readonly string[]): Flow<Completion> {
  let scope = outer.inner();
  const { run, activation } = scope;
  const test = node.test && !isAlways(node.test) ? node.test : null;
  if (node.type === 'ForStatement' && node.init)
    yield* node.init.type === 'VariableDeclaration'
      ? executeStatement(node.init, scope)
      : evaluate(node.init, scope);
  const defaultRounds = test && testsLength(test) ? ITEMS_OF_MANY : 1;
  // The loop of a process that waits for the next tick in each round has to last for all of them.
  const maxOpenRounds = run.steering.process ? MAX_TRIES : MAX_OPEN_ROUNDS;
  const { length: delayCount } = run.delays;
  const isMainLoop = (): boolean =>
    !!run.steering.process && run.delays.length > delayCount && defaultRounds === 1;
  const { prefersExit } = activation;
  const { widenings } = run;
  const { length: eventCount } = run.events;
  const { length: branchCount } = run.branches;
  let open = false;
  let last = new Map<string, Value>();
  const isKeptOut = (): boolean => run.externals.isKeptOutSince(eventCount);
  const isCounter = (code: Node): boolean => !isInvariant(code, last, scope);
  const mayChange = (code: Node): boolean =>
    isCounter(code) ||
    run.branches
      .slice(branchCount)
      .some(({ site }) => !!site && (contains(code, site) || site === code.parent));
  // Only the last round shows whether `if (tries === 49) throw busy` comes before the end of the loop.
  const mayAbortInLastRound = (condition: Node): boolean =>
    isCounter(condition) && isKeptOut() && !!findAbort(node, isCounter);
  try {
    for (let round = 1; ; round++) {
      run.step();
      if (test && !(node.type === 'DoWhileStatement' && round === 1)) {
        const value = yield* evaluate(test, scope);
        open ||= run.truthOf(value) === null;
        const hasEffects = run.events.length > eventCount;
        const counted =
          !hasEffects || (round > MAX_TRIES && mayAbortInLastRound(test)) ? MAX_COUNTED_ROUNDS : MAX_TRIES;
        if (round > (open ? maxOpenRounds : counted)) {
          const hasGuessed = run.branches.length > branchCount;
          const waits = !open && hasGuessed && isKeptOut() && waitsForReply(node, test, mayChange);
          const abort = waits && findAbort(node, mayChange);
          // A polling loop with no bound of its own never exits: `while (!(await redis.set(…, 'NX'))) await sleep(10)`.
          const isBound =
            open || (hasGuessed && !waits) || !(containsAwait(node) || sentCommand(run.events, eventCount));
          if (!isBound && !abort && hasEffects && isInvariant(test, last, scope)) yield pending('for ever');
          run.cutLoops++;
          widenVariables(last, scope);
          for (const change of run.widenings ?? []) change();
          return abort ? yield* executeStatement(abort, scope) : null;
        }
        if (!run.decide(value, round <= defaultRounds || isMainLoop(), test)) return null;
      } else if (!test) {
        // The exit depends on external state.
        open ||= run.events.length > eventCount || run.branches.length > branchCount;
        if (round > (open ? maxOpenRounds : MAX_COUNTED_ROUNDS)) {
          if (endsOnAbort(node, scope)) raise(abortError(scope));
          yield pending('for ever');
        }
      }
      activation.prefersExit = open && round === maxOpenRounds;
      run.widenings = [];
      last = valuesIn(node, scope);
      const end = afterRound(yield* executeStatement(node.body, scope), labels);
      if (end !== 'next') return end;
      if (node.type !== 'ForStatement') continue;
      scope = nextRound(scope, outer);
      if (node.update) yield* evaluate(node.update, scope);
    }
  } finally {
    activation.prefersExit = prefersExit;
    widenings?.push(...(run.widenings ?? []));
    run.widenings = widenings;
  }
}

/** True for `try { for (;;) await sleep(ms, null, { signal }) } catch {}`, which only the signal's rejection ends. */
const endsOnAbort = (node: Loop, scope: Scope): boolean =>
  node.parent.parent?.type === 'TryStatement' &&
  node.parent.parent.block === node.parent &&
  !!node.parent.parent.handler &&
  [...identifiersIn(node)].some(
    (name) => name === SIGNAL || isSignal(scope.declaringScope(name)?.names.get(name)),
  );

/** The property of an `AbortController`, and the option of the functions that it aborts. */
const SIGNAL = 'signal';

const isSignal = (value: Value | undefined): boolean => value?.kind === 'unknown' && value.name === SIGNAL;

function abortError(scope: Scope): Value {
  const error = makeError('Error', [], `${scope.activation.callPath}:abort`, scope);
  error.properties.set('name', constant('AbortError'));
  return error;
}

/** Copies the loop variables, so that closures capture the values of their own iteration. */
function nextRound(before: Scope, outer: Scope): Scope {
  const scope = outer.inner();
  for (const [name, value] of before.names) scope.declare(name, value);
  return scope;
}

/** The current values of the variables that a loop assigns. */
const valuesIn = (node: Loop, scope: Scope): Map<string, Value> =>
  new Map(
    [...writtenIn(node)].flatMap((name) =>
      scope.declaringScope(name) ? [[name, readVariable(name, scope)]] : [],
    ),
  );

/** True if a command was sent. Go, Java and Python block without an `await`. */
const sentCommand = (events: readonly TraceEvent[], from: number): boolean =>
  events.slice(from).some(({ kind }) => kind === 'command');

/** True if the last iteration changed no variable of the condition. */
function isInvariant(test: Node, last: ReadonlyMap<string, Value>, scope: Scope): boolean {
  const testedNames = identifiersIn(test);
  return [...last].every(
    ([name, before]) => !testedNames.has(name) || readVariable(name, scope).id === before.id,
  );
}

const WIDENED = 'later ';

/** True if a value depends on a variable of a loop that was cut short. */
export const isWidened = ({ id }: Value): boolean => id.includes(WIDENED);

/** Makes the variables that still changed in the last iteration unknown. */
function widenVariables(last: ReadonlyMap<string, Value>, scope: Scope): void {
  for (const [name, before] of last) {
    const now = readVariable(name, scope);
    if (now.id !== before.id)
      scope
        .declaringScope(name)
        ?.declare(name, unknown(`${WIDENED}${now.id}`, 'computed', { name, from: [now] }));
  }
}

/** `index < rows.length`, `batch.size < 100` */
const testsLength = (test: Node): boolean =>
  test.type === 'BinaryExpression' &&
  [test.left, test.right].some(
    (side) =>
      side.type === 'MemberExpression' &&
      side.property.type === 'Identifier' &&
      /^(?:length|size)$/.test(side.property.name),
  );

const isAlways = (test: Node): boolean => test.type === 'Literal' && Boolean(test.value);

/** Runs the body once for an item. */
function* round(
  { left, body }: TSESTree.ForOfStatement | TSESTree.ForInStatement,
  item: Value,
  outer: Scope,
): Flow<Completion> {
  const scope = outer.inner();
  if (left.type === 'VariableDeclaration') {
    const [{ id }] = left.declarations;
    yield* bind(id, item, scope, left.kind === 'var' ? 'assign' : 'declare');
  } else yield* bind(left, item, scope, 'assign');
  return yield* executeStatement(body, scope);
}

export function* forOf(
  node: TSESTree.ForOfStatement,
  scope: Scope,
  labels: readonly string[],
): Flow<Completion> {
  const value = scope.run.refine(yield* evaluate(node.right, scope));
  const take = function* (item: Value): Flow<Completion | 'next'> {
    return afterRound(yield* round(node, item, scope), labels);
  };
  if (node.await) return yield* eachAwaited(value, node.right, scope, take);
  const { run } = scope;
  const { widenings } = run;
  const own: (() => void)[] = [];
  run.widenings = own;
  try {
    for (const item of eachItem(value, node.right, scope)) {
      const end = yield* take(item);
      if (end !== 'next') return end;
    }
    if (!isCounted(value)) for (const change of own) change();
    return null;
  } finally {
    widenings?.push(...own);
    run.widenings = widenings;
  }
}

/** True if all items are known. */
const isCounted = (value: Value): boolean =>
  value.kind === 'list' || value.kind === 'collection' ? !value.open : value.kind !== 'unknown';

export function* forIn(
  node: TSESTree.ForInStatement,
  scope: Scope,
  labels: readonly string[],
): Flow<Completion> {
  const value = scope.run.refine(yield* evaluate(node.right, scope));
  for (const name of namesOf(value, node.right, scope)) {
    const end = afterRound(yield* round(node, name, scope), labels);
    if (end !== 'next') return end;
  }
  return null;
}

/** An unknown object has one key, unless the plan asks for a second one. */
function* namesOf(value: Value, site: Node, scope: Scope): Generator<Value> {
  if (value.kind === 'constant') return;
  const keys = knownEntries(value, scope)?.map(([key]) => key);
  const nameKey = (id: string): Value => unknown(`${id} of ${value.id}`, 'member', { from: [value] });
  yield* keys ?? [nameKey('key')];
  if (!keys && scope.run.decide(nameKey('further keys'), false, site)) yield nameKey('next key');
}
