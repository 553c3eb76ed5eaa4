/**
 * Lays out the result of a fix: breaks the lines that it has made too long, and closes the gaps that removed lines leave.
 *
 *     await this.locks.release(keyOf(order), token);        await this.locks.release(
 *                                                             keyOf(order),
 *                                                             token,
 *                                                           );
 */
import type { OpenFile } from '../../../project/interfaces.ts';
import { sourceOf } from '../../../semantic/sources.ts';
import type { Range } from '../../../support/types.ts';
import {
  applyEdits,
  findEditAround,
  normalizeEdits,
  oldOffsetOf,
  placeEdits,
  type PlacedEdit,
} from '../../draft/apply.ts';
import type { Edit, FileChange } from '../../result.ts';
import { OF_NEXT_LINE } from '../import/header.ts';
import { newlineOf } from '../import/text.ts';
import { columnsOf, layoutOf, type Layout } from './layout.ts';
import { listGroups, type Group } from './line-breaks.ts';

export function reflow(file: OpenFile, change: FileChange): FileChange {
  const { path, before } = change;
  const closed = normalizeEdits(change.edits.map((edit) => closeGap(before, edit))) ?? change.edits;
  const placed = placeEdits(closed);
  const edits = compose(placed, breakLongLines(file, applyEdits(before, closed), placed)) ?? closed;
  return { path, before, edits, after: applyEdits(before, edits) };
}

/** Removed lines take along a blank line that would follow another, or open or end a block. */
function closeGap(text: string, edit: Edit): Edit {
  const [start, end] = edit.range;
  if (edit.text !== '' || text[start - 1] !== '\n' || text[end - 1] !== '\n') return edit;
  const above = text.slice(text.lastIndexOf('\n', start - 2) + 1, start);
  const below = text.slice(end, text.indexOf('\n', end) + 1);
  if (below.trim() === '' && /(?:^|\{)$/.test(above.trim()))
    return { range: [start, end + below.length], text: '' };
  return above.trim() === '' && below.trim().startsWith('}')
    ? { range: [start - above.length, end], text: '' }
    : edit;
}

/** Edits of the old text with the effect of both lists. Each break replaces at most one character, so none straddles an edit. */
function compose(edits: readonly PlacedEdit[], breaks: readonly Edit[]): Edit[] | null {
  const moveTo = (start: number, { range, text }: Edit): Edit => ({
    range: [start, start + range[1] - range[0]],
    text,
  });
  const within = (edit?: PlacedEdit): Edit[] =>
    breaks.filter(({ range }) => findEditAround(range, edits) === edit);
  return normalizeEdits([
    ...edits.map((edit) => ({
      range: edit.range,
      text: applyEdits(
        edit.text,
        within(edit).map((one) => moveTo(one.range[0] - edit.placed[0], one)),
      ),
    })),
    ...within().map((one) => moveTo(oldOffsetOf(one.range[0], edits), one)),
  ]);
}

/** Returns sorted edits of the result. */
function breakLongLines(file: OpenFile, text: string, edits: readonly PlacedEdit[]): Edit[] {
  const old = file.facts().sourceCode;
  const layout = layoutOf(old.ast);
  const long = [...text.matchAll(/.+/g)]
    .filter(([line]) => columnsOf(line) > layout.width)
    .filter(({ 0: line, index }) =>
      edits.some(({ placed }) => placed[0] <= index + line.length && index < placed[1]),
    );
  const program = long.length > 0 && file.parse(text);
  if (!program) return [];
  const isNew = ({ breaks: [{ at }] }: Group): boolean => !!findEditAround([at - 1, at + 1], edits);
  // A line of the user's is broken only if it kept to a width that the project is known to have.
  const fittedBefore = (start: number): boolean => {
    const offset = findEditAround([start, start], edits)?.range[1] ?? oldOffsetOf(start, edits);
    return (
      layout.isWidthKnown && columnsOf(old.lines[old.getLocFromIndex(offset).line - 1] ?? '') <= layout.width
    );
  };
  const comments = sourceOf(program).getAllComments();
  return long.flatMap(({ 0: line, index }) => {
    const margin = line.slice(0, line.length - line.trimStart().length);
    const above = text.slice(text.lastIndexOf('\n', index - 2) + 1, index);
    // A directive would no longer cover the code that moves to another line.
    if (OF_NEXT_LINE.test(above) || line.includes('-disable-line')) return [];
    const end = index + line.length;
    const comment = comments.find(({ range }) => range[1] === end);
    const code: Range = [index + margin.length, comment ? comment.range[0] - 1 : end];
    const groups = listGroups(program, text, code, layout);
    return groups.some(isNew) || fittedBefore(index)
      ? breakLine({ text, layout, groups, newline: newlineOf(old) }, code, margin)
      : [];
  });
}

interface LongLine {
  readonly text: string;
  readonly layout: Layout;
  readonly groups: readonly Group[];
  readonly newline: string;
}

/** Breaks the last outermost group that opens within the width, and then each part that is still too long. */
function breakLine(line: LongLine, [start, end]: Range, margin: string, comma = ''): Edit[] {
  const { text, layout, newline } = line;
  const fitsUpTo = (offset: number, suffix = ''): boolean =>
    columnsOf(margin + text.slice(start, offset).trimEnd() + suffix) <= layout.width;
  if (fitsUpTo(end, comma)) return [];
  const inside = line.groups.filter((group) => start < group.breaks[0].at && group.end <= end);
  const outermost = inside.filter(
    (group) => !inside.some((other) => other.breaks[0].at < group.breaks[0].at && group.end <= other.end),
  );
  const group = outermost
    .toSorted((a, b) => a.end - b.end)
    .flatMap((one) => (one.hugged ? [one, one.hugged] : one))
    .findLast(({ breaks }) => fitsUpTo(breaks[0].at));
  return (group?.breaks ?? []).flatMap((one, index, breaks) => {
    const [next, own] = [breaks[index + 1], one.isIndented ? margin + layout.indent : margin];
    return [
      { range: [text[one.at - 1] === ' ' ? one.at - 1 : one.at, one.at], text: one.comma + newline + own },
      ...breakLine(line, [one.at, next?.at ?? end], own, next ? next.comma : comma),
    ];
  });
}
