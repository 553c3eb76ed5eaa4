/** Heuristics for unreadable code that may be what stops a refused request. */
import { listAcquisitions, type KeyOnPath } from '../../classify/key-on-path.js';
import { isFlippedIn, listTestsOf } from '../../classify/trace-queries.js';
import { runContended, type ContendedRun } from '../../explore/contended-run.js';
import { callStack, hasSameCalls, type KeyContext, type LockContext } from '../../explore/key-context.js';
import type { Trace } from '../../explore/trace.js';
import type { Branch, TraceEvent } from '../../interpreter/run.js';
import { isParameter, somePart, type Value } from '../../interpreter/values.js';
import { isAcquireName } from '../../knowledge/vocabulary.js';
import type { Command } from '../../models/redis/server.js';
import { ancestorsOf, contains, functionName, type Node } from '../../syntax.js';

/** Calls that wait, count, log or respond, and so return normally. */
const NON_THROWING =
  /sleep|wait|delay|pause|metric|warn|print|(?:^|\.)(?:inc(?:r|rement)?|info|debug|json|send|status|end|write|emit|cb|callback|next|done|resolve|reject)$/i;

/** The calls that a refused request makes before it does what the holder does. */
export function refusalOnlyCalls({ eventsIfAcquired, eventsIfRefused }: ContendedRun): TraceEvent[] {
  const usual = new Set(eventsIfAcquired.map(({ id }) => id));
  const calls = eventsIfRefused.filter(({ kind, site }) => kind === 'call' && site.type !== 'NewExpression');
  const joins = calls.findIndex(({ id }) => usual.has(id));
  return calls.slice(0, joins < 0 ? undefined : joins).filter(({ name }) => !NON_THROWING.test(name));
}

const isBooleanLike = (value: Value): boolean =>
  value.kind === 'reply' || (value.kind === 'constant' && typeof value.value === 'boolean');

/** True if an external call receives the reply, as in `ensure(acquired, 'busy')`. */
export const passesReplyOn = (contended: ContendedRun): boolean => listReplyReceivers(contended).length > 0;

/** True if such a call stands outside of any `try`, so that no release follows its throw. */
export const mayThrowPastRelease = (contended: ContendedRun): boolean =>
  listReplyReceivers(contended).some(({ site, scope }) =>
    [site, ...callStack(scope).flatMap((call) => call.site ?? [])]
      .flatMap(ancestorsOf)
      .every(({ type }) => type !== 'TryStatement'),
  );

const listReplyReceivers = (contended: ContendedRun): TraceEvent[] =>
  refusalOnlyCalls(contended).filter(({ site, values }) => {
    const usual = contended.eventsIfAcquired.find((each) => each.kind === 'call' && each.site === site);
    return (
      usual && values.some((value, place) => isBooleanLike(value) && value.id !== usual.values[place]?.id)
    );
  });

/** True if a call stands in place of a `throw`, as in `if (!acquired) errors.conflict('busy')`. */
export const mayBeStopped = (contended: ContendedRun): boolean =>
  refusalOnlyCalls(contended).some(({ site, scope }) => {
    // A function that was followed for this question may leave the `throw` to another one.
    const followed = callStack(scope).filter(({ fn }) => fn && contended.trace.plan.follows?.(fn));
    return (
      endsBranch(followed.at(-1)?.site ?? site) &&
      !contended.eventsIfAcquired.some((each) => each.site === site)
    );
  });

function endsBranch(node: Node): boolean {
  const { parent } = node;
  switch (parent?.type) {
    case 'AwaitExpression':
    case 'ExpressionStatement':
      return endsBranch(parent);
    case 'BlockStatement':
      return parent.body.at(-1) === node && endsBranch(parent);
    case 'IfStatement':
      return parent.test !== node;
    default:
      return false;
  }
}

/** True if an external function tests the reply, as in `if (isTaken(reply)) return`. */
export function isTestedExternally({ baselineTrace, contended }: LockContext): boolean {
  const { trace, eventsIfAcquired, eventsIfRefused } = contended;
  const usual = new Set(eventsIfAcquired.map(({ id }) => id));
  const informed = eventsIfRefused.filter(({ kind, id }) => kind === 'call' && !usual.has(id));
  return trace.run.branches.some(
    ({ id, site }) =>
      site?.type === 'IfStatement' &&
      informed.some((call) => contains(site.test, call.site)) &&
      baselineTrace.run.branches.some((branch) => branch.id === id),
  );
}

/**
 * True if external code gets the pending acquire, and a callback that it runs branches on its argument. That may be the reply, as in
 * `from(acquire()).pipe(switchMap((isHeld) => …))`.
 */
export const isTestedInCallback = (lock: LockContext): boolean =>
  listAcquisitions(lock, (held) => hasSameCalls(held.acquire, lock.keyState.acquire)).some(
    branchesInCallback,
  );

function branchesInCallback({ baselineTrace: { events, run }, keyState: { acquire } }: KeyOnPath): boolean {
  const given = events
    .slice(acquire.eventIndex)
    .flatMap(({ kind, self, values }) => (kind === 'call' ? [...values, ...(self ? [self] : [])] : []));
  const callbacks = given.flatMap((value) => (value.kind === 'function' ? value.node : []));
  return (
    given.some((value) => somePart(value, ({ kind }) => kind === 'promise', sourcesOf)) &&
    run.branches.some(
      ({ site, condition }) =>
        site && callbacks.some((fn) => contains(fn, site)) && somePart(condition, isParameter, sourcesOf),
    )
  );
}

const sourcesOf = (value: Value): readonly Value[] | null =>
  value.kind === 'unknown' && !isParameter(value) ? value.from : null;

/** True if a condition on the reply could not be evaluated, as in `reply.equalsIgnoreCase("ok")`. The program does test it. */
export const hasOpaqueTest = (command: Command, trace: Trace): boolean =>
  listOpaqueTests(command, trace).length > 0;

export const listOpaqueTests = ({ reply, eventIndex }: Command, trace: Trace): Branch[] =>
  reply?.kind === 'reply' ? listTestsOf(reply, trace).filter((test) => test.eventIndex > eventIndex) : [];

/** The branches of a refused request on a value that external code made for it alone, as in `(reply ? ok() : err()).isErr()`. */
function listTestsOfWrappedOutcome({ trace, eventsIfAcquired, eventsIfRefused }: ContendedRun): Branch[] {
  const calls = eventsIfRefused.filter(({ kind }) => kind === 'call');
  const outcomes = calls.flatMap(({ site, result }) =>
    result && !eventsIfAcquired.some((usual) => usual.site === site) ? [result] : [],
  );
  const answers = calls.flatMap(({ self, result }) =>
    result && outcomes.some(({ id }) => id === self?.id) ? [result] : [],
  );
  if (trace.server.acquired.length > 0) return [];
  return [...outcomes, ...answers].flatMap((outcome) => listTestsOf(outcome, trace));
}

/** True if the holder passes such a test too, so that it may be what parts the two. */
export const testsWrappedOutcome = ({ baselineTrace, contended }: LockContext): boolean =>
  listTestsOfWrappedOutcome(contended).some(
    ({ site }) => site && baselineTrace.run.branches.some((usual) => usual.site === site),
  );

/** True if a path takes the other side of such a test than the holder's path does. That is the side of a refused request. */
export function takesRefusedSide(acquire: Command, path: Trace, context: KeyContext): boolean {
  const sites = listTestsOfWrappedOutcome(runContended(context)).flatMap(({ site }) => site ?? []);
  const wrapped = path.run.branches.filter(({ site }) => site && sites.includes(site));
  return [...listOpaqueTests(acquire, path), ...wrapped].some((test) =>
    isFlippedIn(context.baselineTrace, test),
  );
}

/** True for a method of the reply that has no model, as in `Optional.ofNullable(reply).orElseThrow()`. */
export const isMethodOfReply = ({ kind, self }: TraceEvent, { reply }: Command): boolean =>
  kind === 'call' && reply?.kind === 'reply' && self === reply;

/** In `createGateway({ acquire() { … }, release() { … } })`, external code decides what follows a refusal. */
export const isCalledExternally = (acquire: Command): boolean =>
  callStack(acquire).some(
    ({ fn, site }) =>
      fn?.parent.type === 'Property' &&
      site?.type === 'CallExpression' &&
      contains(site, fn) &&
      isAcquireName(functionName(fn)),
  );

/** True if a refused request awaits a promise that only external code settles. */
export const isWokenExternally = ({ baselineTrace, contended }: LockContext): boolean =>
  contended.trace.run.scheduler.assumedWakeups > baselineTrace.run.scheduler.assumedWakeups;
