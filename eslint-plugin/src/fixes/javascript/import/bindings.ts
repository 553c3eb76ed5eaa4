/** Finds the names that a file already imports from a package. */
import { propertyName } from 'lockproof-engine/syntax';
import type { Node, SourceCode, TSESTree } from '../../../support/types.js';
import { once } from '../../../support/once.js';
import { isList, type List } from './list.js';
import { importEqualsSource, requireSource } from './syntax.js';
import { rootOf } from '../../../semantic/ast.js';

export interface Binding {
  /** Null for the whole module. */
  imported: string | null;
  local: string;
}

export interface Bindings {
  bindings: readonly Binding[];
  /** From `import type` and `{ type x }`, which bind no value. */
  typeBindings: readonly Binding[];
  /** An existing list of specifiers that can take more names. */
  list: List | null;
}

function startsWithRequire(init: Node): boolean {
  const root = rootOf(init);
  return root.type === 'Identifier' && root.name === 'require';
}

/** The statements that may import a module. */
const bringing = once((sourceCode: SourceCode) =>
  sourceCode.ast.body.filter(
    (statement) =>
      statement.type === 'ImportDeclaration' ||
      statement.type === 'TSImportEqualsDeclaration' ||
      (statement.type === 'VariableDeclaration' &&
        statement.declarations.some(({ init }) => init && startsWithRequire(init))),
  ),
);

/** A require counts only above the places: a constant can't be read before its declaration has run. */
export function bindingsOf(sourceCode: SourceCode, source: string, places: readonly Node[]): Bindings {
  const first = Math.min(...places.map(({ range }) => range[0]));
  const bindings: Binding[] = [];
  const typeBindings: Binding[] = [];
  const lists: List[] = [];
  for (const statement of bringing(sourceCode)) {
    if (statement.type === 'ImportDeclaration') {
      if (statement.source.value !== source) continue;
      for (const specifier of statement.specifiers) {
        const bindsValue = isValue(statement) && (specifier.type !== 'ImportSpecifier' || isValue(specifier));
        (bindsValue ? bindings : typeBindings).push(importedBy(specifier));
      }
      if (isValue(statement) && isList(sourceCode, statement)) lists.push(statement);
    } else if (statement.type === 'TSImportEqualsDeclaration') {
      if (importEqualsSource(statement)?.value !== source || !isValue(statement)) continue;
      bindings.push({ imported: null, local: statement.id.name });
    } else if (statement.type === 'VariableDeclaration' && statement.range[1] <= first) {
      for (const { id, init } of statement.declarations) {
        bindings.push(...requiredBy(id, init, source));
        if (id.type === 'ObjectPattern' && requireSource(init)?.value === source && isList(sourceCode, id))
          lists.push(id);
      }
    }
  }
  return { bindings, typeBindings, list: lists[0] ?? null };
}

/** JavaScript parsers do not set `importKind`. */
const isValue = ({ importKind }: { importKind?: string | null }): boolean =>
  (importKind ?? 'value') === 'value';

function importedBy(specifier: TSESTree.ImportClause): Binding {
  const local = specifier.local.name;
  if (specifier.type === 'ImportNamespaceSpecifier') return { imported: null, local };
  if (specifier.type === 'ImportDefaultSpecifier') return { imported: 'default', local };
  return { imported: propertyName(specifier.imported), local };
}

/** `const lp = require('x')`, `const { a: b } = require('x')` and `const b = require('x').a`. */
function requiredBy(id: Node, init: Node | null, source: string): Binding[] {
  if (requireSource(init)?.value === source) {
    if (id.type === 'Identifier') return [{ imported: null, local: id.name }];
    if (id.type !== 'ObjectPattern') return [];
    return id.properties.flatMap((property) =>
      property.type === 'Property' && property.value.type === 'Identifier'
        ? [{ imported: propertyName(property), local: property.value.name }]
        : [],
    );
  }
  return id.type === 'Identifier' &&
    init?.type === 'MemberExpression' &&
    requireSource(init.object)?.value === source
    ? [{ imported: propertyName(init), local: id.name }]
    : [];
}
