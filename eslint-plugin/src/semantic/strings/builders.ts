/** Finds the function behind a call in a string. Where it finds none, the string has a hole, which may be any text. */
import { functionName, propertyName, type FunctionNode } from 'lockproof-engine/syntax';
import type { CallExpression, Node } from '../../support/types.js';
import { calledOn, calleeName, rootOf, stringValue } from '../syntax/ast.js';
import { isEmptyValue, targetOf } from '../resolution/definitions.js';
import { asParameter, resultsOf } from '../syntax/functions.js';
import { PROJECT, WITHOUT_CALLERS } from '../reach.js';
import { isEverydayName } from '../searches.js';
import { nodesIn, projectOf } from '../sources.js';
import { qualifiedNameOf } from '../effects/built-ins.js';
import { isEquality, widenTest } from '../flow/reply-uses.js';

export function builderOf(call: CallExpression, reach = PROJECT): FunctionNode | null {
  const skipsCallers = !!reach.callers && (isMethodOfPrimitive(call) || isSuppliedByManyFiles(call));
  return targetOf(call.callee, skipsCallers ? WITHOUT_CALLERS : reach);
}

/** Every caller would be searched for the receiver of `name.trim()`. */
function isMethodOfPrimitive(call: CallExpression): boolean {
  const name = calleeName(call) ?? '';
  return !!calledOn(call) && name !== 'toString' && (name in String.prototype || name in Number.prototype);
}

/** True for `options.keyOf()` in a function that much of the project calls, each time with a function of its own. */
function isSuppliedByManyFiles(call: CallExpression): boolean {
  const fn = asParameter(rootOf(call.callee))?.fn;
  const name = fn && fn.parent.type !== 'MethodDefinition' && functionName(fn);
  return !!name && isEverydayName(projectOf(call), name);
}

/** True for a callback of `filter` that keeps every text but the empty one, such as `Boolean` or `(part) => part !== undefined`. */
export function dropsOnlyEmpty(callback: Node): boolean {
  const fn = targetOf(callback, WITHOUT_CALLERS);
  if (!fn) return qualifiedNameOf(callback) === 'Boolean';
  const keepsText = (test: Node): boolean => {
    if (test.type === 'LogicalExpression') return keepsText(test.left) && keepsText(test.right);
    if (isEquality(test) && (isEmptyValue(test.right) || stringValue(test.right) === ''))
      return test.operator.startsWith('!') && keepsText(test.left);
    return nodesIn(test).some((read) => {
      const parameter = asParameter(propertyName(read) === 'length' ? rootOf(read) : read);
      const { node, isPositive } = widenTest(read);
      return (
        parameter?.fn === fn && parameter.index === 0 && (read === test || (node === test && isPositive))
      );
    });
  };
  return resultsOf(fn).length === 1 && resultsOf(fn).every(keepsText);
}
