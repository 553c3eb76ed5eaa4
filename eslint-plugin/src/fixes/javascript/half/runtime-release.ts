/**
 * Replaces a compare-and-delete whose reply is dropped by the runtime's release, which reports a lost lock by itself.
 *
 *     await redis.eval(RELEASE, 1, key, token);        await releaseLease(redis, key, token);
 */
import { outlineScript } from 'lockproof-engine/lua';
import type { FileLock } from '../../../locks/index.js';
import { isAcquire, type Site } from '../../../project/description/sites/index.js';
import { searchSites } from '../../../project/description/sites/origins.js';
import { listPrecautions } from '../../../project/description/sites/precautions.js';
import type { JavaScriptUse } from '../../../project/description/uses/index.js';
import { scriptTextOf } from '../../../project/description/uses/roles.js';
import type { OpenFile } from '../../../project/interfaces.js';
import { isDropped } from '../../../semantic/flow/reply-uses.js';
import { calleeName } from '../../../semantic/syntax/ast.js';
import { mayHaveType } from '../../../semantic/types/infer.js';
import type { Node } from '../../../support/types.js';
import { mayImportRuntime } from '../../manifest.js';
import { tag, unlessDeclined, type Draft } from '../../plan/draft.js';
import { matchCommand } from '../command/match/command.js';
import { matchReply } from '../command/match/reply.js';
import { isFallbackOfScript } from '../../../project/description/uses/script-fallback.js';
import { existingRef } from '../command/token-ref.js';
import { writePlainCommand } from '../command/write/plain.js';
import { mayReplaceClient } from '../tests/index.js';
import { Names } from '../text/names.js';

/** Only drafts without a doubt, because a log line beside the user's script does the same job. */
export function* listRuntimeReleases(file: OpenFile, lock: FileLock, reported: Node): Generator<Draft> {
  const all = mayImportRuntime(file) ? (unlessDeclined(() => searchSites(file, lock)) ?? []) : [];
  const site = all.find(({ call }) => call === reported);
  const token = site && findComparedToken(site.use);
  // The runtime would report the release of a precaution as a loss, and a fallback is there for the errors of the client's own script.
  const needsScript = (one: Site): boolean =>
    listPrecautions(one, { file, all }).length > 0 ||
    (one.use.role === 'release' && isFallbackOfScript(one.call));
  if (!site || !token || all.some(needsScript) || mayReplaceClient([site.call])) return;
  const target = { use: site.use, token: existingRef(token, site.call) };
  // The verifier may see code that depends on the script's error, although no handler is in sight.
  for (const keepsRedisErrors of [false, true]) {
    const draft = unlessDeclined((): Draft | null => {
      const form = matchCommand(target.use, target.token, { all, keepsRedisErrors });
      if (form.kind !== 'plain' || form.sender.kind !== 'runtime' || form.doubts.length > 0) return null;
      // A request whose acquire has failed must go on sending the script, because Redis may have stored its token all the same.
      if (form.held || form.refusedCallers.length > 0) return null;
      // The code has dropped the reply, so its result stays the same after a loss.
      const isConditional = form.sender.requires.length > 0;
      const place = matchReply(site.call, { isConditional, isUnread: false }, false);
      const names = new Names();
      const edits = writePlainCommand({ ...form, place, loss: null }, { ...target, names });
      return {
        title: 'useReleaseLease',
        ...names.finish(
          tag([{ kind: 'compare', acquires: all.filter(isAcquire) }, { kind: 'recordLoss' }], edits),
        ),
      };
    });
    if (draft) yield draft;
  }
}

/** Null unless the client's own `eval` sends a plain compare-and-delete, with a token that the runtime compares in the same way. */
function findComparedToken({ call, command, value }: JavaScriptUse): Node | null {
  const isPlain =
    call === command.call &&
    calleeName(call) === 'eval' &&
    command.args.length === 1 &&
    !!outlineScript(scriptTextOf(command))?.isCompareAndDelete &&
    isDropped(call);
  return isPlain && value && !mayHaveType(value, 'object') ? value : null;
}
