/** A generic `cache.del(key)` must go on deleting any key, so the lock gets a copy of that function which compares the token. */
import { contains, propertyName } from 'lockproof-engine/syntax';
import { pairedSitesOf, type Site } from '../../../../project/description/sites/index.js';
import { getsAcquiredKey } from '../../../../project/description/sites/same-key.js';
import { keyParameterOf, wrapperAround } from '../../../../project/description/uses/generic-wrappers.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { isOptionalChain } from '../../../../semantic/syntax/ast.js';
import { replyNode, type RedisCommand } from '../../../../semantic/redis/commands.js';
import type { Signature } from '../../../../semantic/types/contracts.js';
import { hasSpreadArgument, isErrorHandled, resultsOf } from '../../../../semantic/syntax/functions.js';
import { commandsIn, isTypeScript, nodesIn, nodesOfType } from '../../../../semantic/sources.js';
import { statementsIn } from '../../../../semantic/syntax/statements.js';
import {
  branchOf,
  formOf,
  isSkipped,
  type StringArgument,
} from '../../../../semantic/flow/string-argument.js';
import { logCallAround } from '../../../../semantic/flow/trace.js';
import { hasType, mayHaveType } from '../../../../semantic/types/infer.js';
import { isReassigned, readsOf } from '../../../../semantic/syntax/variables.js';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../../../support/types.js';
import { caveatAt, decline, type Caveat } from '../../../plan/draft.js';
import { mayBeList, suitsRuntime } from '../operands.js';
import { findAwaitingStatement } from './reply.js';
import { findWrapperDeclaration, type WrapperDeclaration } from './wrapper-declaration.js';

export interface WrapperCopy {
  readonly fn: FunctionNode;
  readonly declaration: WrapperDeclaration;
  /** The wrapper's own command. */
  readonly inner: JavaScriptUse;
  /** True if a type or another implementation depends on what the copy returns. */
  readonly keepsResult?: boolean;
  readonly doubts: readonly Caveat[];
  /** Set if the original takes a list of keys. The copy takes one. */
  readonly oneKey: ListParameter | null;
}

/** What a wrapper does with its list of keys, apart from sending it. */
interface ListParameter {
  readonly parameter: TSESTree.Identifier;
  /** The statements that do nothing for one key, such as `if (keys.length === 0) return`. */
  readonly skipped: readonly Node[];
  /** The reads of a rest parameter in log lines. */
  readonly logged: readonly Node[];
}

export function matchWrapperCopy(use: JavaScriptUse, site: Site | undefined): WrapperCopy {
  const { call, command } = use;
  const fn = wrapperAround(command.call, command);
  const [key] = command.keys;
  if (!fn || !key || !mayCopy(fn, use, keyParameterOf(key))) decline('wrapperDoesMore', call);
  const oneKey = matchListParameter(use, key, site);
  const declaration = findWrapperDeclaration(fn, call) ?? decline('wrapperOutOfReach', call);
  const inner = { ...use, call: command.call, key, wrappers: [], guard: null };
  // A second store, such as an in-memory fallback, goes on deleting unconditionally.
  const fallback = nodesOfType(fn, 'MemberExpression').find((node) => propertyName(node) === 'delete');
  const doubts: Caveat[] = fallback ? [caveatAt('uncheckedChange', fallback)] : [];
  return { fn, declaration, doubts, inner, oneKey };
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

/** True if a token can follow the arguments of a call. It takes the place of further keys in a rest parameter. */
export function takesToken(fn: FunctionNode | Signature, call: CallExpression): boolean {
  const last = fn.params.at(-1);
  return (
    (last?.type === 'RestElement' || (last?.type === 'Identifier' && !last.optional)) &&
    call.arguments.length === fn.params.length &&
    !hasSpreadArgument(call) &&
    !nodesIn(fn).some((node) => node.type === 'Identifier' && node.name === 'arguments')
  );
}

/** True if the wrapper sends only this command, and can take a token. */
function mayCopy(fn: FunctionNode, { call, command }: JavaScriptUse, given: StringArgument | null): boolean {
  const hasOtherRest = fn.params.at(-1)?.type === 'RestElement' && !given?.isRest;
  const sendsMore = listOtherCommands(fn, command).some((other) => !given || !isSkipped(other.call, given));
  return !command.value && takesToken(fn, call) && !hasOtherRest && !sendsMore;
}

function matchListParameter(use: JavaScriptUse, key: Node, site: Site | undefined): WrapperCopy['oneKey'] {
  const given = keyParameterOf(key);
  const [parameter] = given?.variable.identifiers ?? [];
  if (!given || !parameter) return null;
  const type = parameter.typeAnnotation?.typeAnnotation;
  const takesList =
    given.isRest ||
    listOtherCommands(given.fn, use.command).length > 0 ||
    formOf(key, given) === 'list' ||
    (isTypeScript(key) ? !!type && mayHaveType(key, 'object') : mayBeList(key));
  if (!takesList) return null;
  const { fn, variable, isRest } = given;
  const skipped = (statementsIn(fn.body) ?? []).filter(
    (node) => node.type === 'IfStatement' && branchOf(node, given) === null,
  );
  const stays = (node: Node): boolean => ![use.command.call, ...skipped].some((part) => contains(part, node));
  const logged = readsOf(variable).filter(stays);
  const isOnlyLogged = logged.every((read) => isRest && logCallAround(read)) && !isReassigned(variable);
  const needsList = !isOnlyLogged || commandsIn(fn).some(({ call }) => stays(call));
  if (needsList || (type && !acceptsAnyString(type)) || !passesOneKey(use, site))
    decline('severalKeys', use.call);
  return { parameter, skipped, logged };
}

/** The copy's key is a `string`. A narrower or generic type may be needed by the wrapper's other code. */
const acceptsAnyString = (type: Node): boolean =>
  type.type === 'TSUnionType' ? type.types.some(acceptsAnyString) : type.type === 'TSStringKeyword';

/** JavaScript declares no types, so there it is enough that each request passes the key of its acquire. */
const passesOneKey = ({ key }: JavaScriptUse, site: Site | undefined): boolean =>
  hasType(key, 'string') ||
  (!isTypeScript(key) &&
    suitsRuntime(key) &&
    (site ? pairedSitesOf(site) : []).every((one) =>
      one.partners.some((acquire) => getsAcquiredKey(acquire, one)),
    ));
