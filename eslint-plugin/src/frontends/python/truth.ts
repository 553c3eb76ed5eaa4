/** What is false in Python, though it is true in the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { around, field, partsOf } from '../syntax.js';
import { expression } from './expressions.js';
import { lastName, lastValueOf, type PythonFile } from './file.js';

const BRINGS_EMPTY = /\b(?:return|else) (?:\[\]|\{\})/;

/** A condition: it may be an empty list or dictionary, or an object with `__bool__`. */
export function truthOf(node: Syntax, file: PythonFile): Node {
  const { tree, outline } = file;
  const value = expression(node, file);
  const made = node.type === 'identifier' ? (lastValueOf(node) ?? managerOf(node)) : null;
  if (!made) return value;
  const maker = lastName(made.text.replace(/^await /, ''));
  if (outline.classes.has(maker) && outline.methods.has('__bool__'))
    return tree.binary(node, value, '&&', tree.send(node, expression(node, file), '__bool__', []));
  const mayBeEmpty =
    /^(?:\[\]|\{\})$/.test(made.text) || (outline.params.has(maker) && BRINGS_EMPTY.test(tree.text));
  return mayBeEmpty ? tree.call(node, tree.member(node, tree.name(node, 'Object'), 'truth'), [value]) : value;
}

/** `with Lock(key) as lock:` */
function managerOf(name: Syntax): Syntax | undefined {
  const item = around(name, ['with_statement'])
    ?.descendantsOfType('as_pattern')
    .find((each) => field(each, 'alias')?.text === name.text);
  return partsOf(item ?? null)[0];
}
