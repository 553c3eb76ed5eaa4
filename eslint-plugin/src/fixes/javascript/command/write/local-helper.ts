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
import { isTypeScript, textOf } from '../../../../semantic/sources.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import { block, ifStatement, insertAfter, lines, operandText, writeCall } from '../../text/edits.ts';
import type { Declaration } from '../../text/names.ts';
import type { LocalHelper } from '../match/local-helper.ts';
import { stringRef } from '../token-ref.ts';
import { callScript, writeArgv, type AtomicCall, type Target } from './atomic-call.ts';
import { nameOutcome, writeLossWarning } from './loss.ts';

export function callLocalHelper(helper: LocalHelper, target: Target): AtomicCall {
  const { name, script, host, client, takesClient, exists } = helper;
  const isMethod = host.type === 'MethodDefinition';
  const declare = (): Declaration => ({ name, edits: exists ? [] : declareHelper(helper, target) });
  const { edits } = target.names.share(host.parent ?? host, declare, name);
  const [token = ''] = writeArgv(script, target);
  const operands = [...(takesClient ? [client] : []), target.use.key].map(textOf);
  const args = [...operands, token, ...(script.ttl ? [script.ttl.text] : [])];
  return { code: writeCall(isMethod ? `this.${name}` : name, args), recordsLoss: true, edits };
}

function declareHelper(
  { name, script, host, client, takesClient, clientType }: LocalHelper,
  { names, use }: Target,
): DraftEdit[] {
  const isTyped = isTypeScript(host);
  const { ttl } = script;
  const flag = nameOutcome(use.role);
  const typed = (code: string, type: string): string => (isTyped ? `${code}: ${type}` : code);
  const parameters = [
    ...(takesClient ? [typed('client', clientType ?? '')] : []),
    typed('key', 'string'),
    typed('token', 'string'),
    ...(ttl ? [typed('ttlMs', 'number')] : []),
  ];
  const sender = {
    client: takesClient ? 'client' : operandText(client),
    script: { ...script, ttl: ttl && { ...ttl, text: 'ttlMs' } },
  };
  const call = callScript(sender, { names, use, token: stringRef('token'), element: 'key' });
  const code = block(
    typed(writeCall(name, parameters), 'Promise<number>'),
    `const ${flag} = await ${call.code};`,
    ifStatement(host, `!${flag}`, writeLossWarning(host, 'key', use.role), 1),
    `return ${isTyped ? `Number(${flag})` : flag};`,
  );
  if (host.type === 'MethodDefinition')
    return [insertAfter(host, lines('', `${isTyped ? 'private ' : ''}async ${code}`))];
  names.define(use.call, name, () => `async function ${code}`);
  return [];
}
