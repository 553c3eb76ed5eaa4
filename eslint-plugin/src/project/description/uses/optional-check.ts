/** Recognises a release helper that reads and compares the value only if it is given a token. */
import { alwaysExits } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/commands.js';
import { asParameter } from '../../../semantic/functions.js';
import { widenTest } from '../../../semantic/reply-uses.js';
import { isReassigned, readsOf } from '../../../semantic/variables.js';
import type { Node, TSESTree } from '../../../support/types.js';
import { statementsIn } from '../../../semantic/statements.js';
import { findComparison, standDirectlyBefore, type Guard } from './guard.js';
import type { JavaScriptUse } from './index.js';

export interface OptionalCheck {
  /** The `if` that tests for a token. In `if (token && value !== token)`, it is the check itself. */
  readonly outer: TSESTree.IfStatement;
  readonly tokenTest: Node;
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
  const [parameter, { parent }] = [owner && asParameter(owner), test.node];
  const conjunction = parent?.type === 'LogicalExpression' && parent.operator === '&&' ? parent : null;
  const branch = conjunction?.parent ?? parent;
  const outer = conjunction ? branch : branch?.parent?.parent;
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
    (!conjunction && statementsIn(outer.consequent)?.at(-1) !== branch)
  )
    return null;
  const tokenTest = conjunction?.left ?? outer.test;
  const testsToken = readsOf(parameter.variable)
    .map((one) => widenTest(one))
    .some(({ node, isPositive }) => node === tokenTest && isPositive);
  const siblings = statementsIn(outer.parent) ?? [];
  const deletion = siblings[siblings.indexOf(outer) + 1];
  const reply = replyNode(call);
  const { node, isPositive } = widenTest(reply);
  const isWhole =
    deletion?.type === 'ExpressionStatement'
      ? reply.parent === deletion && reply.type === 'AwaitExpression'
      : deletion?.type === 'ReturnStatement' && isPositive && node.parent === deletion;
  if (!testsToken || !deletion || !isWhole) return null;
  const guard = { read, owner, test, branch, removable: declarations, beforeCatch: null };
  return { outer, tokenTest, guard, deletion, isCounted: node === reply };
}
