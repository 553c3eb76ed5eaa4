/** Turns the places that a key reaches into commands on the lock. */
import { commandSpec } from 'lockproof-engine/commands';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import type { LockCall, Lock } from '../../../locks/index.js';
import { calledOn, calleeName, functionOf } from '../../../semantic/ast.js';
import { contains, propertyName } from 'lockproof-engine/syntax';
import type { RedisCommand } from '../../../semantic/commands.js';
import type { CallExpression, Node, Span } from '../../../support/types.js';
import type { LockUse } from '../../plan/lock.js';
import { targetOf, valuesOf } from '../../../semantic/definitions.js';
import { activationOf } from '../../../semantic/functions.js';
import { evaluateString, identityOf, keyPatternOf, type CallStack } from '../../../semantic/strings.js';
import type { Flow } from '../../../semantic/trace.js';
import { fileOf, spanOf, textOf } from '../../../semantic/sources.js';
import { isWrapper, liftOperand, serialisedOperandOf } from './generic-wrappers.js';
import { findGuard, type Guard } from './guard.js';
import { traceKey, type KeySink } from './key-uses.js';
import { describeCommand, refineRole } from './roles.js';
import { findValueReaders, READS_STORE } from './value-readers.js';
import { traceWiderKeys } from './wider-readers.js';
import { placeOf } from '../../../semantic/place.js';
import type { OpenFile } from '../../../project/open-file.js';
import { isCollection } from '../../../semantic/clients.js';
import { PROJECT } from '../../../semantic/reach.js';

export interface Use extends LockUse {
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
  /** The client-side check in front of a release or renewal. */
  readonly guard: Guard | null;
}

export interface KeyUses {
  readonly uses: readonly Use[];
  /** Readers of a key that may be the lock's. */
  readonly readers: readonly Span[];
  readonly gaps: readonly Span[];
}

export function findUses(file: OpenFile, lock: Lock, reported: Node): KeyUses {
  const acts = [...(lock.acquire ? [lock.acquire] : []), ...lock.releases, ...lock.renewals];
  const keys = acts.flatMap(({ keyNode, call }) =>
    keyNode && !(isWrapper(functionOf(call), keyNode) && call !== lock.acquire?.call) ? keyNode : [],
  );
  keys.push(...(fileOf(reported).facts().commandOf.get(reported)?.keys.slice(0, 1) ?? []));
  if (lock.acquire?.isSentElsewhere) keys.push(...findKeysInHelper(lock.acquire.call));
  const { sinks, unreadable, patterns } = traceKey([...keys, ...keys.flatMap(findNamesakes)], (node) =>
    isWrapper(functionOf(node), node),
  );
  const uses = new Map<Node, Use>();
  const gaps = [...unreadable];
  for (const sink of sinks) {
    const use = readSink(sink, lock, acts);
    if (use === 'gap') gaps.push(spanOf(sink.node));
    // A wrapper may choose between several commands; the conditional one makes it an acquire.
    else if (use && (!uses.has(use.call) || use.command.options.nx)) uses.set(use.call, use);
  }
  const sorted = [...uses.values()].sort((a, b) => a.path.localeCompare(b.path) || a.range[0] - b.range[0]);
  // The record adds what execution saw and data flow did not, such as a reader in another language.
  const record = file.recordOf(lock);
  const isExplained = ({ path, range }: Span): boolean =>
    sorted.some((use) =>
      [use, spanOf(use.command.call)].some((span) => span.path === path && span.range[0] === range[0]),
    );
  gaps.push(
    ...record.uses.filter(
      ({ role, callStack }) =>
        (role === 'readValue' || role === 'overwrite' || role === 'compareOwner') &&
        !callStack.some(isExplained),
    ),
  );
  for (const { role, key, value } of sorted)
    if (role === 'acquire' && value)
      gaps.push(
        ...findValueReaders(key, value)
          .map(spanOf)
          .filter((read) => !isExplained(read)),
      );
  const wider = patterns.flatMap((own) => traceWiderKeys(reported, own));
  const readers = findReadersAmong(wider, lock).filter((read) => !isExplained(read));
  return { uses: attachGuards(sorted.map((use) => refineRole(use, sorted))), readers, gaps };
}

/** Of the commands on keys that may be the lock's, those that read the value for more than the check of their own lock. */
function findReadersAmong(flows: readonly Flow[], lock: Lock): Span[] {
  const found = flows.map((flow) => ({ ...flow, use: readSink({ ...flow, isDistinctive: true }, lock, []) }));
  const uses = found.flatMap(({ use }) => (use && use !== 'gap' ? use : []));
  const isOtherLock = ({ path }: Use): boolean =>
    uses.some((use) => use.role === 'acquire' && use.path === path);
  const readers = uses.filter(
    (use) => refineRole(use, []).role === 'readValue' || (use.role === 'compareOwner' && !isOtherLock(use)),
  );
  const unknown = found.filter(({ use, node: { parent } }) => {
    const name = use === 'gap' && parent?.type === 'CallExpression' ? (calleeName(parent) ?? '') : '';
    return READS_STORE.test(name) || LISTS_KEYS.test(name);
  });
  return [...readers, ...unknown.map(({ node }) => spanOf(node))];
}

/** The caller of an acquire helper may pass only a part of the key. */
function findKeysInHelper({ callee }: CallExpression): Node[] {
  const fn = targetOf(callee);
  const commands = fn
    ? fileOf(fn)
        .facts()
        .commands.filter(({ call, options }) => options.nx && contains(fn, call))
    : [];
  return commands.flatMap(({ keys }) => keys).filter((key) => !isWrapper(fn, key));
}

/** Heuristic: `lockOwner(key)` beside `lock(key)` is about the same keys, even if no caller shows it. */
function findNamesakes(key: Node): Node[] {
  if (keyPatternOf(evaluateString(key)) !== '*') return [];
  return fileOf(key)
    .facts()
    .commands.flatMap(({ call, keys: [other] }) => {
      if (!other || textOf(other) !== textOf(key)) return [];
      const name = placeOf(call).names.join(' ');
      return contains(activationOf(key), call) || hasLockWord(name) || /owner|holder|renew|extend/i.test(name)
        ? other
        : [];
    });
}

const HARMLESS_COMMANDS =
  /^(?:p?ttl|type|watch|publish|(?:un)?subscribe|startsWith|endsWith|includes|replace)$/i;
const LISTS_KEYS = /^(?:keys|scan\w*)$/i;

function readSink(
  { node, stack, isDistinctive }: KeySink,
  lock: Lock,
  acts: readonly LockCall[],
): Use | 'gap' | null {
  const sender = node.parent;
  if (sender?.type !== 'CallExpression') return isDistinctive && sender && passesKeyOn(sender) ? 'gap' : null;
  // A key that is stored as a map's value can be fetched again.
  const receiver = calledOn(sender);
  if (receiver && isCollection(receiver, PROJECT))
    return isDistinctive && sender.arguments[1] === node ? 'gap' : null;
  if (HARMLESS_COMMANDS.test(calleeName(sender) ?? '') || isLibraryAcquire(sender)) return null;
  if (LISTS_KEYS.test(calleeName(sender) ?? ''))
    return fileOf(sender)
      .facts()
      .commands.some(({ op, call }) => op.endsWith('get') && contains(activationOf(sender), call))
      ? 'gap'
      : null;
  const command = fileOf(sender).facts().commandOf.get(sender);
  let key = command?.keys.find((one) => contains(node, one)) ?? null;
  if (!command || !key)
    return (isDistinctive || isKeyOfCommand(node, sender)) && command?.value !== node ? 'gap' : null;
  if (key.type === 'ArrayExpression' && key.elements.length === 1) key = key.elements[0] ?? key;
  let call = sender;
  const wrappers: CallExpression[] = [];
  while (isWrapper(functionOf(call), key)) {
    const outer = stack[wrappers.length];
    // A `get(id)` that spells the lock's key itself is no wrapper, whatever its name.
    if (!outer && isDistinctive && wrappers.length === 0 && !acquiresInWrapper(lock)) break;
    if (outer?.type !== 'CallExpression' || targetOf(outer.callee) !== functionOf(call)) return null;
    wrappers.push((call = outer));
    key = liftOperand(key, [outer]) ?? outer.arguments[0] ?? key;
  }
  const act = acts.find((one) => one.call === call);
  const {
    role,
    value = null,
    isAtomic = false,
  } = act && act === lock.acquire && command.op !== 'script'
    ? { role: 'acquire' as const, value: command.value }
    : describeCommand(command, call, act && { act, lock });
  return {
    ...spanOf(call),
    role,
    call,
    command,
    wrappers,
    key,
    isAtomic,
    guard: null,
    value:
      command.op === 'get'
        ? value
        : liftOperand(
            (role === 'acquire' ? serialisedOperandOf({ command, wrappers }) : null) ?? value,
            wrappers,
          ),
  };
}

const acquiresInWrapper = ({ acquire }: Lock): boolean =>
  !!acquire?.keyNode && isWrapper(functionOf(acquire.call), acquire.keyNode);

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
function attachGuards(uses: readonly Use[]): Use[] {
  const reads = uses.filter(({ command }) => command.op === 'get' || command.op === 'exists');
  const guarded = uses.map((use): Use => {
    if ((use.role !== 'release' && use.role !== 'renew') || use.isAtomic) return use;
    const sameKey = reads.filter(
      (read) => identityOf(evaluateString(read.key)) === identityOf(evaluateString(use.key)),
    );
    const guard = sameKey.map((read) => findGuard(read, use.call)).findLast(Boolean) ?? null;
    return { ...use, guard, value: guard?.owner ?? use.value };
  });
  return guarded.filter(
    (use) => use.role === 'readValue' || !guarded.some(({ guard }) => guard?.read === use),
  );
}
