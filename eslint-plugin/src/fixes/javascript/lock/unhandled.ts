/** Finds the errors that no code may receive. In Node.js, a rejection without a handler ends the process. */
import { ancestorsOf, contains, isFunction, isPromiseMethod } from 'lockproof-engine/syntax';
import { calleeName, functionOf, parentOf, wrapped } from '../../../semantic/ast.js';
import { targetOf } from '../../../semantic/definitions.js';
import {
  activationOf,
  chainedCall,
  isInvocation,
  parametersOf,
  patternOf,
} from '../../../semantic/functions.js';
import { callersOf } from '../../../semantic/references.js';
import { nodesIn } from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';

/** Follows the rejection of a call through promise chains and callers, up to a handler. */
export function mayRejectUnhandled(call: Node, seen = new Set<object>()): boolean {
  const next = chainedCall(call);
  if (!next) return isFloating(call) || mayThrowUnhandled(call, seen);
  const handler = next.arguments[calleeName(next) === 'catch' ? 0 : 1];
  return (!handler || rethrows(handler)) && mayRejectUnhandled(next, seen);
}

/** True if an error that is thrown at this place may reach a promise that a caller drops. */
export function mayThrowUnhandled(place: Node, seen = new Set<object>()): boolean {
  const fn = functionOf(place);
  if (!fn || seen.has(fn) || isCaught(place, fn)) return false;
  seen.add(fn);
  if (isInvocation(parentOf(wrapped(fn)))) return mayDropPromiseOf(fn, seen);
  const { calls, passedOn } = callersOf(fn);
  return (
    calls.some((call) => mayRejectUnhandled(call, seen)) ||
    passedOn.some((one) => mayDropPromiseOf(one, seen))
  );
}

/** @param reference a function, or its name, where it is called or passed on */
function mayDropPromiseOf(reference: Node, seen: Set<object>): boolean {
  const bound = chainedCall(reference);
  const value = wrapped(bound && calleeName(bound) === 'bind' ? bound : reference);
  const user = parentOf(value);
  if (!isInvocation(user)) return false;
  const name = user.type === 'CallExpression' ? calleeName(user) : null;
  if (user.callee === value || isPromiseMethod(name) || name === 'map') return mayRejectUnhandled(user, seen);
  const target = targetOf(user.callee);
  // A timer, an emitter or any other function that cannot be read may drop its callback's promise.
  if (!target)
    return (
      !isFunction(reference) || activationOf(reference.body) === reference || mayRejectUnhandled(user, seen)
    );
  const parameter = parametersOf(target)[user.arguments.findIndex((one) => one === value)];
  if (!parameter || seen.has(parameter)) return false;
  seen.add(parameter);
  const variable = bindingOf(patternOf(parameter));
  return !!variable && readsOf(variable).some((read) => mayDropPromiseOf(read, seen));
}

const rethrows = (handler: Node): boolean => nodesIn(handler).some(({ type }) => type === 'ThrowStatement');

const isCaught = (place: Node, fn: Node): boolean =>
  ancestorsOf(place).some(
    (node) =>
      contains(fn, node) &&
      (node.type === 'TryStatement'
        ? node.handler && contains(node.block, place) && !rethrows(node.handler)
        : node.type === 'CallExpression' && calleeName(node) === 'allSettled'),
  );

/** True if nothing awaits or returns the promise. A `try` around it does not see its rejection. */
function isFloating(promise: Node): boolean {
  const parent = parentOf(wrapped(promise));
  switch (parent?.type) {
    case 'ExpressionStatement':
    case 'UnaryExpression':
      return true;
    case 'AssignmentExpression':
    case 'ConditionalExpression':
    case 'LogicalExpression':
      return isFloating(parent);
    default:
      return false;
  }
}
