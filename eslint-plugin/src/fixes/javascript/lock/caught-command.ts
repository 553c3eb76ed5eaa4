/**
 * A command whose `.catch(…)` at most logs is rewritten in place, and the client-side check in front of it goes:
 *
 *     if ((await redis.get(key)) === token) await redis.del(key).catch(() => {});
 *
 *     await releaseLease(redis, key, token, { throws: true }).catch(() => {});
 */
import { replyNode } from '../../../semantic/commands.js';
import { nodesIn, sourceOf } from '../../../semantic/sources.js';
import type { DraftEdit } from '../../plan/draft.js';
import { asCode, editText } from '../text/edits.js';
import type { Guard } from './guard.js';
import { onlyStatementOf, removeRead } from './merge-guard.js';
import { replaceKeepingComments } from './rewrite.js';

/**
 * Null if the check does more than send the command.
 * @param rewritten the edits that make the command atomic
 */
export function removeCheckBeforeCatch(
  { beforeCatch, branch, test }: Guard,
  rewritten: readonly DraftEdit[],
): DraftEdit[] | null {
  const statement = beforeCatch && replyNode(beforeCatch.caught).parent;
  if (
    statement?.type !== 'ExpressionStatement' ||
    branch.type !== 'IfStatement' ||
    branch.test !== test.node ||
    branch.alternate ||
    onlyStatementOf(branch.consequent) !== statement ||
    sourceOf(statement).getCommentsInside(statement).length > 0 ||
    nodesIn(statement).some(({ type, loc }) => type === 'TemplateLiteral' && loc.start.line < loc.end.line)
  )
    return null;
  const code = editText(statement, rewritten);
  if (code === null) return null;
  return [
    ...(beforeCatch?.removable ?? []).map(removeRead),
    ...replaceKeepingComments([branch], asCode(code, statement)),
  ];
}
