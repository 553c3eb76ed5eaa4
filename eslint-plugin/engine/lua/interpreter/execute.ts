/** Statements: one function for each kind of node. */
import { ITEMS_OF_MANY } from '../../interpreter/iteration.ts';
import { constant, unknown } from '../../interpreter/values.ts';
import { assignedNames, isCall, rangeOf, type lua } from '../ast.ts';
import { callValue, makeRoutine } from './calls.ts';
import { raise } from './errors.ts';
import { call, evaluate, evaluateAll } from './evaluate.ts';
import type { Scope } from './scope.ts';
import { asNumber, at, isNil, write, type Lua } from './values.ts';

/** An abrupt completion; null if the next statement runs. */
export type Completion = readonly Lua[] | 'break' | null;

type Runner<Node> = (node: Node, scope: Scope) => Completion;
type Runners = { readonly [Node in lua.Statement as Node['type']]?: Runner<Node> };

/** Iteration limits, with and without an unknown condition. */
const MAX_OPEN_ROUNDS = 3;
const MAX_ROUNDS = 100;

export function runBody(body: readonly lua.Statement[], scope: Scope): Completion {
  return scope.script.nested(() => {
    for (const statement of body) {
      scope.script.step();
      scope.script.statement = statement;
      const runner = RUNNERS[statement.type] as Runner<lua.Statement> | undefined;
      const end = runner?.(statement, scope) ?? null;
      if (end) return end;
    }
    return null;
  });
}

const RUNNERS: Runners = {
  LocalStatement({ variables, init }, scope) {
    const values = evaluateAll(init, scope);
    for (const [index, { name }] of variables.entries()) scope.declare(name, at(values, index));
    return null;
  },

  AssignmentStatement({ variables, init }, scope) {
    const values = evaluateAll(init, scope);
    for (const [index, target] of variables.entries()) assign(target, at(values, index), scope);
    return null;
  },

  CallStatement({ expression }, scope) {
    if (isCall(expression)) call(expression, scope);
    return null;
  },

  FunctionDeclaration(node, scope) {
    const { identifier, isLocal } = node;
    // Declared first: a function can call itself.
    if (isLocal && identifier?.type === 'Identifier') scope.declare(identifier.name);
    if (identifier) assign(identifier, makeRoutine(node, scope), scope);
    return null;
  },

  ReturnStatement: (node, scope) => evaluateAll(node.arguments, scope),
  BreakStatement: () => 'break',
  DoStatement: ({ body }, scope) => runBody(body, scope.inner()),

  IfStatement(node, scope) {
    for (const clause of node.clauses) {
      if (clause.type === 'ElseClause' || holds(clause.condition, scope, defaultBranch(clause, node, scope)))
        return runBody(clause.body, scope.inner());
    }
    return null;
  },

  WhileStatement: (node, scope) =>
    loop(node, scope, (count) =>
      holds(node.condition, scope, count === 1) ? runBody(node.body, scope.inner()) : 'break',
    ),

  RepeatStatement: (node, scope) =>
    loop(node, scope, (count) => {
      const inner = scope.inner();
      return runBody(node.body, inner) ?? (holds(node.condition, inner, count > 1) ? 'break' : null);
    }),

  ForNumericStatement(node, scope) {
    const [start, end, step] = [node.start, node.end, node.step].map((part) =>
      part ? evaluate(part, scope) : constant(1),
    );
    const [first, last, by] = [limit(start), limit(end), limit(step)];
    const isCounted = first !== null && last !== null && by !== null;
    return loop(node, scope, (count) => {
      const value = (first ?? 1) + (count - 1) * (by ?? 1);
      if (isCounted ? (by > 0 ? value > last : value < last) : count > ITEMS_OF_MANY) return 'break';
      const inner = scope.inner();
      inner.declare(node.variable.name, first === null ? start : constant(value));
      return runBody(node.body, inner);
    });
  },

  ForGenericStatement(node, scope) {
    const values = evaluateAll(node.iterators, scope);
    let control = at(values, 2);
    return loop(node, scope, (count) => {
      const items = callValue(at(values, 0), [at(values, 1), control], { script: scope.script, node });
      control = at(items, 0);
      if (isNil(control) || (control.kind === 'unknown' && count > ITEMS_OF_MANY)) return 'break';
      const inner = scope.inner();
      for (const [index, { name }] of node.variables.entries()) inner.declare(name, at(items, index));
      return runBody(node.body, inner);
    });
  },
};

/** A limit of a counting loop; null where it can't be known. */
function limit(value: Lua | undefined): number | null {
  const number = value ? asNumber(value) : null;
  if (number === null && value?.kind === 'constant') raise("'for' limits must be numbers");
  return number;
}

function assign(
  target: lua.Identifier | lua.MemberExpression | lua.IndexExpression,
  value: Lua,
  scope: Scope,
): void {
  if (target.type === 'Identifier') {
    if (!scope.read(target.name))
      scope.script.host.onError?.({ kind: 'undefinedVariable', detail: target.name, range: rangeOf(target) });
    scope.assign(target.name, value);
    return;
  }
  const key =
    target.type === 'IndexExpression' ? evaluate(target.index, scope) : constant(target.identifier.name);
  write(evaluate(target.base, scope), key, value);
}

/** Decides a condition. Unknown operands default so that the whole has the given default. */
function holds(node: lua.Expression, scope: Scope, byDefault: boolean): boolean {
  if (node.type === 'UnaryExpression' && node.operator === 'not')
    return !holds(node.argument, scope, !byDefault);
  if (node.type === 'LogicalExpression')
    return holds(node.left, scope, byDefault) === (node.operator === 'and')
      ? holds(node.right, scope, byDefault)
      : node.operator === 'or';
  return scope.script.decide(evaluate(node, scope), byDefault);
}

/**
 * At a guard clause, the default is the only side that writes the lock, or else the side with more of the script: `if owner == token
 * then return redis.call('PEXPIRE', key, ttl) end return 0`.
 */
function defaultBranch(
  clause: lua.IfClause | lua.ElseifClause,
  node: lua.IfStatement,
  { frame }: Scope,
): boolean {
  const last = clause.body.at(-1);
  const leaves = last?.type === 'ReturnStatement' || last?.type === 'BreakStatement';
  if (!leaves || frame.prefersExit) return true;
  const [start, end] = rangeOf(clause);
  const condition = rangeOf(clause.condition)[1];
  const countOnBothSides = (calls: readonly number[]): [number, number] => [
    calls.filter((at) => at >= condition && at < end).length,
    calls.filter((at) => at >= end && at < frame.end).length,
  ];
  const [writesInside, writesAfter] = countOnBothSides(frame.script.lockWrites);
  if (writesInside > 0 !== writesAfter > 0) return writesInside > 0;
  const [inside, after] = countOnBothSides(frame.script.calls);
  return inside === after ? end - start > frame.end - rangeOf(node)[1] : inside > after;
}

/**
 * Unrolls a loop. At the bound, the variables that it assigns become unknown.
 * @param round runs one iteration, numbered from 1
 */
function loop(
  node: lua.Statement & { body: lua.Statement[] },
  scope: Scope,
  round: (count: number) => Completion,
): Completion {
  const { frame, script } = scope;
  const { prefersExit } = frame;
  const { branchCount } = script;
  // A `for` loop ends regardless of unknown conditions.
  const ends = node.type === 'ForNumericStatement' || node.type === 'ForGenericStatement';
  try {
    for (let count = 1; ; count++) {
      const open = !ends && script.branchCount > branchCount;
      if (count > (open ? MAX_OPEN_ROUNDS : MAX_ROUNDS)) break;
      frame.prefersExit = open && count === MAX_OPEN_ROUNDS;
      const end = round(count);
      if (end) return end === 'break' ? null : end;
    }
  } finally {
    frame.prefersExit = prefersExit;
  }
  for (const name of assignedNames(node.body))
    if (scope.read(name))
      scope.assign(name, unknown(`${name} after ${script.name(node)}`, 'computed', { name }));
  return null;
}
