/** Edits that add a directive comment: `lockproof-disable…`, `eslint-disable…` or `lockproof: …`. */
import { languageOfFile, LANGUAGES, type Annotation, type Edit } from 'eslint-plugin-lockproof/project';
import { extractScripts, isComponent } from '../../protocol/languages.ts';
import { withoutPrefix } from '../../protocol/names.ts';
import { parseScript } from './parser.ts';
import type { Span } from './sources.ts';

/** Null where a comment would become part of a string, or end a continued line. */
export type CommentStyle = readonly [open: string, close: string] | null;

type RuleSpan = Span & { readonly rule: string };

interface Node {
  readonly type: string;
  readonly range: Span['range'];
}

/** Whose disable comment to write. ESLint fails on a comment that names a rule which it has not loaded. */
export type Tool = 'eslint' | 'lockproof';

const RULE_LIST = String.raw`[ \t]+[\w@/-]+(?:[ \t]*,[ \t]*[\w@/-]+)*`;
/** A comment line that has to stay next to the code below it. */
const NEXT_LINE_DIRECTIVE = /^\s*(?:\/[/*]|#|--).*(?:-next-line|@ts-|-ignore|nolint|noinspection)/;
const ANNOTATION = /(?<=(?:\/\/|#|\*)\s*lockproof:\s*)(?:not-a-lock|lock)(?![\w-])/;

const nameFor = (tool: Tool, rule: string): string => (tool === 'eslint' ? rule : withoutPrefix(rule));
const lineCommentOf = (path: string): string => LANGUAGES[languageOfFile(path) ?? 'javascript'].comment;
const startOfLine = (text: string, offset: number): number =>
  offset > 0 ? text.lastIndexOf('\n', offset - 1) + 1 : 0;
const lineBreakOf = (text: string): string => /\r?\n/.exec(text)?.[0] ?? '\n';
const insert = (at: number, text: string): Edit => ({ range: [at, at], text });

/** How to write a comment on a line of its own above a span. */
export function findCommentStyle(text: string, { path, range }: Span): CommentStyle {
  const line = startOfLine(text, range[0]);
  const plain = [`${lineCommentOf(path)} `, ''] as const;
  if (!languageOfFile(path)?.endsWith('script')) return isContinued(text.slice(0, line)) ? null : plain;
  const script = isComponent(path) ? (extractScripts(text) ?? text) : text;
  if (script.slice(line, range[0]) !== text.slice(line, range[0])) return null;
  const { type } = findEnclosingNode(parseScript(script, path), line);
  if (type === 'Literal' || type === 'TemplateElement') return null;
  return /^JSX(?:Text|Element|Fragment)$/.test(type) ? ['{/* ', ' */}'] : plain;
}

/** Heuristic for languages whose syntax tree is not at hand: a trailing backslash, or an unclosed multi-line string. */
const isContinued = (before: string): boolean =>
  /\\\r?\n$/.test(before) || ['"""', "'''", '`'].some((quote) => before.split(quote).length % 2 === 0);

function findEnclosingNode(node: Node, offset: number): Node {
  const children = Object.values(node).flat() as (Partial<Node> | null | undefined)[];
  const inner = children.find((child) => child?.range && child.range[0] < offset && offset < child.range[1]);
  return inner ? findEnclosingNode(inner as Node, offset) : node;
}

function insertAbove(
  text: string,
  line: number,
  [open, close]: NonNullable<CommentStyle>,
  content: string,
): Edit {
  const indent = /^[ \t]*/.exec(text.slice(line))?.[0] ?? '';
  return insert(line, indent + open + content + close + lineBreakOf(text));
}

/** The start of the directives that stand directly above a line; without any, the line itself. */
function startOfDirectives(text: string, line: number): number {
  const above = startOfLine(text, line - 1);
  return NEXT_LINE_DIRECTIVE.test(text.slice(above, line)) ? startOfDirectives(text, above) : line;
}

/** Adds a comment above the finding, or one more rule to the comment that is there. */
export function disableLine(
  text: string,
  { rule, range }: RuleSpan,
  style: CommentStyle,
  tool: Tool,
): Edit | null {
  if (!style) return null;
  const line = startOfLine(text, range[0]);
  const first = startOfDirectives(text, line);
  // ESLint's comment has to be the last one. Ours reaches past the others.
  const from = tool === 'eslint' ? startOfLine(text, line - 1) : Math.min(first, startOfLine(text, line - 1));
  const directive = `${tool}-disable-next-line`;
  const existing = new RegExp(directive + RULE_LIST).exec(text.slice(from, line));
  return existing
    ? insert(from + existing.index + existing[0].length, `, ${nameFor(tool, rule)}`)
    : insertAbove(text, tool === 'eslint' ? line : first, style, `${directive} ${nameFor(tool, rule)}`);
}

/** Lines that count only at the very top: a hashbang and Python's encoding. */
const PREAMBLE = /^(?:#![^\n]*\n)?(?:#[^\n]*coding[:=][^\n]*\n)?/;

/** Adds a comment at the top. Null for a component, which starts with markup. */
export function disableFile(text: string, { rule, path }: RuleSpan, tool: Tool): Edit | null {
  if (isComponent(path)) return null;
  const comment = lineCommentOf(path);
  const style: CommentStyle = comment === '//' && tool === 'eslint' ? ['/* ', ' */'] : [`${comment} `, ''];
  return insertAbove(
    text,
    PREAMBLE.exec(text)?.[0].length ?? 0,
    style,
    `${tool}-disable ${nameFor(tool, rule)}`,
  );
}

/** Replaces the annotation on or above a command's line, or adds one. */
export function annotate(text: string, span: Span, annotation: Annotation): Edit | null {
  const line = startOfLine(text, span.range[0]);
  const above = startOfLine(text, line - 1);
  const previous = text.slice(above, line);
  const start = /^\s*(?:\/[/*]|#)/.test(previous) ? above : line;
  const existing = ANNOTATION.exec(text.slice(start, `${text}\n`.indexOf('\n', line)));
  if (existing)
    return { range: [start + existing.index, start + existing.index + existing[0].length], text: annotation };
  const style = findCommentStyle(text, span);
  return style && insertAbove(text, startOfDirectives(text, line), style, `lockproof: ${annotation}`);
}
