/** Loops: up to their bound, then on behind them. */
import type { Node, TSESTree } from '../syntax.js';
import { evaluate } from './expressions.js';
import { containsAwait, identifiersIn, writtenIn } from './facts.js';
import type { Flow } from './flow.js';
import { eachAwaited, eachItem, ITEMS_OF_MANY } from './iteration.js';
import { ownEntries } from './members.js';
import { bind, readVariable } from './patterns.js';
import { pending } from './promises.js';
import type { TraceEvent } from './run.js';
import type { Scope } from './scope.js';
import { executeStatement, type Completion } from './statements.js';
import { constant, unknown, type Value } from './values.js';

/** Rounds of a loop whose end can't be known, of one that counts its tries of something outside, and of one that only counts. */
const MAX_OPEN_ROUNDS = 3;
const MAX_TRIES = 10;
const MAX_COUNTED_ROUNDS = 100;

type Loop = TSESTree.WhileStatement | TSESTree.DoWhileStatement | TSESTree.ForStatement;

/** How a round ended, for the loop: `next` goes on with it. */
function afterRound(end: Completion, labels: readonly string[]): Completion | 'next' {
  if (!end || end.kind === 'return') return end ?? 'next';
  if (end.label && !labels.includes(end.label)) return end;
  return end.kind === 'continue' ? 'next' : null;
}

/**
 * Runs a loop up to its bound. Then the program goes on behind it, as if the condition had failed; one without a condition
 * goes on for ever, and nothing behind it runs.
 */
export function* loop(node: Loop, outer: Scope, labels: readonly string[]): Flow<Completion> {
  let scope = outer.inner();
  const { run, activation } = scope;
  const test = node.test && !isAlways(node.test) ? node.test : null;
  if (node.type === 'ForStatement' && node.init)
    yield* node.init.type === 'VariableDeclaration'
      ? executeStatement(node.init, scope)
      : evaluate(node.init, scope);
  const usual = test && isAboutItems(test) ? ITEMS_OF_MANY : 1;
  const { prefersExit } = activation;
  const { widenings } = run;
  const { length: seen } = run.events;
  const { length: guessed } = run.branches;
  let open = false;
  let last = new Map<string, Value>();
  try {
    for (let round = 1; ; round++) {
      run.step();
      if (test && !(node.type === 'DoWhileStatement' && round === 1)) {
        const value = yield* evaluate(test, scope);
        open ||= run.truthOf(value) === null;
        const counted = run.events.length > seen ? MAX_TRIES : MAX_COUNTED_ROUNDS;
        if (round > (open ? MAX_OPEN_ROUNDS : counted)) {
          // Nothing moves but the world outside: `while (!(await redis.set(…, 'NX'))) await sleep(10)`.
          const isBound =
            open || run.branches.length > guessed || !(containsAwait(node) || asks(run.events, seen));
          if (!isBound && run.events.length > seen && isStill(test, last, scope)) yield pending('for ever');
          forget(last, scope);
          for (const change of run.widenings ?? []) change();
          return null;
        }
        if (!run.decide(value, round <= usual, test)) return null;
      } else if (!test) {
        // Whatever it waits for must come from outside.
        open ||= run.events.length > seen || run.branches.length > guessed;
        if (round > (open ? MAX_OPEN_ROUNDS : MAX_COUNTED_ROUNDS)) yield pending('for ever');
      }
      activation.prefersExit = open && round === MAX_OPEN_ROUNDS;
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

/** Each round has its own names, so that functions made in one keep what they saw. */
function nextRound(before: Scope, outer: Scope): Scope {
  const scope = outer.inner();
  for (const [name, value] of before.names) scope.declare(name, value);
  return scope;
}

/** What the names that a loop assigns hold now. */
const valuesIn = (node: Loop, scope: Scope): Map<string, Value> =>
  new Map(
    [...writtenIn(node)].flatMap((name) =>
      scope.declaringScope(name) ? [[name, readVariable(name, scope)]] : [],
    ),
  );

/** Was Redis asked? Some languages wait without a word for it. */
const asks = (events: readonly TraceEvent[], from: number): boolean =>
  events.slice(from).some(({ kind }) => kind === 'command');

/** Would another round find the same, if the world outside stays as it is? */
function isStill(test: Node, last: ReadonlyMap<string, Value>, scope: Scope): boolean {
  const asked = identifiersIn(test);
  return [...last].every(([name, before]) => !asked.has(name) || readVariable(name, scope).id === before.id);
}

/** After a loop that was cut short: what still changed in its last round could be anything by now. */
function forget(last: ReadonlyMap<string, Value>, scope: Scope): void {
  for (const [name, before] of last) {
    const now = readVariable(name, scope);
    if (now.id !== before.id)
      scope
        .declaringScope(name)
        ?.declare(name, unknown(`later ${now.id}`, 'computed', { name, from: [now] }));
  }
}

/** `index < rows.length`, `batch.size < 100` */
const isAboutItems = (test: Node): boolean =>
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

/** Are all of its items known? */
const isCounted = (value: Value): boolean =>
  value.kind === 'list' || value.kind === 'collection' ? !value.open : value.kind !== 'unknown';

export function* forIn(
  node: TSESTree.ForInStatement,
  scope: Scope,
  labels: readonly string[],
): Flow<Completion> {
  const value = scope.run.refine(yield* evaluate(node.right, scope));
  for (const name of namesOf(value, scope)) {
    const end = afterRound(yield* round(node, name, scope), labels);
    if (end !== 'next') return end;
  }
  return null;
}

function namesOf(value: Value, scope: Scope): Value[] {
  if (value.kind === 'constant') return [];
  if (value.kind === 'object' && !value.open) return ownEntries(value, scope).map(([key]) => key);
  if (value.kind === 'list' && !value.open) return value.items.map((_, index) => constant(String(index)));
  return [unknown(`key of ${value.id}`, 'member', { from: [value] })];
}
