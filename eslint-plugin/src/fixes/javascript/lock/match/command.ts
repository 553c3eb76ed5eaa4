/** Finds the form in which one release or renewal can be made atomic. A form is plain data, and holds every decision for its writer. */
import { findForceTest } from 'lockproof-engine';
import { dialectOf } from 'lockproof-engine/clients';
import { functionOf, unwrap } from '../../../../semantic/ast.js';
import { isPresenceAt } from '../../../../semantic/reply-uses.js';
import { isTypeScript, sourceOf, textOf } from '../../../../semantic/sources.js';
import type { Node } from '../../../../support/types.js';
import { catchObstacle, decline, type Caveat, type Obstacle } from '../../../plan/draft.js';
import { startWithComments } from '../../import/header.js';
import { identifyClient } from '../client.js';
import { mayBeList } from '../command-operands.js';
import type { OptionalCheck } from '../../../../project/description/uses/optional-check.js';
import { findOwnDelete } from '../../../../project/description/uses/roles.js';
import { isPaired } from '../../../../project/description/sites/index.js';
import type { TokenRef } from '../token.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { matchOwnScript, type OwnScript } from './own-script.js';
import { dependsOnError, matchPlainCommand, type LockContext, type PlainCommand } from './plain.js';
import { matchScript, matchSender, type DirectSender, type Script } from './sender.js';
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
  /** The script replies 1 or 0 as the DEL did, so it takes the place of this method, and the batch or the callback stays. */
  | {
      readonly kind: 'callback' | 'queued';
      readonly method: Node;
      readonly script: Script;
      readonly doubts: readonly Caveat[];
    }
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
  if (use.optionalCheck) return matchOptionalCheck(use, use.optionalCheck, token);
  const site = context.all.find((one) => one.call === call);
  const isInRequest = !!site && isPaired(site);
  const ownDelete = findOwnDelete(command, key);
  if (ownDelete) return matchOwnScript(use, token, ownDelete);
  if (command.queued && isInRequest) return matchQueued(use, token) ?? decline('inPipeline', call);
  if (command.op === 'del' && site && (mayBeList(key) || namesOnlyAcquiredKeys(site)))
    return matchKeyList(site, token, dependsOnError(context, site));
  if (command.callback && isInRequest) return matchCallback(use, token) ?? decline('answersCallback', call);
  if (command.op !== 'del' || command.keys.length === 1 || command.queued)
    return matchPlainCommand(use, token, context);
  const others = matchOtherKeys(use, isInRequest);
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

/** The name in `client.del(key)`, if `eval` can take its place without a test for the token. */
function findMethodName({ call, role, wrappers }: JavaScriptUse, token: TokenRef): Node | null {
  const callee = unwrap(call.callee);
  return role === 'release' &&
    wrappers.length === 0 &&
    !token.isNullable &&
    callee.type === 'MemberExpression'
    ? callee.property
    : null;
}

function matchQueued(use: JavaScriptUse, token: TokenRef): CommandForm | null {
  if (use.command.keys.length > 1) return null;
  const { library, doubts } = identifyClient({ ...use.command, queued: false });
  const method = dialectOf(library).batchItem && findMethodName(use, token);
  return method ? { kind: 'queued', method, doubts, script: matchScript(library, method) } : null;
}

function matchCallback(use: JavaScriptUse, token: TokenRef): CommandForm | null {
  const { call, command, key, guard } = use;
  const { library, doubts } = identifyClient({ ...command, callback: null });
  // In TypeScript, the callback of `eval` gets an unknown reply.
  const readsTypedReply = isTypeScript(call) && (command.callback?.params.length ?? 0) > 1;
  if (command.op !== 'del' || guard || readsTypedReply || call.arguments[0] !== key) return null;
  const method = dialectOf(library).takesCallbacks && findMethodName(use, token);
  return method ? { kind: 'callback', method, doubts, script: matchScript(library, method) } : null;
}
