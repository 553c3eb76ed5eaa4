import { childrenOf, type Node } from '../../eslint-plugin/engine/syntax.ts';

/** As ESLint does before rules see a tree. */
export function linkParents<Root extends Node>(root: Root): Root {
  for (const child of childrenOf(root)) {
    (child as { parent?: Node }).parent = root;
    linkParents(child);
  }
  return root;
}
