/** Finds requests that work without the lock and still release. They clear another holder's lock, which a token would prevent. */
import { functionOf, functionsAround, unwrap } from '../../../semantic/syntax/ast.ts';
import { alwaysExits, ancestorsOf, contains, functionName, isLoop } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { isEmptyValue } from '../../../semantic/resolution/definitions.ts';
import { IMPORTS } from '../../../semantic/reach.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { asConstant, bindingOf, writesOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, TSESTree } from '../../../support/types.ts';
import { resultsOf } from '../../../semantic/syntax/functions.ts';
import {
  conditionsAround,
  conditionsOf,
  holderOf,
  outcomeAt,
  reportsRefusal,
  splitCondition,
  testsOf,
  widenTest,
  type Condition,
  type Test,
} from '../../../semantic/flow/reply-uses.ts';
import { nodesIn, textOf } from '../../../semantic/sources.ts';
import { chainOf, type Site } from './index.ts';

/** The condition under which a request reaches this paired release without having acquired. */
export function findBypass(release: Site): Node | null {
  const skips = release.partners.map(
    (acquire) =>
      findEarlyCall(acquire, release) ??
      findSkippingBranch(acquire, release) ??
      findForcedSuccess(acquire, release) ??
      findOverriddenRefusal(acquire, release),
  );
  return skips.includes(null) ? null : (skips[0] ?? null);
}

/** A call of the closure around the release that runs before the acquire, or after its refusal. */
function findEarlyCall({ call: acquire }: Site, release: Site): Node | undefined {
  return functionsAround(release.call)
    .filter((fn) => !contains(fn, acquire) && functionName(fn))
    .flatMap((fn) => callersOf(fn, IMPORTS).calls)
    .find(
      (call) =>
        functionOf(call) === functionOf(acquire) &&
        (call.range[1] < acquire.range[0] || outcomeAt(call, acquire) === false),
    );
}

const BRANCHES = new Set(['ConditionalExpression', 'IfStatement', 'LogicalExpression']);

/** As in `force || (await acquire())`. */
function findSkippingBranch(acquire: Site, release: Site): Node | null {
  const { call } = acquire;
  if (outcomeAt(release.call, call) === true || requiresConjunction(call, release)) return null;
  const branches = [call, ...ancestorsOf(call)].filter(
    (node) => BRANCHES.has(node.parent?.type ?? '') && !contains(node, release.call),
  );
  // The other side of the branch may acquire too.
  const hasAlternative = (branch: Node): boolean =>
    release.partners.some(
      (other) =>
        !contains(branch, other.call) &&
        [other.call, ...ancestorsOf(other.call)].some(
          (side) => side.parent === branch.parent && conditionsOf(side).length > 0,
        ),
    );
  return (
    branches
      .filter((branch) => !hasAlternative(branch) && !isFlaggedIn(branch, release))
      .flatMap(conditionsOf)
      .find((needed) => mayBeForced(needed, acquire, release))?.[0] ?? null
  );
}

/** True if the release needs a variable that only this branch sets, as in `if (heldKey) await unlock(heldKey)`. */
const isFlaggedIn = (branch: Node, { call }: Site): boolean =>
  conditionsAround(call)
    .flatMap(splitCondition)
    .some(([condition, isTrue]) => {
      const flag = isTrue ? bindingOf(condition) : null;
      const writes = flag?.defs[0]?.node.type === 'VariableDeclarator' ? writesOf(flag) : [];
      const set = writes.filter(({ writeExpr }) => !isEmptyValue(writeExpr ?? null));
      return set.length > 0 && set.every(({ identifier }) => contains(branch, identifier));
    });

/** True for `const mine = isDirty && (await acquire())` with a release under `if (mine)`. */
function requiresConjunction(acquire: CallExpression, release: Site): boolean {
  const { node, isPositive } = widenTest(replyNode(acquire));
  const { parent } = node;
  if (!isPositive || parent?.type !== 'LogicalExpression' || parent.operator !== '&&') return false;
  const variable = asConstant(holderOf(parent));
  return !!variable && listTermsAt(release).includes(`true ${variable.name}`);
}

/** As in a helper that has `if (force) return true` before its SET, or after a refusal. */
function findForcedSuccess(acquire: Site, release: Site): Node | null {
  const successes = chainOf(acquire)
    .slice(1)
    .flatMap(({ call }) => {
      const fn = functionOf(call);
      return (fn && !reportsRefusal(fn) ? resultsOf(fn) : [])
        .filter((result) => result.type === 'Literal' && result.value === true)
        .filter((result) => result.range[1] < call.range[0] || outcomeAt(result, call) === false)
        .filter((result) => !failsOpen(result, call, acquire));
    });
  const conditions = successes.flatMap(branchesAround).flatMap(conditionsOf);
  return conditions.find(([node, isTrue]) => mayBeForced([node, !isTrue], acquire, release))?.[0] ?? null;
}

const branchesAround = (node: Node): Node[] =>
  ancestorsOf(node).filter(({ parent }) => parent?.type === 'IfStatement');

/** True for `if (!redis.isReady) { if (failOpen) return true; }`. A request that finds Redis down does not mean to clear a lock. */
const failsOpen = (success: Node, call: Node, acquire: Site): boolean =>
  branchesAround(success)
    .filter((branch) => !contains(branch, call))
    .flatMap(conditionsOf)
    .some(
      ([condition]) => contains(functionOf(call) ?? call, condition) && readsOnlyClient(condition, acquire),
    );

/** As in `if (!locked && !force) return`, `if (!locked) { if (!force) return; }` and `return locked || force`. */
function findOverriddenRefusal(acquire: Site, release: Site): Node | null {
  const isEnforced =
    outcomeAt(release.call, acquire.call) === true || testsOf(acquire.call).some(endsRequest);
  const tests = chainOf(acquire)
    .slice(isEnforced ? 1 : 0)
    .flatMap(({ call }) => testsOf(call));
  // The `name` of `name && !(await acquire())` decides whether the acquire is sent, which `findSkippingBranch` judges.
  const isPrecondition = ({ parent, range }: Node): boolean =>
    parent?.type === 'LogicalExpression' &&
    range[1] <= acquire.call.range[0] &&
    contains(parent.right, acquire.call);
  const isRetry = (node: Node): boolean =>
    release.partners.flatMap(chainOf).some(({ call }) => contains(node, call));
  return (
    tests
      .flatMap(listOverrides)
      .find((node) => !isRetry(node) && !isPrecondition(node) && !readsOnlyClient(node, acquire)) ?? null
  );
}

function refusalBranchOf({ node: { parent }, isPositive }: Test): TSESTree.Statement | null {
  if (parent?.type !== 'IfStatement') return null;
  return isPositive ? parent.alternate : parent.consequent;
}

const endsRequest = (test: Test): boolean => alwaysExits(refusalBranchOf(test));

/** The conditions that decide whether a refused request goes on. Those of a loop only decide whether it tries again. */
function listOverrides(test: Test): Node[] {
  const { node, isPositive } = test;
  const { parent } = node;
  if (parent?.type === 'LogicalExpression' && parent.operator === (isPositive ? '||' : '&&')) {
    const consumer = ancestorsOf(node).find(({ type }) => type !== 'LogicalExpression');
    return consumer && isLoop(consumer) ? [] : [parent.left === node ? parent.right : parent.left];
  }
  const branch = endsRequest(test) ? null : refusalBranchOf(test);
  return (branch ? nodesIn(branch) : []).flatMap((one) =>
    one.type === 'IfStatement' && (alwaysExits(one.consequent) || alwaysExits(one.alternate)) ? one.test : [],
  );
}

/** @param needed a condition of the acquire. A request that fails it is harmless if it has no client, or skips the release too. */
function mayBeForced(needed: Condition, acquire: Site, release: Site): boolean {
  const known = listTermsAt(release);
  return !readsOnlyClient(needed[0], acquire) && !listTerms(needed).every((term) => known.includes(term));
}

const listTermsAt = (release: Site): string[] =>
  chainOf(release)
    .flatMap(({ call }) => conditionsAround(call))
    .flatMap(listTerms);

/** What a condition implies, as text: `!(a || !b)` gives `false a` and `true b`. */
const listTerms = (condition: Condition): string[] =>
  splitCondition(condition).flatMap(([node, isTrue]) =>
    node.type === 'UnaryExpression' && node.operator === '!'
      ? listTerms([node.argument, !isTrue])
      : `${String(isTrue)} ${textOf(node)}`,
  );

/** True for `!redis` and `this.redis.status !== 'ready'`, where `redis` is the client that acquires. */
function readsOnlyClient(condition: Node, acquire: Site): boolean {
  const node = unwrap(condition);
  const { receiver } = acquire.use.command;
  if (node.type === 'Literal' || (receiver && textOf(node) === textOf(unwrap(receiver)))) return true;
  if (node.type === 'UnaryExpression') return readsOnlyClient(node.argument, acquire);
  if (node.type === 'MemberExpression') return readsOnlyClient(node.object, acquire);
  return (
    (node.type === 'LogicalExpression' || node.type === 'BinaryExpression') &&
    [node.left, node.right].every((side) => readsOnlyClient(side, acquire))
  );
}
