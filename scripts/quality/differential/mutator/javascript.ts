/** The mutation operators for JavaScript and TypeScript. They know the language, and nothing about locks or Redis. */
import type { Scope } from '@typescript-eslint/scope-manager';
import { AST_NODE_TYPES as Type } from '@typescript-eslint/utils';
import { ancestorsOf, childrenOf, contains, isFunction, type Node } from 'lockproof-engine/syntax';
import { insertAt, listNodes, replace, type Edit, type Source } from '../source.ts';
import { removeItems, replaceByEach, swapNeighbours } from './lists.ts';

/** What an edit may take from any file of the program. */
export interface Vocabulary {
  readonly literals: ReadonlySet<string>;
  readonly methods: ReadonlySet<string>;
  readonly fields: ReadonlySet<string>;
}

/** Lists the edits of one node. Those that leave no valid program are discarded later. */
export type Operator = (node: Node, source: Source, vocabulary: Vocabulary) => Edit[];

export function collectVocabulary(sources: readonly Source[]): Vocabulary {
  const collect = (matches: (node: Node) => boolean): string[] =>
    sources.flatMap((source) => source.nodes.filter(matches).map((node) => source.textOf(node)));
  const literals = collect(({ type }) => type === Type.Literal).filter((text) => !text.includes('redis.'));
  return {
    literals: new Set([...literals, 'undefined', 'true', 'false', '0', "''"]),
    methods: new Set(collect((node) => isPropertyName(node) && isCalled(node.parent))),
    fields: new Set(collect((node) => isPropertyName(node) && !isCalled(node.parent))),
  };
}

const isCalled = (node: Node | undefined): boolean =>
  node?.parent?.type === Type.CallExpression && node.parent.callee === node;

function isPropertyName(node: Node): boolean {
  const { parent } = node;
  if (parent?.type === Type.MemberExpression) return !parent.computed && parent.property === node;
  return parent?.type === Type.Property && !parent.computed && !parent.shorthand && parent.key === node;
}

const isInBlock = ({ parent }: Node): boolean => parent?.type === Type.BlockStatement;

const isPlainStatement = (node: Node): boolean =>
  node.type.endsWith('Statement') && node.type !== Type.BlockStatement;

function itemsOf(node: Node): readonly Node[] {
  if (node.type === Type.CallExpression || node.type === Type.NewExpression) return node.arguments;
  if (node.type === Type.ArrayExpression || node.type === Type.ObjectExpression) return childrenOf(node);
  return isFunction(node) ? node.params : [];
}

/** True for an expression whose value is passed on, stored or returned. */
function isValue(node: Node): boolean {
  const { parent } = node;
  if (!parent || isFunction(node) || node.type === Type.Property) return false;
  if (parent.type === Type.VariableDeclarator) return parent.init === node;
  if (parent.type === Type.Property)
    return parent.value === node && parent.parent.type === Type.ObjectExpression;
  if (parent.type === Type.AssignmentExpression) return parent.right === node;
  return parent.type === Type.ReturnStatement || (!isFunction(parent) && itemsOf(parent).includes(node));
}

/** Like `replaceByEach`, but `{ key }` becomes `{ key: other }`. */
function replaceValue(node: Node, source: Source, texts: Iterable<string>): Edit[] {
  const label =
    node.parent?.type === Type.Property && node.parent.shorthand ? `${source.textOf(node)}: ` : '';
  return replaceByEach(
    node,
    [...texts].map((text) => label + text),
  );
}

/** The variables of a scope and of those around it that are declared before an offset. */
function listVariables(scope: Scope | null, offset: number): string[] {
  if (!scope) return [];
  const own = scope.variables.filter(
    ({ isValueVariable, identifiers: [id] }) => isValueVariable && id && id.range[1] < offset,
  );
  return [...own.map(({ name }) => name), ...listVariables(scope.upper, offset)];
}

const OPERATOR_GROUPS = [
  ['===', '!==', '==', '!=', '<', '<=', '>', '>='],
  ['&&', '||', '??'],
  ['+', '-', '*', '/'],
];

export const JAVASCRIPT_OPERATORS: Readonly<Record<string, Operator>> = {
  'remove statement': (node) =>
    isPlainStatement(node) ? [[replace(node, isInBlock(node) ? '' : '{}')]] : [],

  'repeat statement': (node, source) =>
    isInBlock(node) && isPlainStatement(node) ? [[insertAt(node.range[1], ` ${source.textOf(node)}`)]] : [],

  /** To any other place in its outermost function, also into a callback or out of one. */
  'move statement'(node, source) {
    const outermost = isInBlock(node) && ancestorsOf(node).findLast(isFunction);
    if (!outermost) return [];
    const offsets = listNodes(outermost)
      .flatMap((block) => (block.type === Type.BlockStatement && !contains(node, block) ? block : []))
      .flatMap(({ range, body }) => [range[0] + 1, ...body.map((statement) => statement.range[1])]);
    const before = offsets.filter((offset) => offset <= node.range[0]);
    const here = [Math.max(...before), node.range[1]];
    return offsets
      .filter((offset) => !here.includes(offset))
      .map((offset) => [replace(node, ''), insertAt(offset, ` ${source.textOf(node)}`)]);
  },

  /** `try { a } finally { b }` becomes `{ a } { b }`, or its `finally` becomes a `catch`. */
  'weaken try'(node, source) {
    if (node.type !== Type.TryStatement) return [];
    const block = source.textOf(node.block);
    if (!node.finalizer) return [[replace(node, block)]];
    const finalizer = source.textOf(node.finalizer);
    return replaceByEach(node, [`${block} ${finalizer}`, `try ${block} catch ${finalizer}`]);
  },

  /** Makes a local variable one of the module, which gets its value either once or where it did before. */
  'share variable'(node, source) {
    if (node.type !== Type.VariableDeclaration || !isInBlock(node)) return [];
    const [{ id, init }] = node.declarations;
    const top = ancestorsOf(node).find(({ parent }) => parent?.type === Type.Program);
    if (id.type !== Type.Identifier || !top) return [];
    const assignment = init ? `${id.name} = ${source.textOf(init)};` : '';
    return [
      [insertAt(top.range[0], `${source.textOf(node)}\n`), replace(node, '')],
      [insertAt(top.range[0], `let ${id.name};\n`), replace(node, assignment)],
    ];
  },

  'force condition'(node, source) {
    const test = 'test' in node && node.test;
    return test ? replaceByEach(test, ['true', 'false', `!(${source.textOf(test)})`]) : [];
  },

  'remove keyword'(node, source) {
    const hasKeyword = [Type.AwaitExpression, Type.ReturnStatement, Type.ThrowStatement].includes(node.type);
    const [operand] = hasKeyword ? childrenOf(node) : [];
    return operand
      ? [[replace({ range: [node.range[0], source.text.indexOf(' ', node.range[0]) + 1] }, '')]]
      : [];
  },

  'remove items': (node) => [1, 2].flatMap((length) => removeItems(itemsOf(node), length)),

  'swap items': (node, source) =>
    node.type === Type.ObjectExpression ? [] : swapNeighbours(itemsOf(node), source),

  'use other variable'(node, source) {
    const reference = source.references.get(node);
    if (!reference?.isRead() || node.parent?.type === Type.MemberExpression) return [];
    return replaceValue(node, source, listVariables(reference.from, node.range[0]));
  },

  'use other property': (node, _, { methods, fields }) =>
    isPropertyName(node) ? replaceByEach(node, isCalled(node.parent) ? methods : fields) : [],

  'use literal': (node, source, { literals }) =>
    node.type === Type.Literal || isValue(node) ? replaceValue(node, source, literals) : [],

  'convert value'(node, source) {
    if (!isValue(node) || node.type === Type.Literal) return [];
    const text = source.textOf(node);
    return replaceValue(node, source, [`JSON.stringify(${text})`, `Number(${text})`, `\`\${${text}}:2\``]);
  },

  'use other operator'(node) {
    if (node.type !== Type.BinaryExpression && node.type !== Type.LogicalExpression) return [];
    const group = OPERATOR_GROUPS.find((operators) => operators.includes(node.operator)) ?? [];
    return replaceByEach(
      { range: [node.left.range[1], node.right.range[0]] },
      group.map((operator) => ` ${operator} `),
    );
  },

  /** `a + b` becomes `a`, and `p.then(f)` becomes `p`, `p.then` or `f`. */
  'keep a part'(node, source) {
    if (!/^(?:Binary|Logical|Conditional|Unary|Call|Member)Expression$/.test(node.type)) return [];
    const receiver = node.type === Type.CallExpression && node.callee.type === Type.MemberExpression;
    const parts = [...childrenOf(node), ...(receiver ? childrenOf(node.callee) : [])];
    return replaceByEach(
      node,
      parts.filter((part) => !isPropertyName(part)).map((part) => source.textOf(part)),
    );
  },
};
