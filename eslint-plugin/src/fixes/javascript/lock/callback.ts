/** Releases whose reply goes to a Node-style callback. The script replies 1 or 0 as the DEL did, so the callback stays. */
import { unwrap } from '../../../semantic/ast.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import { isTypeScript, sourceOf } from '../../../semantic/sources.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { append, ifStatement, insertAt, declareBefore, prepend, replaceRange } from '../text/edits.js';
import type { Names } from '../text/names.js';
import { writeScriptCall } from './atomic-call.js';
import { identifyClient } from './client.js';
import type { TokenPlan, TokenRef } from './token.js';
import type { JavaScriptUse } from './uses.js';

export function releaseWithCallback(plan: TokenPlan, use: JavaScriptUse, token: TokenRef): DraftEdit {
  const { call, command, key, role, wrappers, guard } = use;
  const callee = unwrap(call.callee);
  const { library, certainty } = identifyClient({ ...command, callback: null });
  const isPlain = role === 'release' && command.op === 'del' && wrappers.length === 0 && !guard;
  // In TypeScript, the callback of `eval` gets an unknown reply.
  const readsTypedReply = isTypeScript(call) && (command.callback?.params.length ?? 0) > 1;
  if (
    !isPlain ||
    readsTypedReply ||
    token.isNullable ||
    library !== 'ioredis' ||
    certainty === 'guessed' ||
    callee.type !== 'MemberExpression' ||
    call.arguments[0] !== key
  )
    decline('answersCallback', call);
  const [method, ...args] = writeScriptCall(plan, use, token, library);
  return replaceRange(call, [callee.property.range[0], key.range[1]], `${method}(${args.join(', ')}`);
}

/** Runs a statement at the start of the callback if the reply is 0. After an error there is no reply. */
export function checkReplyInCallback(
  names: Names,
  { call, callback }: RedisCommand,
  onLoss: string,
): DraftEdit[] {
  const [error, reply] = callback?.params ?? [];
  if (!callback || reply || (error && error.type !== 'Identifier')) decline('answersCallback', call);
  const source = sourceOf(callback);
  const name = names.declare(callback, 'released');
  const open = source.getFirstToken(callback, ({ value }) => value === '(');
  const isBare = !!error && source.getTokenAfter(error)?.value === '=>';
  const parameters = error
    ? [...(isBare ? [prepend(error, '(')] : []), append(error, `, ${name}${isBare ? ')' : ''}`)]
    : [insertAt(callback, open?.range[1] ?? 0, `${names.declare(callback, '_error')}, ${name}`)];
  const { body } = callback;
  const first = body.type === 'BlockStatement' ? body.body[0] : body;
  if (!first || (first !== body && first.loc.start.line === body.loc.start.line)) decline('sharedLine', body);
  return [...parameters, ...declareBefore(first, ifStatement(first, `${name} === 0`, onLoss))];
}
