/** Matches a DEL of the lock together with other keys. */
import { areReadAlike, isOneValue } from 'lockproof-engine';
import { findAwaitingStatement } from '../../../../project/description/uses/check-branches.ts';
import { isPaired, pairedSitesOf, type Site } from '../../../../project/description/sites/index.ts';
import { getsAcquiredKey } from '../../../../project/description/sites/same-key.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { isPure } from '../../../../semantic/effects/purity.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { evaluateKey, evaluateString } from '../../../../semantic/strings/evaluate.ts';
import { functionOf, isCallback, isOptionalChain } from '../../../../semantic/syntax/ast.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import type { CallExpression, Node } from '../../../../support/types.ts';
import { decline } from '../../../draft/index.ts';
import { findCallback } from '../channel.ts';
import { withEmptyFallback } from '../../../../semantic/flow/reply-uses.ts';
import { isResultUnread } from './reply.ts';
import { isErrorHandled } from '../../../../semantic/syntax/functions.ts';

/** The keys that get a DEL of their own, above this statement. */
export interface OtherKeys {
  readonly statement: Node;
  /** The DEL, with a `.catch(() => {})` that follows it. */
  readonly sent: Node;
  readonly keys: readonly Node[];
  readonly isArray: boolean;
}

/** @param read the GET of a check that stays in front of the command */
export function matchOtherKeys(
  { call, command, key, guard, wrappers }: JavaScriptUse,
  site: Site | undefined,
  read: CallExpression | undefined,
): OtherKeys {
  if (findCallback(call) || command.keys.some(isCallback)) decline('answersCallback', call);
  const sent = withEmptyFallback(call);
  const statement = findAwaitingStatement(sent) ?? findUnreadReturn(call);
  const [first, second] = call.arguments;
  const list = first?.type === 'ArrayExpression' && !second ? first.elements : call.arguments;
  const keys = command.keys.filter((one) => one !== key);
  const isHeldKey = site
    ? isPaired(site) &&
      pairedSitesOf(site).every((own) => own.partners.some((one) => getsAcquiredKey(one, own)))
    : !!read?.arguments[0] && isOneValue(evaluateKey(read.arguments[0]), evaluateKey(key));
  // A second key of this lock needs a release of its own, and the call counts as one use.
  const isOnlyLock = isHeldKey && keys.every((one) => !areReadAlike(evaluateKey(one), evaluateKey(key)));
  const maySplit =
    isPure(call.callee) && !isOptionalChain(call) && list.every((one) => one && mayReorder(one));
  const standsAlone = !!statement && !!statementsIn(statement.parent);
  return isOnlyLock && maySplit && standsAlone && !guard && wrappers.length === 0
    ? { statement, sent, keys, isArray: list !== call.arguments }
    : decline('severalKeys', call);
}

/** The `return` of a helper whose callers ignore the count, and in which an `await` leads to no other handler. */
function findUnreadReturn(call: CallExpression): Node | null {
  const { parent } = replyNode(call);
  const mayAwait = functionOf(call)?.async && !isErrorHandled(call);
  return parent?.type === 'ReturnStatement' && mayAwait && isResultUnread(call) ? parent : null;
}

/** Each key is still evaluated once, so a function of the project may build it with calls that are unknown, such as a hash. */
const mayReorder = (key: Node): boolean =>
  key.type !== 'SpreadElement' &&
  (isPure(key) ||
    evaluateString(key).every((part) => 'text' in part || isPure(part.node)) ||
    (key.type === 'CallExpression' && evaluateKey(key).pattern !== '*' && key.arguments.every(isPure)));
