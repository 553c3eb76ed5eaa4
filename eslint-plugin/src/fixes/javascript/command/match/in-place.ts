/** Matches a command in a batch or with a callback. The script replies 1 or 0 as the command did, so the batch or the callback stays. */
import { dialectOf } from 'lockproof-engine/clients';
import { mayBeList } from '../../../../project/description/uses/key-operands.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { unwrap } from '../../../../semantic/syntax/ast.ts';
import { execOf, type RedisCommand } from '../../../../semantic/redis/commands.ts';
import { isDropped } from '../../../../semantic/flow/reply-uses.ts';
import { isTypeScript } from '../../../../semantic/sources.ts';
import type { Node } from '../../../../support/types.ts';
import { unlessDeclined, type Caveat } from '../../../draft/index.ts';
import { channelOf, channelOfClient, findCallback } from '../channel.ts';
import { hasSpread, repliesWithBooleans } from '../client.ts';
import { ttlOf } from '../operands.ts';
import type { TokenRef } from '../token-ref.ts';
import { matchScript, type Script } from './sender.ts';

/** The script takes the place of this method. */
export type ScriptInPlace = {
  readonly method: Node;
  readonly script: Script;
  readonly doubts: readonly Caveat[];
} & (
  | { readonly kind: 'queued' }
  /** `last` is the command's last operand. Without a callback, the script gets one that logs a lost lease. */
  | { readonly kind: 'callback'; readonly last: Node; readonly hasCallback: boolean }
);

/** The name in `client.del(key)`, if `eval` can take its place. */
function findMethodName({ call, wrappers }: JavaScriptUse): Node | null {
  const callee = unwrap(call.callee);
  return wrappers.length === 0 && callee.type === 'MemberExpression' ? callee.property : null;
}

/** @param keepsCheck true if the token is what a check in front of the command has read or compared */
export function matchQueued(use: JavaScriptUse, token: TokenRef, keepsCheck: boolean): ScriptInPlace | null {
  const { command, role } = use;
  if (command.keys.length > 1 || hasSpread(use.call) || mayBeList(use.key)) return null;
  if (token.isNullable && !keepsCheck) return null;
  const channel = channelOfClient(command);
  const method = channel.suitsRuntime && dialectOf(channel.library).batchItem && findMethodName(use);
  const exec = execOf(command);
  const keepsReply = (!!exec && isDropped(exec)) || !repliesWithBooleans(command, channel.library);
  const ttl = keepsCheck && role === 'renew' && command.op === 'expire' && keepsReply ? ttlOf(use) : null;
  return method && (role === 'release' || ttl)
    ? {
        kind: 'queued',
        method,
        doubts: channel.doubts,
        script: { ...matchScript(channel, method, 'luaForBatch'), ttl },
      }
    : null;
}

/** True for a command with a callback, and for any of a client that returns no promises. */
export function answersCallback({ call, command, wrappers }: JavaScriptUse): boolean {
  if (wrappers.length > 0 || command.queued) return false;
  return !!findCallback(call) || unlessDeclined(() => channelOf(command))?.reply === 'callback';
}

/** In TypeScript, the callback of `eval` gets an unknown reply, so one that takes the reply of a command would not compile. */
export const readsTypedReply = ({ call, callback }: RedisCommand): boolean =>
  isTypeScript(call) && !!findCallback(call) && (callback?.params.length ?? 2) > 1;

/** @param keepsCheck true if the token is what a check in front of the command has read or compared */
export function matchCallback(
  use: JavaScriptUse,
  token: TokenRef,
  keepsCheck: boolean,
): ScriptInPlace | null {
  const { call, command, key, guard, role } = use;
  const callback = findCallback(call);
  const operands = call.arguments.filter((one) => one !== callback);
  const [isRelease, last] = [role === 'release' && command.op === 'del', operands.at(-1)];
  const channel = channelOf({ ...command, keys: [key] });
  const isRenewal = keepsCheck && role === 'renew' && command.op === 'expire' && operands.length === 2;
  const ttl = isRenewal ? ttlOf({ ...use, command: { ...command, args: operands.slice(1) } }) : null;
  const method = findMethodName(use);
  if (!method || !last || guard || readsTypedReply(command) || operands[0] !== key || mayBeList(key))
    return null;
  if (!(isRelease ? operands.length === 1 : ttl) || (token.isNullable && !keepsCheck)) return null;
  if (!callback && !isDropped(call)) return null;
  const script = { ...matchScript(channel, method, 'luaForCallback'), ttl };
  return { kind: 'callback', method, last, hasCallback: !!callback, doubts: channel.doubts, script };
}
