/** Follows the value that a reader gets from the lock, to tell whether a token in its place would matter. */
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { invocationOf, patternOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { isParsed, testsPresence } from '../../../semantic/flow/reply-uses.ts';
import type { CallStack } from '../../../semantic/strings/evaluate.ts';
import { logCallAround, traceValue, type Flow } from '../../../semantic/flow/trace.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { WITH_TESTS } from '../../../semantic/reach.ts';
import { fileOf } from '../../../semantic/sources.ts';
import { isPublished } from '../../../workspace/manifests.ts';
import { isInApplication } from '../sites/callers.ts';
import type { LockUse, UseFact } from '../../records/index.ts';
import type { JavaScriptUse } from './index.ts';

type ReaderFact = Extract<UseFact, 'handsValueOn' | 'logsValue' | 'readValue'>;

/**
 * `readValue` if code in sight compares or parses the value, or takes it apart.
 * @param stack the calls that lead to the read, as far as they are known
 */
export function describeReader(
  { call, op, callback, queued }: RedisCommand,
  stack: CallStack = [],
): ReaderFact {
  if (callback || queued || (op !== 'get' && op !== 'mget')) return 'readValue';
  const consumes = (flow: Flow): boolean =>
    dependsOnValue(flow) || isInError(flow.node) || leavesProject(flow);
  const ends = traceValue([{ node: call, stack }], () => true, consumes).filter(
    ({ node }) => !testsPresence(node),
  );
  const items = ends.flatMap((end) => listItemReads(end, { node: call, stack }));
  if ([...ends, ...traceValue(items, () => true, dependsOnValue)].some(dependsOnValue)) return 'readValue';
  return ends.every(isReturnedToNobody) ? 'logsValue' : 'handsValueOn';
}

/** True in the result of a function that nothing calls, and that no framework or other package can. */
function isReturnedToNobody({ node }: Flow): boolean {
  const fn = functionOf(node);
  if (!fn || !resultsOf(fn).some((result) => contains(result, node)) || isPublished(fileOf(fn).path))
    return false;
  const { calls, escape } = callersOf(fn, WITH_TESTS);
  const isDecorated = 'decorators' in fn.parent && fn.parent.decorators.length > 0;
  return calls.length === 0 && !escape && !isDecorated && isInApplication(fn);
}

/** Data flow ends at `const [a, b] = await Promise.all([…])`. Returns the reads of the items that may be the reply. */
export function listItemReads(
  { node: { parent }, path, stack }: Flow,
  reply: Flow['source'],
): Flow['source'][] {
  const target = parent && path.length === 0 && findTarget(parent);
  const pattern = target && patternOf(target);
  if (!pattern || pattern.type !== 'ArrayPattern') return [];
  const isListed = ({ node }: Flow): boolean => node.parent?.type === 'ArrayExpression';
  const listed = traceValue([reply], () => false, isListed).find(isListed)?.node;
  const list = listed?.parent?.type === 'ArrayExpression' ? listed.parent.elements : [];
  const index = list.some((one) => one?.type === 'SpreadElement')
    ? -1
    : list.findIndex((one) => one === listed);
  return pattern.elements
    .flatMap((item, at) => (item && (index < 0 || at === index) ? (bindingOf(patternOf(item)) ?? []) : []))
    .flatMap((variable) => readsOf(variable).map((node) => ({ node, stack })));
}

/** What a declaration, an assignment or the callback of `then` binds its value to. */
function findTarget(consumer: Node): Node | undefined {
  if (consumer.type === 'VariableDeclarator') return consumer.id;
  if (consumer.type === 'AssignmentExpression') return consumer.left;
  const callback = propertyName(consumer) === 'then' && invocationOf(consumer)?.arguments[0];
  return callback && isFunction(callback) ? callback.params[0] : undefined;
}

function dependsOnValue({ node, path }: Flow): boolean {
  const { parent } = node;
  if (path.length > 0 || testsPresence(node)) return false;
  switch (parent?.type) {
    case 'BinaryExpression':
      return parent.operator !== '+';
    case 'MemberExpression':
      return parent.property === node || !(parent.computed || PASSES_ON.test(propertyName(parent) ?? ''));
    case 'SwitchStatement':
    case 'UnaryExpression':
      return true;
    default:
      return isParsed(node);
  }
}

/** Methods of promises and arrays that data flow follows. */
const PASSES_ON = /^(?:catch|filter|finally|flatMap|forEach|join|map|push|then)$/;

/** Data flow takes an error for a log line, but callers see its message. */
function isInError(node: Node): boolean {
  const call = logCallAround(node);
  return !!call && call.parent?.type !== 'ExpressionStatement';
}

/** A function that returns the value may have callers that are out of sight. */
const leavesProject = ({ node, stack }: Flow): boolean => {
  const fn = stack.length === 0 && functionOf(node);
  return (
    !!fn && resultsOf(fn).includes(node) && fn.parent.type !== 'CallExpression' && !!callersOf(fn).escape
  );
};

/** The fact about the reader that matters most. */
export const worstOf = (facts: readonly ReaderFact[]): ReaderFact =>
  (['readValue', 'handsValueOn'] as const).find((fact) => facts.includes(fact)) ?? 'logsValue';

export const withReaderFact = (use: JavaScriptUse): LockUse =>
  use.role === 'readValue' ? { ...use, fact: describeReader(use.command, use.wrappers) } : use;
