/** Finds the form in which one release or renewal can be made atomic. A form is plain data, and holds every decision for its writer. */
import { findForceTest } from 'lockproof-engine';
import { functionOf } from '../../../../semantic/ast.js';
import { isPresenceAt } from '../../../../semantic/reply-uses.js';
import { sourceOf, textOf } from '../../../../semantic/sources.js';
import { catchObstacle, decline, type Obstacle, type Caveat } from '../../../plan/draft.js';
import { startWithComments } from '../../import/header.js';
import { mayBeList } from '../operands.js';
import type { OptionalCheck } from '../../../../project/description/uses/optional-check.js';
import { findOwnDelete } from '../../../../project/description/uses/roles.js';
import { isPaired } from '../../../../project/description/sites/index.js';
import type { TokenRef } from '../../token/plan.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { answersCallback, matchCallback, matchQueued, type ScriptInPlace } from './in-place.js';
import { matchOwnScript, type OwnScript } from './own-script.js';
import { dependsOnError, matchPlainCommand, type LockContext, type PlainCommand } from './plain.js';
import { isFallbackOfScript } from './script-fallback.js';
import { matchSender, type DirectSender } from './sender.js';
import {
  matchKeyList,
  matchOtherKeys,
  namesOnlyAcquiredKeys,
  withOwnKeyOnly,
  type KeyList,
  type OtherKeys,
} from './several-keys.js';

export type CommandForm =
  | KeyList
  | OwnScript
  | PlainCommand
  | ScriptInPlace
  | { readonly kind: 'besideOtherKeys'; readonly others: OtherKeys; readonly own: PlainCommand }
  | { readonly kind: 'optionalCheck'; readonly check: OptionalCheck; readonly sender: DirectSender };

export const matchCommand = (
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): CommandForm | Obstacle => catchObstacle(() => chooseForm(use, token, context));

/** What a reviewer has to check. Any doubt makes the fix unsafe. */
export function doubtsOf(form: CommandForm): readonly Caveat[] {
  if (form.kind === 'besideOtherKeys') return form.own.doubts;
  return ('doubts' in form ? form : form.sender).doubts;
}

function chooseForm(use: JavaScriptUse, token: TokenRef, context: LockContext): CommandForm {
  const { call, command, key } = use;
  if (findForceTest(call)) decline('forcedByHolder', call);
  if (use.tokenCheck || runsWithoutToken(use, token, context)) decline('optionalToken', call);
  if (command.op !== 'script' && isFallbackOfScript(call)) decline('scriptFallback', call);
  if (use.optionalCheck) return matchOptionalCheck(use, use.optionalCheck, token);
  const site = context.all.find((one) => one.call === call);
  const isInRequest = !!site && isPaired(site);
  const ownDelete = findOwnDelete(command, key);
  if (ownDelete) return matchOwnScript(use, token, ownDelete);
  const keepsCheck = !!context.read;
  if (command.queued && (isInRequest || keepsCheck))
    return matchQueued(use, token, keepsCheck) ?? decline('inPipeline', call);
  if (command.op === 'del' && site && (mayBeList(key) || namesOnlyAcquiredKeys(site)))
    return matchKeyList(site, token, dependsOnError(context, site));
  if ((isInRequest || keepsCheck) && answersCallback(use))
    return matchCallback(use, token, keepsCheck) ?? decline('answersCallback', call);
  if (command.op !== 'del' || command.keys.length === 1 || command.queued)
    return matchPlainCommand(use, token, context);
  const others = matchOtherKeys(use, isInRequest || keepsCheck);
  return { kind: 'besideOtherKeys', others, own: matchPlainCommand(withOwnKeyOnly(use), token, context) };
}

/** True in the branch for a missing token. */
function runsWithoutToken({ call }: JavaScriptUse, token: TokenRef, { all }: LockContext): boolean {
  const tokens = all.flatMap(({ use: { value } }) =>
    value && functionOf(value) === functionOf(call) ? textOf(value) : [],
  );
  return [token.text, ...tokens].some((text) => isPresenceAt(call, text, false));
}

function matchOptionalCheck(use: JavaScriptUse, check: OptionalCheck, token: TokenRef): CommandForm {
  const source = sourceOf(check.deletion);
  // The DEL moves with its own comments, and no other may be in its way.
  const [comment] = source.getCommentsBefore(check.deletion);
  const mayMove = !comment || comment.range[0] >= startWithComments(source, check.deletion);
  if (!use.value || token.text !== textOf(use.value) || !mayMove) decline('optionalToken', use.call);
  const sender = matchSender(
    { ...use, guard: check.guard },
    { ...token, isNullable: false },
    { throws: true },
  );
  return { kind: 'optionalCheck', check, sender };
}
