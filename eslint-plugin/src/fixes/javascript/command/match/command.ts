/** Finds the form in which one release or renewal can be made atomic. A form is plain data, and holds every decision for its writer. */
import { findForceTest } from 'lockproof-engine';
import { functionOf, isCallback } from '../../../../semantic/ast.js';
import { isPresenceAt } from '../../../../semantic/reply-uses.js';
import { textOf } from '../../../../semantic/sources.js';
import { catchObstacle, decline, type Obstacle } from '../../../plan/draft.js';
import { mayBeList } from '../operands.js';
import { deletesAmongOtherWork } from '../../../../project/description/uses/roles.js';
import { isPaired } from '../../../../project/description/sites/index.js';
import type { TokenRef } from '../../token/plan.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { answersCallback, matchCallback, matchQueued, type ScriptInPlace } from './in-place.js';
import { matchPlainCommand, type LockContext, type PlainCommand } from './plain.js';
import { isFallbackOfScript } from './script-fallback.js';
import { findCallback } from '../channel.js';

export type CommandForm = PlainCommand | ScriptInPlace;

export const matchCommand = (
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): CommandForm | Obstacle => catchObstacle(() => chooseForm(use, token, context));

function chooseForm(use: JavaScriptUse, token: TokenRef, context: LockContext): CommandForm {
  const { call, command, key } = use;
  if (findForceTest(call)) decline('forcedByHolder', call);
  if (use.tokenCheck || runsWithoutToken(use, token, context)) decline('optionalToken', call);
  if (command.op !== 'script' && isFallbackOfScript(call)) decline('scriptFallback', call);
  if (use.hasOptionalCheck) decline('optionalCheck', call);
  const site = context.all.find((one) => one.call === call);
  const isInRequest = !!site && isPaired(site);
  if (deletesAmongOtherWork(command, key)) decline('unreadScript', call);
  const keepsCheck = !!context.read;
  if (command.queued && (isInRequest || keepsCheck))
    return matchQueued(use, token, keepsCheck) ?? decline('inPipeline', call);
  if (command.op === 'del' && site && mayBeList(key)) decline('severalKeys', call);
  if ((isInRequest || keepsCheck) && answersCallback(use))
    return matchCallback(use, token, keepsCheck) ?? decline('answersCallback', call);
  if (command.op === 'del' && command.keys.length > 1 && !command.queued)
    decline(findCallback(call) || command.keys.some(isCallback) ? 'answersCallback' : 'severalKeys', call);
  return matchPlainCommand(use, token, context);
}

/** True in the branch for a missing token. */
function runsWithoutToken({ call }: JavaScriptUse, token: TokenRef, { all }: LockContext): boolean {
  const tokens = all.flatMap(({ use: { value } }) =>
    value && functionOf(value) === functionOf(call) ? textOf(value) : [],
  );
  return [token.text, ...tokens].some((text) => isPresenceAt(call, text, false));
}
