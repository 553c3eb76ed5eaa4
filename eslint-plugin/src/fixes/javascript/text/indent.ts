/** Indents code that other edits change too. */
import { fileOf, sourceOf } from '../../../semantic/sources.js';
import type { Node, Range } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { newlineOf } from '../import/text.js';
import { indentRange } from './edits.js';
import { layoutOf } from './layout.js';

/** Returns the edits, with one more level for the old and the new lines that start within a range. */
export function indentWithEdits(
  container: Node,
  [start, end]: Range,
  edits: readonly DraftEdit[],
): DraftEdit[] {
  const inner = edits.filter(
    ({ path, range }) => path === fileOf(container).path && start <= range[0] && range[1] <= end,
  );
  const margins = indentRange(container, [start, end]).filter(({ range: [at] }) =>
    inner.every(({ range }) => at <= range[0] || at > range[1]),
  );
  const newline = newlineOf(sourceOf(container));
  const indent = (edit: DraftEdit): DraftEdit => ({
    ...edit,
    text: edit.text.replaceAll(newline, newline + layoutOf(container).indent),
  });
  return [...margins, ...edits.map((edit) => (inner.includes(edit) ? indent(edit) : edit))];
}
