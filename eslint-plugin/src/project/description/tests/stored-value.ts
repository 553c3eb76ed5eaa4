/**
 * Finds the tests that expect a lock's stored value, whether or not they can be seen to run the lock. One may drive a server in another
 * process, or be written in another language.
 *
 *     expect(await redis.get('job:lock:1')).toBe('running')
 *     expect(set).toHaveBeenCalledWith('job:lock:1', RUNNING, 'NX')
 */
import { compareKeys } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { wordsOf } from 'lockproof-engine/key-patterns';
import { ancestorsOf, contains, isOfType } from 'lockproof-engine/syntax';
import { IMPORTS } from '../../../semantic/reach.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { fileOf, nodesIn, projectOf, spanOf, textOf, type Sources } from '../../../semantic/sources.ts';
import { constantTextOf, evaluateKey } from '../../../semantic/strings/evaluate.ts';
import { calleeName, functionOf, isCallOf } from '../../../semantic/syntax/ast.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { readsOf, variablesIn } from '../../../semantic/syntax/variables.ts';
import { closureOf } from '../../../support/groups.ts';
import type { CallExpression, Node, Span } from '../../../support/types.ts';
import { isScript } from '../../../workspace/languages.ts';
import { defineValueSearch, findSpeltExpectation } from '../../key-search/value-tests.ts';
import { ARGUMENT_MATCHERS, callsIn, isAssertion, isSkipped, readsArguments } from './frameworks.ts';
import { listTestImporters } from './test-files.ts';

export const findTestsOfValue = defineValueSearch('tests of value', findExpectation, listTestImporters);

function findExpectation(project: Sources, test: string, pattern: string, value: string): Span[] {
  const program = isScript(test) ? project.parse(test)?.sourceCode.ast : null;
  if (!program) return findSpeltExpectation(project, test, pattern, value);
  const found = callsIn(program).find(
    (call) => (expectsReply(call, pattern, value) || expectsSet(call, pattern, value)) && !isSkipped(call),
  );
  return found ? [spanOf(found)] : [];
}

/** True for a GET of the key, or a call of a helper that sends one, whose reply reaches a statement that has the value. */
function expectsReply(call: CallExpression, pattern: string, value: string): boolean {
  const reached = closureOf([call], listHelperCalls);
  if (!reached.flatMap(listKeysRead).some((key) => mayBeKey(key, pattern))) return false;
  // A helper that only returns the reply puts its arguments into the key.
  const operands = reached.some(isAssertion) ? [] : call.arguments.flatMap(nodesIn);
  return closureOf<Node>([call], listReadsOfResult)
    .flatMap((reply) => nodesIn(statementOf(reply) ?? functionOf(reply)?.body ?? reply))
    .some((one) => !operands.includes(one) && isText(one, value));
}

/** The calls within a function of the test code. The search for the key's readers covers the application's functions. */
const listHelperCalls = tracked(({ callee }: CallExpression): readonly CallExpression[] => {
  const helper = targetOf(callee, IMPORTS);
  return helper && projectOf(helper).isTest(fileOf(helper).path) ? callsIn(helper) : [];
});

/** The keys of `get(key)`, `mget([key])` and `call('GET', key)`. A test's client is often unresolved, so the method's name decides. */
function listKeysRead(call: CallExpression): Node[] {
  const words = call.arguments.flatMap((one) =>
    one.type === 'ArrayExpression' ? one.elements.filter((word) => word !== null) : one,
  );
  const first = isCallOf(call, ['call', 'customCommand', 'send', 'sendCommand']) && words.shift();
  const command = (first ? constantTextOf(first) : calleeName(call)) ?? '';
  if (/^mget$/i.test(command)) return words;
  return /^get(?:async|buffer|del|ex)?$/i.test(command) ? words.slice(0, 1) : [];
}

/** The reads of the variables that the node's statement gives a value made from it. */
function listReadsOfResult(node: Node): Node[] {
  const statement = statementOf(node);
  return ancestorsOf(node)
    .filter((one) => !!statement && contains(statement, one))
    .flatMap((one) =>
      one.type === 'VariableDeclarator' ? one.id : one.type === 'AssignmentExpression' ? one.left : [],
    )
    .flatMap(variablesIn)
    .flatMap(readsOf);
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
