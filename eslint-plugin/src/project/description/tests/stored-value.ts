/**
 * Finds the tests that expect a lock's stored value, whether or not they can be seen to run the lock. One may drive a server in another
 * process, or be written in another language.
 *
 *     expect(await redis.get('job:lock:1')).toBe('running')
 *     expect(set).toHaveBeenCalledWith('job:lock:1', RUNNING, 'NX')
 */
import { compareKeys, isWrittenAsRaw } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { mayBeOneKey, wordsOf } from 'lockproof-engine/key-patterns';
import { isFunction, isOfType, propertyName } from 'lockproof-engine/syntax';
import { IMPORTS } from '../../../semantic/reach.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { nodesIn, spanOf, textOf, type Sources } from '../../../semantic/sources.ts';
import { constantTextOf, evaluateKey } from '../../../semantic/strings/evaluate.ts';
import { calleeName, rootOf } from '../../../semantic/syntax/ast.ts';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { closureOf } from '../../../support/groups.ts';
import type { CallExpression, Node, Span } from '../../../support/types.ts';
import { isScript } from '../../../workspace/languages.ts';
import { defineValueSearch, findSpeltExpectation } from '../../key-search/value-tests.ts';
import {
  ARGUMENT_MATCHERS,
  callsIn,
  isAssertion,
  isSkipped,
  isTestCase,
  readsArguments,
} from './frameworks.ts';
import { isTestCode, listNodesReached } from './reply-flow.ts';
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

/** True for a GET of the key, or a call of a helper that sends one, whose reply reaches a statement that may depend on the value. */
function expectsReply(call: CallExpression, pattern: string, value: string): boolean {
  const calls = closureOf([call], listHelperCalls);
  const keys = calls.flatMap(listKeysRead);
  if (!keys.some((key) => mayBeKey(key, pattern))) return false;
  const isNamed = (key: Node): boolean => mayBeOneKey(pattern, evaluateKey(key).pattern);
  const givesKey = calls.length > 1 && call.arguments.some(isNamed);
  const namesKey = givesKey || keys.some(isNamed);
  const follow = (read: CallExpression): Node[] => listNodesReached(read, (fn) => namesKey || isTestCode(fn));
  // A helper that only returns the reply puts its arguments into the key.
  const operands = calls.some(isAssertion)
    ? []
    : call.arguments.filter((one) => !isFunction(one)).flatMap(nodesIn);
  const reached = follow(call).filter((one) => !operands.includes(one));
  if (reached.some((one) => isText(one, value))) return true;
  // A helper's own GET is searched too, but there a key that its caller gives is unknown.
  const inHelpers = givesKey ? calls.slice(1).filter((one) => listKeysRead(one).length > 0) : [];
  return namesKey && [...reached, ...inHelpers.flatMap(follow)].some((one) => mayExpect(one, value));
}

/** Matchers that pass for a token as they do for the old value. */
const IGNORES_VALUE =
  /^(?:any|anything|assert|expect|exists?|ok|notOk|is(?:Not)?(?:Null|Ok)|toBe(?:Defined|Falsy|Null|Nullable|Truthy|TypeOf|Undefined))$/;

/** True where the value is spelt in another way, as by a pattern, a number, a snapshot, a table or a matcher of the project's own. */
function mayExpect(node: Node, value: string): boolean {
  if (node.type === 'Literal')
    return 'regex' in node || (node.parent.type === 'BinaryExpression' && node.raw === value);
  if (node.type !== 'CallExpression' || !isAssertion(node) || node.parent.type === 'MemberExpression')
    return false;
  const expected = propertyName(rootOf(node)) === 'assert' ? node.arguments.slice(1, 2) : node.arguments;
  return (
    !IGNORES_VALUE.test(calleeName(node) ?? '') &&
    !expected
      .flatMap((one) => (one.type === 'ArrayExpression' ? nodesIn(one) : one))
      .some((one) => isPlainExpectation(one, value))
  );
}

/** True if the search for the value's text decides about an expectation. For a helper's parameter, it does so at the helper's calls. */
function isPlainExpectation(node: Node, value: string): boolean {
  const owner = asParameter(node)?.fn;
  if (owner) return !isTestCase(owner.parent);
  const text = node.type === 'Literal' && typeof node.value !== 'string' ? null : constantTextOf(node);
  if (text === null) return /^(?:null|undefined|true|false|expect\.any.*)$/.test(textOf(node));
  return !text || text === value || !(value.includes(text) || text.includes(`"${value}"`));
}

/** The calls within a function of the test code. The search for the key's readers covers the application's functions. */
const listHelperCalls = tracked(({ callee }: CallExpression): readonly CallExpression[] => {
  const helper = targetOf(callee, IMPORTS);
  return helper && isTestCode(helper) ? callsIn(helper) : [];
});

/** The keys of `get(key)`, `mget([key])` and `call('GET', key)`. A test's client is often unresolved, so the method's name decides. */
function listKeysRead(call: CallExpression): Node[] {
  const words = call.arguments.flatMap((one) =>
    one.type === 'ArrayExpression' ? one.elements.filter((word) => word !== null) : one,
  );
  const first = isWrittenAsRaw(calleeName(call) ?? '') && words.shift();
  const command = (first ? constantTextOf(first) : calleeName(call)) ?? '';
  if (/^mget$/i.test(command)) return words;
  return /^get(?:async|buffer|del|ex)?$/i.test(command) ? words.slice(0, 1) : [];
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
