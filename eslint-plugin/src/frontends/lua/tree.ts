/** The tree of a `.lua` file that ESLint and rules see: one node, and the comments. */
import { rangeOf, type lua } from 'lockproof-engine/lua';
import type { TSESTree } from '../../support/types.ts';

export type Loc = TSESTree.SourceLocation;

export interface LuaComment {
  type: 'Comment';
  /** Without the dashes and brackets around. */
  value: string;
  range: [number, number];
  loc: Loc;
}

/** The only node. Rules analyse the file's text, so there are no children to visit. */
export interface LuaChunk {
  type: 'Chunk';
  range: [number, number];
  loc: Loc;
  comments: readonly LuaComment[];
}

export const LINE_END = /\r\n|[\r\n]/;

export const chunkOf = (text: string, comments: readonly lua.Comment[]): LuaChunk => ({
  type: 'Chunk',
  range: [0, text.length],
  loc: { start: { line: 1, column: 0 }, end: positionAt(text, text.length) },
  comments: comments.map((comment) => {
    const [start, end] = rangeOf(comment);
    const { loc } = comment as lua.Comment & { loc: Loc };
    return { type: 'Comment', value: comment.value, range: [start, end], loc };
  }),
});

export function positionAt(text: string, offset: number): TSESTree.Position {
  const lines = text.slice(0, offset).split(LINE_END);
  return { line: lines.length, column: lines.at(-1)?.length ?? 0 };
}
