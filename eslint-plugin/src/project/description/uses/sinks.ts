/** Reads one place that a key reaches: as a command on the lock, as harmless, or as unexplained. */
import type { Effect } from 'lockproof-engine';
import { commandSpec, namesCollection } from 'lockproof-engine/commands';
import { listActs, type FileLock, type LockCall } from '../../../locks/index.ts';
import type { OpenFile } from '../../interfaces.ts';
import type { UseFact } from '../../records/index.ts';
import { calledOn, calleeName, wrapped } from '../../../semantic/syntax/ast.ts';
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { commandName, replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { implementationsOf } from '../../../semantic/resolution/targets.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { targetOf, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { activationOf, invocationOf, resultsOf, senderOf } from '../../../semantic/syntax/functions.ts';
import { evaluateString, keyPatternOf, type CallStack } from '../../../semantic/strings/evaluate.ts';
import { servesData } from '../../../semantic/strings/passed-keys.ts';
import { mayHaveType } from '../../../semantic/types/infer.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { traceValue, type Flow } from '../../../semantic/flow/trace.ts';
import { commandAt, commandsIn, fileOf, nodesIn, spanOf, textOf } from '../../../semantic/sources.ts';
import {
  findVaryingArgument,
  isBranchForLists,
  keyParameterOf,
  liftKey,
  liftOperand,
  serialisedOperandOf,
  unpackKey,
  valueParameterOf,
  wrapperAround,
} from './generic-wrappers.ts';
import type { KeySink } from '../../key-search/ends.ts';
import { isWrapper } from '../../key-search/keys.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { onlyLogsKeptKey } from './kept-keys.ts';
import { describeReader, worstOf } from './readers.ts';
import { describeCommand } from './roles.ts';
import { isCollection, libraryOf } from '../../../semantic/redis/clients.ts';
import { isMemoryStore } from '../../../semantic/redis/memory-stores.ts';
import { IMPORTS, PROJECT } from '../../../semantic/reach.ts';
import { isKeptLeaseCall } from '../../../semantic/redis/runtime-calls.ts';
import { callsMissingExport } from '../../../semantic/resolution/missing-exports.ts';
import type { JavaScriptUse } from './index.ts';

/** A place that receives the key, and is no command on the lock. */
export type Unexplained = Extract<
  UseFact,
  'handsValueOn' | 'logsValue' | 'notFollowed' | 'readValue' | 'unknown'
>;

const IGNORES_VALUE = /^(?:p?ttl|type|watch|publish|(?:un)?subscribe)$/i;
const STRING_TESTS = /^(?:startsWith|endsWith|includes)$/;

/** True for a command of a Redis client that neither reads nor writes the value, and for a method of strings. */
function leavesKeyAlone(call: CallExpression): boolean {
  const [name, receiver] = [calleeName(call) ?? '', calledOn(call)];
  if (!receiver) return false;
  const sendsCommands = (): boolean =>
    fileOf(call)
      .facts()
      .commands.some((other) => other.receiver && textOf(other.receiver) === textOf(receiver));
  if (IGNORES_VALUE.test(name)) return libraryOf(receiver, PROJECT) !== null || sendsCommands();
  // A store's `replace` is awaited or called for its effect. That of a string is called for its result.
  const isComputed = replyNode(call) === wrapped(call) && !isDropped(call);
  const isForeign = valuesOf(receiver).some((one) => one.kind === 'package' && one.member !== null);
  return STRING_TESTS.test(name) || (name === 'replace' && isComputed && !isForeign);
}

/** True for a call that cannot meet the lock: one on a store in memory, or a command that needs a collection where the lock is a string. */
function reachesOtherStore(key: Node, call: CallExpression, { commands }: FileLock): boolean {
  const [name, receiver] = [calleeName(call) ?? '', calledOn(call)];
  const isString = commands.every(({ command }) => !command.onField && command.library === null);
  const position = call.arguments.findIndex((argument) => argument === key);
  return (
    !!receiver &&
    ((isString && namesCollection(commandName(name), position)) || isMemoryStore(receiver, name))
  );
}

export const LISTS_KEYS = /^(?:keys|scan\w*)$/i;

/** @param sent what a run saw the command do. A wrapper may build its options, so that only a run shows an acquire. */
export function readSink(
  { node, stack, isDistinctive, path }: Pick<KeySink, 'isDistinctive' | 'node' | 'stack'> & Partial<KeySink>,
  lock: FileLock,
  acts: readonly LockCall[],
  sent?: Effect['kind'],
): JavaScriptUse | Unexplained | null {
  const sender = node.parent;
  if (sender?.type !== 'CallExpression')
    return isDistinctive && sender && passesKeyOn(sender) ? 'notFollowed' : null;
  const receiver = calledOn(sender);
  if (receiver && isCollection(receiver, PROJECT)) {
    const isKept = isDistinctive && sender.arguments[1] === node;
    return isKept && !(path && onlyLogsKeptKey(receiver, path)) ? 'notFollowed' : null;
  }
  if (
    leavesKeyAlone(sender) ||
    reachesOtherStore(node, sender, lock) ||
    sender.parent.type === 'Decorator' ||
    isLibraryAcquire(sender) ||
    isKeptLeaseCall(sender) ||
    callsMissingExport(sender)
  )
    return null;
  if (LISTS_KEYS.test(calleeName(sender) ?? '')) return describeListing(sender, stack);
  const command = commandAt(sender);
  // A SET may get its words from a list that is built above it.
  const words = command?.op === 'set' ? resolve(node.type === 'SpreadElement' ? node.argument : node) : node;
  const listed = command?.keys.filter((one) => contains(node, one) || contains(words, one)) ?? [];
  // Data flow does not say which element of an array is the key.
  const held = acts.find(({ call }) => call === sender)?.keyNode;
  let key = listed.find((one) => one === held) ?? listed[0] ?? null;
  if (!command || !key) {
    if (isKeyOfCommand(node, sender)) return 'unknown';
    return isDistinctive && command?.value !== node ? 'notFollowed' : null;
  }
  if (key.type === 'ArrayExpression' && key.elements.length === 1) key = key.elements[0] ?? key;
  let call = sender;
  const wrappers: CallExpression[] = [];
  // A rest parameter leaves no place for a token, so such a helper gets a sibling as a wrapper does.
  while (isWrapper(wrapperAround(call, command), key) || (sent === 'delete' && keyParameterOf(key)?.isRest)) {
    const outer = stack[wrappers.length];
    // A `get(id)` that spells the lock's key itself is no wrapper, whatever its name, unless its callers show that it is.
    if (!outer && isDistinctive && wrappers.length === 0 && !acquiresInWrapper(lock) && !servesData(key))
      break;
    if (
      outer?.type !== 'CallExpression' ||
      !implementationsOf(outer.callee).some((fn) => fn === wrapperAround(call, command))
    )
      return null;
    const parameter = keyParameterOf(key);
    const passed = liftKey(key, [outer]);
    const deletesOneKey = command.op === 'del' && !!passed && !mayHaveType(passed, 'object');
    if (deletesOneKey && parameter && isBranchForLists(call, parameter)) return null;
    wrappers.push((call = outer));
    const varying: Node | null = passed ?? findVaryingArgument(key, outer, stack.slice(wrappers.length));
    if (!varying) return 'notFollowed';
    key = unpackKey(varying);
  }
  const lockCall = acts.find((one) => one.call === call);
  const isAcquire =
    sent === 'acquire' ||
    (command.options.hidden && hasAcquired(lock, command, call)) ||
    (!!lockCall && lockCall === lock.acquire);
  const described =
    isAcquire && command.op !== 'script'
      ? { role: 'acquire' as const, value: command.value }
      : describeCommand(command, call, key, lockCall && { lockCall, lock });
  const { role, value = null, isAtomic = false } = described;
  const use = { ...spanOf(call), role, call, command, wrappers, key, value, isAtomic, guard: null };
  // What a GET is compared with stands at the wrapper's caller already.
  if (command.op === 'get') return use;
  return role === 'acquire'
    ? { ...use, value: liftOperand(serialisedOperandOf(use) ?? value, wrappers, valueParameterOf) }
    : { ...use, value: liftOperand(value, wrappers) };
}

/** A wrapper may build its options, so that only a run shows which of its calls acquire. */
const hasAcquired = ({ commands }: FileLock, { call: sender }: RedisCommand, call: CallExpression): boolean =>
  commands.some(
    ({ command: { callStack }, effect }) =>
      effect.kind === 'acquire' && callStack[0] === sender && callStack.includes(call),
  );

/** Reads a sink in any file. The lock's own runs do not reach another request's call of a wrapper, so that file's runs are asked. */
export function readSinkInProject(
  sink: KeySink,
  file: OpenFile,
  lock: FileLock,
): JavaScriptUse | Unexplained | null {
  const acts = listActs(lock);
  const use = readSink(sink, lock, acts);
  if (typeof use === 'string' || use?.role !== 'overwrite' || !use.command.options.hidden) return use;
  const others = file.open(use.path)?.locks().locks ?? [];
  const isAcquire = others.some((other) => hasAcquired(other, use.command, use.call));
  return isAcquire ? readSink(sink, lock, acts, 'acquire') : use;
}

/** What a function that lists keys, or one that it hands them to, does with their values. Null if it reads none. */
export function describeListing(listing: CallExpression, stack: CallStack): Unexplained | null {
  if (traceValue([listing], () => true).every(ignoresValue)) return null;
  const fn = activationOf(listing);
  const callers =
    stack.length === 0 && isFunction(fn) && resultsOf(fn).length > 0 ? callersOf(fn).calls : stack;
  const callees = (code: Node): Node[] =>
    nodesIn(code).flatMap((call) =>
      call.type === 'CallExpression' ? (targetOf(call.callee, IMPORTS) ?? []) : [],
    );
  const reads = [listing, ...callers]
    .map(activationOf)
    .flatMap((code) => [code, ...callees(code)])
    .flatMap(commandsIn)
    .filter(({ op }) => op.endsWith('get'));
  const fact = worstOf(reads.map((read) => describeReader(read)));
  return fact === 'logsValue' ? null : fact;
}

/** True if a key ends in a command or a method of strings that does not return its value. */
function ignoresValue({ node: { parent } }: Flow): boolean {
  const call = parent?.type === 'MemberExpression' ? invocationOf(parent) : parent;
  if (call?.type !== 'CallExpression') return false;
  const op = commandAt(call)?.op;
  return op === 'del' || op === 'exists' || op === 'expire' || leavesKeyAlone(call);
}

/** A function that also releases the lock is its request, even if it has a name such as `purge`. */
function acquiresInWrapper({ acquire, releases }: FileLock): boolean {
  const key = acquire?.keyNode;
  const fn = key && senderOf(key);
  return !!fn && isWrapper(fn, key) && !releases.some(({ call }) => contains(fn, call));
}

/** A lock library stores a token of its own, and depends only on whether the key exists. */
function isLibraryAcquire(call: CallExpression): boolean {
  const definitions = /^(?:acquire|lock|using)$/.test(calleeName(call) ?? '') ? valuesOf(call.callee) : [];
  return (
    definitions.length > 0 &&
    definitions.every((one) => one.kind === 'package' && /(?:^|\/)redlock$/.test(one.name))
  );
}

/** True where data flow loses sight of a key that may still reach Redis. */
const passesKeyOn = (consumer: Node): boolean =>
  consumer.type === 'MemberExpression'
    ? /^(?:concat|replace(?:All)?|pop|shift|at|find|reduce|entries|keys)$/.test(propertyName(consumer) ?? '')
    : /^(?:(?:Assignment|New|Yield)Expression|VariableDeclarator|ForOfStatement)$/.test(consumer.type);

const isKeyOfCommand = (node: Node, call: CallExpression): boolean =>
  call.arguments[0] === node &&
  keyPatternOf(evaluateString(node)) !== '*' &&
  !!commandSpec(calleeName(call)?.toLowerCase() ?? '');
