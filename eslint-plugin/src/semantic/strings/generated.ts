/** Recognises values that are made from the clock or by chance. */
import type { Node } from '../../support/types.ts';
import { qualifiedNameOf, resultOfBuiltIn } from '../effects/built-ins.ts';
import { isConcatenation } from '../flow/trace.ts';
import { hasNodeOfType, nodesIn } from '../sources.ts';
import { unwrap } from '../syntax/ast.ts';
import { evaluateString } from './evaluate.ts';

/** True for `Date.now()` and `randomUUID()`: built-in calls that yield a new value each time. */
export function readsClockOrChance(node: Node): boolean {
  if (node.type === 'NewExpression') return qualifiedNameOf(node.callee) === 'Date';
  const name = node.type === 'CallExpression' && resultOfBuiltIn(node) && qualifiedNameOf(node.callee);
  return (
    !!name && name !== 'os.hostname' && (node.arguments.length === 0 || /^(?:crypto|nanoid)\./.test(name))
  );
}

/** True for a text with a fixed part, and for a value that is made from the clock or by chance on every path. */
export function isNeverEmpty(value: Node): boolean {
  const node = unwrap(value);
  if (node.type === 'Literal') return !!node.value;
  if (isConcatenation(node) && evaluateString(value).some((part) => 'text' in part && part.text !== ''))
    return true;
  return (
    nodesIn(value).some(readsClockOrChance) &&
    !hasNodeOfType(value, 'ConditionalExpression', 'LogicalExpression')
  );
}
