/** Finds the names that a file already imports from a package. */
import { propertyName } from 'lockproof-engine/syntax';
import type { Node, SourceCode, TSESTree } from '../../../support/types.ts';
import type { List } from './list.ts';
import { importEqualsSource, requireSource } from './syntax.ts';

export interface Binding {
  /** Null for the whole module. */
  imported: string | null;
  local: string;
  /** True for `import type` and `{ type x }`, which bind no value. */
  isType?: boolean;
  /** The list that it stands in, if that can take more names. */
  list?: List | null;
}

/** A require counts only above the places: a constant can't be read before its declaration has run. */
export const listBindings = ({ ast }: SourceCode, source: string, places: readonly Node[]): Binding[] =>
  ast.body.flatMap((statement): Binding[] => {
    if (statement.type === 'ImportDeclaration' && statement.source.value === source)
      return importedBy(statement);
    if (statement.type === 'TSImportEqualsDeclaration' && importEqualsSource(statement)?.value === source)
      return [{ imported: null, local: statement.id.name, isType: !isValue(statement) }];
    const isAbove = places.every(({ range }) => statement.range[1] <= range[0]);
    return statement.type === 'VariableDeclaration' && isAbove
      ? statement.declarations.flatMap((declarator) => requiredBy(declarator, source))
      : [];
  });

/** JavaScript parsers do not set `importKind`. */
const isValue = ({ importKind }: { importKind?: string | null }): boolean =>
  (importKind ?? 'value') === 'value';

const importedBy = (statement: TSESTree.ImportDeclaration): Binding[] =>
  statement.specifiers.map((specifier) => {
    const [local, isType] = [specifier.local.name, !isValue(statement)];
    if (specifier.type === 'ImportNamespaceSpecifier') return { imported: null, local, isType };
    if (specifier.type === 'ImportDefaultSpecifier') return { imported: 'default', local, isType };
    const list = isType ? null : statement;
    return { imported: propertyName(specifier.imported), local, isType: isType || !isValue(specifier), list };
  });

/** `const lp = require('x')`, `const { a: b } = require('x')` and `const b = require('x').a`. */
function requiredBy({ id, init }: TSESTree.VariableDeclarator, source: string): Binding[] {
  const member = init?.type === 'MemberExpression' ? init : null;
  if (requireSource(member?.object ?? init)?.value !== source) return [];
  if (id.type === 'Identifier') return [{ imported: member && propertyName(member), local: id.name }];
  if (id.type !== 'ObjectPattern' || member) return [];
  const list = id.properties.some(({ type }) => type === 'RestElement') ? null : id;
  return id.properties.flatMap((property) =>
    property.type === 'Property' && property.value.type === 'Identifier'
      ? [{ imported: propertyName(property), local: property.value.name, list }]
      : [],
  );
}
