/** Queries on the syntax tree of an ESLint configuration. */
import { declaratorsOf, propertyName, type Node } from 'lockproof-engine/syntax';
import type { Edit } from '../../api/index.ts';
import { unwrap } from '../../semantic/syntax/ast.ts';

/** The value of `export default` or `module.exports =`, resolved through variables and type assertions. */
export function exported(body: readonly Node[]): Node | null {
  for (const statement of body) {
    if (statement.type === 'ExportDefaultDeclaration') return resolveValue(statement.declaration, body);
    const expression = statement.type === 'ExpressionStatement' ? statement.expression : null;
    if (expression?.type === 'AssignmentExpression' && propertyName(expression.left) === 'exports')
      return resolveValue(expression.right, body);
  }
  return null;
}

function resolveValue(written: Node, body: readonly Node[]): Node {
  const node = unwrap(written);
  if (node.type !== 'Identifier') return node;
  const declared = body
    .filter((statement) => statement.type === 'VariableDeclaration')
    .flatMap(declaratorsOf)
    .find(({ id }) => propertyName(id) === node.name);
  return declared?.init ? resolveValue(declared.init, body) : node;
}

/** Appends to a list, on a new line if the last element has its own. */
export function append(
  text: string,
  range: Node['range'],
  parts: readonly (Node | null)[],
  added: string,
): Edit {
  const last = parts.at(-1);
  if (!last) return { range: [range[1] - 1, range[1] - 1], text: added };
  const start = text.lastIndexOf('\n', last.range[0]) + 1;
  const indent = text.slice(start, last.range[0]);
  const between = start > range[0] && indent.trim() === '' ? `\n${indent}` : ' ';
  return { range: [last.range[1], last.range[1]], text: `,${between}${added}` };
}
