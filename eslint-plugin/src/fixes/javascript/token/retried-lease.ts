/**
 * Swaps the runtime in for a lock whose acquire is retried in a loop.
 *
 *                                                                  let lease;
 *     while (!(await redis.set(key, '1', 'PX', 3000, 'NX')))       while (!(lease = await tryAcquireLease(redis, key, { ttlMs: 3000 })))
 *       await sleep(50);                                             await sleep(50);
 *     try { … } finally { await redis.del(key); }                  try { … } finally { await releaseLease(lease); }
 */
import { ancestorsOf, contains, isLoop } from 'lockproof-engine/syntax';
import type { Site } from '../../../project/description/sites/index.ts';
import { declaresOne } from '../../../project/description/uses/check-branches.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import {
  holderOf,
  isCondition,
  splitCondition,
  testsOf,
  widenTest,
  type Test,
} from '../../../semantic/flow/reply-uses.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { isEmptyValue } from '../../../semantic/resolution/definitions.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { nextStatement, statementOf, statementsIn } from '../../../semantic/syntax/statements.ts';
import { declaratorOf, readsOf, writesOf } from '../../../semantic/syntax/variables.ts';
import type { Node, Variable } from '../../../support/types.ts';
import { tag, type DraftEdit } from '../../draft/index.ts';
import { stringRef } from '../command/token-ref.ts';
import { insertBefore, lines, prepend, replace, replaceRange, withParentheses } from '../text/edits.ts';
import { isReleasedInFinally, matchLeaseTtl, writeTryAcquire } from './lease.ts';
import { TokenPlan } from './plan.ts';

export interface RetriedLock {
  readonly acquire: JavaScriptUse;
  readonly release: JavaScriptUse;
  readonly ttlMs: string;
  readonly loop: Node;
  /** The largest expression that only tests the reply. */
  readonly test: Test;
  /** The variable that has held it. */
  readonly flag: Variable | null;
}

/** Null unless a success ends the loop, so that no later attempt overwrites the lease. */
export function matchRetriedLock(sites: readonly Site[]): RetriedLock | null {
  const [acquire, release, another] = sites.map(({ use }) => use);
  if (!acquire || !release || another || sites[0]?.partners[0] !== sites[1]) return null;
  const { call } = acquire;
  const ttlMs = matchLeaseTtl(acquire, release);
  const loop = ancestorsOf(call).find(isLoop);
  if (!ttlMs || !loop || functionOf(loop) !== functionOf(call) || !isFollowedByWork(loop, release))
    return null;
  if (replyNode(call).type !== 'AwaitExpression' || !endsOnSuccess(loop, acquire)) return null;
  const test = widenTest(replyNode(call));
  const flag = holderOf(test.node);
  return !flag || onlyHoldsReply(flag, test, loop) ? { acquire, release, ttlMs, loop, test, flag } : null;
}

/** The `try` comes next, or behind or within one `if`, which deals with a request that has given up. */
function isFollowedByWork(loop: Node, release: JavaScriptUse): boolean {
  const next = nextStatement(loop);
  const places =
    next?.type === 'IfStatement' ? [nextStatement(next), statementsIn(next.consequent)?.[0]] : [next];
  return places.some((work) => work?.type === 'TryStatement' && isReleasedInFinally(release, work));
}

/** True for a variable of the loop or of its block that starts empty, gets each reply, and is only tested. */
function onlyHoldsReply(flag: Variable, { node, isPositive }: Test, loop: Node): boolean {
  const declarator = declaratorOf(flag);
  const declaration = declarator?.parent;
  if (!isPositive || !declaresOne(declaration) || declaration.kind === 'var') return false;
  const isAssigned =
    declaration.parent === loop.parent && node.parent?.parent?.type === 'ExpressionStatement';
  return (
    (declarator?.init === node || isAssigned) &&
    writesOf(flag).every(
      ({ init, writeExpr = null }) => writeExpr === node || (init && isEmptyValue(writeExpr)),
    ) &&
    readsOf(flag).every((read) => functionOf(read) === functionOf(loop) && isCondition(widenTest(read).node))
  );
}

/** True if the loop's own test asks for a refusal, or a `break` directly follows a success. */
function endsOnSuccess(loop: Node, { call }: JavaScriptUse): boolean {
  const says = (condition: Node, isPositive: boolean): boolean =>
    testsOf(call).some((test) => test.node === condition && test.isPositive === isPositive);
  const breaks = (branch: Node | undefined): boolean => {
    if (branch?.type !== 'IfStatement' || !says(branch.test, true)) return false;
    const statements = statementsIn(branch.consequent) ?? [branch.consequent];
    const exit = statements.at(-1);
    const isStraight = statements.every((one) => one === exit || one.type === 'ExpressionStatement');
    return isStraight && exit?.type === 'BreakStatement' && !exit.label;
  };
  const condition = 'test' in loop ? loop.test : null;
  const isTested = !!condition && splitCondition([condition, true]).some(([term]) => says(term, false));
  if (condition && contains(condition, call)) return isTested;
  const own = statementOf(call);
  return own?.parent?.parent === loop && (isTested || breaks(own) || breaks(nextStatement(own)));
}

export function carryInRetriedLease({ acquire, release, ttlMs, loop, test, flag }: RetriedLock): TokenPlan {
  const plan = new TokenPlan();
  const declarator = declaratorOf(flag);
  const name = plan.names.declare(loop.parent ?? loop, 'lease', 'lockLease');
  const assignment = `${name} = await ${writeTryAcquire(plan.names, acquire, ttlMs)}`;
  const edits = [
    declarator && !contains(loop, declarator)
      ? replace(declarator, name)
      : insertBefore(loop, `let ${name};`),
    ...writeAttempt(test, assignment, name),
    ...(flag ? readsOf(flag) : [])
      .map((read) => widenTest(read))
      .map((one) => replace(one.node, writeTest(one, name))),
  ];
  plan.edits.push(...tag({ kind: 'compare', acquires: [] }, edits));
  plan.refs.set(release, { ...stringRef(name), isLease: true });
  plan.changesValue = true;
  return plan;
}

const writeTest = ({ isPositive }: Test, lease: string): string => (isPositive ? lease : `!${lease}`);

function writeAttempt(test: Test, assignment: string, name: string): DraftEdit[] {
  const { node } = test;
  switch (node.parent?.type) {
    case 'VariableDeclarator':
      return [replace(node.parent.parent, `${assignment};`)];
    case 'AssignmentExpression':
      return [replace(node.parent, assignment)];
    case 'IfStatement':
      return [prepend(node.parent, lines(`${assignment};`, '')), replace(node, writeTest(test, name))];
    default:
      return [replaceRange(node, withParentheses(node), writeTest(test, `(${assignment})`))];
  }
}
