/** Where an owner check has to stay, a command that finds the lock lost takes the path that the code has for another holder. */
import { contains } from 'lockproof-engine/syntax';
import { isLogStatement } from '../../../../project/description/uses/check-branches.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { functionOf } from '../../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { isInTryHandler } from '../../../../semantic/syntax/functions.ts';
import { conditionsAround, isDropped } from '../../../../semantic/flow/reply-uses.ts';
import { nodesIn, nodesOfType, sourceOf } from '../../../../semantic/sources.ts';
import {
  statementOf,
  statementsAfter,
  statementsIn,
  upToExit,
} from '../../../../semantic/syntax/statements.ts';
import { bindingOf, variablesIn, writesOf } from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, TSESTree } from '../../../../support/types.ts';

/** The `return` or `throw` of that path, which is repeated behind the command. */
export interface Refusal {
  readonly kind: 'refused';
  readonly exit: Node;
}

/** The command becomes the last term of the check. */
export interface JoinedCheck {
  readonly kind: 'joinsCheck';
  readonly branch: TSESTree.IfStatement;
  /** True if the test holds for the owner. */
  readonly isPositive: boolean;
  readonly statement: Node;
}

/** Null if both paths do the same apart from the command, or if the other one cannot be taken. The loss is then only logged. */
export function matchKeptCheck(
  { call, role }: JavaScriptUse,
  read: CallExpression,
): JoinedCheck | Refusal | null {
  if (!isDropped(call) || isInTryHandler(call)) return null;
  const [condition, isPositive = false] =
    conditionsAround(call).find(([test]) => dependsOn(test, read)) ?? [];
  const branch = condition?.parent;
  if (branch?.type !== 'IfStatement' || functionOf(branch) !== functionOf(call)) return null;
  const [own, other] = [listPath(branch, isPositive), listPath(branch, !isPositive)];
  const statement = replyNode(call).type === 'AwaitExpression' ? replyNode(call).parent : undefined;
  const after = own.filter(({ range }) => range[0] > call.range[0]);
  // After a release, only a result could claim a success that it did not have.
  if (role === 'release' && after[0]?.type !== 'ReturnStatement') return null;
  const [exit, another] = other;
  const differs = [...after, ...other].some(
    (one) => hasEffect(one) && !(after.includes(one) && other.includes(one)),
  );
  if (statement && differs && exit && !another && mayRepeat(exit, read)) return { kind: 'refused', exit };
  const isStale = other.some((one) => returnsStaleValue(one, read));
  if (role === 'release' || !(differs || isStale)) return null;
  const mayJoin = statement && own.find(hasEffect) === statement && !isStale;
  return mayJoin ? { kind: 'joinsCheck', branch, isPositive, statement } : null;
}

/** The statements that run for one result of the test, up to the first exit. */
function listPath(branch: TSESTree.IfStatement, isTrue: boolean): Node[] {
  const taken = isTrue ? branch.consequent : branch.alternate;
  return upToExit([...(taken ? (statementsIn(taken) ?? [taken]) : []), ...statementsAfter(branch)]);
}

const hasEffect = (statement: Node): boolean =>
  statement.type === 'ReturnStatement'
    ? !!statement.argument
    : statement.type !== 'ContinueStatement' && !isLogStatement(statement);

/** True if the code reads the reply of the GET, also through variables. */
function dependsOn(code: Node, read: Node): boolean {
  const sources = new Set([code]);
  for (const source of sources)
    for (const variable of variablesIn(source))
      for (const { writeExpr } of writesOf(variable))
        if (writeExpr && contains(functionOf(read) ?? sourceOf(read).ast, writeExpr)) sources.add(writeExpr);
  return [...sources].some((source) => contains(source, read));
}

/** An exit that reads a later variable may name this request as the other holder. */
const mayRepeat = (exit: Node, read: Node): boolean =>
  (exit.type === 'ReturnStatement' || exit.type === 'ThrowStatement') &&
  exit.loc.start.line === exit.loc.end.line &&
  !dependsOn(exit, read) &&
  nodesIn(exit).every(
    (node) => (bindingOf(node)?.identifiers[0]?.range[0] ?? 0) < (statementOf(read)?.range[0] ?? 0),
  );

/** The value that was read still names this request, so a result without a `false` would tell the caller that it holds the lock. */
const returnsStaleValue = (statement: Node, read: Node): boolean =>
  nodesOfType(statement, 'ReturnStatement').some(
    (exit) => dependsOn(exit, read) && !nodesOfType(exit, 'Literal').some(({ value }) => value === false),
  );
