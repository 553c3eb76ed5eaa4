/** The scenarios of a leadership: a process that is refused, one that is deposed, and one that resigns. */
import { promiseUseOf } from '../../checkers/section/promise-use.js';
import { commonCall, type Section } from '../../checkers/section/section.js';
import type { Work } from '../../checkers/section/work.js';
import { callStack, comparesToken } from '../../explore/key-context.js';
import { eventIds } from '../../explore/contended-run.js';
import { scanOf } from '../../explore/prescan/scanned-files.js';
import { judgeSuccessor } from '../spares-successor.js';
import { analyzeScript } from '../../lua/standalone/analyze.js';
import { commandSpec } from '../../knowledge/commands.js';
import { isArgument } from '../../interpreter/approximations.js';
import { dependsOnInput, isSpecificPattern, patternOf } from '../../models/redis/keys.js';
import type { Node } from '../../syntax.js';
import type { Process } from '../../explore/process.js';
import { localSite } from '../../explore/sites.js';
import { execute, type Step, type Trace } from '../../explore/trace.js';
import type { Branch } from '../../interpreter/run.js';
import { derivesFrom, fingerprint, leavesOf, UNDEFINED, type Value } from '../../interpreter/values.js';
import { isElectionName } from '../../knowledge/concurrency.js';
import { hasLockWord } from '../../knowledge/vocabulary.js';
import { someInput } from '../../models/databases/queries.js';
import type { Command, KeyState } from '../../models/redis/server.js';
import type { Outcome } from '../invariant.js';
import { listAllWork, listRecurring, tickOf, TICKS, type Candidate, type Leadership } from './candidate.js';
import { isAmong, isChange } from './changes.js';
import { describeFailedRelease } from './failed-release.js';
import { isCalledByOther } from '../../classify/later-requests.js';

/** A process is refused, and its timers fire. It does none of the leader's work. */
export function followerStaysOut({ path, whole }: Leadership): Outcome[] {
  const { leader, follower, keyState, exclusive } = whole;
  const ofLeader = listAllWork(leader, keyState);
  const ofFollower = listAllWork(follower, keyState);
  const jobs = listRecurring(ofFollower, follower).filter((work) => isJob(work, follower));
  const shared = jobs.filter((work) => isAmong(work, ofLeader));
  const own = ofFollower.filter((work) => !isAmong(work, ofLeader));
  // If the leader has no work of its own, all that is left for the key to protect is the work that both do.
  const unguarded =
    exclusive.length === 0 ? [...shared, ...jobs].find((each) => isOfCampaign(each, whole)) : undefined;
  const isCertain = !!unguarded && own.length === 0 && answersAlike(whole);
  const work = shared.find((each) => onlyLogsRefusal(each, whole)) ?? (isCertain ? unguarded : undefined);
  if (!work) {
    if (exclusive.some(({ kind }) => kind !== 'callback')) return [{ basis: 'followerStops', path }];
    if (unguarded && (answersAlike(whole) || isApplication(whole)))
      return [{ gap: 'refusedRequestWorks', path, excuses: ['refusalHandled'] }];
    return exclusive.length > 0 || behavesOtherwise(whole) ? [{ basis: 'callerStops', path }] : [];
  }
  if (follower.run.branches.some((branch) => mayTestLock(branch, work)))
    return [{ basis: 'refusalHandled', path }];
  const site = localSite(keyState.acquire);
  const details = { acquire: site, release: null, counterpart: work.site };
  return [{ gap: 'refusedRequestWorks', path, report: { defect: 'followerWorks', site, details } }];
}

/** A call whose result is kept may only compute a value. */
const isJob = (work: Work, trace: Trace): boolean =>
  isChange(work, trace) && (work.end !== null || promiseUseOf(work.site) !== 'kept');

/** True if the functions that the run calls at each tick return the same to a leader as to a follower. */
const answersAlike = ({ leader, follower }: Pick<Candidate, 'follower' | 'leader'>): boolean =>
  new Set(
    [leader, follower].map(({ stepResults }) =>
      stepResults
        .slice(1)
        .map(({ result }) => fingerprint(result))
        .join(),
    ),
  ).size === 1;

const behavesOtherwise = ({ leader, follower }: Candidate): boolean =>
  eventIds(leader.events).join() !== eventIds(follower.events).join() ||
  !answersAlike({ leader, follower }) ||
  fingerprint(leader.stepResults[0]?.result ?? UNDEFINED) !==
    fingerprint(follower.stepResults[0]?.result ?? UNDEFINED);

/** True if the project starts the campaign itself. No unknown caller is then left to ask whether it leads. */
const isApplication = ({ parts, leader }: Candidate): boolean =>
  parts.some(({ acquires, file, name }) => acquires && (name === '' || file.path !== leader.context.path));

const listOnKey = ({ commands }: Trace, { keyState }: Candidate): Command[] =>
  commands.filter(({ effects }) =>
    effects.some((effect) => effect.keyState?.symbolicKey === keyState.symbolicKey),
  );

/** True for the work of a timer, and for work that follows the refusal. A function that the run calls may prepare its campaign first. */
const isOfCampaign = (work: Work, candidate: Candidate): boolean =>
  work.activation.background ||
  listOnKey(candidate.follower, candidate).some(
    (command) => command.eventIndex < work.start && commonCall(command, work)?.fn,
  );

/** True for `if (!isLeader) log('skipped');` in front of the work, in a function that does nothing else for the leader alone. */
function onlyLogsRefusal(work: Work, candidate: Candidate): boolean {
  const { leader, follower, exclusive } = candidate;
  const campaign = listOnKey(leader, candidate).flatMap(callStack);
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

/** True for a guess before the work that may stand for "do I lead?": one about the clock, a reply, unknown state or a lock's name. */
function mayTestLock({ condition, eventIndex, loading }: Branch, work: Work): boolean {
  const isResult = (value: Value): boolean => value.kind === 'unknown' && value.origin === 'result';
  const isOfLock = (value: Value): boolean =>
    value.kind === 'unknown'
      ? value.origin === 'state' ||
        value.name === 'aborted' ||
        hasLockWord(value.name) ||
        isElectionName(value.name)
      : value.kind === 'fresh' || value.kind === 'reply';
  return !loading && eventIndex <= work.start && someInput(condition, isOfLock, isResult);
}

const replay = ({ plan, leader }: Candidate, change: Partial<Process>): Trace =>
  execute(leader.context, { ...plan, process: { ...plan.process, ...change } });

/** By then the leader has been elected, and has begun its work. */
const TAKEOVER = TICKS - 2;
/** The ticks that a deposed leader gets to renew, and to end the work that is under way. */
const GRACE = 3;

/** B takes the key, and the leader's timers fire. Its work stops after the next renewal, and B's key is spared. */
export function deposedLeaderStops({ path, whole, isRenewedApart }: Leadership): Outcome[] {
  const { leader, keyState, exclusive } = whole;
  const trace = replay(whole, { takeoverAt: TAKEOVER, ticks: TAKEOVER + 2 * GRACE });
  const harm = judgeSuccessor(trace, keyState, path);
  if (harm.length > 0) return harm;
  const jobs = listRecurring(exclusive, leader).filter((work) => isJob(work, leader));
  if (jobs.length === 0 || trace.stopped) return [];
  const after = listAllWork(trace, keyState).filter(({ start }) => tickOf(trace, start) >= TAKEOVER);
  const work = after.find((each) => tickOf(trace, each.start) >= TAKEOVER + GRACE && isAmong(each, jobs));
  if (!work) return [{ basis: 'deposedStops', path }];
  const renewal = listOnKey(trace, whole).find(({ eventIndex }) => tickOf(trace, eventIndex) >= TAKEOVER);
  // A call that only a deposed leader makes, such as `job.stop()`, may end the work in a way that the run cannot see.
  const isUnsure =
    after.some((each) => !isAmong(each, listAllWork(leader, keyState))) ||
    trace.run.branches.some((branch) => mayTestLock(branch, work)) ||
    (!renewal && (isRenewedApart || keyState.renews || runsLockCode(trace, work)));
  if (isUnsure) return [{ basis: 'lossHandled', path }];
  const site = localSite(renewal ?? keyState.acquire);
  const details = { acquire: localSite(keyState.acquire), release: null, counterpart: work.site };
  return [{ gap: 'deposedWorks', path, site, report: { defect: 'deposedLeaderWorks', site, details } }];
}

/** True if another timer of the deposed leader leads to Redis, and may renew only every so many ticks. */
const runsLockCode = (trace: Trace, work: Work): boolean =>
  trace.events.some(
    ({ scope: { activation } }, index) =>
      tickOf(trace, index) >= TAKEOVER &&
      !!activation.fn &&
      callStack(work).every(({ fn }) => fn !== activation.fn) &&
      scanOf(activation.module).lockFunctions.has(activation.fn),
  );

/** The leader resigns. The key is gone. */
export function resignationFreesKey({ path, own, resignations }: Leadership): Outcome[] {
  const stops = [...resignations.map(({ trace }) => trace), ...listStrayReleases(path, own)];
  const outcomes = [...stops, null].flatMap((stop) => judgeResignation(stop, own, path));
  if (outcomes.length > 0) return outcomes;
  if (path.release) return [{ basis: 'keptOnPurpose', path }];
  const unsent = stops.length === 0 && findUnsentRelease(path);
  return [unsent ? { gap: 'releaseNotSent', path, site: unsent } : { basis: 'callerReleases', path }];
}

/** The entries that send the leader's id for another key than its own. */
const listStrayReleases = ({ traces }: Section, { keyState }: Candidate): Trace[] =>
  traces.filter(
    ({ plan, server, commands }) =>
      !plan.branchOverrides &&
      server.acquired.length === 0 &&
      commands.some((command) => isStray(command, keyState) && !isCalledByOther(command, traces)),
  );

const isStray = (command: Command, { key, value }: KeyState): boolean =>
  comparesToken(command) &&
  command.effects.some(
    (effect) =>
      effect.attempted === 'delete' &&
      !isSpecificPattern(effect.key.kind === 'constant' && !effect.key.value ? '*' : patternOf(effect.key)) &&
      effect.key.id !== key.id &&
      !isArgument(effect.key),
  ) &&
  command.args.flatMap(leavesOf).some((part) => part.kind !== 'constant' && derivesFrom(value, part));

/** A script in the file that deletes a key, and that no run has sent. */
function findUnsentRelease({ traces, baselineTrace: { context } }: Section): Node | undefined {
  const sent = new Set(traces.flatMap(({ commands }) => commands.map(({ script }) => script)));
  const deletes = (script: string): boolean =>
    script.includes('redis.') &&
    analyzeScript(script).effects.some(
      ({ command }) => commandSpec(command.toLowerCase())?.kind === 'delete',
    );
  return context.program.body
    .flatMap((statement) => (statement.type === 'VariableDeclaration' ? statement.declarations : []))
    .find(({ init }) => {
      const text =
        init?.type === 'Literal'
          ? init.value
          : init?.type === 'TemplateLiteral' && init.quasis.length === 1
            ? init.quasis[0]?.value.cooked
            : null;
      return typeof text === 'string' && !sent.has(text) && deletes(text);
    });
}

/** A loop needs another tick to notice that it has been stopped. */
const resign = (candidate: Candidate, step: Step | null): Trace =>
  replay(candidate, { stop: { at: TAKEOVER, step }, ticks: TAKEOVER + 2 });

const findRelease = (trace: Trace, candidate: Candidate): Command | undefined =>
  listOnKey(trace, candidate).find(
    ({ effects, eventIndex }) =>
      effects.some(({ kind }) => kind === 'delete') &&
      (trace.stepResults[TAKEOVER - 1]?.events[1] ?? 0) <= eventIndex,
  );

/** @param stop the run of the resigning entry by itself, or null for the exit hooks alone */
function judgeResignation(stop: Trace | null, own: Candidate, path: Section): Outcome[] {
  const { steps = [] } = stop?.plan ?? {};
  const last = steps.at(-1) ?? null;
  const trace = resign(own, last && 'returned' in last ? { ...last, by: steps.length - 2 } : last);
  const release = findRelease(trace, own);
  if (release) return [{ basis: 'resigned', path, site: localSite(release) }];
  const [from = 0] = trace.stepResults[TAKEOVER]?.events ?? [];
  const isOfCampaign = ({ site }: Command): boolean =>
    own.leader.commands.some((usual) => usual.site === site);
  const attempt = stop
    ? stop.commands.findLast(comparesToken)
    : trace.commands.findLast((command) => comparesToken(command) && !isOfCampaign(command));
  const isHeld = trace.server.keyStates.some(({ symbolicKey }) => symbolicKey === own.keyState.symbolicKey);
  const isGuessed = trace.run.branches.some(
    ({ eventIndex, site }) =>
      eventIndex >= from && own.leader.run.branches.every((usual) => usual.site !== site),
  );
  // The caller chooses the key of `resign(name)`, and may well choose the right one.
  const isOpen = attempt?.args.some(dependsOnInput);
  return attempt && isHeld && !isOpen && !isGuessed && !trace.stopped
    ? [describeFailedRelease(attempt, stop ?? path.baselineTrace, path)]
    : [];
}
