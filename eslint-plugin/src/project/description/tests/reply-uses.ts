/** Follows the reply of a test's GET to the uses that may tell a lock's old value from a token. A use that is not understood may. */
import { propertyName } from 'lockproof-engine/syntax';
import { isEquality, otherOperand, testsPresence } from '../../../semantic/flow/reply-uses.ts';
import { isConcatenation, logCallAround, traceValue, type Flow } from '../../../semantic/flow/trace.ts';
import { IMPORTS, WITH_TESTS } from '../../../semantic/reach.ts';
import { isEmptyValue, targetOf } from '../../../semantic/resolution/definitions.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { fileOf, projectOf, textOf } from '../../../semantic/sources.ts';
import { constantTextOf, type CallStack } from '../../../semantic/strings/evaluate.ts';
import {
  calleeName,
  functionOf,
  functionsAround,
  isCallOf,
  parentOf,
  unwrap,
} from '../../../semantic/syntax/ast.ts';
import { asParameter, resultsOf } from '../../../semantic/syntax/functions.ts';
import { readsOf, variablesIn } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { listItemReads } from '../uses/readers.ts';
import { isAssertion, isStubMember, isTestCase, SPIES } from './frameworks.ts';

export type Use = Flow['source'];

interface Search {
  readonly value: string;
  /** The GET, or the outermost call of a helper that leads to it. */
  readonly origin: Node;
}

export const isTestCode = (node: Node): boolean => projectOf(node).isTest(fileOf(node).path);

/** @param enters decides whether the reply is followed into the code around a node */
export function listUsesOfValue(
  read: CallExpression,
  stack: CallStack,
  value: string,
  enters: (node: Node) => boolean,
): Use[] {
  const seen = new Set<Node>();
  const search = { value, origin: stack.at(-1) ?? read };
  const follow = (start: Use): Use[] => {
    if (seen.has(start.node)) return [];
    seen.add(start.node);
    const ends = traceValue(
      [start],
      () => false,
      (flow) => !enters(flow.node) || endsFlow(flow),
    );
    return ends.flatMap((end) => {
      const onward = [...listItemReads(end, start), ...listPolls(end)];
      if (onward.length > 0) return onward.flatMap(follow);
      return enters(end.node) && !isHarmless(end, search) ? [end] : [];
    });
  };
  const reply = read.arguments.slice(1).flatMap((one) => targetOf(one, IMPORTS)?.params.slice(1) ?? []);
  const starts = reply.length > 0 ? reply.flatMap(variablesIn).flatMap(readsOf) : [read];
  // Nothing awaits a GET that is queued in a pipeline. Its reply comes from `exec`.
  if (reply.length === 0 && read.parent.type === 'ExpressionStatement') return [{ node: read, stack }];
  return starts.flatMap((node) => follow({ node, stack }));
}

/** Methods of promises and lists that hand the reply on unchanged. */
const PASSES_ON = /^(?:add|catch|every|filter|finally|forEach|map|push|some|then|toString)$/;

/** True where data flow would take a part of the reply for the whole, or guess where it goes. */
function endsFlow({ node, path, stack }: Flow): boolean {
  const parent = parentOf(node);
  if (!parent || logCallAround(node, path)) return false;
  if (parent.type === 'MemberExpression')
    return (
      parent.property === node ||
      !(path.length > 0 || parent.computed || PASSES_ON.test(propertyName(parent) ?? ''))
    );
  // Other test files may read a field or an exported variable.
  if (parent.type === 'AssignmentExpression') return parent.right === node && !isLocal(parent.left);
  const fn = findReturningFunction(node);
  if (fn) return fn.parent.type !== 'CallExpression' && fn !== (stack[0] && targetOf(stack[0].callee));
  return isConcatenation(parent) || parent.type === 'SpreadElement';
}

const isLocal = (target: Node): boolean =>
  target.type !== 'MemberExpression' &&
  variablesIn(target).every(({ defs }) => defs[0]?.parent?.parent.type !== 'ExportNamedDeclaration');

function findReturningFunction(node: Node): FunctionNode | null {
  const fn = functionOf(node);
  return fn && resultsOf(fn).some((result) => unwrap(result) === unwrap(node)) ? fn : null;
}

/** The call that yields what its callback returns, as in `expect.poll(() => redis.get(key))`. */
function listPolls({ node, stack }: Use): Use[] {
  const call = findReturningFunction(node)?.parent;
  const isPoll =
    call?.type === 'CallExpression' && /^(?:expect\.poll|vi\.wait(?:For|Until))$/.test(textOf(call.callee));
  return isPoll ? [{ node: call, stack }] : [];
}

function isHarmless({ node, stack }: Use, search: Search): boolean {
  if (testsPresence(node)) return true;
  const fn = findReturningFunction(node);
  if (fn) return isTestCase(fn.parent) || makesStub(fn.parent) || isJudgedAtCalls(fn, search);
  return listCompared(node)?.every((other) => isOtherValue(other, stack, search)) ?? false;
}

/** A stub returns the reply to the code under test. */
const makesStub = (call: Node): boolean =>
  call.type === 'CallExpression' &&
  (isCallOf(call, ['fake', 'fn', ...SPIES]) || isStubMember(calleeName(call) ?? ''));

/** True for a helper that sends the GET, and whose calls are all in sight. The reply is followed again from each of them. */
function isJudgedAtCalls(fn: FunctionNode, { origin }: Search): boolean {
  if (fn.parent.type === 'CallExpression' || !functionsAround(origin).includes(fn)) return false;
  const { calls, escape } = callersOf(fn, WITH_TESTS);
  // A method without calls may have unseen ones.
  const isNamed = fn.type === 'FunctionDeclaration' || fn.parent.type === 'VariableDeclarator';
  return (
    !escape && (isNamed || calls.length > 0) && calls.every((call) => targetOf(call.callee, IMPORTS) === fn)
  );
}

/** Words of an assertion that ask only whether there is a value, or for its type. */
const ASKS_FOR_PRESENCE =
  /^(?:an?|assert|be|deep|eventually|exists?|expect|falsy|is(?:Not)?(?:Null|Ok|String)|not(?:Exists|Ok)?|null|ok|poll|resolves|soft|to|toBe(?:Defined|Falsy|Null|Nullable|Truthy|TypeOf|Undefined)|truthy|undefined)$/;

const ASKS_FOR_EQUALITY =
  /^(?:(?:assert|to)?(?:not)?(?:deep)?(?:strict)?equals?|eql?|is|toBe|toMatchObject)$/i;

/** What an operator or an assertion compares the node with. Null if the node is used in any other way. */
function listCompared(node: Node): Node[] | null {
  const parent = parentOf(node);
  if (isEquality(parent)) return [otherOperand(parent, node)];
  const call = isAssertion(node) ? node : parent;
  if (call?.type !== 'CallExpression') return null;
  const links = listLinks(call);
  const words = links.map(
    (link) => (link.type === 'CallExpression' ? calleeName(link) : propertyName(link)) ?? '',
  );
  if (!words.every((word) => ASKS_FOR_PRESENCE.test(word) || ASKS_FOR_EQUALITY.test(word))) return null;
  const compared = links.flatMap((link, at) =>
    link.type === 'CallExpression' && ASKS_FOR_EQUALITY.test(words[at] ?? '')
      ? link.arguments.slice(0, 2)
      : [],
  );
  // In `expect(other).toBe(node)`, the other side is further down the chain.
  return compared.length === 1 && compared[0] === node ? null : compared.filter((one) => one !== node);
}

/** The node, and the members and calls that are chained to it. */
function listLinks(node: Node): Node[] {
  const parent = parentOf(node);
  const isChained =
    (parent?.type === 'MemberExpression' && parent.object === node) ||
    (parent?.type === 'CallExpression' && parent.callee === node);
  return isChained ? [node, ...listLinks(parent)] : [node];
}

/** True if the old value and a token compare alike with the expression. */
function isOtherValue(expression: Node, stack: CallStack, search: Search): boolean {
  const node = unwrap(expression);
  const isOther = (part: Node | null): boolean => !part || isOtherValue(part, stack, search);
  if (node.type === 'ArrayExpression') return node.elements.every(isOther);
  if (node.type === 'ObjectExpression') return node.properties.every(isOther);
  if (node.type === 'Property') return isOther(node.value);
  if (isEmptyValue(node) || /^expect\.any(?:thing)?\(/.test(textOf(node))) return true;
  // Loose equality converts the reply to a number.
  if (node.type === 'Literal' && typeof node.value !== 'string') return false;
  const text = constantTextOf(node, stack);
  if (text !== null) return text !== search.value;
  const parameter = asParameter(node);
  if (!parameter) return false;
  const at = stack.findIndex((call) => targetOf(call.callee, IMPORTS) === parameter.fn);
  const given = stack[at]?.arguments[parameter.index];
  return at < 0
    ? isJudgedAtCalls(parameter.fn, search)
    : !!given && isOtherValue(given, stack.slice(at + 1), search);
}
