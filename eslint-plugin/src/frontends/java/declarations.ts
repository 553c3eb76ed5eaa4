/** Lowers the top level of a Java file. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.ts';
import type { SourceContext } from '../files.ts';
import { startOf, type Tree } from '../tree.ts';
import { lowerClass } from './classes.ts';
import { indexFile } from './file.ts';
import { importsOf } from './imports.ts';
import { REDISSON } from './locks.ts';
import { exportNode, importNode } from '../declarations.ts';

export function lowerJava(root: Syntax, tree: Tree, context: SourceContext): Node[] {
  const imports = importsOf(root, context);
  const file = indexFile(root, tree, imports, context.isTest);
  return [
    importNode(startOf(root), { source: REDISSON, local: REDISSON }, tree),
    ...[...imports].map(([local, imported]) => importNode(startOf(root), { ...imported, local }, tree)),
    ...[...file.classes.values()].map((each) => exportNode(lowerClass(each, file), tree)),
  ];
}
