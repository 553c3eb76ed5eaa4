/** Lists, maps, atomic values and `Optional`. An `Optional` is its value here, or null. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, around, field } from '../syntax.js';
import { expression } from './expressions.js';
import { typeNamed, type JavaFile } from './file.js';

const LIST = /^(?:Array|Linked)?List$/;
const MAP = /^(?:Concurrent|Linked)?(?:Hash)?Map$/;

/** Null for a method of anything else. */
export function containerCall(at: Syntax, on: Syntax, name: string, file: JavaFile): Node | null {
  const { tree } = file;
  const [first, second] = argumentsOf(at);
  const type = typeNamed(on, file);
  const value = (): Node => expression(on, file);
  if (/^Atomic(?:Boolean|Reference)$/.test(type) && /^[gs]et$/.test(name)) {
    const left = tree.member(at, value(), 'value');
    return first
      ? tree.make(at, 'AssignmentExpression', { operator: '=', left, right: expression(first, file) })
      : left;
  }
  if (!first) {
    if (name === 'empty' && on.text === 'Optional') return tree.literal(at, null);
    if (name === 'isPresent') return tree.binary(at, value(), '!=', tree.literal(at, null));
    if (name === 'size' && LIST.test(type)) return tree.read(at, value(), 'length');
    if (type !== 'Optional') return null;
    if (name === 'isEmpty') return tree.binary(at, value(), '==', tree.literal(at, null));
    return name === 'get' ? value() : null;
  }
  if (second) return null;
  // What becomes of the answers in a stream can't be followed.
  if (/^(?:map|filter)$/.test(name) && /\.(?:s|parallelS)tream\(\)/.test(on.text)) return tree.unread(at);
  if (name === 'orElse')
    return tree.make(at, 'LogicalExpression', {
      left: value(),
      operator: '??',
      right: expression(first, file),
    });
  if (name === 'add' && LIST.test(type))
    return tree.call(at, tree.member(at, value(), 'push'), [expression(first, file)]);
  // `tokens.get(key)` sends no GET.
  const isKept =
    LIST.test(type) || MAP.test(type) || typeNamed(field(on, 'object') ?? at, file) === 'ThreadLocal';
  return name === 'get' && isKept ? tree.read(at, value(), expression(first, file)) : null;
}

/** `keys = new ArrayList<>(); keys.add(key);` Of a list that others fill, nothing is known. */
export function isListFilledHere(made: Syntax, type: string): boolean {
  const name = LIST.test(type) && argumentsOf(made).length === 0 && made.parent && field(made.parent, 'name');
  return !!name && (around(made, ['block'])?.text.includes(`${name.text}.add(`) ?? false);
}
