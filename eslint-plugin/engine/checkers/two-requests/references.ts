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
const countNames = memoizeByNode((root: Node) => {
  const counts = new Map<string, { all: number; calls: number }>();
  const nodes: Node[] = [root];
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

/** True if the function is private to its file or class, is called there, and is passed on only by itself, as to `setTimeout`. */
export function isOnlyCalledDirectly(fn: FunctionNode, program: Program): boolean {
  const { parent } = fn;
  const isPrivate =
    parent.type === 'MethodDefinition' || parent.type === 'PropertyDefinition'
      ? parent.accessibility === 'private' || parent.key.type === 'PrivateIdentifier'
      : (parent.type === 'Program' || parent.type === 'VariableDeclarator') &&
        !ancestorsOf(fn).some(({ type }) => type.startsWith('Export'));
  const name = functionName(fn)?.replace(/^#/, '') ?? '';
  const { all = 0, calls = 0 } = countNames(program).get(name) ?? {};
  const inside = countNames(fn.body).get(name) ?? { all: 0, calls: 0 };
  return isPrivate && calls > inside.calls && all - inside.all === calls - inside.calls + 1;
}
