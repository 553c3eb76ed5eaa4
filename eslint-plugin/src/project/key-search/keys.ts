/** The expressions from which the search for a lock's key starts. */
import { contains, functionName, isFunction } from 'lockproof-engine/syntax';
import {
  hasLockWord,
  isAcquireName,
  isGenericName,
  isRenewName,
  isStoringName,
  OWNER_SUFFIX,
} from 'lockproof-engine/vocabulary';
import { listActs, type FileLock } from '../../locks/index.ts';
import { classOf, functionOf } from '../../semantic/syntax/ast.ts';
import { argumentOfJson } from '../../semantic/effects/built-ins.ts';
import { targetOf } from '../../semantic/resolution/definitions.ts';
import {
  activationOf,
  asParameter,
  declaredParameterOf,
  isInvocation,
  parametersOf,
  senderOf,
} from '../../semantic/syntax/functions.ts';
import { areDifferentKeys, servesData } from '../../semantic/strings/passed-keys.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import { commandsIn, fileOf, nodesIn, textOf } from '../../semantic/sources.ts';
import { findForwardedCommand } from '../../semantic/flow/forwarded-command.ts';
import { findKeySource } from '../../semantic/flow/key-lists.ts';
import { isSkipped } from '../../semantic/flow/string-argument.ts';
import type { RedisCommand } from '../../semantic/redis/commands.ts';
import type { Flow } from '../../semantic/flow/trace.ts';
import { evaluateString, keyPatternOf, type Part } from '../../semantic/strings/evaluate.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { bindingOf } from '../../semantic/syntax/variables.ts';

/** The key of a generic wrapper would lead to every key of the project, so it counts only where the lock begins. */
export function listKeys(lock: FileLock): Node[] {
  const { acquire, reads } = lock;
  const keys = [...listActs(lock), ...reads].flatMap(({ keyNode, call, command }, index) => {
    const key = keyNode ?? command?.keys[0];
    return key && (index === 0 || !isWrapper(contains(call, key) ? senderOf(key) : functionOf(call), key))
      ? key
      : [];
  });
  if (acquire?.isSentElsewhere) keys.push(...findKeysInHelper(acquire.call));
  return [...new Set([...keys, ...keys.flatMap(findNamesakes)])];
}

/**
 * A lock may begin in a general `set(key, value, options)` of its own file, which caches call too. The search then starts only from the
 * calls through which a run has acquired, if those spell their keys.
 */
export function bindToCallers(node: Node, { acquire, commands }: FileLock): Flow['source'][] {
  const unbound = [{ node, stack: [] }];
  const fn = senderOf(node);
  if (!fn || !acquire || !contains(fn, acquire.call) || !isWrapper(fn, node)) return unbound;
  const calls = commands
    .filter(({ command, effect }) => effect.kind === 'acquire' && command.site === acquire.call)
    .map(({ command }) => command.callStack.filter(isInvocation).find((call) => !contains(fn, call)));
  const bound = [...new Set(calls)].map((call) => ({ node, stack: call ? [call] : [] }));
  const own = keyPatternOf(evaluateString(node));
  const spellsKey = ({ stack }: Flow['source']): boolean => keyPatternOf(evaluateString(node, stack)) !== own;
  return bound.length > 0 && bound.every(spellsKey) ? bound : unbound;
}

/** True for a function such as `cache.del(key)`, which serves any key. Its name may say so, or its callers may show it. */
export function isWrapper(fn: FunctionNode | null, key: Node): boolean {
  if (!fn) return false;
  const name = functionName(fn)?.replace(OWNER_SUFFIX, '') ?? '';
  const isNamedSo =
    isGenericName(name) ||
    storesAnyValue(fn, name) ||
    /^(?:redis|cache|safe)?(?:p?set(?:nx|ex|if\w+|with\w+)?|del|delete|get|p?expire|exists)(?:key|cache|value)?$/i.test(
      name,
    );
  const sent = isNamedSo ? null : findPlainKey(fn, key);
  if (!isNamedSo && !sent) return false;
  const parts = evaluateString(key);
  const takesKey =
    parts.some(
      ({ node }) =>
        declaredParameterOf(node)?.fn === fn || (restIndexOf(node) !== null && senderOf(node) === fn),
    ) || findKeySource(key)?.fn === fn;
  return takesKey && !hasLockWord(`${name} ${keyPatternOf(parts)}`) && (!sent || servesData(sent));
}

/**
 * The key of the one command that a function sends or forwards, unless that acquires or compares, or the code around it is named after
 * locks. A branch for lists does not count as another command.
 */
function findPlainKey(fn: FunctionNode, key: Node): Node | null {
  if (!functionName(fn) || !contains(fn, key) || hasLockWord(placeOf(key).words)) return null;
  const all = commandsIn(fn);
  if (all.length === 0) return isPlain(findForwardedCommand(key)?.command) ? key : null;
  const given = all.length > 1 ? findKeySource(key) : null;
  const [command, another] = all.filter(({ call }) => !given || !isSkipped(call, given));
  return isPlain(command) && !another ? (command?.keys[0] ?? null) : null;
}

const isPlain = (command: RedisCommand | undefined): boolean =>
  command?.op === 'del' || command?.op === 'expire' || command?.op === 'get';

/**
 * True for a `put(key, value)` under any name. With NX or XX it may be a lock's own helper, so there the name has to agree, unless it
 * encodes the value as JSON, which a token does not need.
 */
function storesAnyValue(fn: FunctionNode, name: string): boolean {
  const [command, another] = commandsIn(fn);
  if (!command?.value || another) return false;
  const encoded = argumentOfJson(resolve(command.value), 'stringify');
  if (asParameter(encoded ?? command.value)?.fn !== fn) return false;
  const { nx, xx, hidden } = command.options;
  const mayBeHelper =
    (!encoded && (nx || xx || hidden)) ||
    isAcquireName(name) ||
    isRenewName(name) ||
    hasLockWord(placeOf(command.call).words);
  return isStoringName(name) || !mayBeHelper;
}

/** The positions of the parameters from which a wrapper builds its key, if they are several, as in `del(prefix, id)`. */
export function listKeyParameters(key: Node): number[] {
  const positions = evaluateString(key)
    .flatMap((part) => ('hole' in part ? nodesIn(part.node) : []))
    .flatMap((node) => declaredParameterOf(node) ?? [])
    .flatMap(({ fn, index }) => (fn === senderOf(key) ? index : []));
  return new Set(positions).size > 1 ? [...new Set(positions)] : [];
}

/** The keys that wrappers build from several arguments of the lock's calls. None of those spells the key alone. */
export function listComposedKeys({ acquire, releases }: FileLock): Part[][] {
  // An outer layer of the store hands on the parts of any key, so it spells none of the lock's.
  const own = releases.filter(({ keyNode }) => !keyNode || !isWrapper(senderOf(keyNode), keyNode));
  return [...(acquire ? [acquire] : []), ...own].flatMap(({ call, isSentElsewhere }) => {
    const fn = isSentElsewhere && isInvocation(call) ? targetOf(call.callee) : null;
    return (fn ? fileOf(fn).facts().commands : [])
      .flatMap(({ keys }) => keys)
      .filter((key) => senderOf(key) === fn && isWrapper(fn, key) && listKeyParameters(key).length > 0)
      .map((key) => evaluateString(key, [call]));
  });
}

/** The position of the rest parameter that a node names. */
export function restIndexOf(node: Node): number | null {
  const rest = bindingOf(node)?.identifiers[0]?.parent;
  return rest?.type === 'RestElement' && isFunction(rest.parent)
    ? parametersOf(rest.parent).length - 1
    : null;
}

/** The caller of an acquire helper may pass only a part of the key. */
function findKeysInHelper({ callee }: CallExpression): Node[] {
  const fn = targetOf(callee);
  const commands = fn ? commandsIn(fn).filter(({ options }) => options.nx) : [];
  return commands.flatMap(({ keys }) => keys).filter((key) => !isWrapper(fn, key));
}

/** Heuristic: `lockOwner(key)` beside `lock(key)`, or in its class `Locks`, is about the same keys, unless their callers show otherwise. */
function findNamesakes(key: Node): Node[] {
  if (keyPatternOf(evaluateString(key)) !== '*') return [];
  return fileOf(key)
    .facts()
    .commands.flatMap(({ call, keys: [other] }) => {
      if (!other || textOf(other) !== textOf(key)) return [];
      const name = placeOf(call).names.join(' ');
      const owner = classOf(call);
      const isOfLockClass = owner === classOf(key) && hasLockWord(owner?.id?.name ?? '');
      if (contains(activationOf(key), call)) return other;
      const isNamed = isOfLockClass || hasLockWord(name) || /owner|holder|renew|extend/i.test(name);
      return isNamed && !areKeptApart(key, other) ? other : [];
    });
}

function areKeptApart(key: Node, other: Node): boolean {
  const [first, second] = [asParameter(key), asParameter(other)];
  return !!first && !!second && areDifferentKeys(first, second);
}
