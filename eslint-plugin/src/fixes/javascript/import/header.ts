/** Tells a file's header comments from the comments of its first statement. */
import type { Node, SourceCode, TSESTree } from '../../../support/types.ts';
import { specifierOf } from './syntax.ts';

/** Directives that apply to the next line, and so must stay directly above it. */
export const OF_NEXT_LINE =
  /-disable-next-line|@ts-(?:ignore|expect-error)|\b(?:prettier|biome|v8|c8|istanbul)[\s-]ignore/;

/** Licences and file-wide directives. */
const OF_FILE = new RegExp(
  [
    String.raw`licen[sc]e|copyright|\(c\)|©|SPDX|rights reserved`,
    String.raw`@(?:file|overview|module|packageDocumentation|preserve|jsx|flow|format|ts-(?:no)?check|[\w-]+-environment)`,
    String.raw`^\s*(?:eslint|oxlint|lockproof-|globals?\s|exported\s)`,
  ].join('|'),
  'i',
);

/** Where the first statement begins, with its decorators and with the comments that belong to it. */
export function startWithOwnComments(sourceCode: SourceCode, first: Node): number {
  let start: Node | TSESTree.Comment = firstDecorator(first) ?? first;
  const comments = sourceCode.getCommentsBefore(start);
  const adjacent = adjacentTo(start, comments);
  const header = comments.some((one) => !adjacent.includes(one) && (one.type as string) !== 'Shebang');
  for (const comment of adjacent) {
    if (!isOwn(comment, header, first)) break;
    start = comment;
  }
  return start.range[0];
}

/** The start of a statement, including the comments directly above it. */
export function startWithComments(sourceCode: SourceCode, statement: Node): number {
  const before = sourceCode.getTokenBefore(statement);
  if (!before) return startWithOwnComments(sourceCode, statement);
  const comments = adjacentTo(statement, sourceCode.getCommentsBefore(statement));
  const highest = comments.findLast(({ loc }) => loc.start.line > before.loc.end.line);
  return (highest ?? statement).range[0];
}

/** The comments right above a node with no blank line between, from the lowest to the highest. */
function adjacentTo(node: Node, comments: readonly TSESTree.Comment[]): TSESTree.Comment[] {
  let { line } = node.loc.start;
  const found: TSESTree.Comment[] = [];
  for (const comment of comments.toReversed()) {
    if (comment.loc.end.line < line - 1 || (comment.type as string) === 'Shebang') break;
    found.push(comment);
    line = comment.loc.start.line;
  }
  return found;
}

/** A leading comment is a file header, unless it is JSDoc or follows a header and a blank line. An import has no JSDoc. */
function isOwn({ type, value }: TSESTree.Comment, belowHeader: boolean, statement: Node): boolean {
  if (OF_NEXT_LINE.test(value)) return true;
  if (OF_FILE.test(value)) return false;
  const isBlock = (type as string) === 'Block';
  return specifierOf(statement) ? belowHeader && !isBlock : belowHeader || (isBlock && value.startsWith('*'));
}

/** In `@decorated export class`, the decorators precede the export's range. */
function firstDecorator(statement: Node): Node | null {
  const declaration =
    statement.type === 'ExportNamedDeclaration' || statement.type === 'ExportDefaultDeclaration'
      ? statement.declaration
      : null;
  // JavaScript parsers do not set `decorators`.
  const { decorators = [] }: Partial<TSESTree.ClassDeclaration> =
    declaration?.type === 'ClassDeclaration' ? declaration : {};
  const [decorator] = decorators;
  return decorator && decorator.range[0] < statement.range[0] ? decorator : null;
}
