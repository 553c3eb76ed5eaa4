/** Finds the form in which one release or renewal can be made atomic. A form is plain data, and holds every decision for its writer. */
import { findForceTest } from 'lockproof-engine';
import { dialectOf } from 'lockproof-engine/clients';
import { functionOf, unwrap } from '../../../../semantic/ast.js';
import { isDropped, isPresenceAt } from '../../../../semantic/reply-uses.js';
import { isTypeScript, sourceOf, textOf } from '../../../../semantic/sources.js';
import type { Node } from '../../../../support/types.js';
import { catchObstacle, decline, Obstacle, type Caveat } from '../../../plan/draft.js';
import { startWithComments } from '../../import/header.js';
import { channelOf, findCallback } from '../channel.js';
import { mayBeList, ttlOf } from '../command-operands.js';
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
  | ({ readonly method: Node; readonly script: Script; readonly doubts: readonly Caveat[] } & (
      | { readonly kind: 'queued' }
      /** `last` is the command's last operand. Without a callback, the script gets one that logs a lost lease. */
      | { readonly kind: 'callback'; readonly last: Node; readonly hasCallback: boolean }
    ))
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
  if ((isInRequest || context.read) && answersCallback(use, !!context.read))
    return matchCallback(use, token, !!context.read) ?? decline('answersCallback', call);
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

/** The name in `client.del(key)`, if `eval` can take its place. */
function findMethodName({ call, wrappers }: JavaScriptUse): Node | null {
  const callee = unwrap(call.callee);
  return wrappers.length === 0 && callee.type === 'MemberExpression' ? callee.property : null;
}

function matchQueued(use: JavaScriptUse, token: TokenRef): CommandForm | null {
  if (use.command.keys.length > 1 || use.role !== 'release' || token.isNullable) return null;
  const channel = channelOf({ ...use.command, queued: false });
  const method = channel.suitsRuntime && dialectOf(channel.library).batchItem && findMethodName(use);
  return method
    ? { kind: 'queued', method, doubts: channel.doubts, script: matchScript(channel, method) }
    : null;
}

/** True for a command with a callback, and for any of a client that returns no promises. */
function answersCallback({ call, command, wrappers }: JavaScriptUse, keepsCheck: boolean): boolean {
  // A token parameter would come after a callback that a helper passes on.
  if (wrappers.length > 0 || command.queued || (!keepsCheck && !command.callback && findCallback(call)))
    return false;
  const channel = !findCallback(call) && catchObstacle(() => channelOf(command));
  return !channel || (!(channel instanceof Obstacle) && channel.reply === 'callback');
}

/** @param keepsCheck true if the token is what a check in front of the command has read or compared */
function matchCallback(use: JavaScriptUse, token: TokenRef, keepsCheck: boolean): CommandForm | null {
  const { call, command, key, guard, role } = use;
  const callback = findCallback(call);
  const operands = call.arguments.filter((one) => one !== callback);
  const [isRelease, last] = [role === 'release' && command.op === 'del', operands.at(-1)];
  const channel = channelOf({ ...command, keys: [key] });
  const ttl =
    keepsCheck && role === 'renew' && command.op === 'expire' && operands.length === 2
      ? ttlOf({ ...use, command: { ...command, args: operands.slice(1) } })
      : null;
  // In TypeScript, the callback of `eval` gets an unknown reply.
  const readsTypedReply = isTypeScript(call) && !!callback && (command.callback?.params.length ?? 2) > 1;
  const method = findMethodName(use);
  if (!method || !last || guard || readsTypedReply || operands[0] !== key || mayBeList(key)) return null;
  if (!(isRelease ? operands.length === 1 : ttl) || (token.isNullable && !keepsCheck)) return null;
  if (!callback && !isDropped(call)) return null;
  const script = { ...matchScript(channel, method), ttl };
  return { kind: 'callback', method, last, hasCallback: !!callback, doubts: channel.doubts, script };
}
