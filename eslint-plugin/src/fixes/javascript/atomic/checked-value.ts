/** Names the value on which a client-side check has passed, at the command behind that check. */
import { dialectOf } from 'lockproof-engine/clients';
import { contains, isFunction } from 'lockproof-engine/syntax';
import {
  liftOperand,
  restoresString,
  returnsRawValue,
} from '../../../project/description/uses/generic-wrappers.ts';
import type { Site } from '../../../project/description/sites/index.ts';
import { handlesLoss } from '../../../project/description/uses/check-branches.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import {
  calledOn,
  calleeName,
  functionOf,
  functionsAround,
  isWriteTarget,
  rootOf,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { argumentOfJson } from '../../../semantic/effects/built-ins.ts';
import { callbackOf } from '../../../semantic/redis/commands.ts';
import { isEmptyValue, targetOf } from '../../../semantic/resolution/definitions.ts';
import { activationOf, chainedCall, invocationOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import {
  isEquality,
  otherOperand,
  outcomeAt,
  testsOf,
  testsPresence,
  widenTest,
} from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript, nodesIn, textOf } from '../../../semantic/sources.ts';
import { evaluateString } from '../../../semantic/strings/evaluate.ts';
import { logCallAround } from '../../../semantic/flow/trace.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { bindingOf, isReassigned, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { decline } from '../../draft/index.ts';
import { channelOf, channelOfClient } from '../command/channel.ts';
import { mayConvertText, repliesWithText } from '../command/custom-client.ts';
import { listOtherTargets } from '../wrapper/implementations.ts';
import { asStored, hasTextValue, isRecord, quoteOwner } from '../command/stored-value.ts';
import { existingRef, stringRef, type TokenRef } from '../command/token-ref.ts';
import type { TokenPlan } from '../token/plan.ts';
import {
  findReplyList,
  isSameAt,
  listEqualOwners,
  listReads,
  listTestedItems,
  nameValueRead,
} from './checked-reply.ts';
import { readFirst } from './read-first.ts';

export interface Check {
  /** The release or renewal. */
  readonly use: JavaScriptUse;
  readonly read: JavaScriptUse;
  /** All commands on the key. */
  readonly uses: readonly JavaScriptUse[];
  readonly acquires: readonly JavaScriptUse[];
  /** The GET, then the calls that have led to it. */
  readonly calls: readonly Node[];
  /** False for a hold or a leadership, whose check also turns away those that never had the lock. */
  readonly isOfSection: boolean;
  /** Searches for the site of `use`. Null unless a request that was refused the lock reaches it too. */
  readonly findRefusedSite: () => Site | null;
}

export interface CheckedValue {
  readonly token: TokenRef;
  /** With `merged`, Redis compares the owner and the GET goes. With any other, the check stays as it is. */
  readonly source: 'merged' | 'owner' | 'parsedReply' | 'reply';
  /** The call whose result the check tests, if that is not the GET itself. */
  readonly helperCall?: CallExpression;
  /** The site of the command, if a request that was refused the lock has to skip it. */
  readonly skippedIfRefused?: Site;
  readonly needsNoFlag?: true;
}

/** Best first. Each returns null or declines if it does not apply, and may add the declaration of its value to the plan. */
export const CHECKED_VALUES: readonly ((check: Check, plan: TokenPlan) => CheckedValue | null)[] = [
  mergeOwnerInSilence,
  mergeOwnerOfHolder,
  mergeOwner,
  nameItem,
  nameReply,
  nameOwner,
  nameOwnerOfHelper,
  serialiseReply,
  readBeforeCheck,
];

/** A wrapper may store the value in another form than its caller passes, and another may restore it. The owner is then not the stored text. */
const mayHideForm = ({ read, acquires }: Check): boolean =>
  !returnsRawValue(read) && acquires.some(({ value }) => !value);

function mergeOwner(check: Check): CheckedValue | null {
  const { use, acquires } = check;
  const uses = [use, ...acquires];
  const owner = use.guard?.removable && !mayHideForm(check) ? use.guard.owner : null;
  if (!owner) return null;
  const token = hasTextValue(uses) ? asStored(existingRef(owner, use.call), uses) : quoteOwner(use, acquires);
  return token && { source: 'merged', token };
}

/** For a `finally` around the acquire. Its check also stops a refused request, which must not report a lease that it never had as lost. */
function mergeOwnerOfHolder(check: Check): CheckedValue | null {
  const { guard } = check.use;
  const merged = guard && !handlesLoss(guard.branch, guard.test.isPositive) ? mergeOwner(check) : null;
  const site = merged && check.findRefusedSite();
  return site && { ...merged, skippedIfRefused: site };
}

/** The same without a flag, because a request may own the key although its SET was refused or has failed. */
function mergeOwnerInSilence(check: Check): CheckedValue | null {
  const merged = mergeOwnerOfHolder(check);
  return merged && { ...merged, needsNoFlag: true };
}

/**
 * For a reply in a list.
 *
 *     const owners = await redis.mget(keys);
 *     if (owners[i] === user) batch.del(keys[i]);        if (owners[i] === user) batch.eval(SCRIPT, 1, keys[i], user);
 */
function nameItem({ use, read }: Check): CheckedValue | null {
  const list = findReplyList(read);
  if (!list) return null;
  const { call } = use;
  const { library } = channelOfClient(read.command);
  if (!isPlainRead(read) || dialectOf(library).converts === 'json' || mayConvertText(call))
    decline('convertedReply', read.call);
  const items = listTestedItems(call, list);
  const owner = listEqualOwners(call, read, items).find(
    (one) => isSameAt(call, one) && isPure(one) && hasTextValue([{ ...use, value: one }]),
  );
  if (owner) return { source: 'owner', token: existingRef(owner, call), helperCall: list.call };
  const item = items.find((one) => nodesIn(one).every((name) => !bindingOf(name) || isSameAt(call, name)));
  if (!item) decline('readNotKept', read.call);
  // The replies of a pipeline have no type.
  const token =
    read.command.queued && isTypeScript(call)
      ? stringRef(`String(${textOf(item)})`)
      : existingRef(item, call);
  return { source: 'reply', token: { ...token, isString: true }, helperCall: list.call };
}

/** False for `getBuffer`, whose bytes need not be text, and for a raw command. */
const isPlainRead = ({ command }: JavaScriptUse): boolean => /^m?get$/i.test(calleeName(command.call) ?? '');

function nameReply(check: Check, plan: TokenPlan): CheckedValue | null {
  const { use, read, acquires } = check;
  // The analysis can follow a plain owner to its origin, and so tell whether the next holder shares it.
  if (use.guard?.owner && nameOwner(check)) return null;
  if (!repliesWithText(read.command) || !returnsRawValue(read)) decline('convertedReply', read.call);
  const isText = acquires.length > 0 && acquires.every(storesNoJson);
  const isParsed = dialectOf(channelOf(read.command).library).converts === 'json' && !isText;
  // Upstash parses the reply and serialises the script's argument, which restores the text of a record.
  if (isParsed && (acquires.length === 0 || use.wrappers.length > 0 || !acquires.every(storesRecord)))
    decline('convertedReply', read.call);
  const token = nameValueRead(plan, use.call, read);
  return { source: isParsed ? 'parsedReply' : 'reply', token: { ...token, isString: !isParsed } };
}

/** True for a text such as `${id}@${time}`. It is neither a number nor in quotes or brackets, so a client that parses JSON leaves it as it is. */
function storesNoJson({ value, wrappers }: JavaScriptUse): boolean {
  const parts = value && wrappers.length === 0 ? evaluateString(value) : [];
  const fixed = parts.map((part) => ('text' in part ? part.text : '')).join('');
  return parts.length > 1 && /[^\d\s.e+-]/i.test(fixed) && !/["[{]/.test(fixed);
}

function storesRecord({ value }: JavaScriptUse): boolean {
  const made = value && resolve(value);
  return !!made && resolve(argumentOfJson(made, 'stringify') ?? made).type === 'ObjectExpression';
}

/** For a check that has to stay, and whose reply cannot be passed on. */
function nameOwner(check: Check): CheckedValue | null {
  const { use, read, acquires } = check;
  const { guard, call } = use;
  // A command in a callback, such as that of a transaction, has no guard in its own function.
  const owner = guard?.owner ?? listEqualOwners(call, read).find((one) => isSameAt(call, one));
  const compared = [{ ...use, value: owner ?? null }, ...acquires];
  if (!owner || !isPure(owner) || !hasTextValue(compared) || mayHideForm(check)) return null;
  if (!guard && acquires.some(({ value }) => value && isRecord(value))) return null;
  const token = asStored(existingRef(owner, call), [use, ...acquires]);
  return restoresString(read, token.parsed ? 'json' : 'text') ? { source: 'owner', token } : null;
}

/**
 * For a helper whose only result is a comparison with the owner.
 *
 *     const isMine = async () => (await redis.get(KEY)) === id;
 *     if (await isMine()) await redis.del(KEY);                       if (await isMine()) await releaseLease(redis, KEY, id);
 */
function nameOwnerOfHelper({ use, read, acquires, calls }: Check): CheckedValue | null {
  const call = findCallBeside(use.call, calls.slice(calls.indexOf(read.call) + 1));
  const helper = call && targetOf(call.callee);
  const [reply, another] = listReads(read);
  const test = reply?.parent;
  if (!helper || !reply || another || !isEquality(test) || test.operator !== '===') return null;
  const results = listResults(helper, call);
  const isOnlyResult =
    results.includes(test) && results.every((one) => !one || one === test || isEmptyValue(one));
  const given = callbackOf(call)?.params[1];
  const flag = given && bindingOf(given);
  const tests = flag && !isReassigned(flag) ? readsOf(flag).map((one) => widenTest(one)) : testsOf(call);
  if (!returnsRawValue(read) || !isOnlyResult || outcomeAt(use.call, call, tests) !== true) return null;
  const compared = otherOperand(test, reply);
  const isOnThis =
    rootOf(compared).type === 'ThisExpression' &&
    calledOn(call)?.type === 'ThisExpression' &&
    methodAround(compared) === methodAround(helper.body) &&
    methodAround(use.call) === methodAround(call);
  const owner = liftOperand(compared, [call]) ?? (isOnThis || isSameAt(use.call, compared) ? compared : null);
  const isText = hasTextValue([{ ...use, value: compared }, ...acquires]);
  return owner && isText && isPure(owner)
    ? { source: 'owner', token: existingRef(owner, use.call), helperCall: call }
    : null;
}

/** The function whose `this` a node sees. */
const methodAround = (node: Node): FunctionNode | undefined =>
  functionsAround(node).find((fn) => {
    const bound = chainedCall(fn);
    const isBound = !!bound && calleeName(bound) === 'bind' && bound.arguments[0]?.type === 'ThisExpression';
    return fn.type !== 'ArrowFunctionExpression' && !isBound;
  });

/** What a helper returns, resolves its promise with, or passes to the callback of this call after the error. */
function listResults(helper: FunctionNode, call: CallExpression): readonly (Node | undefined)[] {
  const [promise, other] = resultsOf(helper);
  const executor = promise?.type === 'NewExpression' && !other ? promise.arguments[0] : null;
  const [parameter, position] = callbackOf(call)
    ? [helper.params[call.arguments.length - 1], 1]
    : [executor && isFunction(executor) ? executor.params[0] : null, 0];
  const settle = parameter && bindingOf(parameter);
  return settle
    ? readsOf(settle).map((one) => (invocationOf(one) ? invocationOf(one)?.arguments[position] : one))
    : resultsOf(helper);
}

/**
 * For a wrapper that parses JSON. If `JSON.stringify` has made the stored text, it makes the same text again.
 *
 *     const hold = await cache.get(key);
 *     if (hold.user === user) await cache.del(key);        if (hold.user === user) await cache.delIfOwner(key, JSON.stringify(hold));
 */
function serialiseReply({ use, read, uses, acquires }: Check, plan: TokenPlan): CheckedValue | null {
  const isRestored =
    repliesWithText(read.command) &&
    restoresString(read, 'json') &&
    listOtherTargets(read).length === 0 &&
    acquires.length > 0 &&
    [...acquires, ...uses.filter(({ command }) => command.value)].every(storesJson) &&
    listReads(read).every(leavesUnchanged);
  if (!isRestored || dialectOf(channelOf(read.command).library).converts === 'json') return null;
  const { text, isNullable } = nameValueRead(plan, use.call, read);
  // `undefined` has no JSON.
  const mayBeUndefined =
    isNullable && nodesIn(activationOf(read.command.call)).some((one) => textOf(one) === 'undefined');
  return { source: 'reply', token: stringRef(`JSON.stringify(${text}${mayBeUndefined ? ' ?? null' : ''})`) };
}

/** A wrapper may store a string as it is, and any other value as JSON. */
function storesJson(use: JavaScriptUse): boolean {
  const isJson = (value: Node | null): boolean => !!value && !!argumentOfJson(resolve(value), 'stringify');
  const stored = use.command.value && resolve(use.command.value);
  return (
    isJson(stored) ||
    isJson(use.value) ||
    (stored?.type === 'ConditionalExpression' &&
      [stored.consequent, stored.alternate].some(isJson) &&
      storesRecord(use))
  );
}

/** True for a read of a record that neither changes it nor hands it to code that could. */
function leavesUnchanged(read: Node): boolean {
  const { parent } = wrapped(read);
  if (parent?.type !== 'MemberExpression')
    return (
      testsPresence(read) || isEquality(parent) || parent?.type === 'SpreadElement' || !!logCallAround(read)
    );
  const isNested = wrapped(parent).parent?.type === 'MemberExpression';
  return !isWriteTarget(parent) && !invocationOf(parent) && (!isNested || leavesUnchanged(parent));
}

function readBeforeCheck(check: Check, plan: TokenPlan): CheckedValue | null {
  const { use, read, calls } = check;
  const call = findCallBeside(use.call, calls);
  // A GET in sight needs no second one, which would also hide from the analysis an owner that two requests share.
  const isInSight = call === read.call && (returnsRawValue(read) ? !findReplyList(read) : !!nameOwner(check));
  if (!call || isInSight || !isPlainRead(read)) return null;
  const token = readFirst(use, call, calls.slice(0, calls.indexOf(call)), plan);
  return token && { source: 'reply', token, helperCall: call };
}

/** Of the calls that lead to the GET, that which the command follows in its function, or whose callback sends the command. */
export const findCallBeside = (command: Node, calls: readonly Node[]): CallExpression | undefined =>
  calls
    .filter((node) => node.type === 'CallExpression')
    .find((node) => {
      const callback = callbackOf(node);
      return (
        (functionOf(node) === functionOf(command) && node.range[1] <= command.range[0]) ||
        (!!callback && contains(callback, command))
      );
    });
