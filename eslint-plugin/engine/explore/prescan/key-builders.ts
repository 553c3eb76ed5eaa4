/**
 * Finds the functions that may build a key, or check one and hand it back. This decides only what is executed, never a verdict.
 *
 *     function build(...parts) { assertFilled(parts); const key = `shop:${parts.join(':')}`; return key; }
 *     function checked(key) { if (key.length > 200) throw new RangeError(key); return key.trim(); }
 */
import { tracked } from '../../caches.ts';
import { leavesOf, type Value } from '../../interpreter/values.ts';
import { isKeyBuilderName } from '../../knowledge/vocabulary.ts';
import {
  ancestorsInFunction,
  ancestorsOf,
  boundNames,
  calledName,
  childrenOf,
  functionName,
  isFunction,
  listResults,
  literalTextOf,
  nodesOfType,
  nodesWithin,
  outermostFunction,
  parameterNames,
  someOwnNode,
  unwrapExpression,
  type FunctionNode,
  type Node,
} from '../../syntax.ts';
import type { Prescan } from './index.ts';

export function mayBuildKey(fn: FunctionNode, args: readonly Value[]): boolean {
  const source = sourceOfResult(fn);
  return source === 'text' || (source === 'arguments' && args.some(isKeyLike));
}

/** `text` if the function adds a part of its own to a key, and `arguments` if it may only return what it is given. */
const sourceOfResult = tracked((fn: FunctionNode): 'arguments' | 'text' | null => {
  if (fn.async || fn.generator || !(fn.body as Node | null)) return null;
  const parts = listPartsOfResults(fn);
  if (parts.some((part) => /\s/.test(literalTextOf(part)))) return null;
  const spellsKey = (part: Node): boolean =>
    SEPARATOR.test(literalTextOf(part)) || calledName(part) === 'join';
  if (parts.some(spellsKey) || (parts.length > 0 && isKeyBuilderName(functionName(fn)))) return 'text';
  const parameters = parameterNames(fn);
  return parts.some((part) => part.type === 'Identifier' && parameters.includes(part.name))
    ? 'arguments'
    : null;
});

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
  const parts = new Set(listResults(fn).map(unwrapExpression));
  for (const part of parts)
    for (const inner of part.type === 'Identifier' ? valuesOf(part.name, fn) : listTextOperands(part))
      parts.add(unwrapExpression(inner));
  return [...parts];
}

/**
 * True if a call's result may reach a lock operation or leave its function. The others build names and labels for the work, and would
 * only use up the steps of a run.
 */
export const mayFeedKey: (scan: Prescan) => (site: Node) => boolean = tracked(({ relevantCalls }: Prescan) =>
  tracked((site: Node): boolean => {
    const fn = outermostFunction(site);
    if (!fn) return true;
    const operands = nodesWithin(fn, relevantCalls).flatMap(childrenOf);
    const stored = writesIn(fn).flatMap(([target, value]) =>
      target.type === 'MemberExpression' ? value : [],
    );
    const results = ancestorsOf(site).filter(isFunction).flatMap(listResults);
    const sources = new Set([...operands, ...stored, ...results]);
    for (const source of sources)
      someOwnNode(source, (node) => {
        if (node.type === 'Identifier') for (const value of valuesOf(node.name, fn)) sources.add(value);
        return false;
      });
    return [site, ...ancestorsInFunction(site)].some((node) => sources.has(node));
  }),
);

const writesIn = tracked((fn: FunctionNode) =>
  nodesOfType(fn.body, 'VariableDeclarator', 'AssignmentExpression').flatMap((write): [Node, Node][] =>
    'left' in write ? [[write.left, write.right]] : write.init ? [[write.id, write.init]] : [],
  ),
);

const valuesOf = (name: string, fn: FunctionNode): Node[] =>
  writesIn(fn).flatMap(([target, value]) => (boundNames(target).includes(name) ? value : []));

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
      if (calledName(node) === 'concat') return [node.callee.object, ...node.arguments];
      return calledName(node) in String.prototype ? [node.callee.object] : [];
    default:
      return [];
  }
}
