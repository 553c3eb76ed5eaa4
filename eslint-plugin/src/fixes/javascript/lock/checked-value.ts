/** Names the value on which a client-side check has passed, at the command behind that check. */
import { dialectOf } from 'lockproof-engine/clients';
import { ancestorsOf, contains, isFunction, isLoop } from 'lockproof-engine/syntax';
import {
  liftOperand,
  restoresString,
  returnsRawValue,
} from '../../../project/description/uses/generic-wrappers.js';
import type { JavaScriptUse } from '../../../project/description/uses/index.js';
import { calledOn, calleeName, functionOf, isOptionalChain, rootOf, wrapped } from '../../../semantic/ast.js';
import { argumentOfJson } from '../../../semantic/built-ins.js';
import { replyNode } from '../../../semantic/commands.js';
import { isEmptyValue, targetOf } from '../../../semantic/definitions.js';
import { chainedCall, resultsOf } from '../../../semantic/functions.js';
import { isPure } from '../../../semantic/purity.js';
import {
  conditionsOf,
  holderOf,
  isEquality,
  otherOperand,
  outcomeAt,
  readsOfReply,
  widenTest,
} from '../../../semantic/reply-uses.js';
import { isTypeScript, nodesIn, textOf } from '../../../semantic/sources.js';
import { statementOf, statementsIn } from '../../../semantic/statements.js';
import { hasType, mayHaveType } from '../../../semantic/types.js';
import { resolve } from '../../../semantic/values.js';
import { bindingOf, isReassigned, readsOf, variableNamed, writesOf } from '../../../semantic/variables.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { decline } from '../../plan/draft.js';
import { insertBefore, operandText, replaceRange, withParentheses } from '../text/edits.js';
import { channelOf } from './channel.js';
import { mayConvertText, repliesWithText } from './custom-client.js';
import { asStored, hasTextValue } from './stored-value.js';
import { existingRef, isRecord, stringRef, type TokenPlan, type TokenRef } from './token.js';

export interface Check {
  /** The release or renewal. */
  readonly use: JavaScriptUse;
  readonly read: JavaScriptUse;
  /** All commands on the key. */
  readonly uses: readonly JavaScriptUse[];
  readonly acquires: readonly JavaScriptUse[];
  /** The GET, then the calls that have led to it. */
  readonly calls: readonly Node[];
}

export interface CheckedValue {
  readonly token: TokenRef;
  /** With `merged`, Redis compares the owner and the GET goes. With any other, the check stays as it is. */
  readonly source: 'merged' | 'owner' | 'parsedReply' | 'reply';
  /** The call of the helper that sends the GET, if the check has one. */
  readonly helperCall?: CallExpression;
}

/** Best first. Each returns null or declines if it does not apply, and may add the declaration of its value to the plan. */
export const CHECKED_VALUES: readonly ((check: Check, plan: TokenPlan) => CheckedValue | null)[] = [
  mergeOwner,
  nameReply,
  nameOwner,
  nameOwnerOfHelper,
  readBeforeHelper,
];

function mergeOwner({ use, acquires }: Check): CheckedValue | null {
  const owner = use.guard?.removable && hasTextValue([use, ...acquires]) ? use.guard.owner : null;
  return owner && { source: 'merged', token: asStored(existingRef(owner, use.call), [use, ...acquires]) };
}

function nameReply(check: Check, plan: TokenPlan): CheckedValue | null {
  const { use, read, acquires } = check;
  // The analysis can follow a plain owner to its origin, and so tell whether the next holder shares it.
  if (use.guard?.removable && nameOwner(check)) return null;
  if (!repliesWithText(read.command) || !returnsRawValue(read)) decline('convertedReply', read.call);
  const isParsed = dialectOf(channelOf(read.command).library).converts === 'json';
  // Upstash parses the reply and serialises the script's argument, which restores the text of a record.
  if (isParsed && (acquires.length === 0 || use.wrappers.length > 0 || !acquires.every(storesRecord)))
    decline('convertedReply', read.call);
  const token = nameValueRead(plan, use.call, read);
  return { source: isParsed ? 'parsedReply' : 'reply', token: { ...token, isString: !isParsed } };
}

function storesRecord({ value }: JavaScriptUse): boolean {
  const made = value && resolve(value);
  return !!made && resolve(argumentOfJson(made, 'stringify') ?? made).type === 'ObjectExpression';
}

/** For a check that has to stay, and whose reply cannot be passed on. */
function nameOwner({ use, read, acquires }: Check): CheckedValue | null {
  const { guard, call } = use;
  // A command in a callback, such as that of a transaction, has no guard in its own function.
  const owner = guard?.owner ?? listEqualOwners(call, read).find((one) => isSameAt(call, one));
  const compared = [{ ...use, value: owner ?? null }, ...acquires];
  if (!owner || !isPure(owner) || !hasTextValue(compared)) return null;
  if (!guard && acquires.some(({ value }) => value && isRecord(value))) return null;
  const token = asStored(existingRef(owner, call), [use, ...acquires]);
  return restoresString(read, token.parsed ? 'json' : 'text') ? { source: 'owner', token } : null;
}

/** True if the expression starts with a constant that has the same name at this place. */
function isSameAt(place: Node, expression: Node): boolean {
  const variable = bindingOf(rootOf(expression));
  return !!variable && !isReassigned(variable) && variableNamed(place, variable.name) === variable;
}

/**
 * For a helper whose only result is a comparison with the owner.
 *
 *     const isMine = async () => (await redis.get(KEY)) === id;
 *     if (await isMine()) await redis.del(KEY);                       if (await isMine()) await releaseLease(redis, KEY, id);
 */
function nameOwnerOfHelper({ use, read, acquires, calls }: Check): CheckedValue | null {
  const call = findCallBeside(use.call, calls);
  const [reply, another] = listReads(read);
  const test = reply?.parent;
  if (!call || !reply || another || !isEquality(test) || test.operator !== '===') return null;
  if (!returnsRawValue(read) || !isOnlyResult(test, call) || outcomeAt(use.call, call) !== true) return null;
  const compared = otherOperand(test, reply);
  const isOnThis = rootOf(compared).type === 'ThisExpression' && calledOn(call)?.type === 'ThisExpression';
  const owner = liftOperand(compared, [call]) ?? (isOnThis || isSameAt(use.call, compared) ? compared : null);
  const isText = hasTextValue([{ ...use, value: compared }, ...acquires]);
  return owner && isText && isPure(owner)
    ? { source: 'owner', token: existingRef(owner, use.call), helperCall: call }
    : null;
}

/** True if the helper returns this test, or resolves its promise with it, and otherwise yields only `false` or nothing. */
function isOnlyResult(test: Node, call: CallExpression): boolean {
  const helper = targetOf(call.callee);
  if (!helper || !contains(helper, test)) return false;
  const [promise, other] = resultsOf(helper);
  const executor = promise?.type === 'NewExpression' && !other ? promise.arguments[0] : null;
  const settle = executor && isFunction(executor) && executor.params[0] && bindingOf(executor.params[0]);
  const results = settle
    ? readsOf(settle).map(({ parent }) => (parent?.type === 'CallExpression' ? parent.arguments[0] : parent))
    : resultsOf(helper);
  return results.includes(test) && results.every((one) => one === test || isEmptyValue(one ?? null));
}

/**
 * For a helper that parses the value. The text is read first, so a change during the check also keeps the command from acting.
 *
 *                                               const stored = await redis.get(key);
 *     if ((await holderOf(id)) === user)        if ((await holderOf(id)) === user)
 *       await redis.del(key);                     if (stored) await releaseLease(redis, key, stored);
 */
function readBeforeHelper({ use, calls }: Check, plan: TokenPlan): CheckedValue | null {
  const { call, command, key, role, wrappers } = use;
  const check = findCallBeside(call, calls);
  const statement = check && statementOf(check);
  const client = command.receiver;
  if (!check || !statement?.parent || !client || wrappers.length > 0 || role === 'overwrite') return null;
  const { library, suitsRuntime } = channelOf(command);
  const isStable = (node: Node): boolean =>
    isPure(node) &&
    !nodesIn(node)
      .flatMap((name) => bindingOf(name) ?? [])
      .some(isReassigned);
  const mayRead =
    suitsRuntime &&
    dialectOf(library).converts !== 'json' &&
    !mayConvertText(call) &&
    !isOptionalChain(call) &&
    !mayHaveType(client, 'empty') &&
    [client, key].every(isStable);
  const comesFirst =
    replyNode(check).type === 'AwaitExpression' &&
    !!statementsIn(statement.parent) &&
    contains(statement.parent, call) &&
    mayMoveAhead(check, statement) &&
    calls.slice(0, calls.indexOf(check)).every(isSentAtOnce);
  if (!mayRead || !comesFirst) return null;
  const name = plan.names.declare(statement.parent, 'stored', 'storedLock');
  plan.edits.push(
    insertBefore(statement, `const ${name} = await ${operandText(client)}.get(${textOf(key)});`),
  );
  return { source: 'reply', token: stringRef(name, true), helperCall: check };
}

/** False if a helper may first connect its client, or find that there is none. */
function isSentAtOnce(call: Node): boolean {
  const fn = functionOf(call);
  return !!fn && mayMoveAhead(call, fn.body);
}

/** The call that leads to the GET from the function of the command. */
const findCallBeside = (command: Node, [, ...callers]: readonly Node[]): CallExpression | undefined =>
  callers
    .filter((node) => node.type === 'CallExpression')
    .find((node) => functionOf(node) === functionOf(command) && node.range[1] <= command.range[0]);

/** The parameter that gets the reply: the second of a Node-style callback, or the first of a `then`. */
function findReplyParameter({ call, command, wrappers }: JavaScriptUse): Node | undefined {
  if (command.callback) return wrappers.length === 0 ? command.callback.params[1] : undefined;
  const then = replyNode(call) === call ? chainedCall(call) : null;
  const [callback] = then && calleeName(then) === 'then' ? then.arguments : [];
  return callback && isFunction(callback) ? callback.params[0] : undefined;
}

function listReads(read: JavaScriptUse): Node[] {
  const parameter = findReplyParameter(read);
  const variable = parameter && bindingOf(parameter);
  return variable ? readsOf(variable).map(wrapped) : readsOfReply(read.call);
}

/** The reply of the GET at the command. One that is used in place gets a variable first. */
function nameValueRead(plan: TokenPlan, call: CallExpression, read: JavaScriptUse): TokenRef {
  const reply = replyNode(read.call);
  const isNullable =
    outcomeAt(call, read.call) !== true && !isNarrowedByChain(call, read.call) && !equalsOwner(call, read);
  const parameter = findReplyParameter(read);
  const variable = parameter ? bindingOf(parameter) : holderOf(reply);
  if (variable) {
    const other = writesOf(variable).find(
      ({ writeExpr = null }) => writeExpr !== reply && !isEmptyValue(writeExpr),
    );
    if (other || variableNamed(call, variable.name) !== variable)
      decline('readNotKept', other?.identifier ?? read.call);
    return stringRef(variable.name, isNullable);
  }
  const statement = statementOf(reply);
  if (
    reply.type !== 'AwaitExpression' ||
    !statement?.parent ||
    !contains(statement.parent, call) ||
    !mayMoveAhead(reply, statement)
  )
    decline('readNotKept', read.call);
  const name = plan.names.declare(statement.parent, 'stored', 'storedLock');
  plan.edits.push(
    insertBefore(statement, `const ${name} = ${textOf(reply)};`),
    replaceRange(reply, withParentheses(reply), name),
  );
  return stringRef(name, isNullable);
}

/** True behind `if (value === owner)`, if the owner is never missing. TypeScript has to know that too. */
const equalsOwner = (place: Node, read: JavaScriptUse): boolean =>
  listEqualOwners(place, read).some((owner) =>
    isTypeScript(owner) ? hasType(owner, 'string') : !mayHaveType(owner, 'empty'),
  );

/** The expressions that the branches around a place have found equal to the reply of a GET. */
const listEqualOwners = (place: Node, read: JavaScriptUse): Node[] =>
  listReads(read).flatMap((reply) => {
    const test = reply.parent;
    if (!isEquality(test)) return [];
    const direct = widenTest(test, test.operator.startsWith('='));
    const flag = holderOf(direct.node);
    const tests =
      flag && !isReassigned(flag) ? readsOf(flag).map((one) => widenTest(one, direct.isPositive)) : [direct];
    return outcomeAt(place, read.call, tests) === true ? otherOperand(test, reply) : [];
  });

/** True behind `if (raw?.startsWith(owner))`, which fails for a missing key. */
function isNarrowedByChain(place: Node, get: CallExpression): boolean {
  const reads = readsOfReply(get);
  return [place, ...ancestorsOf(place)]
    .flatMap(conditionsOf)
    .some(
      ([condition, isTrue]) =>
        isTrue &&
        condition.type === 'ChainExpression' &&
        reads.some(
          ({ parent }) =>
            parent?.type === 'MemberExpression' &&
            parent.optional &&
            contains(condition, parent) &&
            parent.range[0] === condition.range[0],
        ),
    );
}

/** True if the statement always evaluates the expression, once, and has no effect before that. */
const mayMoveAhead = (expression: Node, statement: Node): boolean =>
  [expression, ...ancestorsOf(expression)]
    .filter((node) => node !== statement && contains(statement, node))
    .every((node) => conditionsOf(node).length === 0 && !(node.parent && isLoop(node.parent))) &&
  nodesIn(statement).every((node) => node.range[1] > expression.range[0] || isPure(node));
