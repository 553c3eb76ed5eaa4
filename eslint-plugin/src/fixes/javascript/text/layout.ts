/** How a file is laid out: by its formatter's settings where it has them, else by its own code. */
import { isFunction } from 'lockproof-engine/syntax';
import { fileOf, nodesIn, sourceOf, type SourceFile } from '../../../semantic/sources.js';
import { once } from '../../../support/once.js';
import type { Node } from '../../../support/types.js';
import { foldersAbove, join } from '../../../workspace/files.js';

interface Layout {
  readonly indent: string;
  readonly width: number;
  /** True unless an `if` without braces shows that the project's linter allows one. */
  readonly needsBraces: boolean;
  /** Whether a list that is broken over lines ends in a comma. */
  readonly commaInCalls: boolean;
  readonly commaInObjects: boolean;
}

export const layoutOf = (node: Node): Layout => describeLayout(sourceOf(node).ast);

const describeLayout = once((program: Node): Layout => {
  const { text, lines } = sourceOf(program);
  const nodes = nodesIn(program);
  const branches = nodes.filter((node) => node.type === 'IfStatement');
  const commaInObjects =
    endInComma(nodes.map((node) => (node.type === 'ObjectExpression' ? node.properties : []))) ?? true;
  return {
    indent: /^\S.*\{\s*\n(\t| {2,4})\S/m.exec(text)?.[1] ?? '  ',
    width: readConfiguredWidth(fileOf(program)) ?? guessWidth(lines),
    needsBraces: branches.every(({ consequent }) => consequent.type === 'BlockStatement'),
    commaInCalls:
      endInComma(nodes.map((node) => (node.type === 'CallExpression' ? node.arguments : []))) ??
      // Formatters treat parameters as they do arguments.
      endInComma(nodes.map(listBrokenParameters)) ??
      commaInObjects,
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

const FORMATTER_FILE = /^(?:\.prettierrc(?:\.\w+)?|prettier\.config\.\w+|biome\.jsonc?|\.oxfmtrc\.jsonc?)$/;
/** The default of Prettier and of Biome. */
const DEFAULT_WIDTH = 80;

/** The settings may be JSON, YAML, TOML or code, which must not be run. Those that only name a shared preset say nothing. */
function readConfiguredWidth({ path, project: { files } }: SourceFile): number | null {
  for (const folder of foldersAbove(path)) {
    const [name] = files.listFolder(folder, FORMATTER_FILE);
    const settings = name && files.readText(join(folder, name));
    if (settings) {
      const width = /(?:print|line)Width['"]?\s*[:=]\s*(\d+)/.exec(settings)?.[1];
      return width ? Number(width) : /[qQ]uote|semi|tab|indent/.test(settings) ? DEFAULT_WIDTH : null;
    }
    const shared = /^max_line_length\s*=\s*(\d+)/m.exec(files.readText(join(folder, '.editorconfig')) ?? '');
    if (shared) return Number(shared[1]);
    if (files.exists(join(folder, '.git'))) break;
  }
  return null;
}

/** Heuristic: the usual formatter width that nearly all lines of a longer file fit. */
function guessWidth(lines: readonly string[]): number {
  const code = lines.filter((line) => !/^\s*(?:[/*'"`]|import )/.test(line));
  const widths = code.length > 40 ? [DEFAULT_WIDTH, 100] : [100];
  return (
    widths.find((width) => code.filter(({ length }) => length > width).length <= code.length / 100) ?? 120
  );
}
