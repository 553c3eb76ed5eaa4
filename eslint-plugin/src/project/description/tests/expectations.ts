/** What a test's assertion expects of a value. */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { constantTextOf } from '../../../semantic/strings/evaluate.ts';
import { isCallOf } from '../../../semantic/syntax/ast.ts';
import type { Node } from '../../../support/types.ts';

const EQUALITY_MATCHERS = ['eq', 'eql', 'equal', 'equals', 'toBe', 'toEqual', 'toStrictEqual'];

const textOfConstant = (node: Node): string | null =>
  node.type === 'Literal' ? String(node.value) : constantTextOf(node);

/** The test passes today, so an assertion that expects another constant than the stored one is about another command. */
export function expectsOtherConstant(subject: Node, value: Node): boolean {
  const matcher = ancestorsOf(subject)
    .filter((one) => one.type === 'CallExpression')
    .find((call) => isCallOf(call, EQUALITY_MATCHERS) && contains(call.callee, subject));
  const [expected] = matcher?.arguments ?? [];
  const [stored, other] = [textOfConstant(value), expected ? textOfConstant(expected) : null];
  return stored !== null && other !== null && stored !== other;
}
