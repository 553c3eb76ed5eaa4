/** Releases that share their round trip with other commands: in a pipeline or MULTI, or as one of the keys of a DEL. */
import { unwrap } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { textOf } from '../../../semantic/sources.js';
import { evaluateString, keyPatternOf } from '../../../semantic/strings.js';
import type { Node } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { isPure } from '../text/purity.js';
import { formatCall, prepend, lines, replaceRange, statementsIn, textBefore } from '../text/edits.js';
import { writeScriptCall } from './atomic-call.js';
import { identifyClient } from './client.js';
import type { TokenPlan, TokenRef } from './token.js';
import type { JavaScriptUse } from './uses.js';

/** Queues the script in the place of the DEL. Both reply 1 or 0, so the results of the batch stay as they are. */
export function queueRelease(plan: TokenPlan, use: JavaScriptUse, token: TokenRef): DraftEdit {
  const { call, command, role, wrappers } = use;
  const callee = unwrap(call.callee);
  if (command.keys.length > 1) decline('inPipeline', call);
  const { library, certainty } = identifyClient({ ...command, queued: false });
  const isQueueable =
    role === 'release' && wrappers.length === 0 && !token.isNullable && certainty === 'traced';
  if (
    !isQueueable ||
    callee.type !== 'MemberExpression' ||
    (library !== 'ioredis' && library !== 'node-redis')
  )
    decline('inPipeline', call);
  const [method, ...args] = writeScriptCall(plan, use, token, library);
  const { property } = callee;
  return replaceRange(
    property,
    [property.range[0], call.range[1]],
    formatCall(property, textBefore(property), method, args),
  );
}

/**
 * Deletes the other keys first, so that the next holder finds them gone. Returns that statement, and the use as a DEL of one key.
 *
 *     await redis.del(lock, cache);        await redis.del(cache);
 *                                          await releaseLease(redis, lock, token);
 */
export function separateOtherKeys(use: JavaScriptUse): [DraftEdit, JavaScriptUse] {
  const { call, command, key, guard, wrappers } = use;
  const statement = replyNode(call).parent;
  const [first] = call.arguments;
  const list =
    call.arguments.length === 1 && first?.type === 'ArrayExpression' ? first.elements : call.arguments;
  const isPlain = list.every((one) => one && one.type !== 'SpreadElement' && isPure(one));
  // A second key of this lock needs a release of its own, and the call counts as one use.
  const patternOf = (one: Node): string => keyPatternOf(evaluateString(one));
  const hasSecondLock = command.keys.some((one) => one !== key && patternOf(one) === patternOf(key));
  if (
    !isPlain ||
    hasSecondLock ||
    guard ||
    wrappers.length > 0 ||
    replyNode(call) === call ||
    statement?.type !== 'ExpressionStatement' ||
    !statementsIn(statement.parent) ||
    !isPure(call.callee)
  )
    decline('severalKeys', call);
  const others = command.keys
    .filter((one) => one !== key)
    .map(textOf)
    .join(', ');
  const code = `await ${textOf(call.callee)}(${list === call.arguments ? others : `[${others}]`});`;
  return [prepend(statement, lines(code, '')), { ...use, command: { ...command, keys: [key] } }];
}
