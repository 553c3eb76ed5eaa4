/** Replays a critical section with one of its calls failing. */
import { callsBelow, locateEvent, sitesBelow } from '../../explore/call-stack.ts';
import { catchAround } from '../../explore/failures.ts';
import { withLockBudget } from '../../explore/path.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { methodOf } from '../../models/databases/queries.ts';
import {
  ancestorsOf,
  functionName,
  isFunction,
  isInErrorHandler,
  lastName,
  unwrapExpression,
  type Node,
} from '../../syntax.ts';
import { isMethodOfReply } from '../guesses/opaque-tests.ts';
import { findClosingCallback } from './closing-callback.ts';
import { replayWithFault } from './replays.ts';
import { acquireSite, isUnderLock, openSection, type Section } from './section.ts';

/** The calls under the lock that can fail, except for those of the lock's own helpers. */
export function listFallibleCalls(section: Section): TraceEvent[] {
  const { baselineTrace, keyState, owner, release, start, end } = section;
  if (!release || baselineTrace.context.throws === false || baselineTrace.plan.failingCall) return [];
  const helpers = new Set(
    [release, keyState.acquire].flatMap((command) =>
      callsBelow(owner, command).filter(({ fn }) => fn?.parent.type !== 'CallExpression'),
    ),
  );
  const callback = findClosingCallback(section);
  const isOwn = (event: TraceEvent, index: number): boolean => {
    const inner = locateEvent(event);
    const isInCallback = !!callback?.work.some(({ start: at }) => at === index);
    return (
      (isInCallback || isUnderLock(section, inner, index)) &&
      !callsBelow(callback && isInCallback ? callback.call : owner, inner).some((call) => helpers.has(call))
    );
  };
  // `await timed(acquire())` fails only as the acquire does.
  const wrapsCommand = ({ site }: TraceEvent): boolean =>
    [keyState.acquire, release].some(({ callStack }) => callStack.some((call) => call.parent === site));
  return baselineTrace.events
    .slice(start, end)
    .filter(
      (event, offset) =>
        mayFail(event) &&
        !isMethodOfReply(event, keyState.acquire) &&
        !wrapsCommand(event) &&
        isOwn(event, start + offset),
    );
}

/** True for a call that a `catch` or `finally` makes, itself or through other functions. */
export const isInCleanUp = (event: TraceEvent, { owner }: Section): boolean =>
  sitesBelow(owner, locateEvent(event)).some(isInErrorHandler);

/** Heuristic: awaited calls do I/O. Java and Python calls are all lowered as awaited, so accessors and timers are left out. */
function mayFail(event: TraceEvent): boolean {
  const { scope, site, result, values } = event;
  if (!result) return false;
  const use = promiseUseOf(site);
  // Only the last link of a query builder's chain does I/O.
  const isSynchronous =
    use === 'kept' && (site.parent?.type === 'MemberExpression' || !scope.activation.fn?.async);
  if (use !== 'awaited' && (isSynchronous || !scope.run.settledAt.has(result.id))) return false;
  const method = methodOf(event);
  // In `task.getHook()()`, the accessor only provides the function.
  const isHook = site.type === 'CallExpression' && unwrapExpression(site.callee).type === 'CallExpression';
  const isAccessor = !isHook && values.length === 0 && /^(?:(?:get|is|to)[A-Z_]|start$|size$)/.test(method);
  return !isAccessor && !method.startsWith('schedule');
}

export function replayWithFailure(section: Section, call: TraceEvent): Section | null {
  const calls = section.baselineTrace.events.filter(({ kind }) => kind === 'call');
  const failed = replayWithFault(section, { failingCall: calls.indexOf(call) + 1 });
  return failed && openSection(failed);
}

/** The paths through those error handlers under a lock that name `exit` or a function that acquires a lock. */
export function exploreErrorHandlers(sections: readonly Section[]): Section[] {
  const names = new Set(['exit', ...sections.flatMap(namesOfAcquire)]);
  const visited = new Set<Node>();
  return sections.flatMap((section) =>
    listFallibleCalls(section).flatMap((call) => {
      const handler = catchAround(call.site);
      if (!handler || visited.has(handler) || isInCleanUp(call, section)) return [];
      visited.add(handler);
      if (![...identifiersIn(handler)].some((name) => names.has(name))) return [];
      const { baselineTrace, keyState } = section;
      return withLockBudget(baselineTrace.context, keyState, () => replayWithFailure(section, call)) ?? [];
    }),
  );
}

function namesOfAcquire({ keyState }: Section): string[] {
  const site = acquireSite(keyState);
  const functions = ancestorsOf(site).filter(isFunction);
  return [lastName(site), ...functions.flatMap((fn) => functionName(fn) ?? [])];
}
