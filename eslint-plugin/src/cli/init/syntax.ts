/** Queries on the syntax tree of an ESLint configuration. */
import type { Edit } from '../../api/index.ts';

/** An ESTree node with untyped fields. */
export interface Node {
  readonly type: string;
  readonly range: readonly [number, number];
  readonly [field: string]: unknown;
}

export const nameOf = (node: unknown): string | undefined => {
  const { type, name, value, property } = (node ?? {}) as Partial<Node>;
  if (type === 'MemberExpression') return nameOf(property);
  return type === 'Identifier' ? (name as string) : typeof value === 'string' ? value : undefined;
};

/** The value of `export default` or `module.exports =`, resolved through variables and type assertions. */
export function exported(body: readonly Node[]): Node | null {
  for (const statement of body) {
    if (statement.type === 'ExportDefaultDeclaration')
      return resolveValue(statement.declaration as Node, body);
    const { type, left, right } = (statement.expression ?? {}) as Partial<Node>;
    if (type === 'AssignmentExpression' && nameOf(left) === 'exports')
      return resolveValue(right as Node, body);
  }
  return null;
}

function resolveValue(node: Node, body: readonly Node[]): Node {
  if (['TSAsExpression', 'TSSatisfiesExpression', 'AwaitExpression'].includes(node.type)) {
    return resolveValue((node.expression ?? node.argument) as Node, body);
  }
  if (node.type !== 'Identifier') return node;
  const declared = body
    .flatMap(({ declarations }) => (declarations as Node[] | undefined) ?? [])
    .find(({ id }) => nameOf(id) === node.name);
  return declared?.init ? resolveValue(declared.init as Node, body) : node;
}

/** Appends to a list, on a new line if the last element has its own. */
export function append(text: string, range: Node['range'], parts: readonly Node[], added: string): Edit {
  const last = parts.at(-1);
  if (!last) return { range: [range[1] - 1, range[1] - 1], text: added };
  const start = text.lastIndexOf('\n', last.range[0]) + 1;
  const indent = text.slice(start, last.range[0]);
  const between = start > range[0] && indent.trim() === '' ? `\n${indent}` : ' ';
  return { range: [last.range[1], last.range[1]], text: `,${between}${added}` };
}
