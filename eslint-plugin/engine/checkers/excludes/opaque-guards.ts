/** Recognises the tests of a reply that a run cannot evaluate. */
import { callStack } from '../../explore/call-stack.js';
import { isFlippedIn, listTestsOf } from '../../explore/trace-queries.js';
import type { Trace } from '../../explore/trace.js';
import type { Branch, TraceEvent } from '../../interpreter/run.js';
import { isAcquireName } from '../../knowledge/vocabulary.js';
import { runContended, type ContendedRun } from '../../lock/contended-run.js';
import type { Command } from '../../models/redis/server.js';
import { contains, functionName } from '../../syntax.js';
import type { KeyContext, LockContext } from '../context.js';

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
