/** Lowers Python strings and f-strings. */
import type { Node } from '../../support/types.ts';
import { childrenOf, field, type Syntax } from '../syntax.ts';
import { lowerExpression } from './expressions.ts';
import type { PythonFile } from './file.ts';

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', '\n': '' };

/** `f"lock:{order_id}"`, `b"locked"`, `"lock:" "order"` */
export function lowerString(node: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const texts = [''];
  const values: Node[] = [];
  for (const part of node.type === 'concatenated_string'
    ? childrenOf(node).flatMap(piecesOf)
    : piecesOf(node)) {
    const inner = part.type === 'interpolation' ? field(part, 'expression') : null;
    if (inner) {
      values.push(lowerExpression(inner, file));
      texts.push('');
    } else texts.push((texts.pop() ?? '') + contentOf(part));
  }
  return values.length === 0 ? tree.literal(node, texts[0] ?? '') : tree.template(node, texts, values);
}

const piecesOf = (text: Syntax): Syntax[] =>
  childrenOf(text).filter(({ type }) => type === 'string_content' || type === 'interpolation');

const contentOf = (content: Syntax): string =>
  /^[a-z]*r/i.test(content.parent?.text.slice(0, 2) ?? '')
    ? content.text
    : content.text.replace(/\\([^])/g, (_, letter: string) => ESCAPES[letter] ?? letter);
