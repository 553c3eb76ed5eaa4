/** Parses JavaScript and TypeScript with oxc, accepting the dialects that projects really contain. */
import type { OxcError, ParserOptions } from 'oxc-parser';
import { lazy } from '../../once.js';
import type { Program } from '../../types.js';
import { ParseError } from '../errors.js';
import vendor from '../vendor.cjs';
import { LineMap } from './lines.js';

const loadOxc = lazy(() => {
  try {
    return vendor.oxc();
  } catch (error) {
    return error as Error;
  }
});

/** The TypeScript grammar also reads most Flow annotations in a `.js` file. */
const dialectsOf = (path: string): NonNullable<ParserOptions['lang']>[] =>
  /\.d\.[cm]?ts$/i.test(path)
    ? ['dts']
    : /\.[cm]?ts$/i.test(path)
      ? ['ts', 'tsx']
      : /\.tsx$/i.test(path)
        ? ['tsx', 'ts']
        : ['jsx', 'tsx'];

export function parseJavaScript(text: string, path: string): Program {
  const oxc = loadOxc();
  if (oxc instanceof Error) throw oxc;
  if (isTooDeep(text)) throw new ParseError('The code is nested too deeply', null);
  let firstError: OxcError | undefined;
  for (const lang of dialectsOf(path))
    for (const sourceType of ['module', 'commonjs'] as const) {
      const result = oxc.parseSync(path, text, { lang, sourceType, astType: 'ts', preserveParens: false });
      const [error] = result.errors;
      firstError ??= error;
      if (error) continue;
      return Object.assign(result.program, {
        comments: result.comments,
        sourceType: /\.c[jt]s$/i.test(path) ? 'commonjs' : sourceType,
        range: [0, text.length],
      }) as unknown as Program;
    }
  const { line } = new LineMap(text).positionAt(firstError?.labels[0]?.start ?? 0);
  throw new ParseError(firstError?.message ?? '', line);
}

/** oxc recurses on the native stack, where an overflow ends the process. */
const MAX_DEPTH = 4_000;
const BRACKET_DEPTH = 4;

const COMMENT_STRING_OR_NESTING =
  /\/\/.*|\/\*[^]*?\*\/|"(?:[^"\\\n]|\\.){0,9999}"|'(?:[^'\\\n]|\\.){0,9999}'|[()[\]{},;]|\b(?:const|let|export|else|new|await|typeof|void)\b|[-+*/%&|^<?.=!~]/g;

/** Estimates the depth of the tree from open brackets and from the operators of the expressions around them. */
function isTooDeep(text: string): boolean {
  if (text.length < MAX_DEPTH / BRACKET_DEPTH) return false;
  const open: number[] = [];
  let depth = 0;
  for (const token of text.match(COMMENT_STRING_OR_NESTING) ?? []) {
    if ('([{'.includes(token)) open.push((depth += BRACKET_DEPTH));
    else if (')]}'.includes(token)) depth = (open.pop() ?? BRACKET_DEPTH) - BRACKET_DEPTH;
    else if (/^(?:[,;]|const|let|export)$/.test(token)) depth = open.at(-1) ?? 0;
    else depth += 1;
    if (depth > MAX_DEPTH) return true;
  }
  return false;
}
