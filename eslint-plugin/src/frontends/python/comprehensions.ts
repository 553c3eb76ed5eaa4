/** Lowers comprehensions and generator expressions to loops that fill a list. */
import type { Node } from '../../support/types.ts';
import { childrenOf, field, type Syntax } from '../syntax.ts';
import { lowerExpression, lowerTarget } from './expressions.ts';
import type { PythonFile } from './file.ts';
import { isRelevant } from './unrelated.ts';

export function lowerComprehension(node: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const [element, ...clauses] = childrenOf(node);
  // Each loop multiplies the paths, so only those that may build a key or send a command are executed.
  if (!element || !(isRelevant(node.text) || /key/i.test(element.text))) return tree.unknown(node);
  return tree.withTemporary(node, tree.list(node, []), (list) => {
    const append = tree.callMethod(element, list(), 'push', [lowerExpression(element, file)]);
    return [
      clauses.reduceRight((body, clause) => lowerClause(clause, body, file), tree.run(element, append)),
      tree.returns(node, list()),
    ];
  });
}

function lowerClause(clause: Syntax, body: Node, file: PythonFile): Node {
  const { tree } = file;
  const [left, right] = [field(clause, 'left'), field(clause, 'right')];
  if (!left || !right) return tree.when(clause, lowerExpression(childrenOf(clause)[0] ?? clause, file), body);
  return tree.forOf(clause, lowerTarget(left, file), lowerExpression(right, file), body);
}
