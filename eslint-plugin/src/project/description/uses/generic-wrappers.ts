/** The operands and replies of commands that a function such as `cache.del(key)` forwards for any key. */
import { isOneValue } from 'lockproof-engine';
import { contains, isFunction } from 'lockproof-engine/syntax';
import { functionOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { argumentOfJson } from '../../../semantic/effects/built-ins.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { isEmptyValue } from '../../../semantic/resolution/definitions.ts';
import {
  activationOf,
  asParameter,
  invocationOf,
  isErrorHandled,
  resultsOf,
  senderOf,
  type Invocation,
} from '../../../semantic/syntax/functions.ts';
import { readsOfReply, testsPresence } from '../../../semantic/flow/reply-uses.ts';
import { commandsIn } from '../../../semantic/sources.ts';
import { findKeySource, findListParameter } from '../../../semantic/flow/key-lists.ts';
import {
  argumentOfSerialiser,
  findStringArgument,
  isSkipped,
  type StringArgument,
} from '../../../semantic/flow/string-argument.ts';
import {
  evaluateKey,
  evaluateString,
  identityOf,
  type CallStack,
} from '../../../semantic/strings/evaluate.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import { isWrapper, listKeyParameters } from '../../key-search/keys.ts';
import type { JavaScriptUse } from './index.ts';

type Parameter = Pick<StringArgument, 'index' | 'variable'> & { readonly isRest?: boolean };

/**
 * The function that sends a command, also through a pool, or within a `new Promise` that its callback settles. Or the one that passes
 * it on by this call, also from a callback as in `retry(() => super.del(key))`.
 */
export function wrapperAround(call: Node, command: RedisCommand): FunctionNode | null {
  const [key = call] = command.keys;
  const fn = call === command.call && !command.callback ? senderOfCall(call, key) : activationOf(call);
  return fn && isFunction(fn) ? fn : null;
}

/** A command may get its key from a list that another function builds. */
const senderOfCall = (call: Node, key: Node): FunctionNode | null =>
  contains(call, key) ? senderOf(key) : functionOf(call);

/** Translates an operand of a command to the argument that a wrapper's caller passes for it. */
export function liftOperand(
  operand: Node | null | undefined,
  wrappers: CallStack,
  parameterOf: (node: Node) => Parameter | null = asParameter,
): Node | null {
  return wrappers.reduce<Node | null>(
    (node, call) => node && argumentFor(parameterOf(node), call),
    operand ?? null,
  );
}

/** A rest parameter stands for its argument only if that is the only one. An outer layer of a store may spread its own list into it. */
function argumentFor(parameter: Parameter | null, { arguments: args }: Invocation): Node | null {
  const argument =
    parameter?.isRest && parameter.index !== args.length - 1 ? null : args[parameter?.index ?? -1];
  if (argument?.type !== 'SpreadElement') return argument ?? null;
  return args.length === 1 && findKeySource(argument.argument) ? argument.argument : null;
}

/** The parameter that a wrapper sends as its key, or as a list of one key. */
export function keyParameterOf(key: Node): StringArgument | null {
  const found = findStringArgument(key);
  const isList = found?.form === 'list';
  return isList || bindingOf(unwrap(key)) === found?.variable ? found : null;
}

/** True for a DEL that a string does not reach, beside another that it does. */
export const isBranchForLists = (call: Node, parameter: StringArgument): boolean =>
  isSkipped(call, parameter) &&
  commandsIn(parameter.fn).some(
    (other) =>
      other.op === 'del' &&
      wrapperAround(other.call, other) === parameter.fn &&
      !isSkipped(other.call, parameter),
  );

export const liftKey = (key: Node | undefined, wrappers: CallStack): Node | null =>
  liftOperand(key, wrappers, (node) => keyParameterOf(node) ?? asParameter(node));

/** The `key` of `[key]`. Any other expression stays as it is. */
export function unpackKey(key: Node): Node {
  const [only, ...others] = key.type === 'ArrayExpression' ? key.elements : [];
  return only && only.type !== 'SpreadElement' && others.length === 0 ? only : key;
}

/**
 * The argument that tells the keys of one lock apart, where a wrapper builds the key: the `id` of `del('lock', id)`. Null if
 * several vary.
 * @param callers the calls that lead to this one
 */
export function findVaryingArgument(key: Node, call: Invocation, callers: CallStack): Node | null {
  const { arguments: args } = call;
  const list = findListParameter(key);
  if (list) return argumentFor(list, call);
  const parts = listKeyParameters(key).flatMap((index) => args[index] ?? []);
  if (parts.length === 0) return args[0] ?? key;
  // An outer layer of the store hands on every part, so its caller shows which one varies.
  const isHandedOn = parts.every((one) => isWrapper(senderOf(one), one));
  const [varying, another] = parts.filter((one) =>
    evaluateString(one, isHandedOn ? callers : []).some((part) => 'hole' in part),
  );
  return another || args.some(({ type }) => type === 'SpreadElement')
    ? null
    : (varying ?? parts.at(-1) ?? null);
}

/** An expression for the whole key of a use, with the calls that bind its parameters. */
export function wholeKeyOf({ command, key, wrappers }: JavaScriptUse): [Node, CallStack] {
  const [sent] = command.keys;
  if (!sent || wrappers.length === 0) return [key, []];
  const [whole, passed] = [evaluateString(sent, wrappers), evaluateString(key)].map(identityOf);
  const addsToKey = whole !== passed && !!whole?.includes(passed ?? '');
  return addsToKey || listKeyParameters(sent).length > 0 ? [sent, wrappers] : [key, []];
}

export const haveOneKeyValue = (one: JavaScriptUse, other: JavaScriptUse): boolean =>
  isOneValue(evaluateKey(...wholeKeyOf(one)), evaluateKey(...wholeKeyOf(other)));

/** The parameter that a wrapper stores, if it leaves a string as it is. */
export function valueParameterOf(value: Node): Parameter | null {
  const found = findStringArgument(value);
  return found?.form === 'string' ? found : asParameter(value);
}

/** True if a wrapper turns the value into text in its own way, as by `String(value)`, unless it is a string. */
export const mayConvertValue = ({ command, value, wrappers }: JavaScriptUse): boolean =>
  !!value && !!command.value && !hasType(value, 'string') && liftOperand(command.value, wrappers) !== value;

/** What a wrapper of GET returns: the stored text, the text parsed as JSON, the text only where it is no JSON, or something else. */
type ReplyForm = 'json' | 'jsonOrText' | 'other' | 'text';

function formOfReply({ wrappers, command }: JavaScriptUse): ReplyForm {
  if (wrappers.length === 0) return 'text';
  const fn = wrappers.length === 1 ? wrapperAround(command.call, command) : null;
  if (!fn) return 'other';
  const given = command.callback?.params[1];
  const isReply = (node: Node): boolean =>
    listOutcomes(node).every((one) => (given ? bindingOf(one) === bindingOf(given) : one === command.call));
  const results = resultsOf(fn)
    .flatMap((result) => listResolved(result, command))
    .flatMap((result) => listOutcomes(result));
  const converted = results.filter((result) => !isReply(result));
  if (converted.length === 0) return 'text';
  if (!converted.map((one) => argumentOfJson(one, 'parse')).every((text) => text && isReply(text)))
    return 'other';
  if (converted.length === results.length) return 'json';
  return converted.every(isErrorHandled) ? 'jsonOrText' : 'other';
}

/** The values with which a `new Promise` is resolved, and the results of a pool's callback; any other result by itself. */
function listResolved(result: Node, { call }: RedisCommand): readonly Node[] {
  const [made, callback] = [unwrap(result), functionOf(call)];
  if (made.type === 'CallExpression' && callback?.parent === made) return resultsOf(callback);
  const [executor] = made.type === 'NewExpression' ? made.arguments : [];
  const settle = executor && isFunction(executor) && executor.params[0] && bindingOf(executor.params[0]);
  return settle ? readsOf(settle).flatMap((read) => invocationOf(read)?.arguments ?? read) : [result];
}

/** True if a read returns a string as the acquire was given it, where the acquire stores it in this form. */
export const restoresString = (read: JavaScriptUse, stored: 'json' | 'text'): boolean =>
  [stored, 'jsonOrText'].includes(formOfReply(read));

/** The expressions that may give a value, through variables and conditions. A missing value is left out. */
function listOutcomes(expression: Node, depth = 0): Node[] {
  const node = resolve(expression);
  const within = (...parts: Node[]): Node[] => parts.flatMap((part) => listOutcomes(part, depth + 1));
  if (depth > MAX_CONDITIONS) return [node];
  if (node.type === 'ConditionalExpression') return within(node.consequent, node.alternate);
  if (node.type === 'LogicalExpression')
    return node.operator === '&&' ? within(node.right) : within(node.left, node.right);
  return isEmptyValue(node) ? [] : [node];
}

/** A variable may be defined by a condition that reads it again. */
const MAX_CONDITIONS = 4;

/** A wrapper that parses the value compares something else than Redis would. */
export const returnsRawValue = (use: JavaScriptUse): boolean => formOfReply(use) === 'text';

/** A GET behind a wrapper that parses it may throw on a token, even if its caller only tests for presence. */
export const parsesValue = (use: JavaScriptUse): boolean =>
  use.command.op === 'get' &&
  !restoresString(use, 'text') &&
  [use.command.call, ...use.wrappers.slice(0, -1)]
    .flatMap((call) => (call.type === 'CallExpression' ? readsOfReply(call) : []))
    .some((read) => !testsPresence(read) && !PASSES_ON.has(read.parent?.type ?? ''));

const PASSES_ON = new Set([
  'ArrowFunctionExpression',
  'ConditionalExpression',
  'LogicalExpression',
  'ReturnStatement',
]);

/** The `value` of a wrapper that stores `JSON.stringify(value)`. */
export function serialisedOperandOf({
  command: { value },
  wrappers,
}: Pick<JavaScriptUse, 'command' | 'wrappers'>): Node | null {
  return value && wrappers.length > 0 ? argumentOfSerialiser(resolve(value)) : null;
}
