/** What stands at the top of a Go file: functions, types with their methods, variables, imports. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import type { Around } from '../parser.js';
import type { Span, Tree } from '../tree.js';
import { receiverOf, surveyOf } from './file.js';
import { functionOf } from './function.js';
import { importsOf } from './imports.js';
import { packagesFor } from './module.js';
import { packageOf } from './package.js';
import { declared } from './statements.js';
import { classOf } from './types.js';
import { someday } from './values.js';
import { field, partsOf } from '../syntax.js';

export function readGo(root: Syntax, tree: Tree, { path, neighbours }: Around): Node[] {
  const file = surveyOf(root, tree, packageOf(neighbours('.go')), packagesFor(root, path));
  const members = new Map<string, Syntax[]>();
  const statements = partsOf(root).flatMap((node): Node[] => {
    switch (node.type) {
      case 'function_declaration':
        return [functionOf(node, 'FunctionDeclaration', field(node, 'name'), file)];
      case 'method_declaration': {
        const { type } = receiverOf(node);
        members.set(type, [...(members.get(type) ?? []), node]);
        return [];
      }
      case 'var_declaration':
      case 'const_declaration':
        return declared(node, file, someday);
      default:
        return [];
    }
  });
  const classes = [...file.types.keys()].map((type) => classOf(type, members.get(type) ?? [], root, file));
  return [
    ...importsOf(root, file),
    // All files of a package see each other's names.
    ...[...statements, ...classes].map((declaration) =>
      tree.make(spanOfNode(declaration), 'ExportNamedDeclaration', {
        declaration,
        specifiers: [],
        source: null,
        attributes: [],
      }),
    ),
  ];
}

const spanOfNode = ({ range: [startIndex, endIndex] }: Node): Span => ({ startIndex, endIndex });
