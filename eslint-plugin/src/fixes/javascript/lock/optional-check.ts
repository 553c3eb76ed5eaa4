/**
 * A release helper may read and compare the value only if it is given a token. The atomic call takes the place of that check, and the
 * DEL stays for the callers without a token:
 *
 *     if (token) {                                          if (token) {
 *       if ((await redis.get(key)) !== token) return;         await releaseLease(redis, key, token, { throws: true });
 *     }                                                     } else {
 *     await redis.del(key);                                   await redis.del(key);
 *                                                           }
 */
import { alwaysExits } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/commands.js';
import { asParameter } from '../../../semantic/functions.js';
import { widenTest } from '../../../semantic/reply-uses.js';
import { sourceOf } from '../../../semantic/sources.js';
import { isReassigned, readsOf } from '../../../semantic/variables.js';
import type { Node, TSESTree } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { startWithComments } from '../import/header.js';
import { endOfLine } from '../import/text.js';
import { asCode, block, insertAfter, removeStatement, replaceRange, statementsIn } from '../text/edits.js';
import { findComparison, standDirectlyBefore, type Guard } from './guard.js';
import { findNeedlessReturn, onlyStatementOf, removeRead, testOutcomeInstead } from './merge-guard.js';
import { replaceKeepingComments, writeStatements, type Outcome } from './rewrite.js';
import type { JavaScriptUse } from './uses.js';

export interface OptionalCheck {
  /** The `if` that tests for a token. */
  readonly outer: TSESTree.IfStatement;
  readonly guard: Guard;
  /** The statement of the DEL. */
  readonly deletion: Node;
  /** True if that statement returns the reply as it is, rather than a test of it. */
  readonly isCounted: boolean;
}

/** Gives such a DEL the helper's parameter as its value. */
export function attachOptionalCheck(use: JavaScriptUse, reads: readonly JavaScriptUse[]): JavaScriptUse {
  const { command, wrappers } = use;
  const isPlainDelete = command.op === 'del' && command.keys.length === 1 && !command.queued;
  if (!isPlainDelete || command.callback || wrappers.length > 0) return use;
  const optionalCheck = reads.map((read) => findOptionalCheck(read, use)).find(Boolean);
  return optionalCheck ? { ...use, value: optionalCheck.guard.owner, optionalCheck } : use;
}

function findOptionalCheck(read: JavaScriptUse, { call }: JavaScriptUse): OptionalCheck | null {
  const comparison = read.wrappers.length === 0 && findComparison(read);
  if (!comparison || !comparison.isReplaceable || comparison.isLenient || comparison.swallowsErrors)
    return null;
  const { owner, test, declarations } = comparison;
  const [parameter, branch] = [owner && asParameter(owner), test.node.parent];
  const outer = branch?.parent?.parent;
  if (
    !parameter ||
    isReassigned(parameter.variable) ||
    test.isPositive ||
    branch?.type !== 'IfStatement' ||
    branch.alternate ||
    !alwaysExits(branch.consequent) ||
    !standDirectlyBefore(declarations, branch) ||
    outer?.type !== 'IfStatement' ||
    outer.alternate ||
    statementsIn(outer.consequent)?.at(-1) !== branch
  )
    return null;
  const testsToken = readsOf(parameter.variable)
    .map((one) => widenTest(one))
    .some(({ node, isPositive }) => node === outer.test && isPositive);
  const siblings = statementsIn(outer.parent) ?? [];
  const deletion = siblings[siblings.indexOf(outer) + 1];
  const reply = replyNode(call);
  const { node, isPositive } = widenTest(reply);
  const isWhole =
    deletion?.type === 'ExpressionStatement'
      ? reply.parent === deletion && reply.type === 'AwaitExpression'
      : deletion?.type === 'ReturnStatement' && isPositive && node.parent === deletion;
  if (!testsToken || !deletion || !isWhole) return null;
  // The DEL moves with its own comments, and no other may be in its way.
  const [comment] = sourceOf(deletion).getCommentsBefore(deletion);
  if (comment && comment.range[0] < startWithComments(sourceOf(deletion), deletion)) return null;
  const guard = { read, owner, test, branch, removable: declarations, beforeCatch: null };
  return { outer, guard, deletion, isCounted: node === reply };
}

export function mergeOptionalCheck(outcome: Outcome, check: OptionalCheck): DraftEdit[] {
  const { outer, guard, deletion } = check;
  const { branch, removable } = guard;
  if (deletion.type === 'ReturnStatement')
    return [
      ...testOutcomeInstead(outcome, guard),
      insertAfter(branch, `return ${check.isCounted ? '1' : 'true'};`),
    ];
  const exit = findNeedlessReturn(branch, deletion, outer);
  const onlyExits = branch.type === 'IfStatement' && onlyStatementOf(branch.consequent) === exit;
  const merged = onlyExits
    ? [
        ...(removable ?? []).map(removeRead),
        ...replaceKeepingComments([branch], writeStatements(outcome, branch)),
      ]
    : [...testOutcomeInstead(outcome, guard), ...(exit ? [removeStatement(exit)] : [])];
  return [...merged, moveIntoElse(check)];
}

function moveIntoElse({ outer, deletion }: OptionalCheck): DraftEdit {
  const source = sourceOf(deletion);
  const end = endOfLine(source, deletion.range[1]) ?? deletion.range[1];
  const moved = source.text.slice(startWithComments(source, deletion), end);
  return replaceRange(outer, [outer.range[1], end], block(' else', asCode(moved, deletion)));
}
