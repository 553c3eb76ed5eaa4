/** Reads calls from the text of a file that has not been parsed. They only select files for a run, and never decide a verdict. */
import { OPEN_CALL } from '../../workspace/prefilter.ts';

export interface TextCall {
  /** The name in front of the last dot: `this`, `locks`, or `()` for the result of a call. Empty for a function. */
  readonly receiver: string;
  readonly name: string;
  /** The first argument if it is a name or a template. Empty without arguments, and null for any other expression. */
  readonly key: string | null;
}

interface AwaitedCall extends TextCall {
  readonly isResultUsed: boolean;
}

/** Both are empty unless a `finally` block has a call. */
export interface CallText {
  readonly awaited: readonly AwaitedCall[];
  readonly inFinally: readonly TextCall[];
}

const NO_CALLS: CallText = { awaited: [], inFinally: [] };

const KEY = String.raw`(?:([\w$.]*|\x60[^\x60\n]{1,80}\x60)(?=\s*[,)]))?`;
const RECEIVER = String.raw`(?:([\w$]+)[!?]?\s*\.#?)?`;
const CALLEE = String.raw`([\w$]+)(?:\?\.)?${OPEN_CALL}\s*`;
const CALL = new RegExp(String.raw`(?<![\w$])${RECEIVER}${CALLEE}(?=${KEY})`, 'g');
/** Every file is searched, so this starts with a literal and looks behind only after a match. It includes one chained call. */
const AWAITED_CALL = new RegExp(
  String.raw`await(?<=([=(!&|]\s{0,40})?await)\s+(?:[\w$#]+[!?]?\s*\.)*?#?${RECEIVER}${CALLEE}${KEY}(?=(?:[^()\n]{0,80}\)\s*\.${CALLEE}${KEY})?)`,
  'g',
);
const FINALLY = /finally\s*\{/g;
/** Braces, and the comments and strings in which they do not count. */
const BRACE =
  /[{}]|\\.|\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`|[(=]\s*\/(?![*/])(?:\\.|[^/\\\n])+\//g;

/** The text of each outermost `finally` block. One whose end is not found runs to the end of the file, which selects more files. */
function listFinallyBlocks(text: string): string[] {
  const blocks: string[] = [];
  let end = 0;
  for (const { index } of text.matchAll(FINALLY)) {
    if (index < end) continue;
    end = findBlockEnd(text, index);
    blocks.push(text.slice(index, end));
  }
  return blocks;
}

function findBlockEnd(text: string, start: number): number {
  let depth = 0;
  for (const { 0: token, index } of text.slice(start).matchAll(BRACE))
    if (token === '{') depth++;
    else if (token === '}' && --depth === 0) return start + index;
  return text.length;
}

export function readCallText(text: string): CallText {
  if (text.search(FINALLY) < 0) return NO_CALLS;
  const inFinally = listFinallyBlocks(text).flatMap((block) =>
    Array.from(block.matchAll(CALL), ([, receiver = '', name = '', key = null]) => ({ receiver, name, key })),
  );
  const awaited = (inFinally.length > 0 ? [...text.matchAll(AWAITED_CALL)] : []).flatMap(
    ([, use, receiver = '', name = '', key = null, chained, chainedKey = null]) => [
      { receiver, name, key, isResultUsed: !!use },
      ...(chained ? [{ receiver: '()', name: chained, key: chainedKey, isResultUsed: !!use }] : []),
    ],
  );
  return { awaited, inFinally };
}
