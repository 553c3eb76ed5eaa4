/**
 * Writes a function that takes the place of `del`, and replies as that did.
 *
 *                                         async function deleteIfOwner(key, token) {
 *                                           const released = await redis.eval(RELEASE_LOCK_SCRIPT, 1, key, token);
 *                                           if (!released) console.warn(`Lock ${key} expired before release`);
 *                                           return released;
 *                                         }
 *     retry(() => redis.del(key));        retry(() => deleteIfOwner(key, token));
 */
import { isTypeScript } from '../../../../semantic/sources.js';
import type { DraftEdit } from '../../../plan/draft.js';
import { block, writeCall, ifStatement, insertAfter, lines, operandText } from '../../text/edits.js';
import { LOCAL_HELPER, type LocalHelper } from '../match/local-helper.js';
import { stringRef } from '../token.js';
import { callWithToken, writeScriptCall, type AtomicCall, type Target } from './atomic-call.js';
import { writeLossWarning } from './loss.js';

export function callLocalHelper(helper: LocalHelper, target: Target): AtomicCall {
  const { host, client, takesClient, exists } = helper;
  const isMethod = host.type === 'MethodDefinition';
  const { edits } = target.names.share(host.parent ?? host, () => ({
    name: LOCAL_HELPER,
    edits: exists ? [] : declareHelper(helper, target),
  }));
  const args = [...(takesClient ? [client] : []), target.use.key];
  return { ...callWithToken(isMethod ? `this.${LOCAL_HELPER}` : LOCAL_HELPER, args, target), edits };
}

function declareHelper(
  { script, host, client, takesClient }: LocalHelper,
  { names, use }: Target,
): DraftEdit[] {
  const isTyped = isTypeScript(host);
  const [method, ...args] = writeScriptCall(script, {
    names,
    use,
    token: stringRef('token'),
    element: 'key',
  });
  const call = writeCall(`${takesClient ? 'client' : operandText(client)}.${method}`, args);
  const code = block(
    LOCAL_HELPER +
      (isTyped
        ? '(key: string, token: string): Promise<number>'
        : `(${takesClient ? 'client, ' : ''}key, token)`),
    `const released = await ${call};`,
    ifStatement(host, '!released', writeLossWarning(host, 'key'), 1),
    `return ${isTyped ? 'Number(released)' : 'released'};`,
  );
  if (host.type === 'MethodDefinition')
    return [insertAfter(host, lines('', `${isTyped ? 'private ' : ''}async ${code}`))];
  names.define(use.call, LOCAL_HELPER, () => `async function ${code}`);
  return [];
}
