/** Turns the places that a key reaches into commands on the lock. */
import type { Effect } from 'lockproof-engine';
import { commandSpec } from 'lockproof-engine/commands';
import type { FileLock, LockCall, TracedCommand } from '../../../locks/index.js';
import type { LockUse, Use, UseFact } from '../../records.js';
import { calledOn, calleeName, functionOf, wrapped } from '../../../semantic/ast.js';
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { replyNode, type RedisCommand } from '../../../semantic/commands.js';
import { implementationsOf } from '../../../semantic/contracts.js';
import { fallbackOf } from '../../../semantic/optional-token.js';
import { isDropped } from '../../../semantic/reply-uses.js';
import { lazy } from '../../../support/once.js';
import type { CallExpression, Node, Span } from '../../../support/types.js';
import { targetOf, valuesOf } from '../../../semantic/definitions.js';
import { activationOf, invocationOf, isInvocation, resultsOf } from '../../../semantic/functions.js';
import { evaluateString, keyPatternOf, type CallStack } from '../../../semantic/strings.js';
import { mayHaveType } from '../../../semantic/types.js';
import { traceValue, type Flow } from '../../../semantic/trace.js';
import {
  fileOf,
  findFile,
  nodesIn,
  openProgram,
  SearchTooLarge,
  spanOf,
  textOf,
} from '../../../semantic/sources.js';
import {
  findVaryingArgument,
  isBranchForLists,
  namesSameKey,
  wholeKeyOf,
  keyParameterOf,
  liftKey,
  liftOperand,
  serialisedOperandOf,
  valueParameterOf,
} from './generic-wrappers.js';
import { findGuard, type Guard } from './guard.js';
import type { KeyFlow, KeySink } from '../../key-search/flow.js';
import { recordOf, type LockRecord } from '../../key-search/index.js';
import { isWrapper, listKeys } from '../../key-search/keys.js';
import { callersOf } from '../../../semantic/references.js';
import { describeReader, worstOf } from './readers.js';
import { describeCommand, refineRole } from './roles.js';
import { attachOptionalCheck, type OptionalCheck } from './optional-check.js';
import { attachTokenChecks, type TokenCheck } from './token-check.js';
import { findValueReaders, READS_STORE } from './value-readers.js';
import type { OpenFile } from '../../open-file.js';
import { isCollection, libraryOf } from '../../../semantic/clients.js';
import { IMPORTS, PROJECT } from '../../../semantic/reach.js';
import { isTrackLeaseCall } from '../../../semantic/runtime-calls.js';
import { callsMissingExport } from '../../../semantic/missing-exports.js';

export interface JavaScriptUse extends LockUse {
  /** The call to rewrite: the command itself, or the call of a generic wrapper such as `cache.del(key)`. */
  readonly call: CallExpression;
  readonly command: RedisCommand;
  /** The wrapper calls between `command` and `call`. */
  readonly wrappers: CallStack;
  readonly key: Node;
  /** The value that it stores, or expects to find. */
  readonly value: Node | null;
  /** True if Redis compares the owner within the command. */
  readonly isAtomic: boolean;
  /** True if a trace has shown this key, of those that the command names, to be the lock. */
  readonly isHeldKey: boolean;
  /** The client-side check in front of a release or renewal. */
  readonly guard: Guard | null;
  /** The test by which a release helper chooses between a comparison and a blind DEL. */
  readonly tokenCheck?: TokenCheck;
  /** The client-side check that a release helper makes only if it is given a token. */
  readonly optionalCheck?: OptionalCheck;
}

export interface KeyUses {
  readonly uses: readonly JavaScriptUse[];
  /** Other code that may read the value. It blocks only a fix that changes the value, and takes a further search. */
  readonly findReaders: () => readonly LockUse[];
  readonly gaps: readonly LockUse[];
}

export function findUses(file: OpenFile, lock: FileLock): KeyUses {
  const record = recordOf(file, lock);
  const found = described.get(record) ?? describeFlow(lock, record.flow(), record.uses);
  described.set(record, found);
  return found;
}

const described = new WeakMap<LockRecord, KeyUses>();

/** The uses that the cheap part of the search finds. They can rule a fix out, but not allow one. */
export function findEvidentUses(file: OpenFile, lock: FileLock): JavaScriptUse[] {
  const { sinks } = recordOf(file, lock).flow().evident;
  const uses = listDistinctUses(sinks.map((sink) => readSink(sink, lock, listActs(lock))));
  return uses.map((use) => refineRole(use, uses));
}

/** The uses that need no search: the lock's own commands, and those of its helpers. Others may exist. */
export function findOwnUses(lock: FileLock): JavaScriptUse[] {
  const uses = listKeys(lock)
    .map((node) => readSink({ node, stack: [], isDistinctive: false }, lock, listActs(lock)))
    .filter(isUse)
    .sort(byPlace);
  return attachGuards(uses.map((use) => refineRole(use, uses)));
}

const listActs = ({ acquire, releases, renewals }: FileLock): LockCall[] => [
  ...(acquire ? [acquire] : []),
  ...releases,
  ...renewals,
];

const byPlace = (a: JavaScriptUse, b: JavaScriptUse): number =>
  a.path.localeCompare(b.path) || a.range[0] - b.range[0];

/** One for each call. A wrapper may choose between several commands; the conditional one makes it an acquire. */
function listDistinctUses(found: readonly (JavaScriptUse | Unexplained | null)[]): JavaScriptUse[] {
  const byCall = new Map<Node, JavaScriptUse>();
  for (const use of found.filter(isUse))
    if (!byCall.has(use.call) || use.command.options.nx) byCall.set(use.call, use);
  // A function that spells the lock's key itself is a helper for all its callers, even if it is named as a wrapper.
  return [...byCall.values()]
    .filter(({ command, wrappers }) => wrappers.length === 0 || !byCall.has(command.call))
    .sort(byPlace);
}

/** The uses behind the commands of a trace, and behind the other commands that their functions send on the same key. */
export function findTracedUses(
  lock: FileLock,
  traced: readonly Omit<TracedCommand, 'trace'>[],
): JavaScriptUse[] {
  const found = traced.flatMap(({ command: { site, callStack, effects }, effect }) => {
    const facts = findFile(site)?.facts();
    const keys = facts?.commandOf.get(site)?.keys ?? [];
    const key = keys[keys.length === effects.length ? effects.indexOf(effect) : 0];
    if (!facts || !key || !effect.keyState) return [];
    const stack = callStack.slice(1).filter(isInvocation);
    const fn = isWrapper(functionOf(site), key) ? site : (functionOf(site) ?? site);
    return facts.commands.flatMap(({ call, keys: named }) => {
      const same = contains(fn, call) && named.find((other) => textOf(other) === textOf(key));
      const node = same && call.arguments.find((one) => contains(one, same));
      const sent = call === site ? effect.kind : undefined;
      return node ? [readSink({ node, stack, isDistinctive: true }, lock, [], sent)] : [];
    });
  });
  const stored = traced.find(({ effect }) => effect.kind === 'acquire')?.command.args[1]?.id;
  const writesSameValue = ({ role, command: { call, options } }: JavaScriptUse): boolean =>
    role === 'overwrite' &&
    !!options.ttl &&
    traced.some(
      ({ command: { site, name, args } }) =>
        site === call && args[commandSpec(name)?.valueAt ?? -1]?.id === stored,
    );
  const uses = listDistinctUses(found).map((use): JavaScriptUse =>
    writesSameValue(use) ? { ...use, role: 'renew' } : use,
  );
  return attachGuards(uses.map((use) => refineRole(use, uses)));
}

/**
 * @param seen the uses that the runs of all files have shown
 * @param calls those that bind the acquire's key, if the flow is that of one caller
 */
export function describeFlow(
  lock: FileLock,
  flow: KeyFlow,
  seen: readonly Use[],
  calls: CallStack = [],
): KeyUses {
  const acts = listActs(lock);
  const { sinks, gaps } = flow.complete();
  const found = sinks.map((sink) => ({ node: sink.node, use: readSink(sink, lock, acts) }));
  const unexplained = found.flatMap(({ node, use }) =>
    typeof use === 'string' ? asUse(use, spanOf(node)) : [],
  );
  const uses = listDistinctUses(found.map(({ use }) => use));
  const isExplained = ({ path, range }: Span): boolean =>
    uses.some((use) =>
      [use, spanOf(use.command.call)].some((span) => span.path === path && span.range[0] === range[0]),
    );
  // The record also has what execution saw and data flow did not, such as a command in another language.
  const recorded = seen.filter(({ callStack }) => !callStack.some(isExplained));
  const searchReaders = (): LockUse[] => {
    const byValue = uses.flatMap((use) =>
      use.role === 'acquire' && use.value
        ? findValueReaders(wholeKeyOf(use)[0], calls, fallbackOf(use.value))
        : [],
    );
    return [
      ...unexplained.filter(({ role }) => role === 'readValue'),
      ...recorded.flatMap((use) =>
        use.role === 'readValue' || use.role === 'compareOwner'
          ? asUse(describeSeenReader(use, acts), use)
          : [],
      ),
      ...flow.textReaders().map((read) => asUse('readValue', read)),
      ...[
        ...byValue.map((read) => asUse('readValue', spanOf(read))),
        ...findReadersAmong(flow.wider(), lock),
      ].filter((read) => !isExplained(read)),
    ];
  };
  const findReaders = lazy(() => {
    try {
      return searchReaders();
    } catch (error) {
      const [first] = uses;
      if (!(error instanceof SearchTooLarge) || !first) throw error;
      return [
        ...unexplained.filter(({ role }) => role === 'readValue'),
        asUse('notSearched', error.at ?? first),
      ];
    }
  });
  return {
    uses: attachTokenChecks(attachGuards(uses.map((use) => refineRole(use, uses)))),
    findReaders,
    gaps: [
      ...gaps.map((gap) => asUse('notFollowed', gap)),
      ...unexplained.filter(({ role }) => role === 'unknown'),
      ...recorded.flatMap((use) => (use.role === 'overwrite' ? asUse('unknown', use) : [])),
    ],
  };
}

/** A reader in another language cannot be followed. */
function describeSeenReader({ callStack: [sent] }: Use, [from]: readonly LockCall[]): UseFact {
  const program = sent && from && openProgram(from.call, sent.path);
  const command =
    program &&
    fileOf(program)
      .facts()
      .commands.find(({ call }) => call.range[0] === sent.range[0]);
  return command ? describeReader(command) : 'readValue';
}

/** A place that receives the key, and is no command on the lock. */
type Unexplained = Extract<UseFact, 'handsValueOn' | 'logsValue' | 'notFollowed' | 'readValue' | 'unknown'>;

export const asUse = (fact: UseFact, { path, range }: Span): LockUse => ({
  path,
  range,
  fact,
  role: fact === 'notFollowed' || fact === 'unknown' ? 'unknown' : 'readValue',
});

const isUse = (found: JavaScriptUse | Unexplained | null): found is JavaScriptUse =>
  typeof found === 'object' && found !== null;

/** Of the commands on keys that may be the lock's, those that read the value for more than the check of their own lock. */
function findReadersAmong(flows: readonly Flow[], lock: FileLock): LockUse[] {
  const found = flows.map((flow) => ({ ...flow, use: readSink({ ...flow, isDistinctive: true }, lock, []) }));
  const uses = found.flatMap(({ use }) => (isUse(use) ? use : []));
  const isOtherLock = ({ path }: JavaScriptUse): boolean =>
    uses.some((use) => use.role === 'acquire' && use.path === path);
  const readers = uses.filter(
    (use) => refineRole(use, []).role === 'readValue' || (use.role === 'compareOwner' && !isOtherLock(use)),
  );
  const unknown = found.flatMap(({ use, node }) => {
    const mayRead = node.parent?.type === 'CallExpression' && READS_STORE.test(calleeName(node.parent) ?? '');
    if (use === 'notFollowed' || use === 'unknown') return mayRead ? asUse('handsValueOn', spanOf(node)) : [];
    return typeof use === 'string' ? asUse(use, spanOf(node)) : [];
  });
  return [...readers.map((use) => asUse(describeReader(use.command, use.wrappers), use)), ...unknown];
}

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

const LISTS_KEYS = /^(?:keys|scan\w*)$/i;

/** @param sent what a run saw the command do. A wrapper may build its options, so that only a run shows an acquire. */
function readSink(
  { node, stack, isDistinctive }: Pick<KeySink, 'isDistinctive' | 'node' | 'stack'>,
  lock: FileLock,
  acts: readonly LockCall[],
  sent?: Effect['kind'],
): JavaScriptUse | Unexplained | null {
  const sender = node.parent;
  if (sender?.type !== 'CallExpression')
    return isDistinctive && sender && passesKeyOn(sender) ? 'notFollowed' : null;
  // A key that is stored as a map's value can be fetched again.
  const receiver = calledOn(sender);
  if (receiver && isCollection(receiver, PROJECT))
    return isDistinctive && sender.arguments[1] === node ? 'notFollowed' : null;
  if (
    leavesKeyAlone(sender) ||
    sender.parent.type === 'Decorator' ||
    isLibraryAcquire(sender) ||
    isTrackLeaseCall(sender) ||
    callsMissingExport(sender)
  )
    return null;
  if (LISTS_KEYS.test(calleeName(sender) ?? '')) return describeListing(sender, stack);
  const command = fileOf(sender).facts().commandOf.get(sender);
  const listed = command?.keys.filter((one) => contains(node, one)) ?? [];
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
  while (isWrapper(functionOf(call), key) || (sent === 'delete' && keyParameterOf(key)?.isRest)) {
    const outer = stack[wrappers.length];
    // A `get(id)` that spells the lock's key itself is no wrapper, whatever its name.
    if (!outer && isDistinctive && wrappers.length === 0 && !acquiresInWrapper(lock)) break;
    if (
      outer?.type !== 'CallExpression' ||
      !implementationsOf(outer.callee).some((fn) => fn === functionOf(call))
    )
      return null;
    const parameter = keyParameterOf(key);
    const passed = liftKey(key, [outer]);
    if (
      command.op === 'del' &&
      parameter &&
      passed &&
      !mayHaveType(passed, 'object') &&
      isBranchForLists(call, parameter)
    )
      return null;
    wrappers.push((call = outer));
    const varying: Node | null = passed ?? findVaryingArgument(key, outer);
    if (!varying) return 'notFollowed';
    key = varying;
  }
  const lockCall = acts.find((one) => one.call === call);
  const {
    role,
    value = null,
    isAtomic = false,
  } = (sent === 'acquire' || (lockCall && lockCall === lock.acquire)) && command.op !== 'script'
    ? { role: 'acquire' as const, value: command.value }
    : describeCommand(command, call, lockCall && { lockCall, lock });
  return {
    ...spanOf(call),
    role,
    call,
    command,
    wrappers,
    key,
    isAtomic,
    isHeldKey: key === held || (isDistinctive && key === node),
    guard: null,
    value:
      command.op === 'get'
        ? value
        : role === 'acquire'
          ? liftOperand(serialisedOperandOf({ command, wrappers }) ?? value, wrappers, valueParameterOf)
          : liftOperand(value, wrappers),
  };
}

/** What a function that lists keys, or one that it hands them to, does with their values. Null if it reads none. */
function describeListing(listing: CallExpression, stack: CallStack): Unexplained | null {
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
    .flatMap((code) =>
      fileOf(code)
        .facts()
        .commands.filter(({ op, call }) => op.endsWith('get') && contains(code, call)),
    );
  const fact = worstOf(reads.map((read) => describeReader(read)));
  return fact === 'logsValue' ? null : fact;
}

/** True if a key ends in a command or a method of strings that does not return its value. */
function ignoresValue({ node: { parent } }: Flow): boolean {
  const call = parent?.type === 'MemberExpression' ? invocationOf(parent) : parent;
  if (call?.type !== 'CallExpression') return false;
  const op = fileOf(call).facts().commandOf.get(call)?.op;
  return op === 'del' || op === 'exists' || op === 'expire' || leavesKeyAlone(call);
}

/** A function that also releases the lock is its request, even if it has a name such as `purge`. */
function acquiresInWrapper({ acquire, releases }: FileLock): boolean {
  const fn = acquire && functionOf(acquire.call);
  return (
    !!fn &&
    !!acquire.keyNode &&
    isWrapper(fn, acquire.keyNode) &&
    !releases.some(({ call }) => contains(fn, call))
  );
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

/** Merges each client-side check into the release or renewal that it guards. */
function attachGuards(uses: readonly JavaScriptUse[]): JavaScriptUse[] {
  const reads = uses.filter(({ command }) => command.op === 'get' || command.op === 'exists');
  const guarded = uses.map((use): JavaScriptUse => {
    if ((use.role !== 'release' && use.role !== 'renew') || use.isAtomic) return use;
    const sameKey = reads.filter((read) => namesSameKey(read, use));
    const guard = sameKey.map((read) => findGuard(read, use.call)).findLast(Boolean) ?? null;
    return guard
      ? { ...use, guard, value: guard.owner ?? use.value }
      : attachOptionalCheck({ ...use, guard }, sameKey);
  });
  return guarded.filter(
    (use) => use.role === 'readValue' || !guarded.some(({ guard }) => guard?.read === use),
  );
}
