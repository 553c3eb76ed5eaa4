/** A helper that all tests load may export factories of doubles. Each counts only for the tests that use it. */
import { functionName } from 'lockproof-engine/syntax';
import { functionsAround } from '../../../semantic/syntax/ast.ts';
import { fileOf } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { isImportedByTests, isTestCode, listManualMocks, listSetups } from './test-files.ts';

/** False for the name of a declaration, and for an import or export under the same name. */
export function isUse(node: Node): boolean {
  const { parent } = node;
  if (parent?.type === 'ImportSpecifier') return parent.local.range[0] !== parent.imported.range[0];
  if (parent?.type === 'ExportSpecifier') return parent.local.range[0] !== parent.exported.range[0];
  return !parent?.type.startsWith('TSType') && !(parent && 'id' in parent && parent.id === node);
}

/** The name of the function around a node, if a test's helper exports it by that name. */
export function sharedFactoryOf(node: Node): string | null {
  const { path, project } = fileOf(node);
  const fn = functionsAround(node).at(-1);
  const statement = fn?.parent.type === 'VariableDeclarator' ? fn.parent.parent : fn;
  // The application calls the exports of a file that stands in for a module.
  const isMock =
    listManualMocks(project).includes(path) || listSetups(project).some((one) => one.path === path);
  if (!fn || isMock || !isImportedByTests(project, path)) return null;
  const name = statement?.parent.type === 'ExportNamedDeclaration' ? functionName(fn) : null;
  return name && project.codeContaining(name).every((other) => isTestCode(project, other)) ? name : null;
}
