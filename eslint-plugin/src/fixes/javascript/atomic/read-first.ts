/**
 * Reads the stored text ahead of a check that does not keep it, such as a helper or a wrapper that parses the value. A change during
 * the check then keeps the command from acting too.
 *
 *                                               const stored = await redis.get(key);
 *     if ((await holderOf(id)) === user)        if ((await holderOf(id)) === user)
 *       await redis.del(key);                     await releaseLease(redis, key, stored);
 */
import { dialectOf } from 'lockproof-engine/clients';
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { functionOf, isOptionalChain } from '../../../semantic/syntax/ast.ts';
import { isErrorHandled } from '../../../semantic/syntax/functions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { isPresenceAt } from '../../../semantic/flow/reply-uses.ts';
import { textOf } from '../../../semantic/sources.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { soleValueOf } from '../../../semantic/resolution/values.ts';
import { isReassigned, variableNamed, variablesIn } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { tag } from '../../draft/index.ts';
import { channelOfClient } from '../command/channel.ts';
import { findClientBehind } from '../command/client.ts';
import { mayConvertText } from '../command/custom-client.ts';
import { stringRef, type TokenRef } from '../command/token-ref.ts';
import { insertBefore, operandText, stringLiteral } from '../text/edits.ts';
import type { TokenPlan } from '../token/plan.ts';
import { mayMoveAhead } from './checked-reply.ts';

/**
 * Null if the GET cannot be sent there.
 * @param check the call in the command's function that leads to the check's own GET
 * @param inner the calls between those two, and that GET
 */
export function readFirst(
  use: JavaScriptUse,
  check: CallExpression,
  inner: readonly Node[],
  plan: TokenPlan,
): TokenRef | null {
  const { call, command, wrappers } = use;
  const [statement, { receiver }] = [statementOf(check), command];
  if (!statement?.parent || !receiver || command.callback) return null;
  const { library, suitsRuntime } = channelOfClient(command);
  const own = wrappers.length === 0 && !command.queued ? findAbove(receiver, statement) : null;
  const client = own
    ? operandText(own)
    : findClientBehind(use, (name) => findAbove(name, statement) === name);
  const key = findAbove(use.key, statement);
  const mayRead =
    suitsRuntime &&
    dialectOf(library).converts !== 'json' &&
    !mayConvertText(call) &&
    ![call, command.call, check, ...inner].some(isOptionalChain) &&
    // Only a test behind the check may have shown that there is a client.
    (!isPresenceAt(command.call, textOf(receiver), true) || isPresenceAt(statement, textOf(receiver), true));
  const comesFirst =
    ancestorsOf(check).some((node) => node.type === 'AwaitExpression' && contains(statement, node)) &&
    contains(statement.parent, call) &&
    mayMoveAhead(check, statement) &&
    inner.every(isSentAtOnce);
  if (!client || !key || !mayRead || !comesFirst) return null;
  const name = plan.names.declare(statement.parent, 'stored', 'storedLock');
  // The check decides what a failure of Redis means.
  const fallback = inner.some(isErrorHandled) ? '.catch(() => null)' : '';
  plan.edits.push(
    ...tag('narrow', [
      insertBefore(statement, `const ${name} = await ${client}.get(${textOf(key)})${fallback};`),
    ]),
  );
  // A wrapper's copy that is skipped would count as a success, so without a value it has to fail.
  return wrappers.length > 0 ? stringRef(`${name} ?? ${stringLiteral(call, '')}`) : stringRef(name, true);
}

/** An expression that has the same value above an earlier statement. A constant that is declared later gives way to its value. */
function findAbove(expression: Node, statement: Node): Node | null {
  const variables = variablesIn(expression);
  if (!isPure(expression) || variables.some(isReassigned)) return null;
  const isDeclared = variables.every(
    (variable) =>
      variableNamed(statement, variable.name) === variable &&
      variable.identifiers.every(
        (name) => name.range[0] < statement.range[0] || functionOf(name) !== functionOf(statement),
      ),
  );
  if (isDeclared) return expression;
  const value = expression.type === 'Identifier' ? soleValueOf(expression) : null;
  return value && value.range[1] <= expression.range[0] ? findAbove(value, statement) : null;
}

/** False if a helper may first connect its client, or find that there is none. */
function isSentAtOnce(call: Node): boolean {
  const fn = functionOf(call);
  return !!fn && mayMoveAhead(call, fn.body);
}
