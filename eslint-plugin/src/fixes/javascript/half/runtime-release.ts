/**
 * Replaces a compare-and-delete whose reply is dropped by the runtime's release, which reports a lost lock by itself.
 *
 *     await redis.eval(RELEASE, 1, key, token);        await releaseLease(redis, key, token);
 */
import { outlineScript } from 'lockproof-engine/lua';
import type { FileLock } from '../../../locks/index.ts';
import { isAcquire, usesAt, withCallers, type Site } from '../../../project/description/sites/index.ts';
import { searchSites } from '../../../project/description/sites/origins.ts';
import { listPrecautions } from '../../../project/description/sites/precautions.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { declaresOne } from '../../../project/description/uses/check-branches.ts';
import { haveOneKeyValue } from '../../../project/description/uses/generic-wrappers.ts';
import { findGuard, type Guard } from '../../../project/description/uses/guard.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { holderOf, isDropped } from '../../../semantic/flow/reply-uses.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { mayHaveType } from '../../../semantic/types/infer.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { mayImportRuntime } from '../../manifest.ts';
import { caveatAt, tag, unlessDeclined, type Draft, type Tag } from '../../draft/index.ts';
import { isRuntimeOffered } from '../../runtime-offer.ts';
import { matchCommand } from '../command/match/command.ts';
import { onlyGuardsCommand } from '../command/match/placement.ts';
import { matchReply, type ReplyUse } from '../command/match/reply.ts';
import { isFallbackOfScript } from '../../../project/description/uses/script-fallback.ts';
import { existingRef } from '../command/token-ref.ts';
import { writePlainCommand } from '../command/write/plain.ts';
import { mayReplaceClient } from '../tests/index.ts';
import { Names } from '../text/names.ts';
import { findRunnerUse, removeDefinition, runsOnKeyAndToken, scriptOfUse } from './visible-script.ts';

/**
 * Only drafts without a doubt, because a log line beside the user's script does the same job. The runtime is offered in spite of doubts.
 * If the reported call drops what a helper of its file returns, the runtime goes into that helper.
 */
export function* listRuntimeReleases(file: OpenFile, lock: FileLock, reported: Node): Generator<Draft> {
  if (!mayImportRuntime(file)) return;
  const all = unlessDeclined(() => searchSites(file, lock)) ?? [];
  const [site, other] = all.filter((one) => withCallers(one).some(({ call }) => call === reported));
  const use = findRunnerUse(reported) ?? (other || site?.use.wrappers.length ? null : site?.use);
  const token = use?.path === file.path && findComparedToken(use);
  // The runtime would report the release of a precaution as a loss, and a fallback is there for the errors of the client's own script.
  const needsScript = (one: Site): boolean =>
    listPrecautions(one, { file, all }).length > 0 ||
    (one.use.role === 'release' && isFallbackOfScript(one.call));
  if (!use || !token || all.some(needsScript) || mayReplaceClient([use.command.call])) return;
  const unread = findUnreadDeclaration(use.call);
  const [script, isUnread] = [scriptOfUse(use), !!unread || isDropped(use.call)];
  const isUnseen = isRuntimeOffered() && !script && isUnread;
  const outline = outlineScript(script);
  // A reply that is read has to be the count of the DEL, which the fix can give too.
  if (!isUnseen && !(outline?.isCompareAndDelete && (isUnread || outline.returnsCount))) return;
  const guard = lock.lifetime === 'section' ? findNeedlessGuard(use, token, all) : null;
  const targets = [...(guard ? [{ ...use, guard }] : []), use].map((one) => ({
    use: one,
    token: existingRef(token, use.call),
  }));
  // The verifier may see code that depends on the script's error, although no handler is in sight.
  for (const target of targets)
    for (const keepsRedisErrors of [false, true]) {
      const draft = unlessDeclined((): Draft | null => {
        const form = matchCommand(target.use, target.token, { all, keepsRedisErrors });
        if (form.kind !== 'plain' || form.sender.kind !== 'runtime') return null;
        if (form.doubts.length > 0 && !isRuntimeOffered()) return null;
        // A request whose acquire has failed must go on sending the script, because Redis may have stored its token all the same.
        if (form.held || form.refusedCallers.length > 0) return null;
        // The code has dropped the reply, so its result stays the same after a loss.
        const isConditional = form.sender.requires.length > 0;
        const ofReply: ReplyUse = unread
          ? { kind: 'unread', statement: unread }
          : matchReply(use.call, { isConditional, isUnread: false }, false);
        const place = target.use.guard ? form.place : ofReply;
        const names = new Names();
        const edits = writePlainCommand({ ...form, place, loss: null }, { ...target, names });
        const kinds: Tag[] = [{ kind: 'compare', acquires: all.filter(isAcquire) }, { kind: 'recordLoss' }];
        if (use.wrappers.length > 0)
          kinds.push({ kind: 'wrapper', use, isBypassed: true, reused: [], gaining: [] });
        return {
          title: 'useReleaseLease',
          ...names.finish([...tag(kinds, edits), ...tag('support', removeDefinition(use.call))]),
          caveats: [...(isUnseen ? [caveatAt('unseenScript', use.call)] : []), ...form.doubts],
        };
      });
      if (draft) yield draft;
    }
}

/** A check in front of the script that compares the same token, and decides nothing else. */
function findNeedlessGuard(use: JavaScriptUse, token: Node, all: readonly Site[]): Guard | null {
  const guard = usesAt(all)
    .filter((read) => read.command.op === 'get' && haveOneKeyValue(read, use))
    .map((read) => findGuard(read, use.call, false))
    .findLast(Boolean);
  return guard?.owner && textOf(guard.owner) === textOf(token) && onlyGuardsCommand({ ...use, guard })
    ? guard
    : null;
}

/** The statement that only stores the reply in a variable which nothing reads. */
function findUnreadDeclaration(call: CallExpression): Node | null {
  const reply = replyNode(call);
  const [variable, declaration] = [holderOf(reply), reply.parent?.parent];
  const isUnread = !!variable && variable.references.length === 1 && reply.type === 'AwaitExpression';
  return isUnread && declaresOne(declaration) && statementsIn(declaration.parent) ? declaration : null;
}

/** Null unless the script gets a token that the runtime compares in the same way. */
function findComparedToken(use: JavaScriptUse): Node | null {
  const value = use.value ?? use.command.args[0];
  return runsOnKeyAndToken(use.command) && value && !mayHaveType(value, 'object') ? value : null;
}
