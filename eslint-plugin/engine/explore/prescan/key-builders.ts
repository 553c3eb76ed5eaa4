/**
 * Finds the functions that may build a key, or check one and hand it back. This decides only what is executed, never a verdict.
 *
 *     function build(...parts) { assertFilled(parts); const key = `shop:${parts.join(':')}`; return key; }
 *     function checked(key) { if (key.length > 200) throw new RangeError(key); return key.trim(); }
 */
import { leavesOf, type Value } from '../../interpreter/values.js';
import { words } from '../../knowledge/vocabulary.js';
import { once } from '../../memoize.js';
import {
  boundNames,
  calledName,
  functionName,
  listResults,
  literalTextOf,
  nodesOfType,
  parameterNames,
  unwrapExpression,
  type FunctionNode,
  type Node,
} from '../../syntax.js';

export function mayBuildKey(fn: FunctionNode, args: readonly Value[]): boolean {
  const source = sourceOfResult(fn);
  return source === 'text' || (source === 'arguments' && args.some(isKeyLike));
}

/** `text` if the function adds a part of its own to a key, and `arguments` if it may only return what it is given. */
const sourceOfResult = once((fn: FunctionNode): 'arguments' | 'text' | null => {
  if (fn.async || fn.generator || !(fn.body as Node | null)) return null;
  const parts = listPartsOfResults(fn);
  if (parts.some((part) => /\s/.test(literalTextOf(part)))) return null;
  const spellsKey = (part: Node): boolean =>
    SEPARATOR.test(literalTextOf(part)) || calledName(part) === 'join';
  if (parts.some(spellsKey) || (parts.length > 0 && isKeyName(functionName(fn)))) return 'text';
  const parameters = parameterNames(fn);
  return parts.some((part) => part.type === 'Identifier' && parameters.includes(part.name))
    ? 'arguments'
    : null;
});

const isKeyName = words('keys?$');

const SEPARATOR = /[:_./|#-]/;

/** True for `order:7`, but neither for a sentence nor for a single word. */
function isKeyLike(value: Value): boolean {
  if (value.kind !== 'constant' && value.kind !== 'template') return false;
  const text = leavesOf(value)
    .map((leaf) => (leaf.kind === 'constant' && typeof leaf.value === 'string' ? leaf.value : ''))
    .join('');
  return SEPARATOR.test(text) && !/\s/.test(text);
}

/** The expressions whose text may be in a result, also through the function's variables. */
function listPartsOfResults(fn: FunctionNode): Node[] {
  const writes = nodesOfType(fn.body, 'VariableDeclarator', 'AssignmentExpression').map((write) =>
    'id' in write ? ([write.id, write.init] as const) : ([write.left, write.right] as const),
  );
  const valuesOf = (name: string): Node[] =>
    writes.flatMap(([target, value]) => (value && boundNames(target).includes(name) ? value : []));
  const parts = new Set(listResults(fn).map(unwrapExpression));
  for (const part of parts)
    for (const inner of part.type === 'Identifier' ? valuesOf(part.name) : listTextOperands(part))
      parts.add(unwrapExpression(inner));
  return [...parts];
}

function listTextOperands(node: Node): readonly Node[] {
  switch (node.type) {
    case 'TemplateLiteral':
      return [...node.quasis, ...node.expressions];
    case 'BinaryExpression':
      return node.operator === '+' ? [node.left, node.right] : [];
    case 'LogicalExpression':
      return [node.left, node.right];
    case 'ConditionalExpression':
      return [node.consequent, node.alternate];
    case 'CallExpression':
      if (node.callee.type !== 'MemberExpression' || node.callee.object.type === 'ThisExpression')
        return node.arguments;
      return calledName(node) in String.prototype ? [node.callee.object] : [];
    default:
      return [];
  }
}
