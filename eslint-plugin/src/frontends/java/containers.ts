/** Models of lists, maps, atomics and `Optional`. An `Optional` is lowered to its value or null. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, closest, field, type Syntax } from '../syntax.ts';
import { lowerExpression } from './expressions.ts';
import { declaredType, initializerOf, plainType, type JavaFile } from './file.ts';

const LIST = /^(?:Array|Linked)?List$/;
const MAP = /^(?:Concurrent|Linked)?(?:Hash)?Map$/;

/** Null if the receiver is not a modelled container. */
export function lowerContainerCall(at: Syntax, on: Syntax, name: string, file: JavaFile): Node | null {
  const { tree } = file;
  const [first, second] = argumentsOf(at);
  const type = declaredType(on, file);
  const value = (): Node => lowerExpression(on, file);
  if (/^Atomic(?:Boolean|Reference)$/.test(type) && /^[gs]et$/.test(name)) {
    const left = tree.member(at, value(), 'value');
    return first ? tree.assign(at, left, lowerExpression(first, file)) : left;
  }
  if (!first) {
    if (name === 'empty' && on.text === 'Optional') return tree.literal(at, null);
    if (name === 'isPresent') return tree.compareNull(at, value(), '!=');
    if (name === 'size' && LIST.test(type)) return tree.read(at, value(), 'length');
    if (type !== 'Optional') return null;
    if (name === 'isEmpty') return tree.compareNull(at, value(), '==');
    return name === 'get' ? value() : null;
  }
  if (second) return null;
  // Values are not tracked through streams.
  if (/^(?:map|filter)$/.test(name) && /\.(?:s|parallelS)tream\(\)/.test(on.text)) return tree.unknown(at);
  if (name === 'orElse') return tree.binary(at, value(), '??', lowerExpression(first, file));
  // Declared types are indexed by name for the whole file, where `args` may also be the parameter of `main`.
  if (name === 'add' && (LIST.test(type) || LIST.test(plainType(field(initializerOf(on) ?? on, 'type')))))
    return tree.callMethod(at, value(), 'push', [lowerExpression(first, file)]);
  // `tokens.get(key)` sends no GET.
  const isContainer =
    LIST.test(type) || MAP.test(type) || declaredType(field(on, 'object') ?? at, file) === 'ThreadLocal';
  return name === 'get' && isContainer ? tree.read(at, value(), lowerExpression(first, file)) : null;
}

/** True for `keys = new ArrayList<>(); keys.add(key);`. A list filled elsewhere stays unknown. */
export function isListFilledHere(made: Syntax, type: string): boolean {
  const name = LIST.test(type) && argumentsOf(made).length === 0 && made.parent && field(made.parent, 'name');
  return !!name && (closest(made, ['block'])?.text.includes(`${name.text}.add(`) ?? false);
}
