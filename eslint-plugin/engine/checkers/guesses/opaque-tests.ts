/** Recognises the tests of a reply that a run cannot evaluate. */
import { isFlippedIn, listTestsOf } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Branch, TraceEvent } from '../../interpreter/run.ts';
import { runContended, type ContendedRun } from '../../lock/contended-run.ts';
import type { Command } from '../../models/redis/server.ts';
import type { KeyContext } from '../context.ts';
import type { Runs } from './runs.ts';

/** The conditions on a reply that could not be evaluated, as in `reply.equalsIgnoreCase("ok")`. */
export const listOpaqueTests = ({ reply, eventIndex }: Command, trace: Trace): Branch[] =>
  reply?.kind === 'reply' ? listTestsOf(reply, trace).filter((test) => test.eventIndex > eventIndex) : [];

/** The acquire, if the program handles its reply in a way that the run has guessed at, as by waiting until other code wakes it. */
export function findOpaqueHandling({ lock, usual: baselineTrace, faulted }: Runs): Command | undefined {
  const { keyState } = lock;
  const contended = runContended(lock);
  const { replyEscapes } = contended;
  // A checker may have entered the function that tests the reply, and then only its own runs show that test.
  const trace = baselineTrace === lock.baselineTrace ? contended.trace : faulted;
  const isTested = [baselineTrace, trace].some((run) => {
    const attempt = run.commands[keyState.acquire.number];
    return !!attempt && listOpaqueTests(attempt, run).length > 0;
  });
  const isWoken = trace.run.scheduler.assumedWakeups > baselineTrace.run.scheduler.assumedWakeups;
  return replyEscapes || isTested || isWoken ? keyState.acquire : undefined;
}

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
