/** Parses JavaScript and TypeScript with oxc, accepting the dialects that projects really contain. */
import { tracked } from 'lockproof-engine/caches';
import type { ParseResult, ParserOptions } from 'oxc-parser';
import type { Text } from '../../support/text.ts';
import type { Program } from '../../support/types.ts';
import { HeapError, ParseError } from '../../workspace/errors.ts';
import { vendor } from '../../support/vendor.ts';
import { exceedsHeap, isTooDeep } from './limits.ts';
import { LineMap } from './lines.ts';

class ParserLoadError extends Error {
  /** The message in both languages. */
  readonly text: Text;

  constructor(cause: Error) {
    const [detail = ''] = cause.message.split('\n', 1);
    super(`the parser oxc-parser did not load (${detail})`, { cause });
    this.text = { en: this.message, zh: `解析器 oxc-parser 加载失败（${detail}）` };
  }
}

const loadOxc = tracked(() => {
  try {
    return vendor.oxc();
  } catch (error) {
    return new ParserLoadError(error as Error);
  }
});

export function findParserError(): ParserLoadError | null {
  const oxc = loadOxc();
  return oxc instanceof ParserLoadError ? oxc : null;
}

/** The TypeScript grammar also reads typed component scripts, and most Flow annotations in a `.js` file. */
const dialectsOf = (path: string): NonNullable<ParserOptions['lang']>[] =>
  /\.d\.[cm]?ts$/i.test(path)
    ? ['dts']
    : /\.[cm]?ts$/i.test(path)
      ? ['ts', 'tsx']
      : /\.tsx$/i.test(path)
        ? ['tsx', 'ts']
        : ['jsx', 'tsx', 'ts'];

export function parseJavaScript(text: string, path: string): Program {
  const oxc = loadOxc();
  if (oxc instanceof Error) throw oxc;
  if (isTooDeep(text)) throw new ParseError('The code is nested too deeply', null);
  if (exceedsHeap(text)) throw new HeapError();
  const failures: ParseResult[] = [];
  const toProgram = ({ program, comments }: ParseResult, sourceType: string): Program =>
    Object.assign(program, {
      // It is no ESTree node, and has no range.
      hashbang: null,
      comments,
      sourceType: /\.c[jt]s$/i.test(path) ? 'commonjs' : sourceType,
      range: [0, text.length],
    }) as unknown as Program;
  for (const lang of dialectsOf(path))
    for (const sourceType of ['module', 'commonjs'] as const) {
      const result = oxc.parseSync(path, text, { lang, sourceType, astType: 'ts', preserveParens: false });
      if (result.errors.length === 0) return toProgram(result, sourceType);
      failures.push(result);
    }
  const [first] = failures;
  // Transpilers accept grammar errors such as a required parameter after an optional one.
  if (first && /\.[cm]?tsx?$/i.test(path) && isComplete(first))
    return Object.assign(toProgram(first, 'module'), {
      grammarErrors: first.errors.map(({ message }) => message).join('\n'),
    });
  const error = first?.errors[0];
  throw new ParseError(error?.message ?? '', new LineMap(text).positionAt(error?.labels[0]?.start ?? 0).line);
}

/** The errors that the parser has recovered from; empty if there are none. */
export const grammarErrorsOf = (program: Program): string =>
  'grammarErrors' in program ? String(program.grammarErrors) : '';

/** A fatal error empties the tree, and a lexical one ends it early, so a complete tree continues beyond every error. */
function isComplete({ program, errors }: ParseResult): boolean {
  const end = program.body.at(-1)?.end ?? 0;
  return errors.every(({ labels }) => labels.length > 0 && labels.every((label) => label.end < end));
}
