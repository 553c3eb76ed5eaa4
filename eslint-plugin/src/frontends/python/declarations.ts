/** Lowers the top level of a Python file. */
import type { Node } from '../../support/types.ts';
import { field, childrenOf, type Syntax } from '../syntax.ts';
import type { SourceContext } from '../files.ts';
import { startOf, type Tree } from '../tree.ts';
import { indexFile } from './file.ts';
import { importsOf } from './imports.ts';
import { LOCKS } from './locks.ts';
import { lowerStatement } from './statements.ts';
import { exportNode, importNode } from '../declarations.ts';

export function lowerPython(root: Syntax, tree: Tree, context: SourceContext): Node[] {
  const imports = importsOf(root, tree, context);
  const file = indexFile(root, tree, imports, context);
  const start = startOf(root);
  const top = childrenOf(root);
  const plain = new Set(top.flatMap(assignedNames));
  const inBlocks = top.filter(({ type }) => /^(?:if|try|with|for|while)_statement$/.test(type));
  const outer = new Set(
    inBlocks.flatMap((block) => block.descendantsOfType('expression_statement').flatMap(assignedNames)),
  );
  const statements = top.flatMap((each) =>
    lowerStatement(each, inBlocks.includes(each) ? { ...file, outer } : file),
  );
  return [
    importNode(start, { source: LOCKS, local: LOCKS }, tree),
    ...imports.declarations,
    ...[...outer]
      .filter((name) => !plain.has(name))
      .map((name) => tree.declare(start, tree.name(start, name), null)),
    // Every top-level name can be imported.
    ...statements.map((made) => (made.type.endsWith('Declaration') ? exportNode(made, tree) : made)),
  ];
}

/** `LOCK_KEY = "…"` */
function assignedNames(node: Syntax): string[] {
  const [first] = node.type === 'expression_statement' ? childrenOf(node) : [];
  const left = first?.type === 'assignment' ? field(first, 'left') : null;
  return left?.type === 'identifier' ? [left.text] : [];
}
