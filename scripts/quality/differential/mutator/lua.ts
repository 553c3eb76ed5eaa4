/** The mutation operators for Lua scripts in strings. */
import { AST_NODE_TYPES } from '@typescript-eslint/utils';
import type { Node } from 'lockproof-engine/syntax';
import luaparse from 'luaparse';
import { applyEdit, type Edit, type Source, type Span } from '../source.ts';
import type { Operator } from './javascript.ts';
import { removeItems, replaceByEach, swapNeighbours } from './lists.ts';

type LuaNode = luaparse.Node & Span;

/** Lists the nodes of the script in a string, with their ranges in the file. There are none if it is no script. */
function parseScript(file: string, [start, end]: Span['range']): LuaNode[] {
  const nodes: LuaNode[] = [];
  const script = ' '.repeat(start + 1) + file.slice(start + 1, end - 1);
  try {
    luaparse.parse(script, { ranges: true, onCreateNode: (node) => nodes.push(node as LuaNode) });
  } catch {
    return [];
  }
  return nodes;
}

const isString = ({ type }: Node): boolean =>
  type === AST_NODE_TYPES.Literal || type === AST_NODE_TYPES.TemplateLiteral;

const inScript =
  (listEdits: (node: LuaNode, source: Source, script: readonly LuaNode[]) => Edit[]): Operator =>
  (node, source) => {
    const script = isString(node) ? parseScript(source.text, node.range) : [];
    const staysLua = (edit: Edit): boolean => {
      const text = applyEdit(source.text, edit);
      return parseScript(text, [node.range[0], node.range[1] + text.length - source.text.length]).length > 0;
    };
    return script.flatMap((each) => listEdits(each, source, script)).filter(staysLua);
  };

const OPERANDS: ReadonlySet<string> = new Set(['IndexExpression', 'NumericLiteral', 'StringLiteral']);

export const LUA_OPERATORS: Readonly<Record<string, Operator>> = {
  'change Lua statements': inScript((node, source) => {
    const statements = 'body' in node ? (node.body as LuaNode[]) : [];
    return [...removeItems(statements, 1), ...swapNeighbours(statements, source)];
  }),

  'change Lua condition': inScript((node, source) => {
    if ('condition' in node) {
      const condition = node.condition as LuaNode;
      return replaceByEach(condition, ['true', 'false', `not (${source.textOf(condition)})`]);
    }
    if (!('left' in node)) return [];
    const [left, right] = [node.left, node.right].map((side) => source.textOf(side as LuaNode));
    const joined = ['==', '~=', '>=', 'and', 'or'].map((operator) => `${left} ${operator} ${right}`);
    return replaceByEach(node, [...joined, left ?? '', right ?? '']);
  }),

  'change Lua arguments': inScript((node, source) => {
    const args = node.type === 'CallExpression' ? (node.arguments as LuaNode[]) : [];
    return [...removeItems(args, 1), ...removeItems(args, 2), ...swapNeighbours(args, source)];
  }),

  'use other Lua operand': inScript((node, source, script) => {
    const others = script.filter(({ type }) => type === node.type).map((other) => source.textOf(other));
    return OPERANDS.has(node.type) ? replaceByEach(node, new Set([...others, 'nil', '2'])) : [];
  }),
};
