/**
 * Finds the tests that expect a lock's stored value, whether or not they can be seen to run the lock. One may drive a server in another
 * process, or be written in another language.
 *
 *     expect(await redis.get('job:lock:1')).toBe('running')
 *     expect(set).toHaveBeenCalledWith('job:lock:1', RUNNING, 'NX')
 */
import { compareKeys } from 'lockproof-engine';
import { wordsOf } from 'lockproof-engine/key-patterns';
import { isOfType } from 'lockproof-engine/syntax';
import { nodesIn, spanOf, textOf, type Sources } from '../../../semantic/sources.ts';
import { constantTextOf, evaluateKey } from '../../../semantic/strings/evaluate.ts';
import { calleeName, isCallOf } from '../../../semantic/syntax/ast.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import type { CallExpression, Node, Span } from '../../../support/types.ts';
import { isScript } from '../../../workspace/languages.ts';
import { defineValueSearch, findSpeltExpectation } from '../../key-search/value-tests.ts';
import { ARGUMENT_MATCHERS, callsIn, isSkipped, readsArguments } from './frameworks.ts';

export const findTestsOfValue = defineValueSearch('tests of value', findExpectation);

function findExpectation(project: Sources, test: string, pattern: string, value: string): Span[] {
  const program = isScript(test) ? project.parse(test)?.sourceCode.ast : null;
  if (!program) return findSpeltExpectation(project, test, pattern, value);
  const found = callsIn(program).find(
    (call) => (expectsReply(call, pattern, value) || expectsSet(call, pattern, value)) && !isSkipped(call),
  );
  return found ? [spanOf(found)] : [];
}

/** True for a GET of the key in a statement that also has the value. */
function expectsReply(call: CallExpression, pattern: string, value: string): boolean {
  const [key] = call.arguments;
  if (!key || !isCallOf(call, ['get']) || !mayBeKey(key, pattern)) return false;
  const inKey = nodesIn(key);
  return nodesIn(statementOf(call) ?? call.parent).some((one) => !inKey.includes(one) && isText(one, value));
}

/** The stub's name is a heuristic for a SET. With NX, a variable in the value's position may hold the value. */
function expectsSet(call: CallExpression, pattern: string, value: string): boolean {
  const matcher = calleeName(call) ?? '';
  const skipped = ARGUMENT_MATCHERS.get(matcher) ?? (readsArguments(matcher) ? 0 : null);
  if (skipped === null || !/set/i.test(textOf(call.callee))) return false;
  const expected = call.arguments.slice(skipped);
  const [key, given, ...options] = expected;
  if (!key || !mayBeKey(key, pattern)) return false;
  const isUnknown = isOfType(given, 'Identifier', 'MemberExpression') && constantTextOf(given) === null;
  return (
    expected.flatMap(nodesIn).some((one) => isText(one, value)) ||
    (isUnknown && options.some((option) => /\bnx\b/i.test(textOf(option))))
  );
}

/** A client or a wrapper may add a prefix, so a key that has more words than the lock's, or only a part of them, may be the same. */
function mayBeKey(key: Node, pattern: string): boolean {
  const other = evaluateKey(key);
  const [own, its] = [wordsOf(pattern), wordsOf(other.pattern)];
  return (
    compareKeys({ pattern }, other).value !== 'different' ||
    own.every((word) => its.includes(word)) ||
    its.every((word) => own.includes(word)) ||
    own.slice(1).includes(its[0] ?? '')
  );
}

const isText = (node: Node, text: string): boolean =>
  isOfType(node, 'Identifier', 'Literal', 'MemberExpression', 'TemplateLiteral') &&
  (node.type === 'Literal' ? node.value : constantTextOf(node)) === text;
