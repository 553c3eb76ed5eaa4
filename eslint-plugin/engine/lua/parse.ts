/** Lua 5.1, the language of Redis scripts, from text to a syntax tree. */
import luaparse from 'luaparse';
import { pure } from '../caches.ts';
import type { lua } from './ast.ts';

export type LuaParse =
  | { ok: true; chunk: lua.Chunk; comments: readonly lua.Comment[] }
  | { ok: false; message: string; offset: number };

/** Every run of a program sends the same few scripts again. */
const MAX_CACHED_SCRIPTS = 32;

const OPTIONS = { luaVersion: '5.1', ranges: true, locations: true, comments: true } as const;

/**
 * Parses a script; never throws. A first line such as `#!lua name=locks` is skipped, and each node has an exact
 * `range` (UTF-16 offsets) and `loc`.
 *
 * @returns the tree, or what is wrong and where. There is no recovery: luaparse stops at the first error.
 */
export const parseLua = pure(parse, MAX_CACHED_SCRIPTS);

/** Text that ends with `break`, and white space or comments. */
const ENDS_WITH_BREAK = /\bbreak(?:\s|--\[(=*)\[[^]*?\]\1\]|--(?!\[=*\[).*[\r\n])*$/;

/** Lua 5.1 allows a semicolon after `break`, and luaparse does not. Each one that it rejects becomes a space. */
function parseChunk(text: string): lua.Chunk {
  for (let source = text; ;) {
    try {
      return luaparse.parse(source, OPTIONS);
    } catch (error) {
      const { index = -1 } = error as { index?: number };
      if (source[index] !== ';' || !ENDS_WITH_BREAK.test(text.slice(0, index))) throw error;
      source = `${source.slice(0, index)} ${source.slice(index + 1)}`;
    }
  }
}

function parse(text: string): LuaParse {
  try {
    const chunk = parseChunk(text);
    return { ok: true, chunk, comments: chunk.comments ?? [] };
  } catch (error) {
    if (error instanceof RangeError) return { ok: false, message: 'nested too deeply', offset: 0 };
    const { message, index } = error as Error & { index?: number };
    return {
      ok: false,
      message: message.replace(/^\[\d+:\d+\] /, ''),
      offset: Math.min(index ?? 0, text.length),
    };
  }
}

/** The placeholder for a value that JavaScript interpolates: `__js_0__`, `__js_1__` … */
export const holeName = (index: number): string => `__js_${index}__`;
export const HOLE = /__js_\d+__/;
