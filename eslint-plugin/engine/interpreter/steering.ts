/**
 * Chooses the side of a branch whose condition is unknown. `Run.decide` applies, in this order: the plan's override, what the
 * competitor's value implies, and the default from this file, which heads for the plan's goal or else follows a typical request.
 */
import {
  ancestorsOf,
  calledName,
  contains,
  endsWithThrow,
  exitsBlock,
  isFunction,
  isLoop,
  statementsOf,
  unwrapExpression,
  type Node,
  type TSESTree,
} from '../syntax.ts';
import { isArgument } from './approximations.ts';
import { declaredBy } from './definitions.ts';
import { identifiersIn } from './facts.ts';
import { readVariable } from './patterns.ts';
import type { Run } from './run.ts';
import type { Scope } from './scope.ts';
import { hasFresh, isClock, isNullish, leavesOf, unknown, type Value } from './values.ts';

/** The part of a plan that selects the path. */
export interface Steering {
  /** The side to take at an unknown condition, by the condition's id. */
  readonly branchOverrides?: ReadonlyMap<string, boolean>;
  /** A call to reach. Branches in its function default to the side that leads there. */
  readonly goal?: Node;
  /** A jump to take. It steers as a goal does, in any file, and keeps the assumptions about a typical request. */
  readonly exit?: Node | undefined;
  /** The run stops before this statement. */
  readonly until?: Node | undefined;
  /** The ordinal, from 1, of the external call that fails. */
  readonly failingCall?: number;
  /** Until the goal is reached, an `if` without `else` is skipped by default, such as `if (!name) errors.push(…)`. */
  readonly skipsOptional?: boolean;
  /** A call whose missing arguments are replaced by `OMITTED`. */
  readonly completedCall?: Node;
  /** The index, among the run's delays, of a timer that fires before any other. */
  readonly earlyDelay?: number;
  /** The id of the result of an external call that ends only after all timers have fired. */
  readonly stalledCall?: string;
  /** Set if the run follows a process from its start, tick by tick. */
  readonly process?: { readonly isInitial: (name: string) => boolean };
}

/** Stands for an argument that the program does not pass. */
export const OMITTED = unknown('omitted argument', 'parameter', { name: 'token' });

/** A value parsed or computed from the competitor's token is truthy, as the token is. Null for any other value. */
export function truthFromCompetitor(value: Value): boolean | null {
  if (value.kind !== 'unknown') return null;
  const { predicate, origin, name, from } = value;
  const isParsed = name === 'JSON.parse';
  if (predicate?.kind === 'not' && !isParsed) {
    const inner = truthFromCompetitor(predicate.of);
    return inner === null ? null : !inner;
  }
  if (origin !== 'result' && !isParsed) return null;
  const isFromCompetitor = (part: Value): boolean =>
    leavesOf(part).some((leaf) => leaf.kind === 'fresh' && leaf.by === 'B');
  return from.some(isFromCompetitor) || null;
}

/** A typical request passes guard clauses, except in the last iteration of a loop, where they are the exit. */
export function defaultBranch(node: TSESTree.IfStatement, test: Value, scope: Scope): boolean {
  const { consequent, alternate } = node;
  const { externals, steering } = scope.run;
  const { exit } = steering;
  const { fn } = scope.activation;
  if (exit && fn && node.range[0] < exit.range[0] && contains(fn, exit)) return leadsTo(exit, node);
  if (steering.goal && isAhead(steering.goal, node, scope)) return leadsTo(steering.goal, node);
  if (scope.activation.prefersExit && exitsBlock(consequent))
    return statementsOf(consequent).at(-1)?.type !== 'ContinueStatement';
  if (testsForDelay(test, scope)) return false;
  // `if (client) return client; else throw …`
  if (
    returnsResult(node) ||
    isFound(node) ||
    (alternate && endsWithThrow(alternate) && !endsWithThrow(consequent))
  )
    return true;
  if (!alternate && (onlyWarns(consequent) || suppliesCallback(consequent))) return false;
  if (externals.prefersBranch(consequent, scope)) return true;
  if (!alternate && isSkipping(scope.run)) return false;
  return !exitsBlock(consequent) && !(alternate && externals.prefersBranch(alternate, scope));
}

/** Matches `Date.now() - started > limit` in a callback. A typical reply comes in time. */
function testsForDelay(test: Value, { activation: { fn, request } }: Scope): boolean {
  const [, elapsed] = test.kind === 'unknown' && test.name === '<' ? test.from : [];
  if (elapsed?.kind !== 'unknown' || elapsed.name !== '-' || fn?.parent.type !== 'CallExpression')
    return false;
  return elapsed.from.every((time) => isClock(time) && time.by === request);
}

const isSkipping = ({ steering: { skipsOptional, goal }, reachedCalls }: Run): boolean =>
  !!skipsOptional && !!goal && !reachedCalls.has(goal);

/** The default for the left side of `&&`. It holds, unless the run means to skip the `if` whose test it is part of. */
export function defaultConjunct(left: Node, { run }: Scope): boolean {
  if (!isSkipping(run)) return true;
  const user = ancestorsOf(left).find(({ type }) => type !== 'LogicalExpression');
  return user?.type !== 'IfStatement' || !!user.alternate || contains(user, run.steering.goal ?? left);
}

const returnsFalsy = (statement: Node | undefined): boolean =>
  statement?.type === 'ReturnStatement' &&
  (!statement.argument ||
    (statement.argument.type === 'Literal' && !statement.argument.value) ||
    (statement.argument.type === 'Identifier' && statement.argument.name === 'undefined'));

/** Matches `if (found) return found` before `return null` or a final `throw`. Lookups are assumed to succeed. */
function returnsResult(node: TSESTree.IfStatement): boolean {
  const { parent, consequent } = node;
  const last = statementsOf(consequent).at(-1);
  if (parent.type !== 'BlockStatement' || last?.type !== 'ReturnStatement' || returnsFalsy(last))
    return false;
  return (
    returnsFalsy(parent.body[parent.body.indexOf(node) + 1]) || parent.body.at(-1)?.type === 'ThrowStatement'
  );
}

/** Matches `if (fits(desk)) { found = desk; break; }` in a loop. Searches are assumed to succeed. */
function isFound({ consequent }: TSESTree.IfStatement): boolean {
  if (consequent.type !== 'BlockStatement' || consequent.body.at(-1)?.type !== 'BreakStatement') return false;
  const loop = ancestorsOf(consequent).find((node) => isFunction(node) || isLoop(node));
  const items = loop?.type === 'ForOfStatement' ? declaredBy(loop.left) : [];
  return consequent.body.some(
    (statement) =>
      statement.type === 'ExpressionStatement' &&
      statement.expression.type === 'AssignmentExpression' &&
      statement.expression.right.type === 'Identifier' &&
      items.includes(statement.expression.right.name),
  );
}

/** A branch that only logs a warning handles an unusual case. */
const onlyWarns = (consequent: Node): boolean =>
  statementsOf(consequent).every(
    (each) =>
      each.type === 'ExpressionStatement' && /^(?:warn(?:ing)?|error)$/.test(calledName(each.expression)),
  );

/** Matches the branch of `if (!done) done = () => {}`. A typical caller passes its callback. */
function suppliesCallback(consequent: Node): boolean {
  const [only, another] = statementsOf(consequent);
  const given = only?.type === 'ExpressionStatement' && !another ? only.expression : null;
  return (
    given?.type === 'AssignmentExpression' && isFunction(given.right) && isEmptyFallback(given.right.body)
  );
}

/** True if the goal comes later in the running function. */
function isAhead(goal: Node, { range }: Node, { activation: { fn, module } }: Scope): boolean {
  const [, end] = fn?.range ?? module.program.range;
  return module.tag === '' && range[0] < goal.range[0] && goal.range[1] <= end;
}

/** Takes the side that contains the goal, or else one that does not exit. */
function leadsTo(
  { range: [start, end] }: Node,
  { range, consequent, alternate }: TSESTree.IfStatement,
): boolean {
  const holds = (node: Node | null): boolean => !!node && node.range[0] <= start && end <= node.range[1];
  if (start < range[1]) return holds(consequent);
  return !exitsBlock(consequent) && exitsBlock(alternate);
}

/** A goal in the handler of `try { JSON.parse(stored) … } catch { if (stored === token) … }` needs the parse to fail. */
export function failsForGoal({ block, handler }: TSESTree.TryStatement, { run }: Scope): boolean {
  const { goal, failingCall } = run.steering;
  const [first] = block.body;
  // A plan that makes a call fail has its own way into the handler.
  if (!goal || failingCall || !first || !handler) return false;
  return (
    identifiersIn(first).has('parse') &&
    handler.body.body.some((one) => one.type === 'IfStatement' && contains(one, goal))
  );
}

/** `AsyncLocalStorage` has no store outside a request, as in a scheduled job. */
const isFromAsyncContext = (value: Value | undefined): boolean =>
  value?.kind === 'unknown' &&
  (value.origin === 'member'
    ? isFromAsyncContext(value.from[0])
    : value.origin === 'result' && value.name === 'getStore');

/** True if an argument or a request's context falls back to a string, a stand-in context, or a variable with a generated value. */
export function hasTokenFallback(value: Value, other: Node, scope: Scope): boolean {
  if (value.kind !== 'unknown' || (value.origin !== 'parameter' && !isFromAsyncContext(value))) return false;
  if (other.type === 'ObjectExpression') return isFromAsyncContext(value);
  if (other.type === 'Identifier') return hasFresh(readVariable(other.name, scope));
  return other.type === 'Literal' && typeof other.value === 'string' && other.value !== '';
}

/** `value === undefined` and `name === 'legacy'` hold for few of the arguments that callers pass. */
function testsForSpecialCase(test: Value): boolean {
  if (test.kind !== 'unknown' || test.predicate?.kind !== 'same') return false;
  const { left, right } = test.predicate;
  const isWord = right.kind === 'constant' && typeof right.value === 'string';
  return [left, right].some(isNullish) || (isArgument(left) && isWord);
}

/** `null`, `undefined as never`, `{ reader: undefined }` */
function isNullishLiteral(node: Node): boolean {
  const inner = unwrapExpression(node);
  return (
    (inner.type === 'Literal' && inner.value === null) ||
    (inner.type === 'Identifier' && inner.name === 'undefined') ||
    (inner.type === 'ObjectExpression' &&
      inner.properties.length > 0 &&
      inner.properties.every((property) => property.type === 'Property' && isNullishLiteral(property.value)))
  );
}

/** A fallback for a missing value: `''`, `null`, `{}`, `() => null`. */
export const isEmptyFallback = (node: Node): boolean =>
  (node.type === 'ArrowFunctionExpression' && isEmptyFallback(node.body)) ||
  (node.type === 'BlockStatement' && node.body.length === 0) ||
  (node.type === 'Literal' && !node.value) ||
  (node.type === 'ObjectExpression' && node.properties.length === 0) ||
  (node.type === 'ArrayExpression' && node.elements.length === 0);

/** In `isBuild ? null : createClient()` and `value === undefined ? 10 : value`, a typical request gets the real value. */
export function defaultArm(
  { consequent, alternate }: TSESTree.ConditionalExpression,
  test: Value,
  scope: Scope,
): boolean {
  const { externals } = scope.run;
  if (isNullishLiteral(consequent) && !isNullishLiteral(alternate)) return false;
  return (
    externals.prefersBranch(consequent, scope) ||
    !(testsForSpecialCase(test) || externals.prefersBranch(alternate, scope))
  );
}

/** The index of the case that contains the exit or the goal; -1 selects the first case that can match. */
export const defaultCase = (cases: readonly Node[], { run: { steering } }: Scope): number =>
  cases.findIndex((each) => [steering.exit, steering.goal].some((aim) => aim && contains(each, aim)));
