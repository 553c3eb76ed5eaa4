/** Derives tokens from a tree, for parsers that return none. Only fixes need them. */
import { walk } from '../../support/walk.ts';
import type { Node, Range, SourceCode, TSESTree } from '../../support/types.ts';
import { LazyLocation, type LineMap } from './lines.ts';

/** What is left between the leaves of a tree. `>>` is split, as it is at the end of nested type arguments. */
const WORD_OR_PUNCTUATOR =
  /(#?[\p{ID_Continue}$]+)|\.\.\.|=>|\?\.|\+\+|--|[=!]==?|(?:\*\*|&&|\|\||\?\?|[-+*/%&|^<>])=?|\S/gu;

/** Returns tokens and comments in source order. */
export function tokenize(
  { text, ast, visitorKeys }: Pick<SourceCode, 'ast' | 'text' | 'visitorKeys'>,
  lines: LineMap,
): TSESTree.Token[] {
  const create = (type: string, range: Range): TSESTree.Token =>
    ({ type, value: text.slice(...range), range, loc: new LazyLocation(lines, range) }) as never;
  const leaves: TSESTree.Token[] = [...ast.comments];
  const identifiers = new Set<number>();
  walk(ast, visitorKeys, (node) => {
    const type = tokenTypeOf(node);
    if (type) leaves.push(create(type, node.range));
    if (node.type === 'Identifier') identifiers.add(node.range[0]);
    return true;
  });
  const tokens: TSESTree.Token[] = [];
  let offset = 0;
  for (const leaf of [...leaves.sort((a, b) => a.range[0] - b.range[0]), undefined]) {
    for (const match of text.slice(offset, leaf?.range[0]).matchAll(WORD_OR_PUNCTUATOR)) {
      const start = offset + match.index;
      const type = !match[1] ? 'Punctuator' : identifiers.has(start) ? 'Identifier' : 'Keyword';
      tokens.push(create(type, [start, start + match[0].length]));
    }
    if (!leaf) break;
    tokens.push(leaf);
    offset = leaf.range[1];
  }
  return tokens;
}

function tokenTypeOf(node: Node): string | null {
  if (node.type === 'TemplateElement') return 'Template';
  if (node.type === 'JSXText' || node.type === 'JSXIdentifier') return node.type;
  if (node.type !== 'Literal') return null;
  if ('regex' in node) return 'RegularExpression';
  if (typeof node.value === 'string') return 'String';
  return node.value === null ? 'Null' : typeof node.value === 'boolean' ? 'Boolean' : 'Numeric';
}
