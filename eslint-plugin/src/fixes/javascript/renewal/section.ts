/** Finds the work under a lock, and shows that its release runs whenever the acquire has succeeded. */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import type { Lock } from '../../../locks/index.js';
import { functionOf } from '../../../semantic/ast.js';
import { isLoop } from '../../../semantic/functions.js';
import { isLogCall } from '../../../semantic/logging.js';
import { conditionsOf, outcomeAt, testsOf, type Test } from '../../../semantic/reply-uses.js';
import { nodesIn } from '../../../semantic/sources.js';
import { bindingOf, writesOf } from '../../../semantic/variables.js';
import type { CallExpression, Node, TSESTree } from '../../../support/types.js';
import { decline } from '../../plan/draft.js';
import { isPure } from '../text/dead-code.js';

/** A lock after its acquire has been rewritten to a renewing lease. */
export interface RenewingLease {
  /** Null in a callback that is given the lease. */
  readonly acquire: CallExpression | null;
  /** The variable that holds the lease. */
  readonly name: string;
  /** The code that runs under the lock. */
  readonly work: readonly Node[];
  /** True if the variable surely holds a lease at a place. */
  readonly isHeldAt: (place: Node) => boolean;
  /** False if TypeScript cannot infer the variable's type inside a callback. */
  readonly reachesCallbacks: boolean;
}

/** The only release in the function of the acquire. */
export function findRelease({ releases }: Lock, acquire: CallExpression): CallExpression {
  const fn = functionOf(acquire);
  const [release, another] = releases.map(({ call }) => call).filter((call) => fn && contains(fn, call));
  if (!release) decline('sentElsewhere', acquire);
  return another ? decline('releaseNotInFinally', another) : release;
}

/** Returns the statement whose `finally` releases the lock. */
export function assertInFinally(acquire: CallExpression, release: Node): TSESTree.TryStatement {
  const fn = functionOf(acquire);
  const statement = ancestorsOf(release)
    .filter((node) => node.type === 'TryStatement')
    .find(({ finalizer }) => finalizer && contains(finalizer, release));
  if (!statement?.finalizer || functionOf(release) !== fn) decline('releaseNotInFinally', release);
  const obstacle =
    (contains(statement.block, acquire) ? undefined : findBypass(acquire, statement)) ??
    findBypassInFinally(acquire, release, statement.finalizer);
  if (obstacle) decline('releaseNotInFinally', obstacle);
  return statement;
}

/** The code that may keep a request from getting to `target` after it has acquired the lock. */
export function findBypass(acquire: CallExpression, target: Node): Node | undefined {
  const tests = testsOf(acquire).map(({ node }) => node);
  const condition = ancestorsOf(target).find(
    (node) =>
      node.type !== 'BlockStatement' &&
      !(node.type === 'IfStatement' && tests.includes(node.test)) &&
      !contains(node, acquire),
  );
  const between = nodesIn(functionOf(acquire) ?? acquire).filter(
    (node) => node.range[0] >= acquire.range[1] && node.range[1] <= target.range[0],
  );
  return (
    condition ??
    between.find(
      (node) => mayLeave(node, acquire) && !endsWaiting(node, target) && outcomeAt(node, acquire) !== false,
    )
  );
}

function findBypassInFinally(acquire: CallExpression, release: Node, finalizer: Node): Node | undefined {
  const tests = testsOf(acquire);
  const unrelated = [release, ...ancestorsOf(release)]
    .filter((node) => contains(finalizer, node))
    .flatMap(conditionsOf)
    .find(
      ([condition, isTrue]) =>
        !tests.some(({ node, isPositive }) => node === condition && isPositive === isTrue) &&
        !(isTrue && isSetOnceAcquired(condition, acquire)),
    );
  return (
    unrelated?.[0] ??
    nodesIn(finalizer).find(
      (node) =>
        node.range[1] <= release.range[0] && mayLeave(node, acquire) && outcomeAt(node, acquire) !== false,
    )
  );
}

/** The code in a release helper that may keep it from its release. It may return if it has no token. */
export function findEarlyExit(release: Node, testsOfToken: readonly Test[]): Node | undefined {
  const isDecidedByToken = (place: Node, hasToken: boolean): boolean =>
    [place, ...ancestorsOf(place)]
      .flatMap(conditionsOf)
      .some(([condition, isTrue]) => isTokenTest(condition, isTrue === hasToken));
  const isTokenTest = (condition: Node, isPositive: boolean): boolean =>
    testsOfToken.some((test) => test.node === condition && test.isPositive === isPositive);
  const fn = functionOf(release) ?? release;
  const unrelated = [release, ...ancestorsOf(release)]
    .filter((node) => contains(fn, node) && node !== fn)
    .flatMap(conditionsOf)
    .find(([condition, isTrue]) => !isTokenTest(condition, isTrue));
  return (
    unrelated?.[0] ??
    nodesIn(fn).find(
      (node) =>
        node.range[1] <= release.range[0] && mayLeave(node, release) && !isDecidedByToken(node, false),
    )
  );
}

/** True for a flag that is set directly after a successful acquire, and nowhere else. */
function isSetOnceAcquired(flag: Node, acquire: CallExpression): boolean {
  const variable = bindingOf(flag);
  const [write, another] = variable ? writesOf(variable).filter(({ init }) => !init) : [];
  const assignment = write?.identifier.parent;
  return (
    !another &&
    assignment?.type === 'AssignmentExpression' &&
    assignment.right.type === 'Literal' &&
    assignment.right.value === true &&
    assignment.range[0] > acquire.range[1] &&
    !findBypass(acquire, assignment.parent)
  );
}

const clearsTimer = ({ callee }: CallExpression): boolean =>
  callee.type === 'Identifier' && /^clear(?:Timeout|Interval)$/.test(callee.name);

const mayLeave = (node: Node, acquire: Node): boolean =>
  functionOf(node) === functionOf(acquire) &&
  (/^(?:AwaitExpression|(?:Return|Throw|Break|Continue)Statement)$/.test(node.type) ||
    (node.type === 'CallExpression' && !isPure(node) && !isLogCall(node) && !clearsTimer(node)));

/** True for the `break` of a retry loop in front of the target. */
const endsWaiting = (node: Node, target: Node): boolean =>
  node.type === 'BreakStatement' &&
  !node.label &&
  !contains(ancestorsOf(node).find(isLoop) ?? target, target);

/** True if the branches around a place, or a loop that waits for the lock, show that the acquire has succeeded. */
export const isAcquiredAt = (place: Node, acquire: CallExpression): boolean =>
  outcomeAt(place, acquire) === true ||
  testsOf(acquire).some(
    ({ node: { parent }, isPositive }) =>
      !isPositive &&
      parent?.type === 'WhileStatement' &&
      parent.range[1] <= place.range[0] &&
      contains(parent.parent, place) &&
      !nodesIn(parent).some(({ type }) => type === 'BreakStatement'),
  );
