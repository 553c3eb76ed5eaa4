/** Heuristics for the output of bundlers and minifiers, which is slow to analyse and is never fixed in place. */

const BUNDLER_RUNTIME =
  /__webpack_(?:require|modules)__(?:[(\[]|\.\w| ?=)|__commonJS(?:Min)?\b|\bparcelRequire\b|\bdefine\.amd\b/;
const LONG_LINE = 500;
/** Minified code has a statement or a block at least this often; a long constant does not. */
const MAX_CHARS_PER_STATEMENT = 200;
/** A quote in a regular expression defeats the removal of strings, so this many blocks in long lines decide alone. */
const MINIFIED_BLOCKS = 500;

/** Other formats with the extension `.ts`: MPEG video, whose 188-byte packets start with `G`, and Qt's translations. */
const NOT_TYPESCRIPT = /^(?:G[^]{187}){3}G|^<\?xml /;

export const isGenerated = (path: string, text: string): boolean =>
  path.endsWith('.ts')
    ? NOT_TYPESCRIPT.test(text)
    : /\.[cm]?js$/.test(path) && (/\.min\.\w+$/.test(path) || BUNDLER_RUNTIME.test(text) || isMinified(text));

function isMinified(text: string): boolean {
  const longLines = text.split('\n').filter((line) => line.length >= LONG_LINE);
  const isMostOfText = (lines: readonly string[]): boolean => lines.join('').length > text.length / 2;
  if (!isMostOfText(longLines)) return false;
  return (
    longLines.join('').split('){', MINIFIED_BLOCKS).length === MINIFIED_BLOCKS ||
    isMostOfText(longLines.filter(isDense))
  );
}

function isDense(line: string): boolean {
  const code = line.replaceAll(/"[^"]*"|'[^']*'|`[^`]*`/g, '');
  return code.split(/;|\)\s?\{|=>/).length * MAX_CHARS_PER_STATEMENT > Math.max(code.length, LONG_LINE);
}
