/** It excludes other requests: the work ends while the key is held, and a refused request does none of it. */
import type { LockContext } from '../checkers/context.ts';
import { isStoppedByAccident } from '../checkers/excludes/accidental-stop.ts';
import { fallsBackAfterCacheMiss } from '../checkers/excludes/cache-fallback.ts';
import { explainWay, withGuardsFollowed } from '../checkers/excludes/contended-acquire.ts';
import { findKeepingPath } from '../checkers/excludes/giving-up.ts';
import {
  compareWithRefusal,
  isAwaitedChange,
  isWhileHeld,
  type Refusal,
} from '../checkers/excludes/refusal.ts';
import { listWaysToWork } from '../checkers/excludes/refused-paths.ts';
import { findHomeOfDroppedWork, findHomeOfInversion } from '../checkers/result/homes.ts';
import { replayHolder } from '../checkers/section/replays.ts';
import { describeOrder, openSection, type Section } from '../checkers/section/section.ts';
import { isOfRefusedCall, rejectsCompetitor } from '../classify/behaviour.ts';
import { callStack, commonCall, enclosingHandler, hasSameCalls, siteWithin } from '../explore/call-stack.ts';
import { comparesToken, meetsCompetitor } from '../explore/commands.ts';
import { flipBranch } from '../explore/plan.ts';
import { blameSite, localSite } from '../explore/sites.ts';
import { isSettled, stepOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { truth } from '../interpreter/values.ts';
import type { AssumptionName } from '../knowledge/basis.ts';
import { runContended } from '../lock/contended-run.ts';
import { promiseUseOf } from '../lock/promise-use.ts';
import {
  isExternal,
  isGivenCallback,
  isInHelper,
  listWork,
  mayChangeData,
  selectChanges,
  type Work,
} from '../lock/work.ts';
import { isBlockingCall } from '../models/platform.ts';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.ts';
import type { Command } from '../models/redis/server.ts';
import {
  alwaysExits,
  ancestorsInFunction,
  childrenOf,
  contains,
  type Node,
  type TSESTree,
} from '../syntax.ts';
import { isRepeated, type Invariant, type Outcome, type Violation } from './invariant.ts';
import { finalizesWork } from './observables.ts';
import { isResponse, queryOf } from './scenarios/changes.ts';
import { isSynchronous } from './synchronous.ts';
import { findDeferredWork } from './timing.ts';

/** A flipped branch may skip the work or back out, so one path that works under the lock, or keeps it, is enough. */
export const workEndsUnderLock: Invariant = ({ paths }) => {
  const violations = paths
    .filter(({ baselineTrace }) => !baselineTrace.plan.failingCall)
    .map((path) => findWorkOutside(path));
  const [first] = violations;
  if (!first || violations.includes(null) || findWorkingBranch(first.path)) return [];
  return [violations.every((each) => each?.report) ? first : { ...first, report: undefined }];
};

const MAX_FLIPS = 6;

/** Exploration flips one guess at a time, so it misses the work of `if (hasSeats && hasRoom) await book()`. */
function findWorkingBranch(path: Section): Section | null {
  const sections = hasWork(path) ? [] : [path];
  const flipped = new Set<string>();
  for (const { baselineTrace, start, end } of sections)
    for (const guess of baselineTrace.run.branches) {
      if (guess.loading || guess.eventIndex <= start || guess.eventIndex > end || flipped.has(guess.id))
        continue;
      if (flipped.add(guess.id).size > MAX_FLIPS) return null;
      const holder = replayHolder(path, flipBranch(baselineTrace.plan, guess));
      if (!holder) continue;
      const section = openSection(holder);
      if (section.release && hasWork(section) && !findWorkOutside(section)) return section;
      sections.push(section);
    }
  return null;
}

/** @param synchronous the calls that are known to have ended when they return */
function findWorkOutside(path: Section, synchronous: readonly Node[] = []): Violation | null {
  const { baselineTrace: trace, keyState, release, owner, start, end } = path;
  const { acquire } = keyState;
  // A release in an event handler, such as that of a response's `finish`, waits for work that the run cannot see.
  if (!release || trace.stopped || enclosingHandler(release) !== enclosingHandler(acquire)) return null;
  if (isOfRefusedCall(release, keyState, trace)) return null;
  const everything = listWork(trace, acquire, keyState);
  const all = everything.filter((work) => !work.isInBackground && !onlyRuns(release, work, trace));
  const isUnderLock = (work: Work): boolean => start < work.start && work.start <= end;
  // A blocking call that is made only under the lock cannot outlast it. Nor does it show that the calls beside it are side tasks, as awaited work does.
  const isBlocking = (work: Work): boolean => {
    const event = trace.events[work.start];
    const blocks = synchronous.includes(work.site) || (!!event && isBlockingCall(event));
    return blocks && all.filter(({ id }) => id === work.id).every(isUnderLock);
  };
  const own = all.filter((work) => !isBlocking(work) && !isInHelper(work, owner, [acquire, release]));
  const isOver = (work: Work): boolean =>
    isUnderLock(work) &&
    ((work.end ?? Infinity) <= end || waitsFor(release, work) || finalizesWork(release, work, trace));
  // A helper may record its holder with a command of its own.
  const done = all.filter(
    (work) => isOver(work) && (own.includes(work) || (isExternal(work) && work.kind !== 'command')),
  );
  const deferred = done.every(({ isRead }) => isRead) && findDeferredWork(everything, path);
  if (deferred) return deferred;
  if (done.some(({ kind }) => kind !== 'write')) return findRepetition(done, own, path);
  const started = own.filter((work) => isUnderLock(work) && !isOver(work) && work.kind !== 'sleep');
  if (done.length > 0 && started.length === 0) return null;
  const outside = own
    .filter((work) => work.end !== null && isExternal(work) && !isUnderOtherHold(work, path))
    .filter((work) => work.start > start || !all.some(isUnderLock));
  const late =
    outside.find(isUnderLock) ?? started[0] ?? outside.find((work) => work.start > end) ?? outside[0];
  if (!late) return null;
  // Only an `await` shows that a call is asynchronous.
  if (isUnderLock(late) && promiseUseOf(late.site) !== 'awaited') {
    if (!synchronous.includes(late.site) && isSynchronous(late.site, path))
      return findWorkOutside(path, [...synchronous, late.site]);
    const isOnlyWork = done.length === 0 && isReturnedPastRelease(late, release, trace);
    const report = isOnlyWork ? describeOrder(path, { defect: 'returnedWork', site: late.site }) : undefined;
    return { gap: 'workNotAwaited', path, site: localSite(late), report };
  }
  const isOfOwner = !!owner && callStack(late).includes(owner);
  const isSectionEmpty = !all.some(isUnderLock) && !hasStatementUnderLock(path);
  const isCertain =
    isUnderLock(late) ||
    (isOfOwner &&
      (isGivenCallback(late, owner) || (isSectionEmpty && (late.start > end || mayChangeData(late)))));
  // The file of a `withLock` sees by itself that it calls its callback too late.
  const site = isOfOwner && !isUnderLock(late) ? siteWithin(owner, late) : localSite(late);
  const home = isUnderLock(late) ? findHomeOfDroppedWork(late, path) : undefined;
  const report = isCertain ? describeOrder(path, { defect: 'workOutsideLock', site, home }) : undefined;
  return { gap: 'workOutsideLock', path, site: localSite(late), report };
}

/** True for `try { return work(); } finally { await release(); }`. Whether or not the work is asynchronous, an `await` is right there. */
function isReturnedPastRelease(work: Work, release: Command, trace: Trace): boolean {
  const { site, activation } = work;
  const query = queryOf(work, trace);
  const isCovered = (node: Node): boolean =>
    node.type === 'TryStatement' &&
    contains(node.block, site) &&
    release.callStack.some((call) => !!node.finalizer && contains(node.finalizer, call));
  return (
    !!activation.fn?.async &&
    site.parent?.type === 'ReturnStatement' &&
    !(query && isResponse(query)) &&
    ancestorsInFunction(site).some(isCovered)
  );
}

/** True for `defer(() => release())`, which is given nothing to work on, and is awaited or comes before other work. */
function onlyRuns(release: Command, work: Work, { events }: Trace): boolean {
  const [fn, another] = events[work.start]?.values ?? [];
  const isBare = !another && fn?.kind === 'function' && fn.node.params.length === 0;
  const isWrapper = promiseUseOf(work.site) === 'awaited' || events.slice(release.eventIndex).some(isSettled);
  return isBare && isWrapper && waitsFor(release, work);
}

/** True if the release is sent from a callback of the work, as in `save(order, () => release())`. */
const waitsFor = (release: Command, { site }: Work): boolean => release.callStack.includes(site);

/** A statement may do work that is no event of the run, as `await pending` does. A branch that leaves may be that of the refusal. */
function hasStatementUnderLock({ keyState, owner, release }: Section): boolean {
  const fn = owner?.fn;
  const [first, last] = [keyState.acquire, release].map((command) =>
    command?.callStack.findLast((call) => !!fn && contains(fn, call)),
  );
  if (!fn || !first || !last) return false;
  const hasOne = (node: Node): boolean => {
    if (node.range[0] < first.range[1] || last.range[0] < node.range[1]) return childrenOf(node).some(hasOne);
    if (node.parent?.type === 'IfStatement' && alwaysExits(node as TSESTree.Statement)) return false;
    return (
      node.type === 'ExpressionStatement' || node.type === 'AwaitExpression' || childrenOf(node).some(hasOne)
    );
  };
  return hasOne(fn.body);
}

/** True if the request has taken the same key again, or that of its next item. */
const isUnderOtherHold = (work: Work, { baselineTrace: trace, keyState }: Section): boolean =>
  trace.server.acquired.some(
    (other) =>
      other !== keyState &&
      (other.symbolicKey === keyState.symbolicKey || hasSameCalls(other.acquire, keyState.acquire)) &&
      isWhileHeld(work, other, trace),
  );

/** Finds work that the function which has done it under the lock does once more without it. */
function findRepetition(done: readonly Work[], own: readonly Work[], path: Section): Violation | null {
  const { keyState, owner, end } = path;
  const again = own.find(
    (work) =>
      work.start > end &&
      isAwaitedChange(work) &&
      commonCall(keyState.acquire, work) === owner &&
      done.some(({ id }) => id === work.id) &&
      !isUnderOtherHold(work, path),
  );
  return again ? { gap: 'workOutsideLock', path, site: localSite(again) } : null;
}

function describeRefusedWork(
  work: Work,
  path: Section,
  { baselineTrace, contended }: LockContext,
): Violation {
  const excuses = ['fallbackIntended', 'ownerReenters', 'refusalHandled', 'underOtherLock'] as const;
  const witness = { usual: baselineTrace, faulted: contended.trace };
  return { gap: 'refusedRequestWorks', path, site: localSite(work), excuses, witness };
}

export const refusalStopsWork: Invariant = (request) => {
  // A candidate goes on whether or not it leads, so its whole process is run instead.
  if (isRepeated(request) || request.main.lifetime === 'leadership') return [];
  // The model of an unread helper is never refused.
  if (request.main.keyState.acquire.library === OPAQUE_WRAPPER) return [];
  // The main path may back out before the work.
  const working = [request.main, ...request.paths].find(hasWork);
  const outcomes = judgeRefusal(working ?? request.main);
  const keeping =
    !working &&
    outcomes.length === 0 &&
    findKeepingPath({ ...request.main, contended: runContended(request.main) });
  const other = keeping
    ? openSection(keeping)
    : !working &&
      outcomes.some((outcome) => 'gap' in outcome && !outcome.report) &&
      findWorkingBranch(request.main);
  return other ? judgeRefusal(other).map((outcome) => ({ ...outcome, path: request.main })) : outcomes;
};

function judgeRefusal(main: Section): Outcome[] {
  const lock = withGuardsFollowed({ ...main, contended: runContended(main) });
  const refusal = compareWithRefusal(lock);
  if (!refusal) return [];
  const { guarded, omitted, repeated } = refusal;
  if (isStoppedByAccident(lock)) return [{ gap: 'refusalNotTested', path: main }];
  if (guarded.length === 0) return judgeWithoutWork(refusal, lock, main);
  const shared =
    omitted.length === 0 ? guarded[0] : isBounded(main) ? repeated.find(isAwaitedChange) : undefined;
  if (!shared) return judgeOtherPaths(lock, main);
  // A helper may count its attempts, and still tells its caller. So does a hold that answers both requests through one function, as in `return Response.json(…)`.
  const isAnswer =
    main.lifetime === 'hold' && !repeated.includes(shared) && promiseUseOf(shared.site) === 'returned';
  if (isAnswer || (!isBounded(main) && !isAwaitedChange(shared)))
    return judgeWithoutWork(refusal, lock, main);
  if (fallsBackAfterCacheMiss(lock)) return [{ basis: 'fallbackIntended', path: main }];
  return [describeRefusedWork(shared, main, lock)];
}

/** Without a release, the end of the protected work is not known, so the request may go on to other things either way. */
const isBounded = ({ lifetime, release }: Section): boolean => lifetime === 'section' && !!release;

/** The run's guesses have stopped the refused request. It has to stop on their other sides too. */
function judgeOtherPaths(lock: LockContext, path: Section): Outcome[] {
  let assumption: AssumptionName | undefined;
  for (const way of listWaysToWork(lock, (other) => !!findRepeatedChange(other, path))) {
    const [caveat, work] = [explainWay(way), findRepeatedChange(way.other, path)];
    if (caveat !== 'refusedRequestWorks') assumption ??= caveat;
    else if (work) return [describeRefusedWork(work, path, way.other)];
  }
  return [{ basis: assumption ?? 'refusalStops', path }];
}

/** A change under the lock that the refused request makes too. */
function findRepeatedChange(lock: LockContext, path: Section): Work | undefined {
  const refusal = compareWithRefusal(lock);
  if (!refusal || (refusal.omitted.length > 0 && !isBounded(path))) return undefined;
  // A request that gives up may call a function for its clean-up which the holder calls from another place.
  const isCleanUp = ({ activation }: Work): boolean =>
    refusal.omitted.length > 0 &&
    lock.contended.eventsIfRefused.every(({ scope }) => scope.activation.callPath !== activation.callPath);
  return selectChanges(refusal.guarded).find(
    (each) => isAwaitedChange(each) && refusal.repeated.includes(each) && !isCleanUp(each),
  );
}

const hasWork = ({ baselineTrace: trace, keyState }: Section): boolean =>
  !trace.plan.failingCall &&
  listWork(trace, keyState.acquire, keyState).some(
    (work) => isAwaitedChange(work) && isWhileHeld(work, keyState, trace),
  );

/** A holder without work of its own is a helper, whose caller has to learn that it got the lock. */
function judgeWithoutWork({ attempt, instead }: Refusal, lock: LockContext, path: Section): Outcome[] {
  const { baselineTrace, keyState, contended } = lock;
  const { release } = path;
  const { trace } = contended;
  const held = stepOf(baselineTrace, keyState.acquire);
  const refused = stepOf(trace, attempt);
  const signalsSuccess =
    !!held &&
    !held.threw &&
    (!refused || refused.threw || (truth(held.result) !== false && held.result.id !== refused.result.id));
  const releasesAfter = ({ start }: Work): boolean =>
    trace.commands
      .slice(...(refused?.commands ?? []))
      .filter(({ eventIndex, site }) => eventIndex > start && site !== attempt.site)
      .some((command) => comparesToken(command) && meetsCompetitor(command));
  const certain = instead.find((work) => work.kind === 'callback' || releasesAfter(work));
  const work = release ? undefined : signalsSuccess ? instead.find(releasesAfter) : (certain ?? instead[0]);
  if (work) {
    const site = blameSite(keyState.acquire, keyState.key);
    const home = findHomeOfInversion(keyState, attempt);
    const report = certain && { defect: 'invertedCheck' as const, site, home, faultTrace: trace };
    return [
      {
        ...describeRefusedWork(work, path, lock),
        report,
        witness: { usual: baselineTrace, faulted: trace, offence: work.start },
      },
    ];
  }
  // A helper that gives its token to the refused request tells its caller the opposite.
  if (findHomeOfInversion(keyState, attempt)) return [];
  const isTold = release ? contended.changesBehaviour : !refused || rejectsCompetitor(contended);
  return isTold ? [{ basis: 'callerStops', path }] : [];
}
