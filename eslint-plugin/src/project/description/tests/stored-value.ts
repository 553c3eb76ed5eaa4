/**
 * Finds the tests that expect a lock's stored value, whether or not they can be seen to run the lock. One may drive a server in another
 * process, or be written in another language.
 *
 *     expect(await redis.get('job:lock:1')).toBe('running')
 *     expect(set).toHaveBeenCalledWith('job:lock:1', RUNNING, 'NX')
 */
import { compareKeys, isWrittenAsRaw } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { isListedBy, mayBeOneKey, wordsOf } from 'lockproof-engine/key-patterns';
import { isFunction, isOfType } from 'lockproof-engine/syntax';
import { IMPORTS } from '../../../semantic/reach.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { nodesIn, spanOf, textOf, type Sources } from '../../../semantic/sources.ts';
import { constantTextOf, evaluateKey, type CallStack } from '../../../semantic/strings/evaluate.ts';
import { calleeName, functionOf, functionsAround } from '../../../semantic/syntax/ast.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { closureOf } from '../../../support/groups.ts';
import type { CallExpression, Node, Span } from '../../../support/types.ts';
import { isScript } from '../../../workspace/languages.ts';
import { defineValueSearch, findSpeltExpectation } from '../../key-search/value-tests.ts';
import { ARGUMENT_MATCHERS, callsIn, isSkipped, isTestCase, readsArguments } from './frameworks.ts';
import { isTestCode, listUsesOfValue, type Use } from './reply-uses.ts';
import { listTestImporters } from './test-files.ts';

export const findTestsOfValue = defineValueSearch('tests of value', findExpectation, listTestImporters);

function findExpectation(project: Sources, test: string, pattern: string, value: string): Span[] {
  const program = isScript(test) ? project.parse(test)?.sourceCode.ast : null;
  if (!program) return findSpeltExpectation(project, test, pattern, value);
  for (const call of callsIn(program)) {
    const read = findExpectedRead(call, pattern, value);
    if (!(read || expectsSet(call, pattern, value)) || isSkipped(call)) continue;
    // A helper that expects the value, whatever its arguments are, is the place to change.
    return [spanOf(read && findExpectedRead(read, pattern, value) ? read : call)];
  }
  return [];
}

/**
 * A GET of the key that the call sends, and whose reply is used in a way that may depend on the value. If the key is not shown to be
 * the lock's, the value must also be spelt beside that use.
 */
function findExpectedRead(call: CallExpression, pattern: string, value: string): CallExpression | undefined {
  return listReads(call, []).find(({ read, key, stack }) => {
    if (!mayBeKey(key, pattern, stack)) return false;
    const isLock = mayBeOneKey(pattern, evaluateKey(key, stack).pattern) || listsKey(call, pattern);
    const operands = call.arguments.filter((one) => !isFunction(one)).flatMap(nodesIn);
    const spellsValue = (use: Use): boolean =>
      nodesIn(extentOf(use.node)).some((one) => !operands.includes(one) && isText(one, value, use.stack));
    const uses = listUsesOfValue(read, stack, value, (node) => isLock || isTestCode(node));
    return isLock ? uses.length > 0 : uses.some(spellsValue);
  })?.read;
}

interface Read {
  readonly read: CallExpression;
  readonly key: Node;
  readonly stack: CallStack;
}

/** The GETs that a call sends, itself or through helpers. */
function listReads(call: CallExpression, stack: CallStack): Read[] {
  if (stack.includes(call)) return [];
  const inHelpers = listHelperCalls(call)
    .filter(leadsToRead)
    .flatMap((inner) => listReads(inner, [call, ...stack]));
  return [...listKeysRead(call).map((key) => ({ read: call, key, stack })), ...inHelpers];
}

const leadsToRead = tracked((call: CallExpression): boolean =>
  closureOf([call], listHelperCalls).some((one) => listKeysRead(one).length > 0),
);

/** True if the test asks KEYS or SCAN for the lock's key, and so may read it without naming it. */
const listsKey = (call: CallExpression, pattern: string): boolean =>
  callsIn(functionsAround(call).find((fn) => isTestCase(fn.parent)) ?? functionOf(call) ?? call)
    .filter((one) => /^(?:keys|scan\w*)$/.test(calleeName(one) ?? ''))
    .flatMap((one) => one.arguments.flatMap(nodesIn))
    .some((one) => isListedBy(pattern, constantTextOf(one) ?? ''));

/** A use's statement. If the reply is stored out of sight, the code that follows may have it too. */
function extentOf(node: Node): Node {
  const fn = functionOf(node);
  if (isOfType(node.parent, 'AssignmentExpression', 'ExpressionStatement', 'VariableDeclarator'))
    return fn ?? node;
  return statementOf(node) ?? (fn?.parent.type === 'CallExpression' ? fn.parent : fn) ?? node;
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
function mayBeKey(key: Node, pattern: string, stack: CallStack = []): boolean {
  const other = evaluateKey(key, stack);
  const [own, its] = [wordsOf(pattern), wordsOf(other.pattern)];
  return (
    compareKeys({ pattern }, other).value !== 'different' ||
    own.every((word) => its.includes(word)) ||
    its.every((word) => own.includes(word)) ||
    own.slice(1).includes(its[0] ?? '')
  );
}

const isText = (node: Node, text: string, stack: CallStack = []): boolean =>
  isOfType(node, 'Identifier', 'Literal', 'MemberExpression', 'TemplateLiteral') &&
  (node.type === 'Literal' ? node.value : constantTextOf(node, stack)) === text;
