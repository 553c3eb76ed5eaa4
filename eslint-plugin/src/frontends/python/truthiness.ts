/** Python truthiness, where it differs from JavaScript's. */
import type { Node } from '../../support/types.ts';
import { closest, field, childrenOf, type Syntax } from '../syntax.ts';
import { lowerExpression } from './expressions.ts';
import { lastName, lastValueOf, type PythonFile } from './file.ts';

const RETURNS_EMPTY = /\b(?:return|else) (?:\[\]|\{\})/;

/** Lowers a condition that may be an empty collection or an object with `__bool__`. */
export function lowerCondition(node: Syntax, file: PythonFile): Node {
  const { tree, outline } = file;
  const value = lowerExpression(node, file);
  const made = node.type === 'identifier' ? (lastValueOf(node) ?? managerOf(node)) : null;
  if (!made) return value;
  const factory = lastName(made.text.replace(/^await /, ''));
  if (outline.classes.has(factory) && outline.methods.has('__bool__'))
    return tree.binary(node, value, '&&', tree.send(node, lowerExpression(node, file), '__bool__', []));
  const mayBeEmpty =
    /^(?:\[\]|\{\})$/.test(made.text) || (outline.params.has(factory) && RETURNS_EMPTY.test(tree.text));
  return mayBeEmpty ? tree.callGlobal(node, 'Object', 'truth', [value]) : value;
}

/** `with Lock(key) as lock:` */
function managerOf(name: Syntax): Syntax | undefined {
  const item = closest(name, ['with_statement'])
    ?.descendantsOfType('as_pattern')
    .find((each) => field(each, 'alias')?.text === name.text);
  return childrenOf(item)[0];
}
