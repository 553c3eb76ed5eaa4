/** Decides where the atomic call goes, so that the code does with its outcome what it did with the reply of the DEL or EXPIRE. */
import { contains } from 'lockproof-engine/syntax';
import { onlyReadOf } from '../../../../project/description/uses/check-branches.ts';
import { calleeName, functionOf } from '../../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { chainedCall, isErrorHandled, resultsOf } from '../../../../semantic/syntax/functions.ts';
import { WITH_TESTS } from '../../../../semantic/reach.ts';
import { findCallers } from '../../../../semantic/resolution/references.ts';
import { isDropped, widenTest, type Test } from '../../../../semantic/flow/reply-uses.ts';
import { fileOf, nodesIn, sourceOf } from '../../../../semantic/sources.ts';
import { statementOf, statementsIn, statementStartingWith } from '../../../../semantic/syntax/statements.ts';
import { readsOfName } from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../../support/types.ts';
import { isPublished } from '../../../../workspace/manifests.ts';
import { decline } from '../../../draft/index.ts';
import type { CallFacts } from './placement.ts';

/** A read of the reply, with the largest expression that only tests it. */
export interface ReplyRead {
  readonly node: Node;
  readonly test: Test;
}

export type ReplyUse =
  /** Nothing reads the reply, and the command's statement is replaced. */
  | { readonly kind: 'unread'; readonly statement: Node }
  /** The promise is passed on, chained or not awaited. */
  | {
      readonly kind: 'promise';
      readonly isRead: boolean;
      /** The statement that gets the precondition. */
      readonly conditional: Node | null;
      /** A `.then((count) => count > 0)`, which the outcome replaces. */
      readonly test: Test | null;
    }
  /** The reply is read within an expression that cannot move. */
  | { readonly kind: 'inline'; readonly read: ReplyRead }
  /** The outcome is declared above the statement, or in its place if that only declares the reply. */
  | { readonly kind: 'declared'; readonly statement: Node; readonly read: ReplyRead }
  /** The new call replies as the old one did. */
  | { readonly kind: 'same' }
  /** The helper ends with the command, and now returns whether it succeeded. */
  | { readonly kind: 'returned' };

/** @param handlesLoss true if a statement has to run for a lost lease */
export function matchReply(
  call: CallExpression,
  facts: Pick<CallFacts, 'isConditional' | 'isUnread'>,
  handlesLoss: boolean,
): ReplyUse {
  const [reply, fn] = [replyNode(call), functionOf(call)];
  const { parent } = reply;
  const isAwaited = nodesIn(reply).some((node) => node.type === 'AwaitExpression' && contains(node, call));
  const isReturned = !!fn?.async && parent?.type === 'ReturnStatement';
  const isLastReturn = isReturned && statementsIn(fn.body)?.at(-1) === parent;
  if (parent && (isLastReturn ? facts.isUnread : isAwaited && parent.type === 'ExpressionStatement'))
    return { kind: 'unread', statement: parent };
  const statement = statementStartingWith(reply);
  const isRead = !facts.isUnread && !isDropped(call);
  const mayAwait = isAwaited || (isReturned && !isErrorHandled(call));
  if (!mayAwait || (handlesLoss ? !statement : !isRead))
    return {
      kind: 'promise',
      isRead,
      conditional: facts.isConditional ? findOwnStatement(call) : null,
      test: isRead ? findChainedTest(call) : null,
    };
  const node = (statement && onlyReadOf(reply)) ?? reply;
  const read = { node, test: widenTest(node) };
  return statement ? { kind: 'declared', statement, read } : { kind: 'inline', read };
}

function findChainedTest(call: CallExpression): Test | null {
  const next = chainedCall(call);
  const [callback, onError] = next && calleeName(next) === 'then' ? next.arguments : [];
  if (!next || onError || callback?.type !== 'ArrowFunctionExpression') return null;
  const [read] = readsOfName(callback.params[0]);
  const test = read && read !== callback.body && widenTest(read);
  const hasComment =
    sourceOf(next).getCommentsInside(next).length > sourceOf(call).getCommentsInside(call).length;
  return test && test.node === callback.body && !hasComment
    ? { node: next, isPositive: test.isPositive }
    : null;
}

function findOwnStatement(call: CallExpression): Node {
  const statement = statementOf(call);
  return statement?.type === 'ExpressionStatement' && startsWith(statement.expression, call)
    ? statement
    : decline('replyPassedOn', call);
}

const startsWith = (expression: Node, call: Node): boolean =>
  expression.type === 'AwaitExpression' || expression.type === 'UnaryExpression'
    ? startsWith(expression.argument, call)
    : expression.range[0] === call.range[0];

/** True for the result of a function of an application, if none of its callers reads it. */
export function isResultUnread(call: CallExpression): boolean {
  const fn = functionOf(call);
  if (!fn || fn.returnType || !resultsOf(fn).includes(replyNode(call))) return false;
  const { calls, passedOn, possible, unreadable, isExported } = findCallers(fn, WITH_TESTS, {
    isExhaustive: true,
  });
  return (
    // A wrapper is often named after the command that it sends.
    [...passedOn, ...possible].every((node) => node === call.callee) &&
    !unreadable &&
    !(isExported && isPublished(fileOf(fn).path)) &&
    calls.length > 0 &&
    calls.every((one) => one.type === 'CallExpression' && isDropped(one))
  );
}
