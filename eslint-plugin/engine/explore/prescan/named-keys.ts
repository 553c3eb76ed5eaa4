/** A name heuristic for lock keys. Any call that receives one may be a wrapper around Redis. */
import { hasLockWord, isBusyWord } from '../../knowledge/vocabulary.ts';
import { propertyName, unwrapExpression, type Node } from '../../syntax.ts';

export const suggestsLock = (text: string): boolean => hasLockWord(text) || isBusyWord(text);

/** Matches `lock:order:`, but neither a sentence nor a single word. */
const isKeyText = (text: string): boolean => /^\S*[:_-]\S*$/.test(text) && suggestsLock(text);

/** @param known the variables that hold such a key */
export function isNamedKey(expression: Node, known: ReadonlySet<string>): boolean {
  const node = unwrapExpression(expression);
  switch (node.type) {
    case 'Literal':
      return typeof node.value === 'string' && isKeyText(node.value);
    case 'TemplateLiteral':
      return (
        isKeyText(node.quasis.map(({ value }) => value.raw).join('')) ||
        node.expressions
          .slice(0, 1)
          .some((part) => node.quasis[0]?.value.raw === '' && isNamedKey(part, known))
      );
    case 'BinaryExpression':
      return isNamedKey(node.left, known) || isNamedKey(node.right, known);
    case 'CallExpression':
      return isNamedKey(node.callee, known);
    case 'ObjectExpression':
      return node.properties.some(
        (one) => one.type === 'Property' && propertyName(one) === 'key' && isNamedKey(one.value, known),
      );
    default: {
      const path = pathOf(node);
      return known.has(path) || (/key|prefix/i.test(path) && suggestsLock(path));
    }
  }
}

/** `Keys.order.lock` */
function pathOf(node: Node): string {
  if (node.type === 'MemberExpression') return `${pathOf(node.object)}.${pathOf(node.property)}`;
  return node.type === 'Identifier' ? node.name : '';
}

export const receivesLockKey = (call: Node, known: ReadonlySet<string> = new Set()): boolean =>
  call.type === 'CallExpression' && !!call.arguments[0] && isNamedKey(call.arguments[0], known);
