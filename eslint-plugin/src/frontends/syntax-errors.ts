/** tree-sitter recovers from syntax errors, but an analysis of the recovered tree could pass a broken lock as clean. */
import type { Node as Syntax } from 'web-tree-sitter';
import { STRING } from './respell.ts';

/** The fields that ESLint expects in a parser's error. Rows would be wrong where a respelling has joined lines. */
function locate({ startIndex }: Syntax, text: string): { lineNumber: number; column: number } {
  const lines = text.slice(0, startIndex).split('\n');
  return { lineNumber: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
}

export const syntaxErrorAt = (node: Syntax, text: string, message: string): SyntaxError =>
  Object.assign(new SyntaxError(message), locate(node, text));

function listErrors(node: Syntax): Syntax[] {
  if (!node.hasError) return [];
  const inner = node.children.flatMap(listErrors);
  return node.isError || inner.length === 0 ? [...inner, node] : inner;
}

const COMMENT = { '#': /#.*/, '//': /\/\/.*|\/\*[^]*?\*\// };

function hasUnbalancedBrackets(text: string, comment: keyof typeof COMMENT): boolean {
  const code = text.replace(new RegExp(`${STRING.source}|${COMMENT[comment].source}`, 'g'), '');
  const count = (bracket: string): number => code.split(bracket).length;
  return count('(') !== count(')') || count('[') !== count(']') || count('{') !== count('}');
}

/**
 * A grammar cannot tell invalid code from syntax that is newer than itself. So the file is blamed only if its brackets do not match
 * or if inserting missing tokens completes it; any other error has `mayBeValid`.
 */
export function assertParsed(root: Syntax, text: string, comment: keyof typeof COMMENT): void {
  const errors = listErrors(root);
  const [first] = errors;
  if (!first) return;
  if (errors.every(({ isMissing }) => isMissing)) throw syntaxErrorAt(first, text, `Expected ${first.type}`);
  if (hasUnbalancedBrackets(text, comment)) throw syntaxErrorAt(first, text, 'Unbalanced brackets');
  throw Object.assign(syntaxErrorAt(first, text, 'Invalid syntax, or syntax that Lockproof does not know'), {
    mayBeValid: true,
  });
}
