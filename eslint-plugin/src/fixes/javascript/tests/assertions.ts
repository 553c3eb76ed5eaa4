/**
 * Finds the assertions on a value or on arguments that a token changes, and updates the plain ones.
 *
 *     expect(redis.set).toHaveBeenCalledWith(key, '1', 'NX')  →  (key, expect.any(String), 'NX')
 *     expect(gate.unlock).toHaveBeenCalledWith(key)           →  (key, expect.any(String))
 *     expect(gate.unlock).not.toHaveBeenCalledWith(key)       →  that assertion, and one with the token
 */
import { contains, propertyName } from 'lockproof-engine/syntax';
import { isCallOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { invocationOf } from '../../../semantic/syntax/functions.ts';
import { nodesIn, spanOf, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { constantTextOf, evaluateString } from '../../../semantic/strings/evaluate.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import type { Caveat, DraftEdit } from '../../draft/index.ts';
import { editRange, insertAfter, insertArgument, replace } from '../text/edits.ts';
import type { ChangedUse, MovedCall, PassedValue } from './change.ts';
import { expectsOtherConstant } from '../../../project/description/tests/expectations.ts';
import { callsIn, isAssertion } from '../../../project/description/tests/frameworks.ts';
import { mayRun } from '../../../project/description/tests/runs.ts';
import {
  expectedArguments,
  listSpies,
  listStubUses,
  mayReadArgument,
  membersNamed,
  nodesNamed,
  stubNamesOf,
  type StubUse,
} from '../../../project/description/tests/stubs.ts';
import type { Suite } from '../../../project/description/tests/suite.ts';

export const ANY_TOKEN = 'expect.any(String)';

const describe = (change: Caveat['change'], node: Node, ...edits: DraftEdit[]): Caveat => ({
  change,
  at: spanOf(node),
  ...(edits.length > 0 && { testUpdate: { change: 'testAcceptsToken', edits } }),
});

type Runs = (call: Node, beside: Node) => boolean;

/**
 * The assertions on the argument by which a call passes the lock's value.
 * @param outer the outermost call of the same acquire, which gives the value
 */
export function listPassedValueDoubts(
  suite: Suite,
  { call, value }: PassedValue,
  outer: PassedValue,
  runs: Runs,
): Caveat[] {
  const constant = outer.value && constantTextOf(outer.value);
  const position = call.arguments.findIndex((each) => !!value && contains(each, value));
  return listAssertionsOn(suite, call, position).flatMap((assertion) => {
    const expected = expectedArguments(assertion)?.[position];
    if ((expected && acceptsAnyString(expected)) || !runs(outer.call, assertion.node)) return [];
    if (!expected && value && expectsOtherConstant(assertion.node, value)) return [];
    // An assertion on a value that varies says more than that it is a string.
    const isPlain = expected && constant !== null && constantTextOf(expected) === constant;
    return describe('testExpectsValue', assertion.node, ...(isPlain ? [replace(expected, ANY_TOKEN)] : []));
  });
}

export function listValueDoubts(suite: Suite, use: ChangedUse, runs: Runs): Caveat[] {
  const constant = use.value && constantTextOf(use.value);
  const calls = use.call === use.command.call ? [use] : [use.command, use];
  const ofCalls = calls.flatMap((passed) => listPassedValueDoubts(suite, passed, use, runs));
  const ofStore = suite.programs
    .flatMap(callsIn)
    .filter((call) => constant !== null && expectsStored(call, constant) && runs(use.call, call));
  return [...ofCalls, ...ofStore.map((call) => describe('testExpectsValue', call))];
}

/**
 * The stubs of an owner check's read that reply with the old value. A test knows that value if it is a constant, or if the test fixes
 * its source, as `vi.spyOn(Math, 'random')` does.
 */
export function listReplyDoubts(suite: Suite, acquire: ChangedUse, read: ChangedUse, runs: Runs): Caveat[] {
  if (!acquire.value) return [];
  const constant = constantTextOf(acquire.value);
  const isFixed = callsIn(resolve(acquire.value)).some((source) => isFixedByTests(suite, source));
  const mayBeOldValue = (reply: Node): boolean =>
    constantTextOf(reply) !== null && (isFixed || constantTextOf(reply) === constant);
  return stubNamesOf(read.call)
    .flatMap((name) => listStubUses(suite, name))
    .filter((use) => listGivenReplies(use).some(mayBeOldValue) && runs(acquire.call, use.node))
    .map(({ node }) => describe('testExpectsValue', node));
}

const listGivenReplies = ({ isAssertion: asserts, call }: StubUse): Node[] =>
  call && !asserts ? callsIn(call).flatMap((each) => each.arguments.slice(0, 1)) : [];

const isFixedByTests = (suite: Suite, source: CallExpression): boolean =>
  stubNamesOf(source).some((name) => listSpies(suite, name).length + membersNamed(suite, name).length > 0) ||
  (qualifiedNameOf(source.callee) === 'Date.now' && nodesNamed(suite, 'setSystemTime').length > 0);

export const listArgumentDoubts = (suite: Suite, { call, position }: MovedCall): Caveat[] =>
  listAssertionsOn(suite, call, position)
    .filter(({ node }) => mayRun(suite, call, node))
    .flatMap((assertion) => {
      const { node, call: matcher } = assertion;
      const expected = expectedArguments(assertion);
      if (!matcher || !expected || expected.some(isSpread) || position === null || position < expected.length)
        return describe('testExpectsArguments', node);
      const added = [...Array<string>(position - expected.length).fill('undefined'), ANY_TOKEN];
      const edit = insertArgument(matcher, matcher.arguments.length, added.join(', '));
      return assertion.members.includes('not')
        ? repeatWithToken(node, matcher, edit)
        : describe('testExpectsArguments', node, edit);
    });

/** A negative assertion has to go on ruling out the call without a token, which is the blind release. */
function repeatWithToken(stub: Node, matcher: CallExpression, addToken: DraftEdit): Caveat | [] {
  const statement = matcher.parent;
  const siblings = statement.type === 'ExpressionStatement' ? statementsIn(statement.parent) : null;
  if (!siblings) return describe('testExpectsArguments', stub);
  const repeated = editRange(statement, statement.range, [addToken]);
  const squeeze = (code: string): string => code.replace(/[\s,]/g, '');
  return siblings.some((other) => squeeze(textOf(other)) === squeeze(repeated))
    ? []
    : describe('testExpectsArguments', stub, insertAfter(statement, repeated));
}

/**
 * The places where tests depend on a function's arguments through its stub, under whatever name they hold that.
 * @param position that of the new parameter
 */
export const listSignatureUses = (programs: Suite['programs'], name: string, position: number): StubUse[] =>
  listStubUses({ programs, withImporters: true }, name).filter((use) => mayReadArgument(use, position));

const listAssertionsOn = (suite: Suite, call: CallExpression, position: number | null): StubUse[] =>
  stubNamesOf(call)
    .flatMap((name) => listStubUses(suite, name))
    .filter((use) => mayReadArgument(use, position) && mayDescribe(expectedArguments(use), call));

const isSpread = ({ type }: Node): boolean => type === 'SpreadElement';

/** False if the expected arguments are those of another call of the same method. */
export function mayDescribe(expected: readonly Node[] | null, { arguments: given }: CallExpression): boolean {
  if (!expected || [...expected, ...given].some(isSpread)) return true;
  return (
    expected.length === given.length && given.every((argument, index) => mayEqual(argument, expected[index]))
  );
}

function mayEqual(argument: Node, expected: Node | undefined): boolean {
  const text = expected ? constantTextOf(expected) : null;
  const pattern = evaluateString(argument).map((part) => ('text' in part ? RegExp.escape(part.text) : '.*'));
  return text === null || new RegExp(`^${pattern.join('')}$`, 's').test(text);
}

const acceptsAnyString = (node: Node): boolean =>
  isCallOf(node, ['anything']) ||
  (node.type === 'CallExpression' &&
    isCallOf(node, ['any']) &&
    node.arguments.some((type) => propertyName(type) === 'String'));

/** True for `expect(store.get(key)).toBe('1')` and `assert.equal(await redis.get(key), '1')`. */
const expectsStored = (call: CallExpression, value: string): boolean =>
  isAssertion(call) &&
  nodesIn(call).some((node) => isCallOf(resolve(node), ['get']) && !isAskedForField(node)) &&
  call.arguments.some((each) => (each.type === 'Literal' ? each.value : constantTextOf(each)) === value);

/** The reply of Redis has no fields, but the response of `request(app).get(url)` has. */
const isAskedForField = (value: Node): boolean => {
  const { parent } = wrapped(value);
  return parent?.type === 'MemberExpression' && parent.object === wrapped(value) && !invocationOf(parent);
};
