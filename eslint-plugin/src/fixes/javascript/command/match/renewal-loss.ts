/** Decides how the request learns that a renewal, whose reply it has ignored so far, found the lock lost. */
import { alwaysExits, ancestorsInFunction, ancestorsOf, isLoop } from 'lockproof-engine/syntax';
import { functionOf } from '../../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import {
  activationOf,
  isErrorHandled,
  isInTryHandler,
  resultsOf,
} from '../../../../semantic/syntax/functions.ts';
import { WITH_TESTS } from '../../../../semantic/reach.ts';
import { callersOf } from '../../../../semantic/resolution/references.ts';
import { isDropped, widenTest } from '../../../../semantic/flow/reply-uses.ts';
import { fileOf, hasNodeOfType, nodesOfType } from '../../../../semantic/sources.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.ts';
import { isPublished } from '../../../../workspace/manifests.ts';
import { findBypass } from '../../../../project/description/sites/bypass.ts';
import { familyOf } from '../../../../project/description/sites/callers.ts';
import { isPaired, pairedSitesOf, type Site } from '../../../../project/description/sites/index.ts';
import { mayRejectUnhandled, mayThrowUnhandled } from '../../../../project/description/errors.ts';
import { isOnTimer, matchWorkFailure, type WorkFailure } from './work-failure.ts';

/** The renewal is in a helper, whose one caller tests the outcome. */
interface FailureInCaller {
  readonly kind: 'inCaller';
  readonly call: CallExpression;
  readonly failure: WorkFailure;
  /** True if the helper does not return the outcome yet. */
  readonly needsResult: boolean;
}

export type RenewalLoss = FailureInCaller | WorkFailure;

/** Null if a loss can only be logged. */
export function matchRenewalLoss(site: Site, isConditional: boolean): RenewalLoss | null {
  // A request that works without the lock has not lost it.
  if (!isPaired(site) || pairedSitesOf(site).some(findBypass)) return null;
  if (mayFailWork(site)) return matchWorkFailure(site.call);
  const { call, use } = site;
  const fn = functionOf(call);
  if (!fn) return null;
  const { node: test, isPositive } = widenTest(replyNode(call));
  if (!isPositive || !isLastAction(test, fn, use.guard?.branch)) return null;
  const returnsOutcome = test !== replyNode(call);
  if (!returnsOutcome && isOnlyAwaitedByWork(fn)) return { kind: 'throw' };
  const [caller, another] = site.helper?.fn === fn && !site.helper.escape ? site.helper.callers : [];
  if (!caller || another || use.guard || isConditional || !fn.async || familyOf(fn).signatures.length > 0)
    return null;
  const failure = mayFailWork(caller) ? matchWorkFailure(caller.call) : null;
  return failure && { kind: 'inCaller', call: caller.call, failure, needsResult: !returnsOutcome };
}

/** An error may stand for a lost lease only if work follows, and the request awaits the renewal or checks a timer's flag. */
function mayFailWork({ call, partners }: Site): boolean {
  if (isInTryHandler(call) || !isDropped(call) || partners.length === 0) return false;
  if (partners.some((acquire) => mayThrowUnhandled(functionOf(acquire.call)?.body ?? acquire.call)))
    return false;
  // After an early release the timer's renewal fails too, although no work needs the lock any more.
  if (isOnTimer(call))
    return partners
      .flatMap((acquire) => acquire.partners)
      .every((other) => other.use.role !== 'release' || isInTryHandler(other.call));
  return precedesWork(call) && partners.some((acquire) => functionOf(call) === activationOf(acquire.call));
}

function precedesWork(renewal: CallExpression): boolean {
  const reply = replyNode(renewal);
  const block = reply.parent?.parent;
  const next =
    block?.type === 'BlockStatement' ? block.body.find(({ range }) => range[0] > renewal.range[0]) : null;
  const hasMoreWork = next
    ? !alwaysExits(next) || hasNodeOfType(next, 'AwaitExpression')
    : ancestorsOf(renewal).some(isLoop);
  return hasMoreWork && reply.type === 'AwaitExpression';
}

/** True if the function ends by awaiting or returning the reply, perhaps under its owner check, and has no other way out. */
function isLastAction(reply: Node, fn: FunctionNode, check: Node | undefined): boolean {
  const last = statementsIn(fn.body)?.at(-1);
  const exits = nodesOfType(fn.body, 'ReturnStatement');
  if (resultsOf(fn).includes(reply))
    return fn.body === reply || (reply.parent === last && exits.length === 1);
  return reply.type === 'AwaitExpression' && (check ?? reply.parent) === last && exits.length === 0;
}

/** True if an error of the function ends the work of each caller, and reaches no timer or handler on its way. */
function isOnlyAwaitedByWork(fn: FunctionNode): boolean {
  const { calls, escape } = callersOf(fn, WITH_TESTS);
  return (
    !escape &&
    calls.length > 0 &&
    !isPublished(fileOf(fn).path) &&
    calls.every(
      (call) =>
        call.type === 'CallExpression' &&
        replyNode(call).parent?.type === 'ExpressionStatement' &&
        precedesWork(call) &&
        isInTryOfOwnFunction(call) &&
        ![isOnTimer, isInTryHandler, isErrorHandled, mayRejectUnhandled].some((test) => test(call)),
    )
  );
}

/** The `finally` shows that the function is the request, and releases the lock after the error. */
const isInTryOfOwnFunction = (call: CallExpression): boolean =>
  ancestorsInFunction(call).some((node) => node.type === 'TryStatement' && node.finalizer);
