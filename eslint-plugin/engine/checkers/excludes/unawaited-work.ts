/**
 * Reports work that starts under the lock and ends after the release. Side tasks are often left running on purpose, so the
 * work has to be the section's result, its callback, a database write, or all that it does.
 */
import { callsBelow, locateEvent, type Located } from '../../explore/call-stack.ts';
import { isSettled, settledAt } from '../../explore/trace-queries.ts';
import { containsAwait } from '../../interpreter/facts.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { isBookkeepingName } from '../../knowledge/orms.ts';
import { isDetached, promiseUseOf } from '../../lock/promise-use.ts';
import { queriesOf, type Query } from '../../models/databases/queries.ts';
import { calledName, contains, isFunction, lastName, type Node } from '../../syntax.ts';
import { combinatorAround, isIteration, returnsPromise } from '../section/async-calls.ts';
import { changesRecord, isRunByHolder, isUnderLock, reportOrder, type Section } from '../section/section.ts';

/** Heuristic: tasks that are meant to outlive the section that starts them. */
const BACKGROUND_TASK = /^_?(?:start)?_?(?:subscribe|listen|watch|monitor|heartbeat|keep_?alive)/i;

export function checkUnawaitedWork(section: Section): void {
  const { baselineTrace, keyState, release, owner, start, end } = section;
  const { run, plan, stopped } = baselineTrace;
  if (!release || stopped || plan.failingCall) return;
  if (release.activation.background !== keyState.acquire.activation.background) return;
  const queries = queriesOf(run).filter(
    ({ index, event }) => index > start && isRunByHolder(section, locateEvent(event)),
  );
  const finished = queries.filter(({ event }) => (settledAt(event) ?? Infinity) <= end);
  if (end === start + 1) checkTimers(section);
  const releasing = callsBelow(owner, release);
  for (const query of queries) {
    // The frontends await each link of a chain, so only its first call may be under the lock.
    const startsLate = query.index > end && run.events.indexOf(query.calls[0] ?? query.event) > end;
    if (startsLate || finished.includes(query)) continue;
    const calls = callsBelow(owner, locateEvent(query.event)).filter((call) => !releasing.includes(call));
    const task = calls.findLast(({ fn, endedAt }) => fn?.async && (endedAt ?? Infinity) > end);
    const started = task?.caller ? { site: task.here, activation: task.caller } : locateEvent(query.event);
    const group = findGroup(started, calls);
    if (task || group ? !isSettled(query.event) : !returnsPromise(query, queries)) continue;
    const site = findDetachedCall(group ?? started, calls);
    if (release.callStack.some((call) => call !== keyState.acquire.site && contains(site, call))) continue;
    // `work().finally(release)`
    if (release.callStack.some((call) => 'callee' in call && contains(call.callee, site))) continue;
    if (BACKGROUND_TASK.test(lastName(site))) continue;
    const work = task
      ? queries.filter(({ event }) => callsBelow(owner, locateEvent(event)).includes(task))
      : [query];
    const isOnlyWork =
      finished.length === 0 && release.number === keyState.acquire.number + 1 && isDetached(site);
    if (!isOnlyWork && !isProtectedWork(site, work, finished)) continue;
    reportOrder(section, { defect: 'unawaitedWork', site });
    // The finding needs an option. Without it, only code that handles the promise shows that the work is meant to go on.
    if (promiseUseOf(site) === 'dropped') section.restOnInTable('workNotAwaited', site);
  }
}

/** The `Promise.all(…)` under the lock that collects a call's promise. */
function findGroup({ site, activation }: Located, calls: readonly Activation[]): Located | null {
  const group = combinatorAround(site);
  const { fn, caller, here } = activation;
  if (!group) return null;
  if (!fn || contains(fn, group)) return { site: group, activation };
  return caller && calls.includes(activation) && promiseUseOf(site) === 'returned'
    ? findGroup({ site: here, activation: caller }, calls)
    : null;
}

/** The outermost call that still returns the work's promise. */
function findDetachedCall({ site, activation }: Located, calls: readonly Activation[]): Node {
  const { caller, here } = activation;
  return caller && calls.includes(activation) && promiseUseOf(site) === 'returned'
    ? findDetachedCall({ site: here, activation: caller }, calls)
    : site;
}

/** For a section that does nothing but schedule its work with `setTimeout`. */
function checkTimers(section: Section): void {
  for (const timer of section.baselineTrace.run.delays) {
    const { site, eventIndex } = timer;
    const [callback] = 'arguments' in site ? site.arguments : [];
    const isPending = (timer.endedAt ?? Infinity) > section.end && isDetached(site);
    const schedulesWork = callback && isFunction(callback) && containsAwait(callback.body);
    if (isPending && schedulesWork && isUnderLock(section, locateEvent(timer), eventIndex))
      reportOrder(section, { defect: 'unawaitedWork', site });
  }
}

function isProtectedWork(site: Node, work: readonly Query[], finished: readonly Query[]): boolean {
  const use = promiseUseOf(site);
  if (use === 'returned') return true;
  const name = site.type === 'CallExpression' ? calledName(site) : '';
  if (use === 'voided' || (use === 'awaited' && !isIteration(site)) || isBookkeepingName(name)) return false;
  const writes = work.some(changesRecord);
  if (use === 'caught' || name === '') return writes && finished.length === 0;
  return writes || isIteration(site) || finished.every(({ operation }) => operation === 'read');
}
