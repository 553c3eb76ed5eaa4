/** Removes the comments that a fix makes untrue, or leaves without a subject. All others stay. */
import { ancestorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import { stringValue } from '../../../semantic/syntax/ast.ts';
import { nodesIn, sourceOf } from '../../../semantic/sources.ts';
import { statementOf, statementsIn } from '../../../semantic/syntax/statements.ts';
import type { Node, Range, TSESTree } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { startWithComments } from '../import/header.ts';
import { endOfLine } from '../import/text.ts';
import { insertAt, lines, removeLines, replaceRange } from './edits.ts';

/** Records that the comments in the edit's range are meant to go with it. */
export const dropComments = (edit: DraftEdit): DraftEdit => ({ ...edit, dropsComments: true });

const isDirective = ({ value }: TSESTree.Comment): boolean =>
  /eslint|lockproof|@ts-|-ignore|#region/.test(value);

/** Such a comment is about the module, although it stands above one statement. */
const hasParagraphs = ({ value }: TSESTree.Comment): boolean => /\n[ \t]*\*?[ \t]*\r?\n/.test(value);

const commentsAbove = (statement: Node): TSESTree.Comment[] => {
  const start = startWithComments(sourceOf(statement), statement);
  return sourceOf(statement)
    .getCommentsBefore(statement)
    .filter(({ range }) => range[0] >= start);
};

/** Inserts a paragraph above a statement. A comment that explains a parameter stays with its function, even across a blank line. */
export function insertParagraph(statement: Node, code: string): DraftEdit {
  const source = sourceOf(statement);
  const end = source.getTokenBefore(statement)?.loc.end.line ?? Infinity;
  const notes = source.getCommentsBefore(statement).filter(({ loc }) => loc.start.line > end);
  const parameters = (nodesIn(statement).find(isFunction)?.params ?? []).map((one) =>
    propertyName(one.type === 'AssignmentPattern' ? one.left : one),
  );
  const explained = notes.flatMap((note) => findInComment(note, EXPLAINS_NAME));
  const [first] = notes;
  const isOwn = explained.some(([[, tagged, listed]]) => parameters.includes(tagged ?? listed ?? ''));
  const isAboveNotes = !!first && isOwn && !notes.some(isDirective);
  const start = isAboveNotes ? first.range[0] : startWithComments(source, statement);
  const followsCode = source.getLocFromIndex(start).line === end + 1;
  return insertAt(statement, start, lines(...(followsCode ? [''] : []), code, '', ''));
}

/** `@param {string} key`, or a line that opens with `key -` or `key:`. */
const EXPLAINS_NAME = /@param (?:\{.*?\} )?\[?([\w$]+)|^[\s*]*([\w$]+) ?[-:] /gm;

/** Removes a statement with the comment behind it. The one above goes too, unless it may also be about the lines that follow. */
export function removeWithComments(statement: Node, mayDropAbove = true): DraftEdit {
  const source = sourceOf(statement);
  const above = commentsAbove(statement);
  const { parent } = statement;
  const siblings: readonly Node[] = parent?.type === 'ClassBody' ? parent.body : (statementsIn(parent) ?? []);
  const next = siblings[siblings.indexOf(statement) + 1];
  const standsAlone = !!next && next.loc.start.line > statement.loc.end.line + 1;
  const isOwn =
    mayDropAbove &&
    statement.type !== 'ImportDeclaration' &&
    !above.some((comment) => isDirective(comment) || hasParagraphs(comment)) &&
    (standsAlone || !!above.at(-1)?.value.startsWith('*'));
  const start = (isOwn ? above[0]?.range[0] : null) ?? statement.range[0];
  const isAloneOnLine = source.getTokenBefore(statement)?.loc.end.line !== statement.loc.start.line;
  const end = isAloneOnLine ? endOfLine(source, statement.range[1]) : null;
  return dropComments(removeLines(statement, start, end ?? undefined));
}

/** Removes a statement with the comments in it, and with the one above it. Null unless that one speaks of this subject. */
export function removeWithNote(statement: Node, subject: RegExp): DraftEdit | null {
  const [note, another] = commentsAbove(statement);
  const isOwn = note && !another && !isDirective(note) && subject.test(note.value);
  return isOwn ? dropComments(removeLines(statement, note.range[0])) : null;
}

/** The statement, method or member that holds a function or signature, and has its comments. */
export const declarationOf = (fn: Node): Node =>
  [fn, ...ancestorsOf(fn)].find(
    ({ parent }) =>
      statementsIn(parent) ??
      /^(?:ClassBody|ObjectExpression|TSInterfaceBody|TSTypeLiteral)$/.test(parent?.type ?? ''),
  ) ?? fn;

export const docCommentOf = (fn: Node): TSESTree.Comment | undefined =>
  sourceOf(fn).getCommentsBefore(declarationOf(fn)).at(-1);

/** Removes the brackets of `@param {string} [token]`. */
export function documentAsRequired(fn: Node, name: string): DraftEdit[] {
  const tags = findInComment(docCommentOf(fn), /(?<=@param (?:\{.*?\} )?)\[([\w$]+)(?:=[^\]]*)?\]/g);
  return tags.flatMap(([[, tagged], range]) => (tagged === name ? replaceRange(fn, range, name) : []));
}

/** The matches of a pattern in a comment, with their ranges in the file. */
function findInComment(comment: TSESTree.Comment | undefined, pattern: RegExp): [RegExpExecArray, Range][] {
  return [...(comment?.value ?? '').matchAll(pattern)].map((match) => {
    const start = (comment?.range[0] ?? 0) + '/*'.length + match.index;
    return [match, [start, start + match[0].length]];
  });
}

/** Names the token where a comment above the command spells it out with its old value, as in `// SET key "1" NX`. */
export function requoteValue(value: Node, token: string): DraftEdit[] {
  const statement = statementOf(value);
  return (statement ? commentsAbove(statement) : [])
    .flatMap((comment) => findInComment(comment, /(?<=\bSET(?:NX)? \S+ )['"`]([^'"`\n]+)['"`]/g))
    .flatMap(([[, quoted], range]) =>
      quoted === stringValue(value) ? replaceRange(value, range, token) : [],
    );
}

/** Removes an aside such as `(default: 'locked')` from the `@param` tag of a parameter that loses this default. */
export function removeDocumentedDefault(fn: Node, name: string, fallback: Node): DraftEdit[] {
  const aside = /(?<=@param (?:\{.*?\} )?(\S+) [^(（\n]*) ?[(（][^'"`()（）\n]*['"`]([^'"`\n]+)['"`][)）]/g;
  return findInComment(docCommentOf(fn), aside).flatMap(([[, tagged, quoted], range]) =>
    tagged === name && quoted === stringValue(fallback) ? replaceRange(fn, range, '') : [],
  );
}

/** Heuristic: a note that the command is not atomic yet. */
const ADMITS_RACE =
  /\b(?:not|non|isn't)[ -](?:\w+ )?atomic|\b(?:TODO|FIXME|ideally|should)\b.*\b(?:lua|atomic)|非原子|不是原子/i;

/** Heuristic: a comment of any length that opens as an excuse for the missing owner check. */
const EXCUSES_RACE =
  /^\W*(?:in (?:a )?(?:real|production)|for simplicity|ideally)\b.*\b(?:lua|atomic|owner|token|identifier)/is;

/** One line of a longer comment cannot go alone. */
const isOnlyNote = (notes: readonly string[], subject: RegExp): boolean =>
  notes.length === 1 && subject.test(notes.join());

const removeNotes = (commands: readonly Node[], isStale: (notes: string[]) => boolean): DraftEdit[] =>
  [...new Set(commands.flatMap((command) => statementOf(command) ?? []))].flatMap((statement) => {
    const notes = commentsAbove(statement);
    const [first, last] = [notes[0], notes.at(-1)];
    return first && last && !notes.some(isDirective) && isStale(notes.map(({ value }) => value))
      ? dropComments(removeLines(statement, first.range[0], last.range[1]))
      : [];
  });

/** Removes the notes above these commands that say that they are not atomic. */
export const removeNotesOfRace = (commands: readonly Node[]): DraftEdit[] =>
  removeNotes(commands, (notes) => isOnlyNote(notes, ADMITS_RACE) || EXCUSES_RACE.test(notes.join()));

/** Removes a note on the options of a SET that the fix replaces. */
export const removeNotesOfSet = (set: Node): DraftEdit[] =>
  removeNotes([set], (notes) => isOnlyNote(notes, /\b(?:SETNX|NX|PX|EX)\b/));
