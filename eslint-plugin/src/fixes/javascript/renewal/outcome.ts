/** Where an acquire is known to have succeeded, and what may keep a request from going on after that. */
import { ancestorsOf, contains, isJump, isLoop } from 'lockproof-engine/syntax';
import { functionOf, rootOf } from '../../../semantic/ast.js';
import { qualifiedNameOf } from '../../../semantic/built-ins.js';
import { isInvocation, type Invocation } from '../../../semantic/functions.js';
import { isLogCall } from '../../../semantic/logging.js';
import { conditionsOf, outcomeAt, testsOf, type Condition, type Test } from '../../../semantic/reply-uses.js';
import { nodesIn, textOf } from '../../../semantic/sources.js';
import { bindingOf, isReassigned, writesOf } from '../../../semantic/variables.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { isPure } from '../text/purity.js';
import { statementOf } from '../text/edits.js';

/** A SET NX, or the call of a helper that sends one. */
export interface Acquire {
  readonly call: CallExpression;
  /** The expressions that say whether it succeeded. */
  readonly tests: readonly Test[];
  readonly throwsWhenBusy: boolean;
}

export const acquireOf = (call: CallExpression, throwsWhenBusy = false): Acquire => ({
  call,
  tests: testsOf(call),
  throwsWhenBusy,
});

/** True if a request can only get to the place with the lock. */
export function isAcquiredAt(place: Node, { call, tests, throwsWhenBusy }: Acquire): boolean {
  const precedes = (statement: Node | null | undefined): boolean =>
    !!statement?.parent && statement.range[1] <= place.range[0] && contains(statement.parent, place);
  const statement = statementOf(call);
  return (
    outcomeAt(place, call, tests) === true ||
    (throwsWhenBusy && precedes(statement) && conditionsWithin(statement ?? call, call).length === 0) ||
    tests.some(
      ({ node: { parent }, isPositive }) =>
        !isPositive &&
        parent?.type === 'WhileStatement' &&
        precedes(parent) &&
        !nodesIn(parent).some(({ type }) => type === 'BreakStatement'),
    )
  );
}

const conditionsWithin = (container: Node, place: Node): Condition[] =>
  [place, ...ancestorsOf(place)]
    .filter((node) => node !== container && contains(container, node))
    .flatMap(conditionsOf);

/** The code that may keep a request from getting to `target` after it has acquired the lock. */
export function findDetour(acquire: Acquire, target: Node): Node | undefined {
  const { call, tests } = acquire;
  const isDecidedByTest = (node: Node): boolean =>
    node.parent?.type === 'IfStatement' &&
    tests.some(({ node: test }) => test.parent === node.parent) &&
    outcomeAt(node, call, tests) === true;
  const branch = [target, ...ancestorsOf(target)].find(
    (node) =>
      node.parent &&
      node.parent.type !== 'BlockStatement' &&
      !isDecidedByTest(node) &&
      !contains(node.parent, call),
  );
  return (
    branch?.parent ??
    listExits(acquire).find((node) => node.range[1] <= target.range[0] && !endsWaiting(node, target)) ??
    findRepetition(acquire, target)
  );
}

/** The code after an acquire that may throw or jump while the lock is held. */
export const listExits = ({ call, tests }: Acquire): Node[] =>
  nodesIn(functionOf(call) ?? ancestorsOf(call).at(-1) ?? call).filter(
    (node) =>
      node.range[0] >= call.range[1] &&
      mayLeave(node, call) &&
      outcomeAt(node, call, tests) !== false &&
      !handlesFailure(node, call),
  );

/** True within the `catch` of a `try` that ends with the acquire, apart from statements that cannot throw. */
function handlesFailure(node: Node, call: CallExpression): boolean {
  const clause = ancestorsOf(node).find((one) => one.type === 'CatchClause');
  return (
    !!clause &&
    contains(clause.parent.block, call) &&
    !nodesIn(clause.parent.block).some(
      (one) => one.range[0] >= call.range[1] && one.type !== 'ReturnStatement' && mayLeave(one, call),
    )
  );
}

/** A loop that may acquire again, and so drop a lease, before it gets to `target`. */
export function findRepetition(acquire: Acquire, target: Node): Node | undefined {
  const { call, tests } = acquire;
  const endsOnSuccess = (loop: Node): boolean =>
    ('test' in loop && !!loop.test && needsRefusal(loop.test, tests)) ||
    nodesIn(loop).some(
      (node) => /^(?:Break|Return)Statement$/.test(node.type) && isAcquiredAt(node, acquire),
    );
  return ancestorsOf(call).find((node) => isLoop(node) && !contains(node, target) && !endsOnSuccess(node));
}

/** True if a loop with this condition goes on only while the acquire is refused. */
const needsRefusal = (condition: Node, tests: readonly Test[]): boolean =>
  condition.type === 'LogicalExpression' && condition.operator === '&&'
    ? needsRefusal(condition.left, tests) || needsRefusal(condition.right, tests)
    : tests.some(({ node, isPositive }) => node === condition && !isPositive);

/** The code within `container` that may keep a holder of the lock from its release there. */
export function findSkip(acquire: Acquire, release: Node, container: Node): Node | undefined {
  const unrelated = conditionsWithin(container, release).find(
    ([condition, isTrue]) =>
      !acquire.tests.some(({ node, isPositive }) => node === condition && isPositive === isTrue) &&
      !(isTrue && isSetOnceAcquired(condition, acquire)) &&
      !guardsAcquire(condition, isTrue, acquire),
  );
  return (
    unrelated?.[0] ??
    findIndirection(release, container) ??
    listExits(acquire).find((node) => contains(container, node) && node.range[1] <= release.range[0])
  );
}

/** True for the second test in `if (redis) await acquire(); … if (redis) await release();`, if nothing can change the answer. */
function guardsAcquire(condition: Node, isTrue: boolean, { call }: Acquire): boolean {
  const variable = bindingOf(condition);
  return (
    !!variable &&
    !isReassigned(variable) &&
    conditionsWithin(functionOf(call) ?? call, call).some(
      ([other, value]) => value === isTrue && bindingOf(other) === variable,
    )
  );
}

/** A loop, `switch` or `catch` around a call, which may not run it. */
const findIndirection = (call: Node, container: Node): Node | undefined =>
  ancestorsOf(call).find(
    (node) =>
      contains(container, node) &&
      (isLoop(node) || node.type === 'SwitchStatement' || node.type === 'CatchClause'),
  );

/** The code in a release helper that may keep it from its release. It may return if it has no token. */
export function findEarlyExit(release: Node, testsOfToken: readonly Test[]): Node | undefined {
  const fn = functionOf(release) ?? release;
  const isTokenTest = (condition: Node, isPositive: boolean): boolean =>
    testsOfToken.some((test) => test.node === condition && test.isPositive === isPositive);
  const lacksToken = (place: Node): boolean =>
    conditionsWithin(fn, place).some(([condition, isTrue]) => isTokenTest(condition, !isTrue));
  return (
    conditionsWithin(fn, release).find(([condition, isTrue]) => !isTokenTest(condition, isTrue))?.[0] ??
    findIndirection(release, fn) ??
    nodesIn(fn).find(
      (node) => node.range[1] <= release.range[0] && mayLeave(node, release) && !lacksToken(node),
    )
  );
}

/** True for a flag that is set directly after a successful acquire, and nowhere else. */
function isSetOnceAcquired(flag: Node, acquire: Acquire): boolean {
  const variable = bindingOf(flag);
  const [write, another] = variable ? writesOf(variable).filter(({ init }) => !init) : [];
  const assignment = write?.identifier.parent;
  return (
    !another &&
    assignment?.type === 'AssignmentExpression' &&
    assignment.right.type === 'Literal' &&
    assignment.right.value === true &&
    assignment.range[0] > acquire.call.range[1] &&
    !findDetour(acquire, assignment.parent)
  );
}

const isHarmless = ({ callee }: Invocation): boolean =>
  callee.type === 'Identifier' &&
  /^(?:clear(?:Timeout|Interval)|AbortController|Map|Promise|Set)$/.test(callee.name);

/** @param beside a node of the function that may be left */
export const mayLeave = (node: Node, beside: Node): boolean =>
  functionOf(node) === functionOf(beside) &&
  (node.type === 'AwaitExpression' ||
    node.type === 'YieldExpression' ||
    isJump(node) ||
    (isInvocation(node) && (!isPure(node) || parsesText(node)) && !isLogCall(node) && !isHarmless(node)) ||
    mayLackObject(node));

const parsesText = ({ callee }: Invocation): boolean =>
  /^(?:JSON\.parse|BigInt|decodeURI(?:Component)?)$/.test(qualifiedNameOf(callee) ?? '');

/** True for the `req.body` of `req.body.id` and of `const { id } = req.body`, unless the function has read from it before. */
function mayLackObject(node: Node): boolean {
  const isRead = (one: Node): boolean =>
    one.type === 'MemberExpression' &&
    ((one.parent.type === 'MemberExpression' && one.parent.object === one && !one.parent.optional) ||
      (one.parent.type === 'VariableDeclarator' && one.parent.id.type !== 'Identifier'));
  const root = isRead(node) ? bindingOf(rootOf(node)) : null;
  const fn = functionOf(node);
  return (
    !!fn &&
    root?.scope.variableScope.block === fn &&
    !nodesIn(fn).some((one) => one.range[1] <= node.range[0] && isRead(one) && textOf(one) === textOf(node))
  );
}

/** True for the `break` of a retry loop in front of the target. */
const endsWaiting = (node: Node, target: Node): boolean =>
  node.type === 'BreakStatement' &&
  !node.label &&
  !contains(ancestorsOf(node).find(isLoop) ?? target, target);
