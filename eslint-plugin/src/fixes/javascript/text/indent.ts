/** Indents code that other edits change too. */
import { fileOf, sourceOf } from '../../../semantic/sources.ts';
import type { Node, Range } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { newlineOf } from '../import/text.ts';
import { indentRange } from './edits.ts';
import { layoutOf } from './layout.ts';
import { isWithin } from '../../draft/apply.ts';

/** Returns the edits, with one more level for the old and the new lines that start within a range. */
export function indentWithEdits(container: Node, range: Range, edits: readonly DraftEdit[]): DraftEdit[] {
  const inner = edits.filter((edit) => edit.path === fileOf(container).path && isWithin(edit.range, range));
  const margins = indentRange(container, range).filter(({ range: [at] }) =>
    inner.every(({ range: [start, end] }) => at <= start || at > end),
  );
  const newline = newlineOf(sourceOf(container));
  const indent = (edit: DraftEdit): DraftEdit => ({
    ...edit,
    text: edit.text.replaceAll(newline, newline + layoutOf(container).indent),
  });
  return [...margins, ...edits.map((edit) => (inner.includes(edit) ? indent(edit) : edit))];
}
