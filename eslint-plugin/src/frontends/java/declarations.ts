/** Lowers the top level of a Java file. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.js';
import type { SourceContext } from '../files.js';
import type { Span, Tree } from '../tree.js';
import { lowerClass } from './classes.js';
import { indexFile } from './file.js';
import { importsOf } from './imports.js';
import { REDISSON } from './locks.js';

export function lowerJava(root: Syntax, tree: Tree, context: SourceContext): Node[] {
  const imports = importsOf(root, context);
  const file = indexFile(root, tree, imports, context.isTest);
  const start: Span = { startIndex: root.startIndex, endIndex: root.startIndex };
  return [
    tree.make(start, 'ImportDeclaration', {
      source: tree.literal(start, REDISSON),
      specifiers: [tree.make(start, 'ImportNamespaceSpecifier', { local: tree.name(start, REDISSON) })],
      attributes: [],
    }),
    ...[...imports].map(([local, { name, source }]) =>
      tree.make(start, 'ImportDeclaration', {
        source: tree.literal(start, source),
        specifiers: [
          tree.make(start, 'ImportSpecifier', {
            imported: tree.name(start, name),
            local: tree.name(start, local),
          }),
        ],
        attributes: [],
      }),
    ),
    ...[...file.classes.values()].map((each) =>
      tree.make(each.at, 'ExportNamedDeclaration', {
        declaration: lowerClass(each, file),
        specifiers: [],
        source: null,
        attributes: [],
      }),
    ),
  ];
}
