/** tree-sitter recovers from syntax errors, but an analysis of the recovered tree could pass a broken lock as clean. */
import type { Node as Syntax } from 'web-tree-sitter';

/** The error has the position fields that ESLint expects from a parser. */
export function syntaxErrorAt({ startPosition }: Syntax, message: string): SyntaxError {
  return Object.assign(new SyntaxError(message), {
    lineNumber: startPosition.row + 1,
    column: startPosition.column + 1,
  });
}

export function assertParsed(node: Syntax): void {
  if (!node.hasError) return;
  if (node.isMissing) throw syntaxErrorAt(node, `Expected ${node.type}`);
  for (const child of node.children) assertParsed(child);
  throw syntaxErrorAt(node, 'Invalid or unsupported syntax');
}
