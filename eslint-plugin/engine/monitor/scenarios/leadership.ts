/** Two scenarios of a leadership: a process that is refused the key, and a leader that loses it. */
import { callStack, commonCall } from '../../explore/call-stack.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { fingerprint, isCallResult, leavesOf, type Value } from '../../interpreter/values.ts';
import { isElectionName } from '../../knowledge/concurrency.ts';
import { hasLockWord } from '../../knowledge/vocabulary.ts';
import { eventIds } from '../../lock/contended-run.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import type { Work } from '../../lock/work.ts';
import { someInput } from '../../models/databases/queries.ts';
import type { Outcome } from '../invariant.ts';
import { judgeSuccessor } from '../spares-successor.ts';
import {
  listAllWork,
  listOnKey,
  listRecurring,
  MIDTERM,
  replay,
  tickOf,
  type Candidate,
  type Leadership,
} from './candidate.ts';
import { isAmong, isChange, queryOf } from './changes.ts';

/** A process is refused, and its timers fire. It does none of the leader's work. */
export function followerStaysOut({ path, whole }: Leadership): Outcome[] {
  const { leader, follower, keyState, ofLeader, ofFollower, exclusive } = whole;
  const recurring = [...listRecurring(ofLeader, leader), ...listRecurring(ofFollower, follower)];
  const isToldRole = (work: Work): boolean =>
    ofLeader.some((same) => same.site === work.site && listFlags(same, leader) !== listFlags(work, follower));
  const jobs = ofFollower.filter(
    (work) => isJob(work, follower) && isAmong(work, recurring) && !isToldRole(work),
  );
  // A process may have work that needs no key. But if the leader has none of its own, the key can only be meant for that work.
  const isUnguarded = (work: Work): boolean =>
    exclusive.length === 0 &&
    (isOfCampaign(work, whole) || !isAmong(work, listRecurring(ofFollower, follower)));
  const work = jobs.find((job) => onlyLogsRefusal(job, whole)) ?? jobs.find(isUnguarded);
  const tellsCaller = !answersAlike(whole, 1) && !isApplication(whole);
  if (!work || (tellsCaller && !onlyLogsRefusal(work, whole))) {
    if (listRecurring(exclusive, leader).some(({ kind }) => kind !== 'callback'))
      return [{ basis: 'followerStops', path }];
    const isTold =
      !answersAlike(whole, 0) || eventIds(leader.events).join() !== eventIds(follower.events).join();
    return isTold ? [{ basis: 'callerStops', path }] : [];
  }
  if (mayTestLock(follower, work) || judgeSuccessor(follower, keyState, path).length > 0)
    return [{ basis: 'refusalHandled', path }];
  // A call that only the follower makes, such as `job.stop()`, may end the work in a way that the run cannot see.
  const isCertain =
    onlyLogsRefusal(work, whole) ||
    (isOfCampaign(work, whole) &&
      answersAlike(whole, 1) &&
      ofFollower.every((each) => isAmong(each, ofLeader)));
  const site = localSite(keyState.acquire);
  const details = { acquire: site, release: null, counterpart: work.site };
  const report = isCertain ? { defect: 'followerWorks' as const, site, details } : undefined;
  const witness = { usual: leader, faulted: follower, offence: work.start };
  return [{ gap: 'refusedRequestWorks', path, report, witness, excuses: ['refusalHandled'] }];
}

/** A call whose result is kept may only compute a value. */
const isJob = (work: Work, trace: Trace): boolean =>
  isChange(work, trace) && (work.end !== null || promiseUseOf(work.site) !== 'kept');

/** The booleans that a call is given. One that is told who leads, as `announce({ leads })` is, decides for itself. */
const listFlags = (work: Work, trace: Trace): string =>
  (queryOf(work, trace)?.args ?? [])
    .flatMap(leavesOf)
    .flatMap((leaf) => (leaf.kind === 'constant' && typeof leaf.value === 'boolean' ? [leaf.value] : []))
    .join();

/** True if, from this tick on, the functions that the run calls return the same to a leader as to a follower. */
function answersAlike({ leader, follower }: Candidate, from: number): boolean {
  const [first, second] = [leader, follower].map(({ stepResults }) =>
    stepResults.slice(from).map(({ result }) => fingerprint(result)),
  );
  return first?.join() === second?.join();
}

/** True if the project starts the campaign itself. No unknown caller is then left to ask whether it leads. */
const isApplication = ({ parts, leader }: Candidate): boolean =>
  parts.some(
    ({ role, file, name }) => role === 'campaign' && (name === '' || file.path !== leader.context.path),
  );

/** True for the work of a timer, and for work that follows the refusal. A function that the run calls may prepare its campaign first. */
const isOfCampaign = (work: Work, candidate: Candidate): boolean =>
  work.activation.background ||
  listOnKey(candidate.follower, candidate.keyState).some(
    (command) => command.eventIndex < work.start && commonCall(command, work)?.fn,
  );

/** True for `if (!isLeader) log('skipped');` in front of the work, in a function that does nothing else for the leader alone. */
function onlyLogsRefusal(work: Work, candidate: Candidate): boolean {
  const { leader, follower, exclusive } = candidate;
  const campaign = listOnKey(leader, candidate.keyState).flatMap(callStack);
  return follower.events
    .slice(0, work.start)
    .some(
      ({ kind, site, scope: { activation } }) =>
        kind === 'log' &&
        callStack(work).includes(activation) &&
        leader.events.every((event) => event.site !== site) &&
        [...campaign, ...exclusive.flatMap(callStack)].every(({ fn }) => fn !== activation.fn),
    );
}

/** True if a guess before the work may stand for "do I lead?": one about the clock, a reply, unknown state or a lock's name. */
function mayTestLock({ run }: Trace, work: Work): boolean {
  const isOfLock = (value: Value): boolean =>
    value.kind === 'unknown'
      ? value.origin === 'state' ||
        value.name === 'aborted' ||
        hasLockWord(value.name) ||
        isElectionName(value.name)
      : value.kind === 'fresh' || value.kind === 'reply';
  // A wrong guess in a script would show as a change of B's key.
  const guesses = run.branches.filter(
    ({ loading, site, eventIndex }) => !loading && site && eventIndex <= work.start,
  );
  return guesses.some(({ condition }) => someInput(condition, isOfLock, isCallResult));
}

/** The ticks that a deposed leader gets to renew, and to end the work that is under way. */
const GRACE = 3;

/** B takes the key, and the leader's timers fire. Its work stops after the next renewal, and B's key is spared. */
export function deposedLeaderStops({ path, whole }: Leadership): Outcome[] {
  const { leader, keyState, exclusive } = whole;
  const trace = replay(whole, { takeoverAt: MIDTERM, ticks: MIDTERM + 2 * GRACE });
  const harm = judgeSuccessor(trace, keyState, path);
  if (harm.length > 0) return harm;
  const jobs = listRecurring(exclusive, leader).filter((work) => isJob(work, leader));
  const isDeposed = trace.server.keyStates.some(({ holder }) => holder === 'B');
  if (jobs.length === 0 || !isDeposed || trace.stopped) return [];
  const after = listAllWork(trace, keyState).filter(({ start }) => tickOf(trace, start) >= MIDTERM);
  const work = after.find((each) => tickOf(trace, each.start) >= MIDTERM + GRACE && isAmong(each, jobs));
  if (!work) return [{ basis: 'deposedStops', path }];
  const renewal = listOnKey(trace, keyState).find(({ eventIndex }) => tickOf(trace, eventIndex) >= MIDTERM);
  // A call that only a deposed leader makes, such as `job.stop()`, may end the work in a way that the run cannot see.
  const isUnsure =
    after.some((each) => !isAmong(each, whole.ofLeader)) ||
    mayTestLock(trace, work) ||
    (!renewal && mayRenewUnseen(whole, trace, work));
  if (isUnsure) return [{ basis: 'lossHandled', path }];
  const site = localSite(renewal ?? keyState.acquire);
  const details = { acquire: localSite(keyState.acquire), release: null, counterpart: work.site };
  const witness = { usual: leader, faulted: trace, offence: work.start };
  return [
    { gap: 'deposedWorks', path, site, witness, report: { defect: 'deposedLeaderWorks', site, details } },
  ];
}

/**
 * True if a leader that has sent nothing since the takeover may still renew: through a library or a caller, from a timer that does so
 * only every so many ticks, or after a call that the run could not finish.
 */
function mayRenewUnseen({ parts, keyState }: Candidate, trace: Trace, work: Work): boolean {
  const isOtherLockCode = ({ fn, module }: Activation): boolean =>
    !!fn && scanOf(module).lockFunctions.has(fn) && callStack(work).every((call) => call.fn !== fn);
  const isStuck = (call: Activation): boolean => call.endedAt === null && isOtherLockCode(call);
  return (
    keyState.renews ||
    parts.some(({ role }) => role === 'renewal') ||
    trace.events.some(
      ({ scope }, index) => tickOf(trace, index) >= MIDTERM && isOtherLockCode(scope.activation),
    ) ||
    listOnKey(trace, keyState).flatMap(callStack).some(isStuck)
  );
}
