/** Edits of a list in any language: of arguments, elements, properties or statements. */
import { replace, type Edit, type Source, type Span } from '../source.ts';

/** Removes each run of `length` items, with its commas. */
export const removeItems = (items: readonly Span[], length: number): Edit[] =>
  items.flatMap((first, index) => {
    const last = items[index + length - 1];
    if (!last) return [];
    const next = items[index + length];
    const start = next ? first.range[0] : (items[index - 1]?.range[1] ?? first.range[0]);
    return [[replace({ range: [start, next?.range[0] ?? last.range[1]] }, '')]];
  });

export const swapNeighbours = (items: readonly Span[], source: Source): Edit[] =>
  items.flatMap((left, index) => {
    const right = items[index + 1];
    return right ? [[replace(left, source.textOf(right)), replace(right, source.textOf(left))]] : [];
  });

/** One edit for each of the texts. */
export const replaceByEach = (span: Span, texts: Iterable<string>): Edit[] =>
  [...texts].map((text) => [replace(span, text)]);
