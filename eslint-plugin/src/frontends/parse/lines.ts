/** Converts offsets to lines and columns as ESLint counts them: lines from 1, columns from 0. */
import type { Range, TSESTree } from '../../support/types.ts';

/** Lines and columns start at 1. `range` holds UTF-16 offsets into the decoded text, without its byte order mark. */
export interface Location {
  readonly path: string;
  readonly range: readonly [start: number, end: number];
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

/** The place of a finding or a use, without its other fields. */
export function locationOf({ path, range, line, column, endLine, endColumn }: Location): Location {
  return { path, range, line, column, endLine, endColumn };
}

export const LINE_BREAK = /\r\n|[\r\n\u2028\u2029]/g;

/** Binary search: the number of leading items that pass `test`, in a list where all that pass come first. */
export function countLeading<T>(items: readonly T[], test: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class LineMap {
  readonly #text: string;
  #starts: number[] | undefined;

  constructor(text: string) {
    this.#text = text;
  }

  positionAt(offset: number): TSESTree.Position {
    const line = countLeading(this.starts, (start) => start <= offset);
    return { line, column: offset - this.offsetAt({ line, column: 0 }) };
  }

  offsetAt({ line, column }: TSESTree.Position): number {
    return (this.starts[line - 1] ?? 0) + column;
  }

  locate(path: string, [from, to]: Range): Location {
    const [start, end] = [this.positionAt(from), this.positionAt(to)];
    return {
      path,
      range: [from, to],
      line: start.line,
      column: start.column + 1,
      endLine: end.line,
      endColumn: end.column + 1,
    };
  }

  private get starts(): number[] {
    this.#starts ??= [0, ...Array.from(this.#text.matchAll(LINE_BREAK), (end) => end.index + end[0].length)];
    return this.#starts;
  }
}

/** A node's `loc`, computed on access: few nodes are ever asked for their line. */
export class LazyLocation implements TSESTree.SourceLocation {
  readonly #lines: LineMap;
  readonly #range: Range;

  constructor(lines: LineMap, range: Range) {
    this.#lines = lines;
    this.#range = range;
  }

  get start(): TSESTree.Position {
    return this.#lines.positionAt(this.#range[0]);
  }

  get end(): TSESTree.Position {
    return this.#lines.positionAt(this.#range[1]);
  }
}
