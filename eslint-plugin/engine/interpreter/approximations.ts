/** Keeps a guess of the interpreter from becoming a fact for the checkers. */
import { uniquenessOf } from '../knowledge/generators.js';
import { ancestorsOf, contains, isFunction, type Node } from '../syntax.js';
import { identifiersIn } from './facts.js';
import { Run } from './run.js';
import { Scope } from './scope.js';
import { isParameter, unknown, type Value } from './values.js';

/**
 * Makes a number unknown if a comparison of unknown numbers has selected it, as in `if (ttl < 1000) ttl = 1000`. Nothing shows that
 * this branch is ever taken. 0 and 1 stay, since they serve as flags.
 * @param site the assignment, `return` or arm that yields the value
 */
export function approximateBound(value: Value, site: Node, { run, activation }: Scope): Value {
  if (value.kind !== 'constant' || typeof value.value !== 'number' || value.value <= 1) return value;
  const choice = ancestorsOf(site).find(
    (node) => isFunction(node) || node.type === 'IfStatement' || node.type === 'ConditionalExpression',
  );
  const isGuessed = run.branches.some(
    (branch) =>
      choice &&
      'test' in choice &&
      (branch.site === choice || branch.site === choice.test) &&
      comparesNumbers(branch.condition),
  );
  return isGuessed ? unknown(`bound:${activation.idAt(site)}`, 'computed', { from: [value] }) : value;
}

const comparesNumbers = (condition: Value): boolean =>
  condition.kind === 'unknown' &&
  (condition.predicate?.kind === 'not' ? comparesNumbers(condition.predicate.of) : condition.name === '<');

/** An argument stays symbolic in a text, even where the path assumes that it equals a word. A key is then the same on all paths. */
export function refineInText(value: Value, { run }: Scope): Value {
  const refined = run.refine(value);
  return isArgument(value) && refined.kind === 'constant' && typeof refined.value === 'string'
    ? value
    : refined;
}

export const isArgument = (value: Value | undefined): boolean =>
  isParameter(value) || (value?.kind === 'unknown' && value.origin === 'member' && isArgument(value.from[0]));

/** True for the time in `id || Date.now()`, or behind a test for `crypto.randomUUID`, if the run only assumed that the first choice is missing. */
export function isGuessedFallback(value: Value, { branches }: Run): boolean {
  if (value.kind !== 'fresh' || value.source !== 'clock' || !value.site) return false;
  const { site } = value;
  const fn = ancestorsOf(site).find(isFunction);
  const isFirstChoice = (node: Node): boolean => {
    const { parent } = node;
    if (parent?.type === 'LogicalExpression' && parent.operator !== '&&')
      return parent.left === node && ancestorsOf(site).includes(parent) && !contains(node, site);
    const test =
      node.type === 'IfStatement' ? node.test : parent?.type === 'ConditionalExpression' && parent.test;
    return !!test && [...identifiersIn(test)].some((name) => uniquenessOf(name) === 'known');
  };
  return branches.some(({ site: test }) => {
    const around = test ? [test, ...ancestorsOf(test)] : [];
    return around.find(isFunction) === fn && around.some(isFirstChoice);
  });
}
