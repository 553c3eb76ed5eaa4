/** Recognises a release helper that reads and compares the value only if it is given a token. */
import { alwaysExits } from 'lockproof-engine/syntax';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { widenTest } from '../../../semantic/flow/reply-uses.ts';
import { bindingOf, declaratorOf, isReassigned, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { nextStatement, statementOf, statementsIn } from '../../../semantic/syntax/statements.ts';
import { findComparison, standDirectlyBefore } from './guard.ts';
import type { JavaScriptUse } from './index.ts';

/** Gives such a DEL the helper's parameter as its value. */
export function attachOptionalCheck(use: JavaScriptUse, reads: readonly JavaScriptUse[]): JavaScriptUse {
  const { command, wrappers } = use;
  const isPlainDelete = command.op === 'del' && command.keys.length === 1 && !command.queued;
  if (!isPlainDelete || command.callback || wrappers.length > 0) return use;
  const value = reads.map((read) => findOptionalToken(read, use)).find(Boolean);
  return value ? { ...use, value, hasOptionalCheck: true } : use;
}

/** The `token` of `if (token && value !== token) return;`, or of two such nested tests, directly above the DEL. */
function findOptionalToken(read: JavaScriptUse, { call }: JavaScriptUse): Node | null {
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
  // The command's function may be made just above it, as by `promisify`.
  const made = declaratorOf(bindingOf(call.callee))?.parent;
  const next = nextStatement(outer);
  return testsToken && (made && next === made ? nextStatement(made) : next) === statementOf(call)
    ? owner
    : null;
}
