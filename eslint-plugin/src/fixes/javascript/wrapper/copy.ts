/** A generic `cache.del(key)` must go on deleting any key, so the lock gets a copy of that function which compares the token. */
import { findAwaitingStatement } from '../../../project/description/uses/check-branches.ts';
import type { Site } from '../../../project/description/sites/index.ts';
import { wrapperAround } from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { isOptionalChain } from '../../../semantic/syntax/ast.ts';
import { replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import type { Signature } from '../../../semantic/types/contracts.ts';
import { isErrorHandled, isOptional, parametersOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { commandsIn, nodesIn, nodesOfType } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { isSkipped, type StringArgument } from '../../../semantic/flow/string-argument.ts';
import type { CallExpression, FunctionNode } from '../../../support/types.ts';
import { decline } from '../../draft/index.ts';
import { findKeysParameter, matchListParameter, type ListParameter } from './one-key.ts';
import { findWrapperDeclaration, type WrapperDeclaration } from './declaration.ts';

export interface WrapperCopy {
  readonly fn: FunctionNode;
  readonly declaration: WrapperDeclaration;
  /** The wrapper's own command. */
  readonly inner: JavaScriptUse;
  /** True if a type or another implementation depends on what the copy returns. */
  readonly keepsResult?: boolean;
  /** Set if the original takes a list of keys. The copy takes one. */
  readonly oneKey: ListParameter | null;
}

/** @param getsArray true if the wrapper's call passes its key in an array */
export function matchWrapperCopy(
  use: JavaScriptUse,
  site: Site | undefined,
  getsArray: boolean,
): WrapperCopy {
  const { call, command } = use;
  const fn = wrapperAround(command.call, command);
  const [key] = command.keys;
  if (!fn || !key || !mayCopy(fn, use, findKeysParameter(key), getsArray)) decline('wrapperDoesMore', call);
  const oneKey = matchListParameter(use, { sent: command.call, key, getsArray }, site);
  const declaration = findWrapperDeclaration(fn, call) ?? decline('wrapperOutOfReach', call);
  const inner = { ...use, call: command.call, key, wrappers: [], guard: null };
  return { fn, declaration, inner, oneKey };
}

/** True for a wrapper whose only result is the reply of its command. */
export const returnsReply = ({ fn, inner: { call } }: WrapperCopy): boolean =>
  resultsOf(fn).length === 1 && resultsOf(fn)[0] === replyNode(call) && !isErrorHandled(call);

/** True for a wrapper that ends with a renewal and returns nothing. Its copy returns the outcome, which the caller has to act on. */
export function gainsResult({ fn, keepsResult, inner: { call, role } }: WrapperCopy): boolean {
  if (keepsResult || role !== 'renew' || isOptionalChain(call)) return false;
  const isLast = statementsIn(fn.body)?.at(-1) === findAwaitingStatement(call);
  return isLast && nodesOfType(fn, 'ReturnStatement').length === 0;
}

const listOtherCommands = (fn: FunctionNode, command: RedisCommand): RedisCommand[] =>
  commandsIn(fn).filter((other) => other !== command);

/** The token of a copy stands before the first optional parameter, or in the place of further keys in a rest parameter. */
export function tokenPositionOf(fn: FunctionNode | Signature): number {
  const optional = parametersOf(fn).findIndex((one) => isOptional(one) && one.type !== 'RestElement');
  return optional < 0 ? parametersOf(fn).length : optional;
}

/** True if the token shifts none of a call's arguments into another parameter. A spread list counts as the one key that replaces it. */
export function takesToken(fn: FunctionNode | Signature, call: CallExpression): boolean {
  const [{ length }, position] = [parametersOf(fn), tokenPositionOf(fn)];
  const hasRest = fn.params.at(-1)?.type === 'RestElement';
  return (
    position > 0 &&
    (hasRest ? call.arguments.length === length && position === length : call.arguments.length <= length) &&
    !nodesIn(fn).some((node) => node.type === 'Identifier' && node.name === 'arguments')
  );
}

/** True if the wrapper sends only this command, and can take a token. */
function mayCopy(
  fn: FunctionNode,
  use: JavaScriptUse,
  given: StringArgument | null,
  getsArray: boolean,
): boolean {
  const { call, command } = use;
  const hasOtherRest = fn.params.at(-1)?.type === 'RestElement' && !given?.isRest;
  const getsString = !!given && !getsArray;
  const sendsMore = listOtherCommands(fn, command).some(
    (other) => !getsString || !isSkipped(other.call, given),
  );
  return !command.value && takesToken(fn, call) && !hasOtherRest && !sendsMore;
}
