/**
 * Whether any code relies on the success of a release. Only where none does may a failure become a warning.
 *
 *     } finally { await redis.del(key); }                        nothing relies on it
 *     await redis.del(key); res.json({ unlocked: true });        the answer does
 */
import { ancestorsOf, isFinallyBlock, isFunction } from 'lockproof-engine/syntax';
import { listEffects } from '../../../semantic/effects/index.ts';
import { mayFollow } from '../../../semantic/flow/forward.ts';
import { functionOf, isCallOf } from '../../../semantic/syntax/ast.ts';
import { isErrorHandled } from '../../../semantic/syntax/functions.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { isErrorTested, isFloating } from '../errors.ts';
import { holdsOnEveryPath, type Site } from './index.ts';

/** True if, on every call path, nothing waits for the release, or it is the last effect of a `finally`, and no caller asks for its error. */
export function isOnlyCleanUp(call: CallExpression, site: Site | undefined): boolean {
  const isLast = site
    ? holdsOnEveryPath(site, (one) => judgeCall(one.call) ?? (mayAskCallers(one) ? null : false))
    : judgeCall(call);
  return !!isLast && !isErrorTested(call);
}

const mayAskCallers = ({ partners, helper }: Site): boolean => partners.length === 0 && !helper?.escape;

/** Null if the call is the last effect of its function, so that the callers decide. */
function judgeCall(call: CallExpression): boolean | null {
  if (isErrorHandled(call)) return false;
  if (isFloating(call)) return true;
  const block = ancestorsOf(call).find((node) => isFinallyBlock(node) || isFunction(node));
  if (!block || listEffects(block).some((effect) => follows(call, effect))) return false;
  return isFinallyBlock(block) || isCallOf(block.parent, ['finally']) ? true : null;
}

function follows(call: Node, effect: Node): boolean {
  const fn = functionOf(call);
  if (!fn) return effect.range[0] > call.range[1];
  return functionOf(effect) === fn && mayFollow(fn.body, call, effect);
}
