/** How a file is laid out: by its formatter's settings where it has them, else by its own code. */
import { tracked } from 'lockproof-engine/caches';
import { isFunction } from 'lockproof-engine/syntax';
import { fileOf, nodesIn, sourceOf } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { DEFAULT_WIDTH, readConfiguredWidth, readTrailingComma, requiresBraces } from './project-style.ts';

export interface Layout {
  readonly indent: string;
  readonly width: number;
  /** False if the width is only a default for new code. */
  readonly isWidthKnown: boolean;
  /** False if the file has an `if` without braces, and the linter has no rule against that. */
  readonly needsBraces: boolean;
  /** Whether a list that is broken over lines ends in a comma. */
  readonly commaInCalls: boolean;
  readonly commaInObjects: boolean;
}

export const layoutOf = (node: Node): Layout => describeLayout(sourceOf(node).ast);

/** Formatters count a tab as two columns by default. */
export const columnsOf = (line: string): number => line.replaceAll('\t', '  ').length;

const describeLayout = tracked((program: Node): Layout => {
  const { text, lines } = sourceOf(program);
  const nodes = nodesIn(program);
  const branches = nodes.filter((node) => node.type === 'IfStatement');
  const comma = readTrailingComma(fileOf(program));
  const commaInObjects =
    endInComma(nodes.map((node) => (node.type === 'ObjectExpression' ? node.properties : []))) ??
    comma !== 'none';
  const width = readConfiguredWidth(fileOf(program)) ?? measureWidth(lines);
  return {
    indent: /^\S.*\{\s*\n(\t| {2,8})\S/m.exec(text)?.[1] ?? '  ',
    width: width ?? (keepsTo(lines, 100) ? 100 : 120),
    isWidthKnown: width !== undefined,
    needsBraces:
      branches.every(({ consequent }) => consequent.type === 'BlockStatement') ||
      requiresBraces(fileOf(program)),
    commaInCalls:
      endInComma(nodes.map((node) => (node.type === 'CallExpression' ? node.arguments : []))) ??
      // Formatters treat parameters as they do arguments.
      endInComma(nodes.map(listBrokenParameters)) ??
      (commaInObjects && comma !== 'es5'),
    commaInObjects,
  };
});

/** The parameters of a function whose closing parenthesis starts a line. A rest parameter allows no comma. */
function listBrokenParameters(node: Node): readonly Node[] {
  const last = isFunction(node) ? node.params.at(-1) : undefined;
  if (!last || last.type === 'RestElement') return [];
  const close = sourceOf(last).getTokenAfter(last, ({ value }) => value !== ',');
  return close?.value === ')' && close.loc.start.line > last.loc.end.line ? [last] : [];
}

/** Null if no list closes on a line of its own. */
function endInComma(lists: readonly (readonly Node[])[]): boolean | null {
  const broken = lists
    .flatMap((items) => items.at(-1) ?? [])
    .filter(({ loc, parent }) => loc.end.line < (parent?.loc.end.line ?? 0));
  const withComma = broken.filter((last) => sourceOf(last).getTokenAfter(last)?.value === ',');
  return broken.length > 0 ? withComma.length * 2 >= broken.length : null;
}

/** Formatters leave long comments, strings and imports as they are. */
const listCode = (lines: readonly string[]): string[] =>
  lines.filter((line) => !/^\s*(?:[/*'"`]|import )/.test(line));

function keepsTo(lines: readonly string[], width: number): boolean {
  const code = listCode(lines);
  return code.filter(({ length }) => length > width).length <= code.length / 100;
}

/** Heuristic: the usual formatter width that nearly all lines of a longer file fit. */
const measureWidth = (lines: readonly string[]): number | undefined =>
  listCode(lines).length > 40 ? [DEFAULT_WIDTH, 100, 120].find((width) => keepsTo(lines, width)) : undefined;
