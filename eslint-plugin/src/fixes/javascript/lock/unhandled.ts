/** Finds the commands whose rejection no code receives. In Node.js, such a rejection ends the process. */
import { isPromiseMethod } from 'lockproof-engine/syntax';
import { calleeName, functionOf } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { targetOf } from '../../../semantic/definitions.js';
import { isErrorHandled } from '../../../semantic/functions.js';
import type { CallExpression } from '../../../support/types.js';
import { isOnTimer } from './loss.js';
import { connect, type Site } from './route/sites.js';

/** @param site leads to the callers of the command's helper */
export function isRejectionUnhandled(command: CallExpression, site: Site | undefined): boolean {
  const callers = connect(site ? [site] : [], ({ call, helper, partners }) =>
    partners.length > 0 || isErrorHandled(call) ? [] : (helper?.callers ?? []),
  );
  return [command, ...callers.map(({ call }) => call)].some(
    (call) => isOnTimerWithoutHandler(call) || isLeftToCallee(call) || isFloating(call),
  );
}

const isOnTimerWithoutHandler = (call: CallExpression): boolean => isOnTimer(call) && !isErrorHandled(call);

/** A `try` around the statement does not see its rejection. */
function isFloating(call: CallExpression): boolean {
  const { parent } = call;
  return (
    replyNode(call) === call &&
    (parent.type === 'ExpressionStatement' ||
      (parent.type === 'UnaryExpression' && parent.operator === 'void'))
  );
}

/** True for `finalize(() => redis.del(key))`. A function that cannot be read may drop its callback's promise. */
function isLeftToCallee(call: CallExpression): boolean {
  const fn = functionOf(call);
  if (fn?.body !== call || fn.parent.type !== 'CallExpression' || isErrorHandled(call)) return false;
  const name = calleeName(fn.parent);
  return !targetOf(fn.parent.callee) && !isPromiseMethod(name) && name !== 'map';
}
