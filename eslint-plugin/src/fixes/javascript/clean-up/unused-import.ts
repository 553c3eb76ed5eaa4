/** Removes a declaration whose names are no longer read. A module of the project that acts when it is loaded is still loaded. */
import { childrenOf, isFunction, isResultDiscarded } from 'lockproof-engine/syntax';
import { isBuiltin } from 'node:module';
import { isClass } from '../../../semantic/syntax/ast.ts';
import { dottedNameOf } from '../../../semantic/resolution/members.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { fileOf, nodesOfType, textOf } from '../../../semantic/sources.ts';
import type { Node, TSESTree } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { requireSource, specifierOf } from '../import/syntax.ts';
import { removeWithComments } from '../text/comments.ts';
import { replace } from '../text/edits.ts';

export function removeKeepingLoad(declaration: Node): DraftEdit {
  const source = isTypeImport(declaration) ? null : specifierOf(declaration);
  if (!source || !mayActOnLoad(source, new Set())) return removeWithComments(declaration);
  const isImport = declaration.type === 'ImportDeclaration';
  return replace(declaration, isImport ? `import ${textOf(source)};` : `require(${textOf(source)});`);
}

/** A package that is imported for a name is taken to do nothing else. */
function mayActOnLoad(source: TSESTree.StringLiteral, seen: Set<string>): boolean {
  const { path: from, project } = fileOf(source);
  const path = isBuiltin(source.value) ? null : project.resolve(from, source.value);
  if (path === null || seen.has(path) || path.endsWith('.json')) return false;
  seen.add(path);
  const program = project.parse(path)?.sourceCode.ast;
  return !program || mayAct(program, seen);
}

const isTypeImport = (node: Node): boolean => node.type === 'ImportDeclaration' && node.importKind === 'type';

/** True if loading the module runs anything in this node that does more than declare or export. */
function mayAct(node: Node, seen: Set<string>): boolean {
  if (isFunction(node) || isTypeImport(node)) return false;
  const source = node.type === 'VariableDeclaration' ? null : (specifierOf(node) ?? requireSource(node));
  if (source) {
    const isForEffect =
      node.type === 'ImportDeclaration' ? node.specifiers.length === 0 : isResultDiscarded(node);
    return isForEffect || mayActOnLoad(source, seen);
  }
  if (node.type === 'AssignmentExpression')
    return !/^(?:module\.)?exports\b/.test(dottedNameOf(node.left) ?? '') || mayAct(node.right, seen);
  if (isClass(node) && nodesOfType(node, 'Decorator', 'StaticBlock').length > 0) return true;
  if (node.type.endsWith('Expression') && node.type !== 'MemberExpression') return !isPure(node);
  return childrenOf(node).some((child) => mayAct(child, seen));
}
