/** Text edits at tree-sitter nodes. Generated text uses `\n`; `listCandidates` converts it to the file's line ending. */
import type { Node as Syntax } from 'web-tree-sitter';
import { childrenOf, field } from '../../frontends/syntax.ts';
import type { Range } from '../../support/types.ts';
import { Obstacle } from '../draft/index.ts';
import type { Edit } from '../result.ts';
import { isInBlock } from './nodes.ts';

export const rangeOf = ({ startIndex, endIndex }: Syntax): Range => [startIndex, endIndex];

export const replace = (node: Syntax, text: string): Edit => ({ range: rangeOf(node), text });

export const insertAt = (offset: number, text: string): Edit => ({ range: [offset, offset], text });

export const isReplaced = (node: Syntax, edits: readonly Edit[]): boolean =>
  edits.some(({ range }) => range[0] <= node.startIndex && node.endIndex <= range[1]);

/** The text of a node's file. The root node does not include leading white space. */
const fileText = ({ tree: { rootNode } }: Syntax): string => ' '.repeat(rootNode.startIndex) + rootNode.text;

/** The rest of a node's first and last line. */
function surroundings(node: Syntax): { before: string; after: string } {
  const { startIndex, endIndex, startPosition } = node;
  const text = fileText(node);
  return {
    before: text.slice(startIndex - startPosition.column, startIndex),
    after: /.*\r?\n?/.exec(text.slice(endIndex))?.[0] ?? '',
  };
}

/** The indentation of a statement. Throws if it shares its lines with other code, where new lines could change the meaning. */
export function marginOf(statement: Syntax): string {
  const { before, after } = surroundings(statement);
  if (before.trim() !== '' || !/^\s*(?:$|#|\/\/)/.test(after)) throw new Obstacle('sharedLine');
  return before;
}

export const indentUnit = (text: string): string =>
  /^([ \t]*)[\w@].*[:{][ \t]*(?:\r?\n)+\1([ \t]+)\S/m.exec(text)?.[2] ?? '    ';

/** Converts a template that is indented by four spaces. */
export const reindent = (template: string, unit: string): string =>
  template.replace(/^(?: {4})+/gm, (spaces) => unit.repeat(spaces.length / 4));

/** The first of the comment lines directly above a node, or the node itself. */
export function withLeadingComments(node: Syntax): Syntax {
  const above = node.previousNamedSibling;
  const isAttached =
    above?.type.endsWith('comment') &&
    above.endPosition.row + 1 === node.startPosition.row &&
    surroundings(above).before.trim() === '';
  return above && isAttached ? withLeadingComments(above) : node;
}

export const insertBefore = (statement: Syntax, line: string): Edit =>
  insertAt(withLeadingComments(statement).startIndex, `${line}\n${marginOf(statement)}`);

export const insertAfter = (statement: Syntax, lines: readonly string[]): Edit =>
  insertAt(
    statement.endIndex + surroundings(statement).after.trimEnd().length,
    lines.map((line) => `\n${marginOf(statement)}${line}`).join(''),
  );

export function replaceStatement(statement: Syntax, lines: readonly string[]): Edit {
  if (!isInBlock(statement)) throw new Obstacle('sharedLine');
  return replace(statement, lines.join(`\n${marginOf(statement)}`));
}

/** Removes a statement with its line, but keeps a trailing comment. @param first a comment above it that goes too */
export function removeStatement(statement: Syntax, first = statement): Edit {
  const { after } = surroundings(statement);
  const start = first.startIndex - marginOf(statement).length;
  if (after.trim() !== '')
    return { range: [first.startIndex, statement.endIndex + after.search(/\S/)], text: '' };
  const end = statement.endIndex + after.length;
  // A statement that was a paragraph of its own takes one blank line with it.
  const text = fileText(statement);
  const blankLine = /\n(\r?\n)$/.exec(text.slice(Math.max(start - 3, 0), start))?.[1] ?? '';
  const endsParagraph = /^[ \t]*(?:[\r\n})]|$)/.test(text.slice(end));
  return { range: [endsParagraph ? start - blankLine.length : start, end], text: '' };
}

/** Removes exactly the line of an import, so that others can be inserted in its place. */
export const removeLine = (node: Syntax): Edit => ({
  range: [node.startIndex - marginOf(node).length, node.endIndex + surroundings(node).after.length],
  text: '',
});

/** Appends to the arguments of a call, or to a list of parameters. */
export function appendItem(owner: Syntax, item: string): Edit {
  const list = field(owner, 'arguments') ?? owner;
  const last = childrenOf(list).at(-1);
  return last ? insertAt(last.endIndex, `, ${item}`) : insertAt(list.startIndex + 1, item);
}

/** True if a word still occurs in the file after the edits, given its present occurrences. */
export const staysInUse = (word: string, occurrences: readonly Syntax[], edits: readonly Edit[]): boolean =>
  occurrences.some((node) => !isReplaced(node, edits)) ||
  edits.some(({ text }) => hasWord(text.replace(/(?:\/\/|#) .*/g, ''), word));

export const hasWord = (text: string, word: string): boolean => text.split(/[^\w$]+/).includes(word);
