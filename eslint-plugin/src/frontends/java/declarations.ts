/** Lowers the top level of a Java file. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.js';
import type { SourceContext } from '../files.js';
import { startOf, type Tree } from '../tree.js';
import { lowerClass } from './classes.js';
import { indexFile } from './file.js';
import { importsOf } from './imports.js';
import { REDISSON } from './locks.js';
import { exportNode, importNode } from '../declarations.js';

export function lowerJava(root: Syntax, tree: Tree, context: SourceContext): Node[] {
  const imports = importsOf(root, context);
  const file = indexFile(root, tree, imports, context.isTest);
  return [
    importNode(startOf(root), { source: REDISSON, local: REDISSON }, tree),
    ...[...imports].map(([local, imported]) => importNode(startOf(root), { ...imported, local }, tree)),
    ...[...file.classes.values()].map((each) => exportNode(lowerClass(each, file), tree)),
  ];
}
