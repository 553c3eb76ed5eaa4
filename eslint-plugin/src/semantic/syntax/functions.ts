/** Parameters, returns and error handlers of functions. */
import { tracked } from 'lockproof-engine/caches';
import { recursive } from '../recursive.ts';
import { calledOn, calleeName, functionOf, parentOf, unwrap, wrapped } from './ast.ts';
import { ancestorsOf, contains, isFinallyBlock, isFunction, listResults } from 'lockproof-engine/syntax';
import { replyNode } from '../redis/commands.ts';
import type { CallExpression, FunctionNode, NewExpression, Node, Variable } from '../../support/types.ts';
import { targetOf, valuesOf } from '../resolution/definitions.ts';
import { commandsIn } from '../sources.ts';
import { bindingOf, isReassigned, readsOf, readsOfName, variableNamesIn, writesOf } from './variables.ts';

export type Invocation = CallExpression | NewExpression;

export const isInvocation = (node: Node | undefined): node is Invocation =>
  node?.type === 'CallExpression' || node?.type === 'NewExpression';

/** The parameters that callers fill, so without TypeScript's `this`. */
export const parametersOf = (fn: Pick<FunctionNode, 'params'>): Node[] =>
  fn.params.filter((one) => one.type !== 'Identifier' || one.name !== 'this');

/** A parameter without its modifiers and default value. */
export function patternOf(parameter: Node): Node {
  if (parameter.type === 'TSParameterProperty') return patternOf(parameter.parameter);
  return parameter.type === 'AssignmentPattern' ? parameter.left : parameter;
}

export const isOptional = (parameter: Node): boolean =>
  parameter.type === 'AssignmentPattern' ||
  parameter.type === 'RestElement' ||
  ('optional' in parameter && parameter.optional === true);

interface Parameter {
  fn: FunctionNode;
  index: number;
  variable: Variable;
}

/** The plain, never reassigned parameter that an expression names. */
export function asParameter(expression: Node): Parameter | null {
  const parameter = declaredParameterOf(expression);
  return parameter && !isReassigned(parameter.variable) ? parameter : null;
}

/** The plain parameter that an expression names, which may no longer hold its argument. */
export function declaredParameterOf(expression: Node): Parameter | null {
  const variable = bindingOf(unwrap(expression));
  const definition = variable?.defs[0];
  const fn: Node | undefined = definition?.node;
  if (!variable || !fn || !isFunction(fn)) return null;
  const index = parametersOf(fn).findIndex((parameter) => patternOf(parameter) === definition?.name);
  return index < 0 ? null : { fn, index, variable };
}

/** In source order, which the order of a node's properties is not under every parser. */
export const resultsOf: (fn: FunctionNode) => readonly Node[] = tracked((fn: FunctionNode) =>
  listResults(fn).sort((a, b) => a.range[0] - b.range[0]),
);

/** The call whose callee is this expression. */
export function invocationOf(callee: Node): Invocation | null {
  const outer = wrapped(callee);
  const parent = parentOf(outer);
  return isInvocation(parent) && parent.callee === outer ? parent : null;
}

/** The `.then(…)`, `.catch(…)` or other method call that is chained to an expression. */
export function chainedCall(node: Node): CallExpression | null {
  const member = parentOf(wrapped(node));
  const call =
    member?.type === 'MemberExpression' && member.object === wrapped(node) ? invocationOf(member) : null;
  return call?.type === 'CallExpression' ? call : null;
}

/** The calls that follow `start` in `start.then(…).catch(…)`. */
export function listChain(start: Node): CallExpression[] {
  const next = chainedCall(start);
  return next ? [next, ...listChain(next)] : [];
}

export const VISITS_ITEMS = /^(?:map|flatMap|forEach|filter|some|every)$/;
/** Methods of arrays and promises. */
const RUNS_CALLBACK = new RegExp(`${VISITS_ITEMS.source}|^(?:then|catch|finally)$`);
const RETRY_PACKAGES = new Set([
  'async-retry',
  'exponential-backoff',
  'p-retry',
  'promise-retry',
  'ts-retry-promise',
]);

/** True if the request waits for the call, and the call runs its callback as a step instead of registering it. */
function awaitsCallback(call: CallExpression, callback: FunctionNode): boolean {
  const reply = replyNode(call);
  const consumer = parentOf(reply)?.type;
  if (reply === call && consumer !== 'ReturnStatement' && consumer !== 'ArrowFunctionExpression')
    return false;
  const target = targetOf(call.callee);
  if (!target)
    return (
      (reply !== call && consumer !== 'ExpressionStatement') ||
      valuesOf(call.callee).some((one) => one.kind === 'package' && RETRY_PACKAGES.has(one.name))
    );
  const parameter = parametersOf(target)[call.arguments.findIndex((argument) => argument === callback)];
  return readsOfName(parameter && patternOf(parameter)).some(
    (read) => invocationOf(read) && activationOf(read) === target,
  );
}

const runsInPlace: (fn: FunctionNode) => boolean = recursive<FunctionNode, boolean>((fn) => {
  const { parent } = fn;
  if (parent.type === 'CallExpression')
    return parent.callee === fn || RUNS_CALLBACK.test(calleeName(parent) ?? '') || awaitsCallback(parent, fn);
  if (parent.type === 'NewExpression')
    return parent.callee.type === 'Identifier' && parent.callee.name === 'Promise';
  const variable =
    parent.type === 'VariableDeclarator' && fn.params.length === 0 ? bindingOf(parent.id) : null;
  return (
    !!variable && readsOf(variable).every((read) => invocationOf(read) && functionOf(read) === functionOf(fn))
  );
}, false);

/** The function, or the module, that runs once each time a request reaches the node. */
export function activationOf(node: Node): Node {
  const ancestors = ancestorsOf(node);
  return (
    ancestors.find((one) => isFunction(one) && !(functionOf(one) && runsInPlace(one))) ??
    ancestors.at(-1) ??
    node
  );
}

/** The list whose items, or parts of them, a name takes: the `seats` of `for (const { id } of seats)` and of `seats.map((seat) => …)`. */
export function findLoopList(name: Node): Node | null {
  const parameter = asParameter(name);
  if (parameter) return parameter.index === 0 ? listOfCallback(parameter.fn) : null;
  const loop = bindingOf(name)?.defs[0]?.parent?.parent;
  return loop?.type === 'ForOfStatement' ? loop.right : null;
}

/** The same for a name that holds each item itself, unchanged. */
export function listOfItem(name: Node): Node | null {
  const variable = bindingOf(name);
  const isPart = /Pattern$|^Property$|^RestElement$/.test(variable?.identifiers[0]?.parent.type ?? '');
  return variable && !isPart && writesOf(variable).length < 2 ? findLoopList(name) : null;
}

const listOfCallback = ({ parent }: FunctionNode): Node | null =>
  parent.type === 'CallExpression' && VISITS_ITEMS.test(calleeName(parent) ?? '') ? calledOn(parent) : null;

/**
 * The function that sends a key, apart from a promise's executor, from the callback of `pool.use((client) => client.del(key))`, and from
 * that of `keys.map((key) => client.del(key))`.
 */
export function senderOf(key: Node): FunctionNode | null {
  const declaresKey = (fn: Node | null): boolean =>
    variableNamesIn(key).some((name) => bindingOf(name)?.scope.variableScope.block === fn);
  const isLent = (fn: FunctionNode): boolean =>
    fn.parent.type === 'CallExpression' &&
    fn.parent.callee !== fn &&
    !RUNS_CALLBACK.test(calleeName(fn.parent) ?? '') &&
    (replyNode(fn.parent).type === 'AwaitExpression' || isResult(listChain(fn.parent).at(-1) ?? fn.parent));
  const isExecutor = (fn: FunctionNode): boolean => fn.parent.type === 'NewExpression' && runsInPlace(fn);
  const fn = functionOf(key);
  const sender = fn && (isLent(fn) || isExecutor(fn)) && declaresKey(functionOf(fn)) ? functionOf(fn) : fn;
  // A callback with several commands is a request of its own.
  const list = sender && listOfCallback(sender);
  return (list && commandsIn(sender).length < 2 ? senderOf(list) : null) ?? sender;
}

/** True if a `catch` clause or a rejection handler in the same activation sees the call's error. */
export function isErrorHandled(call: Node): boolean {
  if (chainedCall(call)) return true;
  const activation = activationOf(call);
  return ancestorsOf(call).some(
    (node) =>
      contains(activation, node) &&
      (node.type === 'TryStatement'
        ? node.handler && contains(node.block, call)
        : node.type === 'CallExpression' && /^(?:catch|allSettled)$|retry/i.test(calleeName(node) ?? '')),
  );
}

/** True in the `catch` or `finally` of a `try` statement. Whether a release there rolls back is the engine's question. */
export const isInTryHandler = (node: Node): boolean =>
  ancestorsOf(node).some((one) => one.type === 'CatchClause' || isFinallyBlock(one));

/** For the `value` of `promise.then((value) => …)`, the promise. */
export function promiseInto(parameter: Node): Node | null {
  const fn = parameter.parent;
  if (!fn || !isFunction(fn) || fn.params[0] !== parameter) return null;
  const call = fn.parent;
  return call.type === 'CallExpression' && call.arguments[0] === fn && calleeName(call) === 'then'
    ? calledOn(call)
    : null;
}

export const hasSpreadArgument = (call: Invocation): boolean =>
  call.arguments.some(({ type }) => type === 'SpreadElement');

/** True for an expression that is a result of the function around it. */
export function isResult(node: Node): boolean {
  const fn = functionOf(node);
  return !!fn && resultsOf(fn).some((result) => unwrap(result) === node);
}
