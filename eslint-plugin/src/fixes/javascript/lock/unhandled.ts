/** Finds the commands whose rejection no code may receive. In Node.js, such a rejection ends the process. */
import { isPromiseMethod } from 'lockproof-engine/syntax';
import { calleeName, functionOf, parentOf, wrapped } from '../../../semantic/ast.js';
import { targetOf } from '../../../semantic/definitions.js';
import { chainedCall, isErrorHandled, isInvocation } from '../../../semantic/functions.js';
import { callersOf } from '../../../semantic/references.js';
import type { Node } from '../../../support/types.js';

const MAX_CALLERS_DEEP = 4;

/** Follows the rejection through promise chains and callers, up to a handler. */
export function mayRejectUnhandled(call: Node, depth = MAX_CALLERS_DEEP): boolean {
  const next = chainedCall(call);
  if (next)
    return calleeName(next) !== 'catch' && next.arguments.length < 2 && mayRejectUnhandled(next, depth);
  if (isFloating(call)) return true;
  const fn = functionOf(call);
  if (!fn || depth === 0 || isErrorHandled(call)) return false;
  const isLostAt = (reference: Node): boolean => {
    const user = parentOf(wrapped(reference));
    if (!isInvocation(user)) return false;
    const name = user.type === 'CallExpression' ? calleeName(user) : null;
    const passesOn = user.callee === wrapped(reference) || isPromiseMethod(name) || name === 'map';
    // A timer, an emitter or any other function that cannot be read may drop its callback's promise.
    return passesOn ? mayRejectUnhandled(user, depth - 1) : !targetOf(user.callee);
  };
  if (isInvocation(parentOf(wrapped(fn)))) return isLostAt(fn);
  const { calls, passedOn } = callersOf(fn);
  return calls.some((caller) => mayRejectUnhandled(caller, depth - 1)) || passedOn.some(isLostAt);
}

/** A `try` around such a statement does not see its rejection. */
function isFloating(call: Node): boolean {
  const parent = parentOf(call);
  return (
    parent?.type === 'ExpressionStatement' ||
    (parent?.type === 'UnaryExpression' && parent.operator === 'void')
  );
}
