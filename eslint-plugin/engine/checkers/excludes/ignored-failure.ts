/** Finds a helper that catches a Redis error and says so in its result, which its caller drops. */
import { callStack } from '../../explore/call-stack.ts';
import { catchAround } from '../../explore/failures.ts';
import { callsReturningReply } from '../../explore/reply-flow.ts';
import { findRetry } from '../../explore/trace-queries.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { hasEffect } from '../../lock/uses.ts';
import { contains, isResultDiscarded } from '../../syntax.ts';
import type { LockContext } from '../context.ts';

/** Working without the lock while Redis is down may be intended, so the lock is left undecided. */
export function checkIgnoredFailure({ keyState, contended, uses, replay, restOn }: LockContext): void {
  const { acquire } = keyState;
  const helpers = callStack(acquire).filter(
    (call) => !uses.some((use) => hasEffect(use, 'delete') && callStack(use.command).includes(call)),
  );
  // A `withLock` of another file gets this fault in its own analysis, and its callers inherit the gap.
  const dropsResult = ({ site, caller }: Activation): boolean =>
    !!site && !!caller && isResultDiscarded(site) && (caller.module.tag === '' || helpers.includes(caller));
  if (!catchAround(acquire.site) || !helpers.some(dropsResult)) return;
  const trace = replay({ outage: [acquire.number, acquire.number + 1] });
  const failed = trace.commands[acquire.number];
  const site = failed && callsReturningReply(acquire, failed).at(-1)?.site;
  if (!site || !isResultDiscarded(site)) return;
  const work = contended.eventsIfAcquired.filter(({ kind }) => kind === 'call');
  // A later attempt may get the lock, as in a leader's next round.
  const unlocked = trace.events.slice(0, findRetry(trace, keyState)?.acquire.eventIndex);
  if (work.length > 0 && work.every(({ id }) => unlocked.some((event) => event.id === id)))
    restOn('failureIgnored', contains(trace.context.program, site) ? site : undefined);
}
