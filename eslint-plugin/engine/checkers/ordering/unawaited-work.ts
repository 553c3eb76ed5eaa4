/**
 * Reports work that starts under the lock and ends after the release. Side tasks are often left running on purpose, so the
 * work has to be the section's result, its callback, a database write, or all that it does.
 */
import { identifiersIn } from '../../interpreter/facts.js';
import type { Activation } from '../../interpreter/scope.js';
import { isBookkeepingName } from '../../knowledge/orms.js';
import { isWrite, methodOf, queriesOf, type Query } from '../../models/databases/queries.js';
import { calledName, isWithin, lastName, type Node } from '../../syntax.js';
import { isDetached, promiseUseOf } from './promise-use.js';
import { callsBelow, isRunByHolder, locate, reportOrder, type Located, type Section } from './section.js';

export function checkUnawaitedWork(section: Section): void {
  const { baselineTrace, keyState, release, owner, start, end } = section;
  const { run, plan, stopped } = baselineTrace;
  if (
    !release ||
    stopped ||
    plan.failingCall ||
    release.activation.background !== keyState.acquire.activation.background
  )
    return;
  const queries = queriesOf(run).filter(
    ({ index, event }) => index > start && isRunByHolder(section, locate(event)),
  );
  const finished = queries.filter((query) => (settledAt(query) ?? Infinity) <= end);
  const releasing = callsBelow(owner, release);
  for (const query of queries) {
    if (query.index > end || finished.includes(query)) continue;
    const calls = callsBelow(owner, locate(query.event)).filter((call) => !releasing.includes(call));
    const task = calls.findLast(({ fn, endedAt }) => fn?.async && (endedAt ?? Infinity) > end);
    if (task ? settledAt(query) === undefined : !returnsPromise(query, queries)) continue;
    const site = findDetachedCall(
      task?.caller ? { site: task.here, activation: task.caller } : locate(query.event),
      calls,
    );
    if (release.callStack.some((call) => call !== keyState.acquire.site && isWithin(site, call))) continue;
    const work = task
      ? queries.filter(({ event }) => callsBelow(owner, locate(event)).includes(task))
      : [query];
    const isOnlyWork =
      finished.length === 0 && release.number === keyState.acquire.number + 1 && isDetached(site);
    if (isOnlyWork || isProtectedWork(site, work, finished))
      reportOrder(section, { defect: 'unawaitedWork', site });
  }
}

const settledAt = ({ event: { scope, result } }: Query): number | undefined =>
  scope.run.settledAt.get(result?.id ?? '');

/** The outermost call that still returns the work's promise. */
function findDetachedCall({ site, activation }: Located, calls: readonly Activation[]): Node {
  const { caller, here } = activation;
  return caller && calls.includes(activation) && promiseUseOf(site) === 'returned'
    ? findDetachedCall({ site: here, activation: caller }, calls)
    : site;
}

/** An external function may be synchronous, so its use has to show that it is not. */
function returnsPromise(query: Query, others: readonly Query[]): boolean {
  const { event, receiver, isCertain } = query;
  const { parent } = event.site;
  if (
    isWorkCallback(query) ||
    (parent?.type === 'MemberExpression' && /^(?:then|catch)$/.test(lastName(parent)))
  )
    return true;
  // TypeORM's `create` and the `add` or `persist` of a unit of work only change memory.
  if (
    !isWrite(query) ||
    promiseUseOf(event.site) === 'kept' ||
    /^(?:set|add|persist|merge|mark|run$)/i.test(methodOf(event))
  )
    return false;
  const isReturnedUpdate =
    !!event.self &&
    promiseUseOf(event.site) === 'returned' &&
    /^(?:update|upsert|insert|save)/.test(methodOf(event));
  return (
    isCertain ||
    isReturnedUpdate ||
    others.some(
      (other) => other.receiver?.id === receiver?.id && promiseUseOf(other.event.site) === 'awaited',
    )
  );
}

/** A parameter that is typed as asynchronous or, without a type, is named as the work. */
function isWorkCallback({ event: { callee, scope } }: Query): boolean {
  if (callee?.kind !== 'unknown' || callee.origin !== 'parameter') return false;
  const parameter = scope
    .declaringScope(callee.name)
    ?.activation.fn?.params.find((each) => each.type === 'Identifier' && each.name === callee.name);
  const type = parameter?.type === 'Identifier' ? parameter.typeAnnotation?.typeAnnotation : undefined;
  if (type?.type === 'TSFunctionType' && type.returnType)
    return identifiersIn(type.returnType.typeAnnotation).has('Promise');
  return /^(?:fn|func|work|task|job|action|operation|handler)$/.test(callee.name);
}

function isProtectedWork(site: Node, work: readonly Query[], finished: readonly Query[]): boolean {
  const use = promiseUseOf(site);
  if (use === 'returned') return true;
  const name = site.type === 'CallExpression' ? calledName(site) : '';
  // Awaiting the result of `forEach` or `map` does not wait for their callbacks.
  const isIteration = name === 'forEach' || name === 'map';
  if (use === 'voided' || (use === 'awaited' && !isIteration) || isBookkeepingName(name)) return false;
  const writes = work.some((query) => isWrite(query) && !query.nouns.some(isBookkeepingName));
  if (use === 'caught' || name === '') return writes && finished.length === 0;
  return writes || isIteration || finished.every(({ operation }) => operation === 'read');
}
