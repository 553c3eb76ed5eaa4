/**
 * Writes a function that takes the place of `del` or `expire`, and replies as that did.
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
import { block, ifStatement, insertAfter, lines, operandText, writeCall } from '../../text/edits.js';
import type { LocalHelper } from '../match/local-helper.js';
import { stringRef } from '../token-ref.js';
import { callWithToken, writeScriptCall, type AtomicCall, type Target } from './atomic-call.js';
import { writeLossWarning } from './loss.js';

export function callLocalHelper(helper: LocalHelper, target: Target): AtomicCall {
  const { name, script, host, client, takesClient, exists } = helper;
  const isMethod = host.type === 'MethodDefinition';
  const { edits } = target.names.share(
    host.parent ?? host,
    () => ({
      name,
      edits: exists ? [] : declareHelper(helper, target),
    }),
    name,
  );
  const args = [...(takesClient ? [client] : []), target.use.key];
  return { ...callWithToken(isMethod ? `this.${name}` : name, args, target, script.ttl?.text), edits };
}

function declareHelper(
  { name, script, host, client, takesClient }: LocalHelper,
  { names, use }: Target,
): DraftEdit[] {
  const isTyped = isTypeScript(host);
  const { ttl } = script;
  const [flag, action] = ttl ? (['renewed', 'renewal'] as const) : (['released', 'release'] as const);
  const typed = (code: string, type: string): string => (isTyped ? `${code}: ${type}` : code);
  const parameters = [
    ...(takesClient ? ['client'] : []),
    typed('key', 'string'),
    typed('token', 'string'),
    ...(ttl ? [typed('ttlMs', 'number')] : []),
  ];
  const [method, ...args] = writeScriptCall(
    { ...script, ttl: ttl && { ...ttl, text: 'ttlMs' } },
    {
      names,
      use,
      token: stringRef('token'),
      element: 'key',
    },
  );
  const call = writeCall(`${takesClient ? 'client' : operandText(client)}.${method}`, args);
  const code = block(
    typed(writeCall(name, parameters), 'Promise<number>'),
    `const ${flag} = await ${call};`,
    ifStatement(host, `!${flag}`, writeLossWarning(host, 'key', action), 1),
    `return ${isTyped ? `Number(${flag})` : flag};`,
  );
  if (host.type === 'MethodDefinition')
    return [insertAfter(host, lines('', `${isTyped ? 'private ' : ''}async ${code}`))];
  names.define(use.call, name, () => `async function ${code}`);
  return [];
}
