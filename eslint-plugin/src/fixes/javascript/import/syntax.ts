/** Detects a file's module syntax. */
import { isAbsolute } from 'node:path';
import { tracked } from 'lockproof-engine/caches';
import { functionAround, nodesOfType, propertyName } from 'lockproof-engine/syntax';
import type { Node, SourceCode, TSESTree } from '../../../support/types.ts';
import { moduleTypeOf } from '../../../workspace/packages.ts';

/** `import =` is TypeScript's own form of CommonJS, the only one that `verbatimModuleSyntax` allows there. */
export type Syntax = 'import' | 'require' | 'import =';

/**
 * Decides by the file's own syntax, then its extension, then its package, because a linter's `sourceType` is often wrong. That counts
 * only for a text that is no file, as under `RuleTester`.
 */
export function syntaxOf(sourceCode: SourceCode, filename: string): Syntax | null {
  const written = writtenSyntax(sourceCode);
  if (written) return written;
  if (filename.endsWith('.cts')) return 'import =';
  if (/\.(?:tsx?|vue|svelte|astro)$/.test(filename)) return 'import';
  const declared = isAbsolute(filename) ? null : sourceCode.ast.sourceType;
  const type = moduleTypeOf(filename) ?? (awaitsAtTopLevel(sourceCode) ? 'module' : declared);
  return type && (type === 'module' ? 'import' : 'require');
}

const awaitsAtTopLevel = ({ ast }: SourceCode): boolean =>
  nodesOfType(ast, 'AwaitExpression').some((node) => !functionAround(node));

const writtenSyntax = tracked((sourceCode: SourceCode): Syntax | null => {
  const { body } = sourceCode.ast;
  if (body.some(isEsModuleSyntax)) return 'import';
  if (body.some((statement) => statement.type === 'TSExportAssignment' || importEqualsSource(statement)))
    return 'import =';
  return usesCommonJs(sourceCode) ? 'require' : null;
});

const isEsModuleSyntax = (statement: Node): boolean =>
  statement.type === 'ImportDeclaration' ||
  statement.type === 'ExportNamedDeclaration' ||
  statement.type === 'ExportDefaultDeclaration' ||
  statement.type === 'ExportAllDeclaration';

/** The literal of `import x = require('source')`. */
export function importEqualsSource(statement: Node): TSESTree.StringLiteral | null {
  if (statement.type !== 'TSImportEqualsDeclaration') return null;
  const { moduleReference } = statement;
  return moduleReference.type === 'TSExternalModuleReference' ? moduleReference.expression : null;
}

/** The literal of `require('source')`. */
export function requireSource(node: Node | null): TSESTree.StringLiteral | null {
  if (node?.type !== 'CallExpression' || node.callee.type !== 'Identifier' || node.callee.name !== 'require')
    return null;
  const argument = node.arguments[0];
  return argument?.type === 'Literal' && typeof argument.value === 'string' ? argument : null;
}

/** The literal in `require('x')`, `require('x').y` and `require('x')(…)`. */
export function requiredSource(node: Node | null): TSESTree.StringLiteral | null {
  if (node?.type === 'MemberExpression') return requiredSource(node.object);
  if (node?.type === 'CallExpression' && node.callee.type !== 'Identifier')
    return requiredSource(node.callee);
  return requireSource(node);
}

export const isDirective = (statement: Node): boolean =>
  statement.type === 'ExpressionStatement' && typeof statement.directive === 'string';

/** True if the file uses the globals `require`, `exports` or `module.exports`, whether the linter knows them or not. */
function usesCommonJs({ scopeManager }: SourceCode): boolean {
  const { variables = [], through = [] } = scopeManager?.globalScope ?? {};
  const known = variables.flatMap(({ defs, references }) => (defs.length === 0 ? references : []));
  return [...known, ...through].some(({ identifier: { name, parent } }) =>
    name === 'module' ? propertyName(parent) === 'exports' : name === 'require' || name === 'exports',
  );
}

/** The module specifier of an import or require statement. */
export function specifierOf(statement: Node): TSESTree.StringLiteral | null {
  switch (statement.type) {
    case 'ImportDeclaration':
    case 'ExportAllDeclaration':
    case 'ExportNamedDeclaration':
      return statement.source;
    case 'VariableDeclaration':
      return requiredSource(statement.declarations[0].init);
    default:
      return importEqualsSource(statement);
  }
}
