/**
 * Recognises a lock helper that takes a token, and falls back on a shared value or a blind command without one:
 *
 *     await redis.set(key, token ?? '1', …);        if (token) await releaseLease(redis, key, token);
 *                                                   else await redis.del(key);
 */
import { commandSpec } from 'lockproof-engine/commands';
import { contains } from 'lockproof-engine/syntax';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { recursive } from '../recursive.ts';
import { calleeName, propertyValuesOf, stringValue, unwrap } from '../syntax/ast.ts';
import { qualifiedNameOf } from '../effects/built-ins.ts';
import { commandName, type RedisCommand } from './commands.ts';
import { isEmptyValue } from '../resolution/definitions.ts';
import type { Invocation } from '../syntax/functions.ts';
import { argumentFor, defaultOf, inputOf, isSameInput, type Input } from '../syntax/inputs.ts';
import { isLogCall } from '../effects/logging.ts';
import { conditionsAround, isEquality, splitCondition } from '../flow/reply-uses.ts';
import { commandAt, fileOf, nodesIn, textOf } from '../sources.ts';
import { targetsOf } from '../resolution/targets.ts';
import { resolve } from '../resolution/values.ts';

interface TokenBranch {
  readonly input: Input;
  readonly read: Node;
  /** The calls that get the token, and run in place of the blind command. */
  readonly calls: readonly CallExpression[];
}

/** Commands that store their operand or take it for a TTL. They compare no token. */
const WRITES = new Set<RedisCommand['op'] | undefined>(['expire', 'set', 'setex', 'setnx']);

/** Null unless the blind command runs only without an input that its function otherwise sends with the key. */
export function findTokenBranch(blind: Node): TokenBranch | null {
  const [key] = blind.type === 'CallExpression' ? blind.arguments : [];
  if (!key) return null;
  const isKey = (node: Node): boolean =>
    [key, ...(commandAt(blind)?.keys ?? [])].some((one) => textOf(one) === textOf(node));
  // In `Promise.all([release(a, token), redis.del(b)])`, the token is not that of `b`.
  const isSentBlindly = ({ parent }: Node, input: Input): boolean =>
    parent?.type === 'CallExpression' &&
    (fileOf(blind).facts().commandOf.has(parent) || textOf(parent) === textOf(blind)) &&
    !parent.arguments.flatMap(nodesIn).some((node) => isSameInput(input, inputOf(node)));
  const conditions = conditionsAround(blind).flatMap(splitCondition);
  for (const input of conditions.flatMap(([condition, isTrue]) => findAbsentInput(condition, isTrue) ?? [])) {
    const calls = nodesIn(input.fn.body).filter(
      (call): call is CallExpression =>
        call.type === 'CallExpression' &&
        !contains(call, blind) &&
        !isLogCall(call) &&
        !WRITES.has(commandAt(call)?.op) &&
        call.arguments.flatMap(nodesIn).some((node) => isSameInput(input, inputOf(node))) &&
        call.arguments.flatMap(nodesIn).some((node) => isKey(node) && !isSentBlindly(node, input)),
    );
    const read = calls.flatMap(nodesIn).find((node) => isSameInput(input, inputOf(node)));
    if (read) return { input, read, calls };
  }
  return null;
}

/** The input that a condition shows to be missing, such as the `token` of `!token` and of `token === undefined`. */
export function findAbsentInput(condition: Node, isTrue: boolean): Input | null {
  const node = unwrap(condition);
  if (node.type === 'UnaryExpression' && node.operator === '!')
    return findAbsentInput(node.argument, !isTrue);
  if (!isEquality(node)) return isTrue ? null : inputOf(node);
  const { left, right, operator } = node;
  const isEqual = operator.startsWith('=') === isTrue;
  if (left.type === 'UnaryExpression' && left.operator === 'typeof')
    return stringValue(right) === (isEqual ? 'undefined' : 'string') ? inputOf(left.argument) : null;
  return isEqual && isEmptyValue(right) ? inputOf(left) : null;
}

/** The read of the input that a value is whenever a caller passes that input. */
export const findPreferredRead: (value: Node) => Node | null = recursive<Node, Node | null>((value) => {
  const node = resolve(value);
  if (inputOf(node)) return node;
  if (node.type === 'LogicalExpression') return node.operator === '&&' ? null : findPreferredRead(node.left);
  if (node.type !== 'ConditionalExpression') return null;
  const isChosen = (side: Node, isTrue: boolean): boolean => {
    const input = inputOf(side);
    return !!input && isSameInput(input, findAbsentInput(node.test, !isTrue));
  };
  if (isChosen(node.consequent, true)) return node.consequent;
  return isChosen(node.alternate, false) ? node.alternate : null;
}, null);

/** The reads of inputs that may put a token into a value: as all of it, or as a field of its JSON. */
export function listValueReads(value: Node): Node[] {
  const node = resolve(value);
  const [operand] =
    node.type === 'CallExpression' && qualifiedNameOf(node.callee) === 'JSON.stringify' ? node.arguments : [];
  const record = operand && resolve(operand);
  const parts = record?.type === 'ObjectExpression' ? propertyValuesOf(record) : [value];
  return parts.flatMap((part) => findPreferredRead(part) ?? []);
}

/** What a value is if no caller passes a token. */
export function fallbackOf(value: Node): Node {
  const [node, read] = [resolve(value), findPreferredRead(value)];
  if (!read) return value;
  if (node.type === 'ConditionalExpression')
    return node.consequent === read ? node.alternate : node.consequent;
  return node.type === 'LogicalExpression' ? node.right : (defaultOf(read) ?? value);
}

/** The input without which a call is blind, or stores the helper's own value. */
export function findOptionalToken(call: Node): Input | null {
  const branch = findTokenBranch(call);
  if (branch) return branch.input;
  const value = findStoredValue(call);
  const read = value && findDefaultedRead(value);
  const input = read && inputOf(read);
  return input && contains(input.fn, call) ? input : null;
}

/** The read of an input for which another value stands in if it is missing. */
function findDefaultedRead(value: Node): Node | null {
  const read = findPreferredRead(value);
  return read && (read !== resolve(value) || defaultOf(read)) ? read : null;
}

const MAX_HELPER_DEPTH = 3;

/** The argument that a call stores: that of a command, or the one that a helper hands on to its command. */
function findStoredValue(call: Node, depth = 0): Node | null {
  const command = commandAt(call);
  if (command || call.type !== 'CallExpression') return command?.value ?? null;
  // A wrapper takes the value where SET does.
  if (commandSpec(commandName(calleeName(call) ?? ''))) return call.arguments[1] ?? null;
  // Finding the callee takes a search, which only a call with an optional argument is worth.
  if (depth === MAX_HELPER_DEPTH || (depth === 0 && !call.arguments.some(findDefaultedRead))) return null;
  const stored = targetsOf(call).functions.flatMap((fn) =>
    nodesIn(fn.body).flatMap((inner) => {
      const value = passesInputOf(fn, inner) ? findStoredValue(inner, depth + 1) : null;
      const input = value && inputOf(value);
      return input?.fn === fn ? argumentFor(input, call) : [];
    }),
  );
  return stored.find((argument) => typeof argument !== 'string') ?? null;
}

/** Only such a call can store an input of the function, so the callees of the others need no search. */
const passesInputOf = (fn: FunctionNode, call: Node): boolean =>
  call.type === 'CallExpression' && call.arguments.flatMap(nodesIn).some((node) => inputOf(node)?.fn === fn);

/** The caller's own input, if the call only hands that on. */
export function findForwardedInput(input: Input, call: Invocation): Input | null {
  const argument = argumentFor(input, call);
  if (argument === 'omitted') return null;
  if (argument !== 'hidden') return inputOf(findPreferredRead(argument) ?? argument);
  const options = call.arguments[input.index];
  const whole = options && inputOf(options);
  return whole?.option === null ? { ...whole, option: input.option } : null;
}
