/** Lowers the top level of a Go file. */
import type { Node } from '../../support/types.js';
import { readNeighbours, type SourceContext } from '../files.js';
import type { Tree } from '../tree.js';
import { receiverOf, indexFile } from './file.js';
import { lowerFunction } from './function.js';
import { importsOf } from './imports.js';
import { packagesFor } from './module.js';
import { packageOf } from './package.js';
import { lowerDeclaration } from './statements.js';
import { lowerClass } from './types.js';
import { initialGlobalValue } from './values.js';
import { field, childrenOf, type Syntax } from '../syntax.js';
import { groupBy } from '../../support/groups.js';
import { exportNode } from '../declarations.js';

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
  const members = groupBy(methods, (method) => receiverOf(method).type);
  const classes = [...file.types.keys()].map((type) => lowerClass(type, members.get(type) ?? [], root, file));
  return [
    ...importsOf(root, file),
    // Every declaration is visible to the other files of the package.
    ...[...statements, ...classes].map((declaration) => exportNode(declaration, tree)),
  ];
}
