/** Which expressions a fix may move or drop. */
import { recursive } from '../recursive.ts';
import { calledOn, calleeName } from '../syntax/ast.ts';
import { qualifiedNameOf, resultOfBuiltIn } from './built-ins.ts';
import { targetOf } from '../resolution/definitions.ts';
import { hasNodeOfType, nodesIn } from '../sources.ts';
import { hasType } from '../types/infer.ts';
import type { CallExpression, Node, TSESTree } from '../../support/types.ts';

/** True if evaluating the expression has no side effect, so that it may be moved or dropped. */
export const isPure = (expression: Node): boolean =>
  nodesIn(expression).every((node) => {
    if (node.type === 'CallExpression') return isPureCall(node);
    if (node.type === 'NewExpression') return isPureConstruction(node);
    return !/^(?:Await|Yield|Assignment|Update|TaggedTemplate)Expression$/.test(node.type);
  });

function isPureConstruction(node: TSESTree.NewExpression): boolean {
  // A date that is parsed may be invalid, and then printing it throws.
  const isNumber = (one: Node): boolean => one.type === 'BinaryExpression' || hasType(one, 'number');
  const name = qualifiedNameOf(node.callee);
  return name === 'Date' ? node.arguments.every(isNumber) : name === 'Map' && node.arguments.length === 0;
}

const isPureCall: (call: CallExpression) => boolean = recursive<CallExpression, boolean>((call) => {
  const fn = targetOf(call.callee);
  if (fn) return !fn.async && isPure(fn.body) && !hasNodeOfType(fn.body, 'ThrowStatement');
  return (
    resultOfBuiltIn(call) !== null || /^(?:slice|valueOf)$/.test((calledOn(call) && calleeName(call)) ?? '')
  );
}, false);
