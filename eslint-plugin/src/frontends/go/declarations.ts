/** Lowers the top level of a Go file. */
import type { Node } from '../../support/types.ts';
import { readNeighbours, type SourceContext } from '../files.ts';
import type { Tree } from '../tree.ts';
import { receiverOf, indexFile } from './file.ts';
import { lowerFunction } from './function.ts';
import { importsOf } from './imports.ts';
import { packagesFor } from './module.ts';
import { packageOf } from './package.ts';
import { lowerDeclaration } from './statements.ts';
import { lowerClass } from './types.ts';
import { initialGlobalValue } from './values.ts';
import { field, childrenOf, type Syntax } from '../syntax.ts';
import { exportNode } from '../declarations.ts';

export function lowerGo(root: Syntax, tree: Tree, context: SourceContext): Node[] {
  const file = indexFile(root, tree, packageOf(readNeighbours(context, '.go')), packagesFor(root, context));
  const statements = childrenOf(root).flatMap((node): Node[] => {
    switch (node.type) {
      case 'function_declaration':
        return [lowerFunction(node, 'FunctionDeclaration', field(node, 'name'), file)];
      case 'var_declaration':
      case 'const_declaration':
        return lowerDeclaration(node, file, initialGlobalValue);
      default:
        return [];
    }
  });
  const methods = childrenOf(root).filter(({ type }) => type === 'method_declaration');
  const members = Map.groupBy(methods, (method) => receiverOf(method).type);
  const classes = [...file.types.keys()].map((type) => lowerClass(type, members.get(type) ?? [], root, file));
  return [
    ...importsOf(root, file),
    // Every declaration is visible to the other files of the package.
    ...[...statements, ...classes].map((declaration) => exportNode(declaration, tree)),
  ];
}
