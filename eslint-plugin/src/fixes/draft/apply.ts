/** Applies edits to a text, and maps offsets of the new text back to the old one. */
import { countLeading } from '../../frontends/parse/lines.ts';
import type { Range } from '../../support/types.ts';
import type { Edit } from '../result.ts';

/** Sorts edits and joins those that touch. Null if edits overlap. */
export function normalizeEdits(edits: readonly Edit[]): Edit[] | null {
  const distinct = new Map(edits.map((edit) => [`${edit.range.join()} ${edit.text}`, edit]));
  const sorted = [...distinct.values()].sort((a, b) => a.range[0] - b.range[0] || a.range[1] - b.range[1]);
  const joined: Edit[] = [];
  for (const { range, text } of sorted) {
    const last = joined.at(-1);
    if (!last || range[0] > last.range[1]) joined.push({ range, text });
    else if (range[0] === last.range[1])
      joined.splice(-1, 1, { range: [last.range[0], range[1]], text: last.text + text });
    else return null;
  }
  return joined;
}

export const isWithin = (inner: Range, outer: Range): boolean => outer[0] <= inner[0] && inner[1] <= outer[1];

/** @param edits sorted and disjoint */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let [result, offset] = ['', 0];
  for (const { range, text: added } of edits) {
    result += text.slice(offset, range[0]) + added;
    offset = range[1];
  }
  return result + text.slice(offset);
}

/** Maps a range to the edited text. A bound inside replaced code moves to the edge of the replacement. */
export function mapRange([start, end]: Range, edits: readonly Edit[]): Range {
  let [newStart, newEnd] = [start, end];
  for (const { range, text } of edits) {
    const [from, to] = range;
    if (to <= start) newStart += text.length - (to - from);
    else if (from < start) newStart -= start - from;
    if (from < end) newEnd += text.length - (Math.min(to, end) - from);
  }
  return [newStart, newEnd];
}

/** An edit with the range of its text in the result. */
export interface PlacedEdit extends Edit {
  readonly placed: Range;
}

export function placeEdits(edits: readonly Edit[]): PlacedEdit[] {
  let growth = 0;
  return edits.map(({ range, text }) => {
    const start = range[0] + growth;
    growth += text.length - (range[1] - range[0]);
    return { range, text, placed: [start, start + text.length] };
  });
}

/** @param offset in the result, outside the text of all edits */
export function oldOffsetOf(offset: number, edits: readonly PlacedEdit[]): number {
  const previous = edits[countLeading(edits, ({ placed }) => placed[1] <= offset) - 1];
  return previous ? offset - previous.placed[1] + previous.range[1] : offset;
}

export function findEditAround([start, end]: Range, edits: readonly PlacedEdit[]): PlacedEdit | undefined {
  const edit = edits[countLeading(edits, ({ placed }) => placed[1] < end)];
  return edit && edit.placed[0] <= start ? edit : undefined;
}

/** A range of the new text that differs from the old one. */
interface Difference {
  readonly after: Range;
  readonly before: Range;
}

/** Inserted text maps to fractional offsets, so that old nodes keep their offsets and new ones get distinct ones. */
export function mapOffsetsBack(text: string, edits: readonly Edit[]): (offset: number) => number {
  const differences = placeEdits(edits).flatMap((edit) => alignWords(text, edit));
  return (offset) => {
    const difference = differences[countLeading(differences, ({ after }) => after[0] <= offset) - 1];
    if (!difference) return offset;
    const [from, to] = difference.after;
    const [start, end] = difference.before;
    if (offset >= to) return offset + end - to;
    const fraction = (offset - from) / (to - from);
    return start === end ? start - 1 + (fraction + 1) / 2 : start + fraction * (end - start);
  };
}

/** A name, keyword or number. */
export const WORD = /[\p{ID_Continue}$]+/gu;

/** Words in both texts keep their offsets, as `client()` does from `client().del(key)` to `release(client(), key)`. */
function alignWords(text: string, { range, text: added, placed: [newStart] }: PlacedEdit): Difference[] {
  const words = [...added.matchAll(WORD)];
  const differences: Difference[] = [];
  let [before, after] = [range[0], newStart];
  for (const { 0: word, index } of text.slice(...range).matchAll(WORD)) {
    const same = words.find((other) => newStart + other.index >= after && other[0] === word);
    if (!same) continue;
    differences.push({ after: [after, newStart + same.index], before: [before, range[0] + index] });
    [before, after] = [range[0] + index + word.length, newStart + same.index + word.length];
  }
  return [...differences, { after: [after, newStart + added.length], before: [before, range[1]] }];
}
