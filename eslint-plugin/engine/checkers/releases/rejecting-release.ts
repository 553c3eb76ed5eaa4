/** Reports a release whose error replaces the work's result. Libraries such as redlock reject if the lock is gone; any release may fail. */
import { callStack, locateEvent, sitesBelow } from '../../explore/call-stack.ts';
import { namesKey } from '../../explore/commands.ts';
import { catchAround } from '../../explore/failures.ts';
import { settledResult } from '../../explore/reply-flow.ts';
import { localSite } from '../../explore/sites.ts';
import { commandsOfStep } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { fingerprint, type Value } from '../../interpreter/values.ts';
import { LIBRARIES } from '../../knowledge/libraries.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { someInput } from '../../models/databases/queries.ts';
import { errorAt } from '../../models/libraries/lease.ts';
import type { Command } from '../../models/redis/server.ts';
import { ancestorsOf, contains, isInFinally, protectedBlockOf, type Node } from '../../syntax.ts';
import type { LockContext } from '../context.ts';
import {
  describeOrder,
  openSection,
  queriesUnderLock,
  reportOrder,
  siteIn,
  type Section,
} from '../section/section.ts';

export function checkRejectingRelease(lock: LockContext): void {
  const section = openSection(lock);
  const { release, owner, baselineTrace } = section;
  // A wrapper in another file is reported there, not at each of its callers.
  if (!release || !owner?.fn || owner.module.tag !== '') return;
  if (!release.library && !baselineTrace.context.hasThreads && failsOutOfFinally(section, release))
    reportOrder(section, { defect: 'failingRelease', site: siteIn(owner, release) });
  if (!rejectsWhenLost(release)) return;
  checkSecondRelease(section, release);
  if (baselineTrace.plan.failingCall || isSkippedWhenExpired(section, release)) return;
  const work = queriesUnderLock(section).map(({ event }) => siteIn(owner, locateEvent(event)));
  if (work.length === 0 || isPassedToUnreadCode(release, section)) return;
  const lost = section.replay({ interleaving: { at: release.number, when: 'reportedLost' } });
  if (!replacesResult(section, release, owner, work, lost)) return;
  const finding = describeOrder(section, { defect: 'rejectingRelease', site: ownSite(section, release) });
  section.report(finding, { faulted: lost });
}

/** True if the holder awaits the release in a `finally`, and no call on the way catches its error. */
function failsOutOfFinally(section: Section, release: Command): boolean {
  const calls = sitesBelow(section.owner, release);
  return (
    calls.some(isInFinally) &&
    calls.every((call) => !catchAround(call) && ['awaited', 'returned'].includes(promiseUseOf(call))) &&
    queriesUnderLock(section).length > 0 &&
    !isPassedToUnreadCode(release, section)
  );
}

const rejectsWhenLost = ({ library, name: method }: Command): boolean =>
  LIBRARIES.some(
    ({ name, lost, releases }) => name === library && lost === 'throws' && releases.includes(method),
  );

/** The library's call or, if another file makes it, the call that leads there. */
const ownSite = ({ owner }: Section, release: Command): Node =>
  localSite(release) === release.site ? release.site : siteIn(owner, release);

/** The first release has removed the key, so the second one always fails. */
function checkSecondRelease(section: Section, first: Command): void {
  const { baselineTrace, owner } = section;
  const second = commandsOfStep(baselineTrace, first).find(
    (command) =>
      command.number > first.number &&
      rejectsWhenLost(command) &&
      namesKey(command, section.keyState, 'miss'),
  );
  if (second) reportOrder(section, { defect: 'releasedTwice', site: siteIn(owner, second) });
}

/** True inside `if (lock.expiration > Date.now())`. */
const isSkippedWhenExpired = ({ baselineTrace }: Section, release: Command): boolean =>
  baselineTrace.run.branches.some(
    ({ condition, eventIndex }) =>
      eventIndex === release.eventIndex &&
      someInput(condition, (part) => (part.kind === 'fresh' ? part.source === 'clock' : isExpiration(part))),
  );

const isExpiration = (value: Value): boolean => value.kind === 'unknown' && value.name === 'expiration';

/** True if the rejection leaves the function that holds the lock, or ends in the handler for a failure of the work. */
function replacesResult(
  section: Section,
  release: Command,
  owner: Activation,
  work: readonly Node[],
  lost: Trace,
): boolean {
  const refused = lost.commands[release.number];
  const usual = settledResult(owner);
  // A loop that goes on to its next acquire has survived the rejection.
  const goesOn = lost.commands
    .slice(release.number)
    .some(({ site }) => site === section.keyState.acquire.site);
  if (!refused || !usual || lost.run.isStuck || goesOn) return false;
  const result = settledResult(callStack(refused).find(({ callPath }) => callPath === owner.callPath));
  if (!result || result.id === errorAt(release.site).id) return true;
  const handler = catchAround(siteIn(owner, release));
  const covered = handler && protectedBlockOf(handler);
  return (
    !!covered && fingerprint(usual) !== fingerprint(result) && work.some((site) => contains(covered, site))
  );
}

/** A helper that was not run, as in `await settle(lock.release())`, may catch the rejection. */
const isPassedToUnreadCode = ({ callStack }: Command, { baselineTrace, start }: Section): boolean =>
  baselineTrace.events
    .slice(start)
    .some(({ kind, site }) => kind === 'call' && callStack.some((call) => ancestorsOf(call).includes(site)));
