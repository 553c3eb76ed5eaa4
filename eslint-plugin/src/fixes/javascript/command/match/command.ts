/** Finds the form in which one release or renewal can be made atomic. A form is plain data, and holds every decision for its writer. */
import { findForceTest } from 'lockproof-engine';
import { followsFromKey, mayBeList } from '../../../../project/description/uses/key-operands.ts';
import { isAcquire, isPaired, withCallers } from '../../../../project/description/sites/index.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { deletesAmongOtherWork } from '../../../../project/description/uses/roles.ts';
import { functionOf } from '../../../../semantic/syntax/ast.ts';
import { isPresenceAt } from '../../../../semantic/flow/reply-uses.ts';
import { resolve } from '../../../../semantic/resolution/values.ts';
import { nodesIn, textOf } from '../../../../semantic/sources.ts';
import { decline } from '../../../draft/index.ts';
import { findOwnerSwitch } from '../../../../project/description/sites/owner-switch.ts';
import type { TokenRef } from '../token-ref.ts';
import { answersCallback, matchCallback, matchQueued, type ScriptInPlace } from './in-place.ts';
import { matchOtherKeys, type OtherKeys } from './other-keys.ts';
import { matchPlainCommand, type LockContext, type PlainCommand } from './plain.ts';
import { isFallbackOfScript } from '../../../../project/description/uses/script-fallback.ts';

/** @throws {Obstacle} if the command has no form */
export function matchCommand(
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): (PlainCommand & { readonly otherKeys?: OtherKeys }) | ScriptInPlace {
  const { call, command, key } = use;
  if (findForceTest(call)) decline('forcedByHolder', call);
  if (use.tokenCheck || runsWithoutToken(use, token, context)) decline('optionalToken', call);
  if (command.op !== 'script' && isFallbackOfScript(call)) decline('scriptFallback', call);
  if (use.hasOptionalCheck) decline('optionalCheck', call);
  const site = context.all.find((one) => one.call === call);
  // A check that stays passes on the value that it has read, whoever owns it.
  const releases = context.read || use.isAtomic ? [] : site ? withCallers(site) : [{ call, partners: [] }];
  const ownerSwitch =
    use.role === 'release' &&
    releases
      .map((one) =>
        findOwnerSwitch(
          one.call,
          one.partners.map((acquire) => acquire.call),
        ),
      )
      .find(Boolean);
  if (ownerSwitch) decline('ownerSwitch', ownerSwitch);
  if (isKeyMadeOfToken(use, token, context)) decline('tokenAsKey', call);
  const isInRequest = !!site && isPaired(site);
  if (deletesAmongOtherWork(command, key)) decline('unreadScript', call);
  const keepsCheck = !!context.read;
  if (command.queued && (isInRequest || keepsCheck))
    return matchQueued(use, token, keepsCheck) ?? decline('inPipeline', call);
  if (command.op === 'del' && site && mayBeList(key)) decline('severalKeys', call);
  if ((isInRequest || keepsCheck) && answersCallback(use))
    return matchCallback(use, token, keepsCheck) ?? decline('answersCallback', call);
  if (command.op !== 'del' || command.keys.length === 1 || command.queued)
    return matchPlainCommand(use, token, context);
  const otherKeys = matchOtherKeys(use, site, context.read);
  return {
    ...matchPlainCommand({ ...use, command: { ...command, keys: [key] } }, token, context),
    otherKeys,
  };
}

/** True if the token has reached the command in the place of its key. Its acquire then has another key. */
function isKeyMadeOfToken({ key }: JavaScriptUse, token: TokenRef, { all }: LockContext): boolean {
  const value = [key, resolve(key)].flatMap(nodesIn).find((node) => textOf(node) === token.text) ?? null;
  return (
    !!value &&
    followsFromKey({ key, value }) &&
    all.some((site) => isAcquire(site) && !followsFromKey(site.use))
  );
}

/** True in the branch for a missing token. */
function runsWithoutToken({ call }: JavaScriptUse, token: TokenRef, { all }: LockContext): boolean {
  const tokens = all.flatMap(({ use: { value } }) =>
    value && functionOf(value) === functionOf(call) ? textOf(value) : [],
  );
  return [token.text, ...tokens].some((text) => isPresenceAt(call, text, false));
}
