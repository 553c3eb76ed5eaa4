/** Parses JavaScript and TypeScript with oxc, accepting the dialects that projects really contain. */
import type { OxcError, ParserOptions } from 'oxc-parser';
import { lazy } from '../../once.js';
import type { Program } from '../../types.js';
import { ParseError } from '../errors.js';
import vendor from '../vendor.cjs';
import { isTooDeep } from './depth.js';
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
