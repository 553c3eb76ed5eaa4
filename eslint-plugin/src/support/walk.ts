/** Walks a syntax tree with its type annotations, which the engine's `childrenOf` leaves out. */
import type { Node, SourceCode } from './types.ts';

/** Visits every node below `root` once, parents first; a visitor that returns `false` skips the node's children. */
export function walk(
  root: Node,
  visitorKeys: SourceCode['visitorKeys'],
  visit: (node: Node) => boolean | undefined,
): void {
  const stack: Node[] = [root];
  for (let node = stack.pop(); node; node = stack.pop()) {
    if (visit(node) === false) continue;
    const keys = visitorKeys[node.type] ?? [];
    for (let i = keys.length - 1; i >= 0; i--) {
      const child = (node as unknown as Record<string, unknown>)[keys[i] ?? ''];
      if (Array.isArray(child)) {
        for (let j = child.length - 1; j >= 0; j--) if (child[j]) stack.push(child[j] as Node);
      } else if (child) stack.push(child as Node);
    }
  }
}
