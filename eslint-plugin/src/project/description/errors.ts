/** Finds the errors that no code may receive. In Node.js, a rejection without a handler ends the process. */
import {
  ancestorsOf,
  contains,
  isFunction,
  isPromiseMethod,
  propertyName,
  rejectionHandlerOf,
} from 'lockproof-engine/syntax';
import { findErrorTest, findNameOfClientError, findOpenErrorTest, onlyLogs } from './premises/handlers.ts';
import { calleeName, functionOf, isCallOf, parentOf, wrapped } from '../../semantic/syntax/ast.ts';
import { isDropped } from '../../semantic/flow/reply-uses.ts';
import { targetOf, valuesOf } from '../../semantic/resolution/definitions.ts';
import {
  activationOf,
  chainedCall,
  isInvocation,
  parametersOf,
  patternOf,
} from '../../semantic/syntax/functions.ts';
import { callersOf, isForeignCall } from '../../semantic/resolution/references.ts';
import { fileOf, hasNodeOfType } from '../../semantic/sources.ts';
import { readsOfName } from '../../semantic/syntax/variables.ts';
import type { Node, TSESTree } from '../../support/types.ts';
import { installedMajor } from '../../workspace/packages.ts';

/** A handler that sees an error, the `allSettled` that makes it a result, or the place where its promise is dropped. */
export interface ErrorStop {
  readonly kind: 'handler' | 'settled' | 'unhandled';
  readonly node: Node;
}

/** True if the rejection of a call may reach no handler. */
export const mayRejectUnhandled = (call: Node): boolean => hasUnhandled(followRejection(call));

/** True if an error that is thrown at this place may reach a promise that a caller drops. */
export const mayThrowUnhandled = (place: Node): boolean => hasUnhandled(followThrow(place));

/**
 * The place at which code may depend on which error a call has. The runtime has errors of its own. An error that leaves its function may
 * pass through a framework, so a handler that no call leads to may get it.
 */
export function findTestOfError(call: Node): Node | undefined {
  const test = findTestOnWay(call);
  return test === 'logged' ? undefined : (test ?? findNameOfClientError(call) ?? findOpenErrorTest(call));
}

/** True if a handler that the error of a call is known to reach tells it from other errors. */
export const isErrorTested = (call: Node): boolean => typeof findTestOnWay(call) === 'object';

const isRead = (results: Node): boolean => results.type === 'CallExpression' && !isDropped(results);

function findTestOnWay(call: Node): Node | 'logged' | undefined {
  for (const { kind, node } of followRejection(call)) {
    const test = kind === 'handler' ? findErrorTest(node) : kind === 'settled' && isRead(node) && node;
    if (test) return test;
    if (kind === 'handler' && functionOf(node) === functionOf(call) && onlyLogs(node)) return 'logged';
  }
  return undefined;
}

function hasUnhandled(stops: Iterable<ErrorStop>): boolean {
  for (const { kind } of stops) if (kind === 'unhandled') return true;
  return false;
}

/** Follows the rejection of a call through promise chains and callers, up to the handlers that end it. */
export function* followRejection(call: Node, seen = new Set<object>()): Generator<ErrorStop> {
  const next = chainedCall(call);
  if (!next) {
    yield* isFloating(call) ? [{ kind: 'unhandled', node: call } as const] : followThrow(call, seen);
    return;
  }
  const handler = rejectionHandlerOf(next);
  if (handler) yield { kind: 'handler', node: handler };
  if (!handler || hasNodeOfType(handler, 'ThrowStatement')) yield* followRejection(next, seen);
}

/** @param seen the functions whose callers need not be followed */
export function* followThrow(place: Node, seen = new Set<object>()): Generator<ErrorStop> {
  const fn = functionOf(place);
  if (!fn) return;
  for (const node of ancestorsOf(place).filter((one) => contains(fn, one))) {
    if (isCallOf(node, ['allSettled'])) {
      yield { kind: 'settled', node };
      return;
    }
    if (node.type !== 'TryStatement' || !node.handler || !contains(node.block, place)) continue;
    yield { kind: 'handler', node: node.handler };
    if (!hasNodeOfType(node.handler, 'ThrowStatement')) return;
  }
  if (seen.has(fn)) return;
  seen.add(fn);
  if (isInvocation(parentOf(wrapped(fn)))) {
    yield* followFunction(fn, seen);
    return;
  }
  const { calls, passedOn } = callersOf(fn);
  for (const call of calls) yield* followRejection(call, seen);
  for (const reference of passedOn) yield* followFunction(reference, seen);
}

/** @param reference a function, or its name, where it is called or passed on */
function* followFunction(reference: Node, seen: Set<object>): Generator<ErrorStop> {
  const bound = chainedCall(reference);
  const method = bound && calleeName(bound);
  if (bound && (method === 'call' || method === 'apply')) {
    yield* followRejection(bound, seen);
    return;
  }
  const value = wrapped(bound && method === 'bind' ? bound : reference);
  const user = parentOf(value);
  // A library gets the function as an option, as in `new CronJob({ onTick })`.
  if (handlesRejection(user?.type === 'Property' ? user.parent.parent : user)) return;
  if (user?.type === 'Property' && isForeignCall(user.parent.parent)) yield { kind: 'unhandled', node: user };
  if (!isInvocation(user)) return;
  const name = user.type === 'CallExpression' ? calleeName(user) : null;
  if (user.callee === value || isPromiseMethod(name) || name === 'map') {
    yield* followRejection(user, seen);
    return;
  }
  const target = targetOf(user.callee);
  if (!target) {
    // A timer, an emitter or any other function that cannot be read may drop its callback's promise.
    const mayDrop = !isFunction(reference) || activationOf(reference.body) === reference;
    // `forEach` and `new Promise` run their callback in place, but ignore its promise.
    const isIgnored =
      isFunction(reference) && reference.async && (name === 'forEach' || user.type === 'NewExpression');
    yield* mayDrop || isIgnored ? [{ kind: 'unhandled', node: user } as const] : followRejection(user, seen);
    return;
  }
  const parameter = parametersOf(target)[user.arguments.findIndex((one) => one === value)];
  if (!parameter || seen.has(parameter)) return;
  seen.add(parameter);
  for (const read of readsOfName(patternOf(parameter))) yield* followFunction(read, seen);
}

/** Frameworks that turn a handler's rejection into a failed job or an error response, each from this major version on. */
const HANDLE_REJECTIONS: ReadonlyMap<string, number> = new Map([
  ['@hapi/hapi', 0],
  ['@koa/router', 0],
  ['bull', 0],
  ['bullmq', 0],
  ['express', 5],
  ['fastify', 0],
  ['hono', 0],
  ['koa-router', 0],
]);

/** Their events and callbacks, such as that of `listen`, are no handlers. */
const REGISTERS_HANDLER = /^(?:all|delete|get|patch|post|process|put|route|use)$/;

function handlesRejection(call: Node | null | undefined): boolean {
  if (!call || !isInvocation(call)) return false;
  const isRegistration =
    call.type === 'NewExpression'
      ? propertyName(call.callee) === 'Worker'
      : REGISTERS_HANDLER.test(calleeName(call) ?? '');
  const values = isRegistration ? valuesOf(call.callee) : [];
  const handles = (name: string): boolean =>
    (installedMajor(fileOf(call).path, name) ?? 0) >= (HANDLE_REJECTIONS.get(name) ?? Infinity);
  return values.length > 0 && values.every((one) => one.kind === 'package' && handles(one.name));
}

/** True if nothing awaits or returns the promise. A `try` around it does not see its rejection. */
export function isFloating(promise: Node): boolean {
  const parent = parentOf(wrapped(promise));
  switch (parent?.type) {
    case 'ExpressionStatement':
    case 'UnaryExpression':
      return true;
    case 'ArrayExpression':
      return isCallOf(parent.parent, ['all']) && isFloating(parent.parent);
    case 'AssignmentExpression':
    case 'ConditionalExpression':
    case 'LogicalExpression':
      return isFloating(parent);
    default:
      return false;
  }
}

/** The `try` statements in whose first block a node is, innermost first. */
export const listTriesAround = (node: Node): TSESTree.TryStatement[] =>
  ancestorsOf(node)
    .filter((one) => one.type === 'TryStatement')
    .filter(({ block }) => contains(block, node));
