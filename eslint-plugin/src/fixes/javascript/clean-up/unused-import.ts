/** Removes a declaration whose names are no longer read. A module of the project that acts when it is loaded is still loaded. */
import { isFunction } from 'lockproof-engine/syntax';
import { isBuiltin } from 'node:module';
import { isClass } from '../../../semantic/ast.js';
import { dottedNameOf } from '../../../semantic/members.js';
import { fileOf, nodesIn, textOf } from '../../../semantic/sources.js';
import type { Node, TSESTree } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { requiredSource } from '../import/syntax.js';
import { removeWithComments } from '../text/comments.js';
import { replace } from '../text/edits.js';
import { isPure } from '../../../semantic/purity.js';

export function removeKeepingLoad(declaration: Node): DraftEdit {
  const source = loadedBy(declaration);
  if (!source || !mayActOnLoad(source, new Set())) return removeWithComments(declaration);
  const isImport = declaration.type === 'ImportDeclaration';
  return replace(declaration, isImport ? `import ${textOf(source)};` : `require(${textOf(source)});`);
}

function loadedBy(statement: Node): TSESTree.StringLiteral | null {
  if (statement.type === 'VariableDeclaration')
    return statement.declarations.length === 1 ? requiredSource(statement.declarations[0].init) : null;
  if (statement.type === 'ImportDeclaration')
    return statement.importKind === 'type' ? null : statement.source;
  const isReExport = statement.type === 'ExportAllDeclaration' || statement.type === 'ExportNamedDeclaration';
  return isReExport ? statement.source : null;
}

/** A package that is imported for a name is taken to do nothing else. */
function mayActOnLoad(source: TSESTree.StringLiteral, seen: Set<string>): boolean {
  const { path: from, project } = fileOf(source);
  const path = isBuiltin(source.value) ? null : project.resolve(from, source.value);
  if (path === null || seen.has(path) || path.endsWith('.json')) return false;
  seen.add(path);
  const statements = project.parse(path)?.sourceCode.ast.body;
  return !statements || statements.some((statement) => mayAct(statement, seen));
}

function mayAct(statement: Node, seen: Set<string>): boolean {
  const source = loadedBy(statement);
  if (source) {
    const isForEffect =
      statement.type === 'ImportDeclaration'
        ? statement.specifiers.length === 0
        : statement.type === 'VariableDeclaration' && callsWhatItLoads(statement.declarations[0].init);
    return isForEffect || mayActOnLoad(source, seen);
  }
  switch (statement.type) {
    case 'ExportNamedDeclaration':
    case 'ExportDefaultDeclaration':
      return !!statement.declaration && mayAct(statement.declaration, seen);
    case 'VariableDeclaration':
      return statement.declarations.some(({ init }) => init && !isInert(init));
    case 'ExpressionStatement': {
      const { expression } = statement;
      const isExport =
        expression.type === 'AssignmentExpression' &&
        /^(?:module\.)?exports\b/.test(dottedNameOf(expression.left) ?? '');
      return !isInert(isExport ? expression.right : expression);
    }
    default:
      return !isInert(statement);
  }
}

/** As in `require('dotenv').config()`. */
const callsWhatItLoads = (init: Node | null): boolean =>
  init?.type === 'MemberExpression'
    ? callsWhatItLoads(init.object)
    : init?.type === 'CallExpression' && init.callee.type !== 'Identifier';

function isInert(node: Node): boolean {
  if (!isClass(node)) return isFunction(node) || isPure(node);
  const runsOnLoad = (member: Node): boolean =>
    member.type === 'StaticBlock' ||
    (member.type === 'PropertyDefinition' && member.static && !!member.value && !isInert(member.value));
  return !node.body.body.some(runsOnLoad) && !nodesIn(node).some(({ type }) => type === 'Decorator');
}
