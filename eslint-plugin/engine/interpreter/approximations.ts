/**
 * Records each guess where the interpreter makes it, and marks the value that it yields. `checkers/guesses/` judges them. An unknown
 * input, unknown work and a flipped branch on them are no guesses, because each of their values can occur.
 */
import { tracked } from '../caches.ts';
import { uniquenessOf } from '../knowledge/generators.ts';
import { isErrorSlot, isValueSlot } from '../knowledge/result-wrappers.ts';
import { isOwnerName } from '../knowledge/vocabulary.ts';
import {
  ancestorsInFunction,
  childrenOf,
  contains,
  isOfType,
  lastName,
  type Node,
  type TSESTree,
} from '../syntax.ts';
import type { CallSite } from './built-in/index.ts';
import { identifiersIn } from './facts.ts';
import type { Branch, Run } from './run.ts';
import type { Scope } from './scope.ts';
import {
  isApproximate,
  isClock,
  isNullish,
  isParameter,
  leavesOf,
  NULL,
  unknown,
  type Guess,
  type Value,
} from './values.ts';

type Choice = TSESTree.ConditionalExpression | TSESTree.IfStatement;

export function recordGuess(
  kind: Guess['kind'],
  { site, scope }: CallSite,
  inputs: readonly Value[] = [],
): Guess {
  const { run, activation } = scope;
  const guess = { kind, site, activation, eventIndex: run.events.length, inputs, loading: run.loading };
  if (!run.hidden) run.guesses.push(guess);
  return guess;
}

/** Marks a value that unread code is taken to pass on. An unknown one may be anything already. */
export function relay(value: Value, call: CallSite): Value {
  const guess = recordGuess('relay', call, [value]);
  return value.kind === 'unknown' || isApproximate(value) ? value : { ...value, guess };
}

/**
 * Reads a property that a relayed value does not have. The unread code must then have wrapped that value, as in `[error, value]` or
 * `{ error, data }`. Undefined for any other read.
 */
export function readEnvelope(value: Value, name: string): Value | undefined {
  const { guess, kind } = value;
  if (guess?.kind !== 'relay' || kind === 'list' || (kind === 'object' && value.properties.has(name)))
    return undefined;
  if (isErrorSlot(name)) return { ...NULL, guess };
  const hasNoProperties = kind === 'constant' && typeof value.value !== 'string';
  return hasNoProperties || isValueSlot(name) ? value : undefined;
}

/**
 * Marks a value that only an unknown condition has selected. Nothing shows that such a branch is ever taken.
 * @param site the assignment, `return` or arm that yields the value
 */
export function approximate(value: Value, site: Node, scope: Scope): Value {
  const { run, activation } = scope;
  if (isGuessedBound(value, site, run)) {
    const guess = recordGuess('bound', { site, scope });
    const bound = unknown(`bound:${activation.idAt(site)}`, 'computed', { from: [value], guess });
    // Its size is a guess, but on this path it is not zero.
    if (run.truthOf(value)) run.assume(bound);
    return bound;
  }
  const choices = listChoicesBefore(site);
  const isFallback =
    choices.length > 0 && hasTime(value) && choices.some((choice) => assumesNoId(choice, run));
  return isFallback ? markAsFallback(value, { site, scope }) : value;
}

/** Marks the time in `id || Date.now()`, if `id` is unknown. */
export const approximateFallback = (first: Value, second: Value, at: CallSite): Value =>
  first.kind === 'unknown' ? markAsFallback(second, at) : second;

const findChoiceAround = tracked((site: Node) => ancestorsInFunction(site).find(isChoice));

const isChoice = (node: Node): node is Choice => isOfType(node, 'IfStatement', 'ConditionalExpression');

/** The choice around a site and, for a `return`, the `if` statements of its block, which may have returned earlier. */
const listChoicesBefore = tracked((site: Node): Choice[] => {
  const siblings = site.type === 'ReturnStatement' ? childrenOf(site.parent) : [];
  return [findChoiceAround(site) ?? [], siblings.filter(isChoice)].flat();
});

const listBranchesAt = (choice: Choice, { branches }: Run): Branch[] =>
  branches.filter(({ site }) => site && (site === choice || contains(choice.test, site)));

/** True for the number in `if (ttl < 1000) ttl = 1000`. A 1 serves as a flag, unless it replaces the tested variable. */
function isGuessedBound(value: Value, site: Node, run: Run): boolean {
  if (value.kind !== 'constant' || typeof value.value !== 'number' || value.value < 1) return false;
  const choice = findChoiceAround(site);
  if (!choice || !comparesNumbers(choice.test)) return false;
  const isClamp = site.type === 'AssignmentExpression' && identifiersIn(choice.test).has(lastName(site.left));
  return (value.value > 1 || isClamp) && listBranchesAt(choice, run).length > 0;
}

const comparesNumbers = (node: Node): boolean =>
  node.type === 'BinaryExpression'
    ? ['<', '<=', '>', '>='].includes(node.operator)
    : childrenOf(node).some(comparesNumbers);

/** True if the run has guessed at a test for a generator such as `crypto.randomUUID`, or that the caller passed no id. */
const assumesNoId = (choice: Choice, run: Run): boolean =>
  listBranchesAt(choice, run).some(
    ({ condition, value }) =>
      lacksId(condition, value) ||
      [...identifiersIn(choice.test)].some((name) => uniquenessOf(name) === 'known'),
  );

function lacksId(condition: Value, holds: boolean): boolean {
  if (condition.kind !== 'unknown') return false;
  const { predicate, name } = condition;
  if (predicate?.kind === 'not') return lacksId(predicate.of, !holds);
  if (predicate) return holds && isNullish(predicate.right) === true && lacksId(predicate.left, false);
  return !holds && isArgument(condition) && (name === 'id' || isOwnerName(name));
}

const hasTime = (value: Value): boolean => leavesOf(value).some(isClock);

/** Marks each reading of the clock in a text or number. The ids stay, so the result equals the value. */
function markAsFallback(value: Value, at: CallSite, depth = 4): Value {
  const markAll = (parts: readonly Value[]): Value[] =>
    parts.map((part) => markAsFallback(part, at, depth - 1));
  if (value.kind === 'fresh')
    return hasTime(value) ? { ...value, guess: recordGuess('fallback', at) } : value;
  if (depth === 0 || (value.kind !== 'template' && value.kind !== 'unknown') || !hasTime(value)) return value;
  return value.kind === 'template'
    ? { ...value, parts: markAll(value.parts) }
    : { ...value, from: markAll(value.from) };
}

/** An argument stays symbolic in a text, even where the path assumes that it equals a word. A key is then the same on all paths. */
export function refineInText(value: Value, { run }: Scope): Value {
  const refined = run.refine(value);
  return isArgument(value) && refined.kind === 'constant' && typeof refined.value === 'string'
    ? value
    : refined;
}

export const isArgument = (value: Value | undefined): boolean =>
  isParameter(value) || (value?.kind === 'unknown' && value.origin === 'member' && isArgument(value.from[0]));

/** A promise cannot be called. So in `const owns = traced(async () => …)`, the unread code has returned a wrapper of its function. */
export function findWrappedFunction({ kind, guess }: Value): Value | undefined {
  const [fn, another] =
    kind === 'promise' && guess ? guess.inputs.filter((input) => input.kind === 'function') : [];
  return another ? undefined : fn;
}

/** As `relay`, for a result that may still be pending. */
export function relayResult(result: Value, call: CallSite): Value {
  if (result.kind !== 'promise') return relay(result, call);
  const record = (): void => void recordGuess('relay', call, [result.value]);
  if (result.state === 'pending') result.waiting.push(record);
  else record();
  return result;
}
