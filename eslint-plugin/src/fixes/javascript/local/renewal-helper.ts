/**
 * A helper that renews for a timer cannot stop the work by throwing. It returns the reply instead, and its callers test that.
 *
 *     async function extend(key, token) {                 async function extend(key, token) {
 *       await renewLease(redis, key, token, 3000);          return await renewLease(redis, key, token, 3000);
 *     }                                                   }
 */
import { familyOf, rivalsOf } from '../../../project/description/sites/callers.js';
import { functionOf } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { callersOf } from '../../../semantic/references.js';
import { isDropped } from '../../../semantic/reply-uses.js';
import { fileOf, nodesIn } from '../../../semantic/sources.js';
import { statementsIn } from '../../../semantic/statements.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import { decline } from '../../plan/draft.js';
import { isOnTimer, matchWorkFailure } from '../command/match/work-failure.js';

export interface RenewalHelper {
  /** The helper's last statement, which awaits the renewal. */
  readonly statement: Node;
  /** The `void` of a declared `Promise<void>`. */
  readonly resultType: Node | null;
  readonly calls: readonly CallExpression[];
}

/**
 * Null unless a timer calls the renewal's function, and that cannot set a flag of the work itself.
 * @throws Obstacle if the function cannot return the reply
 */
export function matchRenewalHelper(renewal: CallExpression): RenewalHelper | null {
  const fn = functionOf(renewal);
  if (!fn || matchWorkFailure(renewal)?.kind === 'flag') return null;
  const { calls: invocations, passedOn, escape } = callersOf(fn);
  const calls = invocations.filter((call) => call.type === 'CallExpression');
  if (![...calls, ...passedOn].some(isOnTimer)) return null;
  const reply = replyNode(renewal);
  const statement = statementsIn(fn.body)?.at(-1);
  const endsWithRenewal =
    statement?.type === 'ExpressionStatement' &&
    statement.expression === reply &&
    reply.type === 'AwaitExpression' &&
    !nodesIn(fn.body).some(({ type }) => type === 'ReturnStatement');
  const resultType = findVoid(fn);
  // The runtime replies with a boolean, and other clients with a number.
  const isBoolean = fileOf(renewal).facts().commandOf.get(renewal)?.op === 'renewLease';
  const mayChangeResult =
    (!fn.returnType || (!!resultType && isBoolean)) &&
    !escape &&
    calls.every(isDropped) &&
    familyOf(fn).signatures.length + rivalsOf(fn, calls).length === 0;
  if (!endsWithRenewal || !mayChangeResult) decline('onTimer', renewal);
  return { statement, resultType, calls };
}

function findVoid({ returnType }: FunctionNode): Node | null {
  const type = returnType?.typeAnnotation;
  const [result] = type?.type === 'TSTypeReference' ? (type.typeArguments?.params ?? []) : [];
  return result?.type === 'TSVoidKeyword' ? result : null;
}
