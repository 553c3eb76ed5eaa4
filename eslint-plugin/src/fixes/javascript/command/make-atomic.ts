/** Makes one release or renewal atomic: matches its form, then writes it. */
import type { JavaScriptUse } from '../../../project/description/uses/index.js';
import { textOf } from '../../../semantic/sources.js';
import type { DraftEdit } from '../../plan/draft.js';
import { publishStage } from '../../plan/stages.js';
import { editRange, lines, prepend, replace } from '../text/edits.js';
import { matchCommand } from './match/command.js';
import type { OtherKeys } from './match/other-keys.js';
import type { LockContext } from './match/plain.js';
import type { TokenRef } from './token-ref.js';
import { writeInPlace } from './write/in-place.js';
import { writePlainCommand, writeTokenAsValue } from './write/plain.js';
import { TokenPlan } from '../token/plan.js';

/** Adds the form's doubts to the plan. @throws {Obstacle} if the command has no form */
export function makeAtomic(
  { names, caveats, signatures, removed }: TokenPlan,
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): DraftEdit[] {
  const form = matchCommand(use, token, { ...context, signatures });
  publishStage('match', () => ({ use, form }));
  caveats.push(...form.doubts);
  const target = { names, use, token, removed };
  if (form.kind === 'plain')
    return [
      ...(form.otherKeys ? [deleteOtherKeys(form.otherKeys, use)] : []),
      ...writePlainCommand(form, target),
    ];
  // A check in front of a batch may decide about its other commands too, so it stays.
  return [...(use.guard?.owner ? writeTokenAsValue(use, token) : []), writeInPlace(form, target)];
}

/**
 * Deletes the other keys first, so that the next holder finds them gone.
 *
 *     await redis.del(lock, cache);        await redis.del(cache);
 *                                          await releaseLease(redis, lock, token);
 */
function deleteOtherKeys({ statement, sent, keys, isArray }: OtherKeys, { call }: JavaScriptUse): DraftEdit {
  const list = keys.map(textOf).join(', ');
  const deletion = replace(call, `${textOf(call.callee)}(${isArray ? `[${list}]` : list})`);
  return prepend(statement, lines(`await ${editRange(sent, sent.range, [deletion])};`, ''));
}
