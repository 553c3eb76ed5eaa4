/** Finds the functions that only their own file calls. */
import { memoizeByNode } from '../../memoize.js';
import {
  ancestorsOf,
  childrenOf,
  functionName,
  type FunctionNode,
  type Node,
  type Program,
} from '../../syntax.js';

/** For each name, how often it occurs and how often as a callee. */
const countNames = memoizeByNode((program: Program) => {
  const counts = new Map<string, { all: number; calls: number }>();
  const nodes: Node[] = [program];
  for (const node of nodes) {
    nodes.push(...childrenOf(node));
    if (node.type !== 'Identifier' && node.type !== 'PrivateIdentifier') continue;
    const { parent } = node;
    const callee = parent.type === 'MemberExpression' && parent.property === node ? parent : node;
    const { all, calls } = counts.get(node.name) ?? { all: 0, calls: 0 };
    const isCall = callee.parent.type === 'CallExpression' && callee.parent.callee === callee;
    counts.set(node.name, { all: all + 1, calls: calls + Number(isCall) });
  }
  return counts;
});

/** True if the function is private to its file or class, is called there, and is never passed on. */
export function isOnlyCalledDirectly(fn: FunctionNode, program: Program): boolean {
  const { parent } = fn;
  const isPrivate =
    parent.type === 'MethodDefinition' || parent.type === 'PropertyDefinition'
      ? parent.accessibility === 'private' || parent.key.type === 'PrivateIdentifier'
      : (parent.type === 'Program' || parent.type === 'VariableDeclarator') &&
        !ancestorsOf(fn).some(({ type }) => type.startsWith('Export'));
  const { all = 0, calls = 0 } = countNames(program).get(functionName(fn)?.replace(/^#/, '') ?? '') ?? {};
  return isPrivate && calls > 0 && all === calls + 1;
}
