/** Edits in the style of their file. Generated code has a tab per level and semicolons, which `render` converts. */
import { parentOf } from '../../../semantic/syntax/ast.ts';
import { fileOf, nodesOfType, sourceOf, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import type { CallExpression, Node, Range, TSESTree } from '../../../support/types.ts';
import { applyEdits, normalizeEdits } from '../../draft/apply.ts';
import { decline, type DraftEdit } from '../../draft/index.ts';
import { styleOf } from '../import/declaration.ts';
import { startWithComments } from '../import/header.ts';
import { endOfLine, newlineOf } from '../import/text.ts';
import { columnsOf, layoutOf } from './layout.ts';

/** Marks a line break of generated code, so that line breaks in the user's own expressions stay as they are. */
const BREAK = '\0';

export const lines = (...code: readonly string[]): string => code.join(BREAK);
export const indent = (code: string): string => `\t${code.replaceAll(BREAK, `${BREAK}\t`)}`;
export const block = (head: string, ...body: readonly string[]): string =>
  lines(`${head} {`, ...body.map(indent), '}');

export const indentOf = (node: Node): string =>
  /^\s*/.exec(sourceOf(node).lines[node.loc.start.line - 1] ?? '')?.[0] ?? '';

/** The user's text of a statement as generated code, which takes the indentation of its new place. */
export function asCode(text: string, statement: Node): string {
  const lineStart = new RegExp(String.raw`\r?\n(?:${indentOf(statement)})?`);
  return lines(...text.split(lineStart));
}

/** The code in front of a node on its line. */
export const textBefore = (node: Node): string =>
  sourceOf(node).lines[node.loc.start.line - 1]?.slice(0, node.loc.start.column).trimStart() ?? '';

function render(at: Node, code: string): string {
  const source = sourceOf(at);
  const styled = code.split(BREAK).map((line, index, { length }) => {
    const text = line.replace(/^\t+/, (tabs) => layoutOf(at).indent.repeat(tabs.length));
    const margin = index === 0 || (line === '' && index < length - 1) ? '' : indentOf(at);
    return margin + (styleOf(source).semicolon ? text : text.replace(/;$/, ''));
  });
  return styled.join(newlineOf(source));
}

export const stringLiteral = (at: Node, text: string): string =>
  styleOf(sourceOf(at)).quote + text + styleOf(sourceOf(at)).quote;

export const fitsLine = (at: Node, code: string): boolean =>
  !code.includes(BREAK) && columnsOf(indentOf(at) + code) <= layoutOf(at).width;

/** @param depth the levels by which the new statement is indented beyond `at` */
export function ifStatement(at: Node, test: string, then: string, depth = 0): string {
  const line = `if (${test}) ${then}`;
  return fitsLine(at, layoutOf(at).indent.repeat(depth) + line) && !layoutOf(at).needsBraces
    ? line
    : block(`if (${test})`, then);
}

/** Puts a statement of a list into an `if`. Its own text stays in place, so that other edits may insert into it. */
export function underCondition(statement: Node, test: string): DraftEdit[] {
  if (!ifStatement(statement, test, asCode(textOf(statement), statement)).includes(BREAK))
    return [prepend(statement, `if (${test}) `)];
  return [
    prepend(statement, lines(`if (${test}) {`, '\t')),
    ...indentRange(statement, ownRange(statement)),
    insertAfter(statement, '}'),
  ];
}

/** @param args a list among them holds the properties of an object */
export const writeCall = (callee: string, args: readonly (string | readonly string[])[]): string =>
  `${callee}(${args.map((one) => (typeof one === 'string' ? one : `{ ${one.join(', ')} }`)).join(', ')})`;

/** The node's text, in parentheses unless it can stand before a dot or beside any operator. */
export const operandText = (node: Node): string =>
  /^(?:Identifier|Literal|TemplateLiteral|(?:This|Member|Call|Chain|TSNonNull)Expression)$/.test(node.type)
    ? textOf(node)
    : `(${textOf(node)})`;

/** @param at gives the file and the indentation */
export const replaceRange = (at: Node, range: Range, code: string): DraftEdit => ({
  path: fileOf(at).path,
  range,
  text: render(at, code),
});
export const insertAt = (at: Node, offset: number, code: string): DraftEdit =>
  replaceRange(at, [offset, offset], code);
export const prepend = (node: Node, code: string): DraftEdit => insertAt(node, node.range[0], code);
export const append = (node: Node, code: string): DraftEdit => insertAt(node, node.range[1], code);

/** In code without semicolons, the one in `;[a, b].forEach(…)` ends the previous statement but belongs to the next line. */
export function ownRange(node: Node): Range {
  const source = sourceOf(node);
  const last = source.text[node.range[1] - 1] === ';' ? source.getLastToken(node) : null;
  const previous = last && source.getTokenBefore(last);
  return previous && last.loc.start.line > previous.loc.end.line
    ? [node.range[0], previous.range[1]]
    : node.range;
}

export function replace(node: Node, code: string): DraftEdit {
  const isShorthand = node.parent?.type === 'Property' && node.parent.shorthand && code !== textOf(node);
  return replaceRange(node, ownRange(node), isShorthand ? `${textOf(node)}: ${code}` : code);
}

/** @param open the list's own parenthesis, if its items may stand in parentheses too */
export function insertIntoList(
  items: readonly Node[],
  position: number,
  text: string,
  open?: TSESTree.Token,
): DraftEdit {
  const item = items[position] ?? items.at(-1);
  if (!item) throw new Error('The list is empty');
  const source = sourceOf(item);
  let first: Node | TSESTree.Token = item;
  let last: Node | TSESTree.Token = item;
  let before = source.getTokenBefore(item);
  while (open && before?.value === '(' && before.range[0] > open.range[0]) {
    first = before;
    last = source.getTokenAfter(last) ?? last;
    before = source.getTokenBefore(before);
  }
  const [start, end] = [first.range[0], last.range[1]];
  const separator = before?.loc.end.line === first.loc.start.line ? ', ' : lines(',', '');
  return position < items.length
    ? insertAt(item, start, text + separator)
    : insertAt(item, end, separator + text);
}

export function insertArgument(call: CallExpression, position: number, text: string): DraftEdit {
  const open = sourceOf(call).getTokenAfter(call.typeArguments ?? call.callee, ({ value }) => value === '(');
  return open && call.arguments.length > 0
    ? insertIntoList(call.arguments, position, text, open)
    : insertAt(call, call.range[1] - 1, text);
}

/** Replaces an expression by one of lower precedence. */
export function replaceOperand(node: Node, code: string): DraftEdit {
  const isOperand = /^(?:Binary|Logical|Unary|Member|Conditional|TSAs)Expression$/.test(
    node.parent?.type ?? '',
  );
  return replace(node, isOperand && withParentheses(node) === node.range ? `(${code})` : code);
}

/** The range of an operand with the parentheses around it. */
export function withParentheses(node: Node): Range {
  if (!/^(?:Binary|Logical|Unary|Conditional|Member)Expression$/.test(node.parent?.type ?? ''))
    return node.range;
  const [before, after] = [sourceOf(node).getTokenBefore(node), sourceOf(node).getTokenAfter(node)];
  return before?.value === '(' && after?.value === ')' ? [before.range[0], after.range[1]] : node.range;
}

/** Inserts above the statement and its comments. */
export const insertBefore = (statement: Node, code: string): DraftEdit =>
  insertAt(statement, startWithComments(sourceOf(statement), statement), lines(code, ''));

/** Inserts above a statement. The body of an arrow function gets a block first. */
export function declareBefore(node: Node, code: string): DraftEdit[] {
  const fn = node.parent;
  if (fn?.type !== 'ArrowFunctionExpression') return [insertBefore(node, code)];
  const arrow = sourceOf(fn).getTokenBefore(node, ({ value }) => value === '=>');
  const first = arrow && sourceOf(fn).getTokenAfter(arrow);
  const gap: Range = [arrow?.range[1] ?? node.range[0], first?.range[0] ?? node.range[0]];
  return [
    replaceRange(fn, gap, lines(' {', indent(code), '\treturn ')),
    ...(arrow?.loc.end.line === first?.loc.start.line ? indentRange(fn, node.range) : []),
    insertAt(fn, fn.range[1], lines(';', '}')),
  ];
}

export function insertAfter(statement: Node, code: string): DraftEdit {
  const [, end] = ownRange(statement);
  return insertAt(statement, endOfLine(sourceOf(statement), end) ?? end, lines('', code));
}

/** Adds braces to a branch without them, and spreads a one-line block over lines. */
export function replaceStatement(statement: Node, code: string): DraftEdit {
  const parent = parentOf(statement) ?? statement;
  const siblings = statementsIn(parent);
  const braced = block('', code);
  if (
    siblings?.length === 1 &&
    code.includes(BREAK) &&
    parent.type === 'BlockStatement' &&
    parent.loc.start.line === statement.loc.start.line &&
    sourceOf(parent).getCommentsBefore(statement).length === 0
  )
    return replace(parent, braced.trimStart());
  if (siblings || !(code.includes(BREAK) || code.startsWith('if '))) return replace(statement, code);
  const start = sourceOf(statement).getTokenBefore(statement)?.range[1] ?? statement.range[0];
  return replaceRange(parent, [start, ownRange(statement)[1]], braced);
}

/** Removes a statement with its line, and a blank line that would be left over. */
export const removeStatement = (statement: Node): DraftEdit => removeLines(statement, statement.range[0]);

/** Removes the `finally` behind a `catch`, or the `else` behind the first branch. */
export const removeAfter = ({ parent, range }: TSESTree.CatchClause | TSESTree.Statement): DraftEdit =>
  replaceRange(parent, [range[1], parent.range[1]], '');

/** Removes the lines of a statement, from and to offsets that may be in its comments. */
export function removeLines(statement: Node, from: number, to = ownRange(statement)[1]): DraftEdit {
  const { text } = sourceOf(statement);
  const [above, below] = [text.slice(0, from), text.slice(to)];
  const start = above.lastIndexOf('\n') + 1;
  const [rest = '', lineEnd, blank = ''] = /^[ \t]*(\r?\n)?([ \t]*\r?\n)?/.exec(below) ?? [];
  const end = to + rest.length - blank.length;
  if (above.slice(start).trim() !== '')
    return replaceRange(statement, [from, end - (lineEnd?.length ?? 0)], '');
  if (!lineEnd) return replaceRange(statement, [from, end], '');
  const opensParagraph =
    start === 0 || /(?:[\n{][ \t]*|\n[ \t]*\/\/.*)\r?\n$/.test(above.slice(-400 - from + start, start));
  return replaceRange(statement, [start, opensParagraph ? end + blank.length : end], '');
}

/** The offsets of the lines that start within a range, except those inside template literals. */
function listLineStarts(container: Node, [start, end]: Range): number[] {
  const templates = nodesOfType(container, 'TemplateElement');
  const text = sourceOf(container).text.slice(start, end);
  return [...text.matchAll(/\n(?=[ \t]*\S)/g)]
    .map(({ index }) => start + index + 1)
    .filter((offset) => !templates.some(({ range }) => range[0] < offset && offset < range[1]));
}

/** Indents the lines that start within a range by one level. */
export const indentRange = (container: Node, range: Range): DraftEdit[] =>
  listLineStarts(container, range).map((offset) => insertAt(container, offset, '\t'));

/** Puts the code that opens a block above a statement and its comments, and indents from there up to an offset. */
export function openBlockAt(first: Node, head: string, end: number): DraftEdit[] {
  const start = startWithComments(sourceOf(first), first);
  return [insertAt(first, start, lines(head, '\t')), ...indentRange(first.parent ?? first, [start, end])];
}

export function unindentRange(container: Node, range: Range): DraftEdit[] {
  const { indent: level } = layoutOf(container);
  return listLineStarts(container, range)
    .filter((offset) => sourceOf(container).text.startsWith(level, offset))
    .map((offset) => replaceRange(container, [offset, offset + level.length], ''));
}

export function replaceKeepingComments([first, second]: [Node] | [Node, Node], code: string): DraftEdit[] {
  const source = sourceOf(first);
  const comments = source.getCommentsInside(first).map(({ range }) => source.text.slice(...range));
  return [
    ...(second ? [removeStatement(first)] : []),
    replaceStatement(second ?? first, lines(...comments, code)),
  ];
}

/** The text of a range after edits within it. Edits that overlap fail the draft, as they do when it is applied. */
export function editRange(at: Node, [start, end]: Range, edits: readonly DraftEdit[]): string {
  const relative = normalizeEdits(
    edits.map(({ range, text }) => ({ range: [range[0] - start, range[1] - start], text })),
  );
  return applyEdits(sourceOf(at).text.slice(start, end), relative ?? decline('invalidEdit', at));
}
