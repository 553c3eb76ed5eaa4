import { childrenOf, isFunction, type FunctionNode, type Node } from '../../syntax.js';

/** The expressions that a function returns. */
export function resultsOf({ body }: FunctionNode): Node[] {
  const returnedIn = (node: Node): Node[] => {
    if (node.type === 'ReturnStatement') return childrenOf(node);
    return isFunction(node) ? [] : childrenOf(node).flatMap(returnedIn);
  };
  return body.type === 'BlockStatement' ? returnedIn(body) : [body];
}
