/**
 * Reduces the copy of a wrapper for one key or a list of them to what it does for one key.
 *
 *     const keys = Array.isArray(key) ? key : [key];
 *     if (keys.length === 0) return;
 *     await redis.del(...keys);                            await releaseLease(redis, key, token);
 */
import { sourceOf, spanOf } from '../../../../semantic/sources.js';
import type { Node, Range } from '../../../../support/types.js';
import type { DraftEdit } from '../../../plan/draft.js';
import { removeWithComments } from '../../text/comments.js';
import { editRange, replace, withParentheses } from '../../text/edits.js';
import { layoutOf } from '../../text/layout.js';
import type { Reduction } from '../match/one-key.js';

/**
 * @param key the name of the copy's parameter
 * @param rewritten the edits that make the command atomic, which the result includes
 */
export const reduceToOneKey = (
  steps: readonly Reduction[],
  key: string,
  rewritten: readonly DraftEdit[],
): readonly DraftEdit[] =>
  steps.reduce((edits, step) => {
    const edit = writeStep(step, key, edits);
    return [
      ...edits.filter(({ range }) => !isWithin(range, edit.range) || !overlaps(range, edit.range)),
      edit,
    ];
  }, rewritten);

function writeStep(step: Reduction, key: string, edits: readonly DraftEdit[]): DraftEdit {
  if (step.kind === 'removed') return removeWithComments(step.node);
  return step.kind === 'key'
    ? replace(step.node, step.isList ? `[${key}]` : key)
    : { ...spanOf(step.node), text: writePart(step.node, step.part, edits) };
}

const isWithin = ([start, end]: Range, [from, to]: Range): boolean => from <= start && end <= to;

const overlaps = ([start, end]: Range, [from, to]: Range): boolean => start < to && from < end;

/** The edited text of an operand, or of a branch without its braces. */
function writePart(choice: Node, part: Node, edits: readonly DraftEdit[]): string {
  const source = sourceOf(part);
  const isBranch = choice.type === 'IfStatement';
  // An edit that adds braces starts at the token before the branch.
  const [start, end] = isBranch
    ? [source.getTokenBefore(part)?.range[1] ?? part.range[0], part.range[1]]
    : withParentheses(part);

  const own = edits.filter(({ range }) => isWithin(range, [start, end]));
  const code = editRange(part, [start, end], own).trim();
  return isBranch && code.startsWith('{')
    ? code
        .slice(1, -1)
        .trim()
        .replaceAll(`\n${layoutOf(part).indent}`, '\n')
    : code;
}
