/** Follows a number back through the syntax, where the interpreter's folded constant has lost its name and its factors. */
import { ancestorsOf, boundNames, isFunction, lastName, unwrapExpression, type Node } from '../../syntax.ts';

const MAX_SOURCES = 5;

/** An expression, followed by those that it takes its unit from. */
export function sourcesOf(site: Node, limit = MAX_SOURCES): Node[] {
  const node = unwrapExpression(site);
  const source = limit > 1 && sourceOf(node);
  return source ? [node, ...sourcesOf(source, limit - 1)] : [node];
}

/** `ttl` for `ttl ?? 30`, `ttl + 5`, `Number(ttl)` and a constant that is initialised with it. */
function sourceOf(node: Node): Node | null | undefined {
  if (node.type === 'LogicalExpression') return node.operator === '&&' ? node.right : node.left;
  if (node.type === 'BinaryExpression')
    return /^[+-]$/.test(node.operator) && node.right.type === 'Literal' ? node.left : null;
  if (node.type === 'CallExpression')
    return /^(?:Number|parseInt)$/.test(lastName(node)) ? node.arguments[0] : null;
  if (node.type !== 'Identifier') return null;
  for (const scope of ancestorsOf(node)) {
    if (isFunction(scope) && scope.params.flatMap(boundNames).includes(node.name)) break;
    const statements: readonly Node[] =
      scope.type === 'Program' || scope.type === 'BlockStatement' ? scope.body : [];
    for (const statement of statements) {
      if (statement.type !== 'VariableDeclaration') continue;
      const declared = statement.declarations.find(({ id }) => boundNames(id).includes(node.name));
      if (declared)
        return statement.kind === 'const' && declared.id.type === 'Identifier' ? declared.init : null;
    }
  }
  return null;
}
