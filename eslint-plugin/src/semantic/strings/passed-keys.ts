/**
 * A function such as `save(key, value)` has no key of its own: it acts on those that its callers pass. So two parameters that are both
 * called `key` need not be one key.
 */
import { compareKeys } from 'lockproof-engine';
import { literalPartsOf } from 'lockproof-engine/key-patterns';
import { contains, functionName } from 'lockproof-engine/syntax';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { isPublished } from '../../workspace/manifests.ts';
import type { FunctionNode, Node } from '../../support/types.ts';
import { recursive } from '../recursive.ts';
import { functionsAround } from '../syntax/ast.ts';
import {
  asParameter,
  declaredParameterOf,
  isInvocation,
  listOfItem,
  parametersOf,
  patternOf,
  type Invocation,
} from '../syntax/functions.ts';
import { inputOf, type Input } from '../syntax/inputs.ts';
import { bindingOf, variableNamesIn } from '../syntax/variables.ts';
import { findForwardedCommand } from '../flow/forwarded-command.ts';
import { findIteratedList, findKeySource, splitByKey, withoutSpread } from '../flow/key-lists.ts';
import { resolve } from '../resolution/values.ts';
import { callersOf } from '../resolution/references.ts';
import { commandAt, fileOf, findFile, nodesIn, trySearch } from '../sources.ts';
import { evaluateString, keyPatternOf, type CallStack, type Part } from './evaluate.ts';
import { bounded } from '../budget.ts';

type KeyParameter = Omit<Input, 'option'>;

interface PassedKey {
  /** Null if the caller, or the key that it passes, is not known. */
  readonly pattern: string | null;
  /** The call that passes the key, or the key itself if it takes nothing from a caller. */
  readonly place: Node;
}

type Extent = 'all' | 'untilUnknown';

const MAX_LEVELS = 3;

const isKnown = ({ pattern }: PassedKey): boolean => pattern !== null;

const countLiterals = (parts: readonly Part[]): number => literalPartsOf(keyPatternOf(parts)).join('').length;

/** The function whose parameter fills a hole of the key. */
function findSupplied(parts: readonly Part[]): FunctionNode | undefined {
  const names = parts.flatMap((part) => ('hole' in part ? nodesIn(part.node) : []));
  const functions = names.flatMap((name) => {
    const isRest = bindingOf(name)?.identifiers[0]?.parent.type === 'RestElement';
    const declared: Node | undefined = bindingOf(name)?.defs[0]?.node;
    return (
      ((listOfItem(name) && findIteratedList(name)) ?? declaredParameterOf(name) ?? inputOf(name))?.fn ??
      functionsAround(name).filter((fn) => isRest && fn === declared)
    );
  });
  // The parameter of a callback in the key, as in `ids.map((id) => prefix + id)`, gets nothing from a caller.
  const supplied = functions.filter((fn) => !names.includes(fn));
  // A factory's parameter is the same for all calls of the function that it makes.
  return supplied.find((fn) => !supplied.some((other) => other !== fn && contains(fn, other)));
}

/** The function that hands a parameter of its own to this call. A list or a choice cannot be read until its callers are known too. */
const findForwarder = (call: Node): FunctionNode | undefined =>
  (isInvocation(call) ? call.arguments : []).flatMap((one) => findKeySource(withoutSpread(one)) ?? [])[0]?.fn;

const isOuterLayer = (caller: FunctionNode | undefined, fn: FunctionNode): boolean =>
  !!caller && !!functionName(fn) && functionName(caller) === functionName(fn);

/**
 * The key as each caller completes it. The search goes on through the callers that add no text to it, and through those of the same
 * name, which are outer layers of one store.
 * @param extent `untilUnknown` spares the rest of the search to a question that one unknown key answers
 * @param searched the functions whose callers have led here. A builder that cannot be read leaves their parameter in the key.
 */
const listPassedKeys = bounded(
  (key: Node, extent: Extent, stack: CallStack = [], searched: readonly FunctionNode[] = []): PassedKey[] => {
    const parts = evaluateString(key, stack);
    const [supplied, place] = [findSupplied(parts), stack.at(-1) ?? key];
    const fn = supplied && searched.includes(supplied) ? (findForwarder(place) ?? supplied) : supplied;
    if (!fn)
      return [
        { pattern: countLiterals(parts) > 0 && searched.length === 0 ? keyPatternOf(parts) : null, place },
      ];
    if (searched.length === MAX_LEVELS || searched.includes(fn) || !findFile(fn))
      return [{ pattern: null, place }];
    const { calls, escape, isExported } = callersOf(fn);
    const hasUnseenCaller = !!escape || calls.length === 0 || (isExported && isPublished(fileOf(fn).path));
    const listPassedBy = (call: Invocation): PassedKey[] => {
      const completed = evaluateString(key, [...stack, call]);
      const searchOn = (rest: Extent): PassedKey[] =>
        listPassedKeys(key, rest, [...stack, call], [...searched, fn]);
      if (countLiterals(completed) <= countLiterals(parts)) return searchOn(extent);
      const own = { pattern: keyPatternOf(completed), place: call };
      return isOuterLayer(findSupplied(completed), fn)
        ? searchOn('all').map((one) => (one.pattern === null ? own : one))
        : [own];
    };
    const passed: PassedKey[] = hasUnseenCaller ? [{ pattern: null, place: fn }] : [];
    for (const call of calls) {
      if (extent === 'untilUnknown' && !passed.every(isKnown)) break;
      const whole = listPassedBy(call);
      // The unknown key stays beside the keys of a list, because the function may add to that list.
      passed.push(...whole, ...(whole.some(isKnown) ? [] : splitByKey(call, fn).flatMap(listPassedBy)));
    }
    return passed;
  },
);

const areDifferent = (one: PassedKey['pattern'], other: PassedKey['pattern']): boolean =>
  one !== null && other !== null && compareKeys({ pattern: one }, { pattern: other }).value === 'different';

/** Null unless all callers of a parameter's function, and their keys, are known. */
function patternsOf(key: KeyParameter | string): string[] | null {
  if (typeof key === 'string') return [key];
  const parameter = parametersOf(key.fn)[key.index];
  const passed = parameter && trySearch(() => listPassedKeys(patternOf(parameter), 'untilUnknown'));
  const patterns = (passed ?? []).map(({ pattern }) => pattern);
  return passed && patterns.every((pattern) => pattern !== null) ? patterns : null;
}

export const isGivenOnly = (parameter: KeyParameter, patterns: readonly string[]): boolean =>
  !!patternsOf(parameter)?.every((passed) => patterns.includes(passed));

/** True if two keys are never the same. Each is a pattern, or a parameter whose callers then have to be known. */
export function areDifferentKeys(one: KeyParameter | string, other: KeyParameter | string): boolean {
  if (typeof one !== 'string' && typeof other !== 'string' && one.fn === other.fn) return false;
  const first = patternsOf(one);
  const second = first && patternsOf(other);
  return !!second && first.every((a) => second.every((b) => areDifferent(a, b)));
}

/** @param calls a command, and the calls that lead to it */
function listKeysOfCommand([site, ...calls]: readonly Node[], extent: Extent = 'all'): PassedKey[] {
  const key = site && findFile(site) && commandAt(site)?.keys[0];
  return (key && trySearch(() => listPassedKeys(key, extent, calls.filter(isInvocation)))) ?? [];
}

/** The pattern of a key as it is written, unless that has no text. */
function readOwnText(key: Node): string[] {
  const parts = evaluateString(key);
  return countLiterals(parts) > 0 ? [keyPatternOf(parts)] : [];
}

const isDataKey = ({ pattern }: PassedKey): boolean => pattern !== null && !hasLockWord(pattern);

/**
 * True if the callers of a command's function pass it keys, and none that an acquire gets. The acquire's keys have to be known. An
 * unknown key of the command counts as one of them only in a file that calls both.
 */
export function isSentForOtherKeys(command: readonly Node[], acquire: readonly Node[]): boolean {
  const acquired = listKeysOfCommand(acquire, 'untilUnknown');
  if (acquired.length === 0 || !acquired.every(isKnown)) return false;
  const passed = listKeysOfCommand(command);
  const mayMeet = (one: PassedKey, other: PassedKey): boolean =>
    one.pattern === null
      ? fileOf(one.place) === fileOf(other.place)
      : !areDifferent(one.pattern, other.pattern);
  return passed.some(isDataKey) && !passed.some((one) => acquired.some((other) => mayMeet(one, other)));
}

/** What callers pass for the parameter that a key is made of. It stands in for a key that cannot be read, such as a hash or a list's item. */
function listPassedArguments(key: Node): PassedKey[] {
  const parameter =
    findKeySource(key)?.variable.identifiers[0] ?? variableNamesIn(resolve(key)).find(asParameter);
  return (parameter && trySearch(() => listPassedKeys(parameter, 'all'))) ?? [];
}

/**
 * True if the callers of a key's function pass it several keys, and no acquire beside the command or a caller gets one of them.
 * @param key the key of a command, or an argument that is forwarded to one
 */
export const servesData: (key: Node) => boolean = recursive((key: Node) => {
  const forwarded = findForwardedCommand(key);
  const sent = forwarded?.command.keys[0] ?? key;
  const whole = trySearch(() => listPassedKeys(sent, 'all', forwarded ? [forwarded.call] : [])) ?? [];
  const isRead = whole.some(isKnown);
  const passed = isRead ? whole : listPassedArguments(key);
  const called = passed.filter(({ place }) => isInvocation(place));
  if (new Set(called.map(({ pattern }) => pattern)).size < 2 || !called.some(isDataKey)) return false;
  const acquired = [...new Set([sent, key, ...called.map(({ place }) => place)].map(fileOf))]
    .flatMap((file) => file.facts().commands)
    .filter(({ options }) => options.nx)
    .flatMap(({ call, keys }) =>
      [...listKeysOfCommand([call]), ...(isRead ? [] : keys.flatMap(listPassedArguments))].flatMap(
        ({ pattern }) => pattern ?? keys.flatMap(readOwnText),
      ),
    );
  return called.some((one) => isDataKey(one) && acquired.every((other) => areDifferent(one.pattern, other)));
}, false);
