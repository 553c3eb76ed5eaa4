/**
 * Finds out whether a function's calls follow one another, because all of them come from one scheduler: an endless loop that awaits
 * each call, or a function that sets its own timer once the call has ended.
 */
import type { Host } from '../../../explore/trace.ts';
import { hasDecorators } from '../../../interpreter/class-layout.ts';
import { isIterationName, isRegistrationName } from '../../../knowledge/concurrency.ts';
import { isDetached, promiseUseOf } from '../../../lock/promise-use.ts';
import {
  ancestorsInFunction,
  ancestorsOf,
  functionAround,
  isFunction,
  isInCatch,
  isOfType,
  lastName,
  someOwnNode,
  type FunctionNode,
  type Node,
} from '../../../syntax.ts';
import { isStartedSideBySide } from './references.ts';

type ReferencesTo = NonNullable<Host['referencesTo']>;

/** Each function costs a search of the project. */
const MAX_CALLERS = 8;

export function isCalledInTurn(fn: FunctionNode, referencesTo: ReferencesTo): boolean {
  const schedulers = new Set<Node>();
  const callers = new Set([fn]);
  for (const callee of callers) {
    const references =
      callers.size > MAX_CALLERS || hasDecorators(callee.parent) ? null : referencesTo(callee);
    // A method without callers is unused, but a framework may call an exported function.
    if (!references || (references.length === 0 && callee.parent.type !== 'MethodDefinition')) return false;
    for (const reference of references) {
      const call = findAwaitedCall(reference);
      if (!call) return false;
      const caller = functionAround(call);
      if (isInEndlessLoop(call) || (caller && reschedulesAfter(call, caller, referencesTo)))
        schedulers.add(caller ?? call);
      else if (caller && !receivingCall(caller)) callers.add(caller);
      else return false;
    }
  }
  return (
    schedulers.size === 1 &&
    [...schedulers].every((each) => !isFunction(each) || isStartedOnce(each, referencesTo))
  );
}

/** The call that has this node as an argument. */
const receivingCall = (node: Node) =>
  isOfType(node.parent, 'CallExpression', 'NewExpression') && node.parent.callee !== node
    ? node.parent
    : null;

/** True for a callback that is registered as a handler, or called for each item of a list. */
function isCalledRepeatedly(callback: Node): boolean {
  const call = receivingCall(callback);
  return !!call && [isRegistrationName, isIterationName].some((test) => test(lastName(call.callee)));
}

/** The call of a reference, or that of a wrapper around it such as `await traced(() => run())`. Null unless its function waits for it. */
function findAwaitedCall(reference: Node): Node | null {
  const call = reference.parent;
  if (call?.type !== 'CallExpression' || call.callee !== reference || !isWaitedFor(call)) return null;
  const caller = functionAround(call);
  const wrapper = caller && !isCalledRepeatedly(caller) && !timerOf(caller) && receivingCall(caller);
  return wrapper ? findAwaitedCall(wrapper.callee) : call;
}

const isWaitedFor = (call: Node): boolean => !isDetached(call) && promiseUseOf(call) !== 'kept';

/** A loop that can be left from within may only retry the call for one request. */
function isInEndlessLoop(call: Node): boolean {
  const loop = ancestorsInFunction(call).find(isOpenLoop);
  return !!loop && !functionAround(loop)?.params.length && !canLeave(loop);
}

export const isOpenLoop = (node: Node): boolean =>
  isOfType(node, 'WhileStatement', 'DoWhileStatement') || (node.type === 'ForStatement' && !node.test);

const canLeave = (loop: Node): boolean =>
  someOwnNode(loop, ({ type }) => type === 'ReturnStatement' || type === 'BreakStatement');

/** The `setTimeout` that receives this callback. */
function timerOf(callback: Node | undefined): Node | null {
  const call = callback && receivingCall(callback);
  return call && lastName(call.callee) === 'setTimeout' ? call : null;
}

/** True if a function sets a timer for itself, directly or through a helper, and only after the call. A timer in a `catch` is a retry. */
function reschedulesAfter(call: Node, fn: FunctionNode, referencesTo: ReferencesTo): boolean {
  const starts = [fn, ...(referencesTo(fn) ?? [])]
    .flatMap((use) => timerOf(use) ?? timerOf(functionAround(use)) ?? [])
    .flatMap((timer) => {
      const helper = functionAround(timer);
      return helper && helper !== fn ? (referencesTo(helper) ?? []) : timer;
    })
    .filter((start) => functionAround(start) === fn);
  return (
    fn.params.length === 0 &&
    !starts.every(isInCatch) &&
    starts.every(({ range }) => range[0] >= call.range[1])
  );
}

function isStartedOnce(scheduler: FunctionNode, referencesTo: ReferencesTo): boolean {
  const uses = [scheduler, ...(referencesTo(scheduler) ?? [])];
  const repeats = (node: Node): boolean =>
    isCalledRepeatedly(node) || (node.type === 'Program' && isStartedSideBySide(scheduler, node));
  return !hasDecorators(scheduler.parent) && !uses.flatMap((use) => [use, ...ancestorsOf(use)]).some(repeats);
}
