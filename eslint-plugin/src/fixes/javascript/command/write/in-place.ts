/**
 * Puts a script in the place of a command in a batch or with a callback.
 *
 *     batch.del(key);              batch.eval(RELEASE_LOCK_SCRIPT, 1, key, token);
 *     redis.del(key, done);        redis.eval(RELEASE_LOCK_SCRIPT, 1, key, token, done);
 */
import type { DraftEdit } from '../../../draft/index.ts';
import { block, ifStatement, replaceRange, stringLiteral, writeCall } from '../../text/edits.ts';
import type { ScriptInPlace } from '../match/in-place.ts';
import { listScriptArguments, type Target } from './atomic-call.ts';
import { nameOutcome, writeLossWarning } from './loss.ts';

export function writeInPlace(form: ScriptInPlace, target: Target): DraftEdit {
  const { method, script } = form;
  const { names, token, use } = target;
  const { call, key, role } = use;
  // A check may pass for a missing key, and a client rejects null.
  const text = token.isNullable ? `${token.text} || ${stringLiteral(call, '')}` : token.text;
  const name = script.channel.callee.kind === 'method' ? script.channel.callee.name : 'eval';
  const args = listScriptArguments(script, { ...target, token: { ...token, text } });
  if (form.kind === 'queued')
    return replaceRange(method, [method.range[0], call.range[1]], writeCall(name, args));
  if (!form.hasCallback) {
    const [error, reply] = [names.declare(call, '_error'), names.declare(call, nameOutcome(role))];
    const warning = ifStatement(call, `!${reply}`, writeLossWarning(call, key, role), 1);
    args.push(block(`(${error}, ${reply}) =>`, warning));
  }
  return replaceRange(call, [method.range[0], form.last.range[1]], `${name}(${args.join(', ')}`);
}
