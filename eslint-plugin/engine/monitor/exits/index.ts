/** Every exit releases it: whichever way a request takes out of its section, the key is gone or other code can release it. */
import { carriesLock, isKeptInProcess, isOwnershipPassedOn } from '../../checkers/exits/handover.ts';
import {
  describeEarlyExit,
  describeFailure,
  describeKeptOnSuccess,
  findOtherExit,
} from '../../checkers/exits/lock-leak.ts';
import { isAcquiredInside } from '../../checkers/protection/nested-acquire.ts';
import { findCallbackAround } from '../../checkers/section/closing-callback.ts';
import { isInCleanUp, listFallibleCalls, replayWithFailure } from '../../checkers/section/failing-work.ts';
import { siteIn, type Section } from '../../checkers/section/section.ts';
import { fileWithPattern } from '../../classify/acquired-elsewhere.ts';
import { hasSameCalls, locateEvent, runsAtExit } from '../../explore/call-stack.ts';
import { actsOn, initialValue } from '../../explore/commands.ts';
import { catchAround } from '../../explore/failures.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { localSite } from '../../explore/sites.ts';
import { isSettled } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { isReleaseName } from '../../knowledge/vocabulary.ts';
import { runContended } from '../../lock/contended-run.ts';
import { deletesRelayedKey, describeCourse } from '../../lock/course.ts';
import { keyOnPath } from '../../lock/key-on-path.ts';
import { isGivenAway, listRandomParts } from '../../lock/stored-value.ts';
import { tracesWithKey } from '../../lock/trace-index.ts';
import { commandsWith, hasEffect, listKeyUses, recordsResult } from '../../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../../models/opaque-wrapper.ts';
import type { KeyState } from '../../models/redis/server.ts';
import { ancestorsOf, contains, nodesWithin, type Node } from '../../syntax.ts';
import type { Invariant, Outcome, Request } from '../invariant.ts';
import { findFailedRelease, findMismatch, witnessOfLeak } from '../releases.ts';
import { isAlwaysReleasedAfter } from './certain-release.ts';
import { listCleanUps } from './clean-up.ts';
import {
  assumesEmptyId,
  contradictsAcquire,
  explainKeptKey,
  explainKeptKeyAfterFailure,
} from './kept-keys.ts';
import { localSiteOf, runExits, type ExitRun } from './run-exits.ts';
import { describeAbandonedLock, isRenewedDuringWork } from './unreleased.ts';

export const everyExitReleases: Invariant = (request) => {
  const { main, paths, distinctSections, neighbours } = request;
  if (main.keyState.acquire.library === OPAQUE_WRAPPER) return [];
  // A hold and a leadership outlive their request, so no exit has to release them. Their scenarios show how they end.
  if (
    main.lifetime === 'hold' &&
    (!paths.some(canBeReleasedByOthers) || paths.some((path) => losesToken(path, main)))
  )
    return [{ gap: 'endsHeld', path: main }];
  if (main.lifetime !== 'section') return [];
  if (main.release && runsAtExit(main.release) && !runsAtExit(main.keyState.acquire))
    return [judgeExitHook(main)];
  if (!main.owner?.fn || main.baselineTrace.plan.failingCall) return judgeOpenSection(request);
  return distinctSections.flatMap((path) => {
    const early = runExits(path, listKnownRuns(path, neighbours)).flatMap((run) => judgeExit(run, path));
    // The repair of an early exit is a `finally`, which covers failures too.
    const isReported = early.some((outcome) => 'report' in outcome && outcome.report);
    return [
      ...early,
      ...(isReported ? [] : [...judgeFailures(path), ...judgeCleanUps(path)]),
      { basis: 'exitsReleased', path },
    ];
  });
};

/** A helper that returns before any work registers its exit hook only as a precaution, and leaves the release to its caller. */
const judgeExitHook = (path: Section): Outcome =>
  describeCourse(path).work.some(isSettled)
    ? { gap: 'releasedAtExit', path }
    : { basis: 'callerReleases', path };

/** The explored paths, and those on which a second lock inside this one is refused. */
const listKnownRuns = (path: Section, neighbours: readonly Section[]): Trace[] => [
  ...tracesWithKey(path.traces, path.keyState.pattern),
  ...neighbours
    .filter(({ baselineTrace }) => baselineTrace === path.baselineTrace)
    .filter(
      ({ keyState: { acquire } }) => acquire.library !== OPAQUE_WRAPPER && isAcquiredInside(path, acquire),
    )
    .filter(({ keyState }) => !isAlwaysReleasedAfter(siteIn(path.owner, keyState.acquire), path))
    .map((inner) => runContended(inner).trace),
];

function judgeExit({ trace, exit, skipsRelease }: ExitRun, path: Section): Outcome[] {
  const held = trace && findKeyStillHeld(trace, path);
  if (exit && !trace) return [{ gap: 'exitNotFollowed', path, site: localSiteOf(exit, path) }];
  if (!trace || !held || trace.run.exit || (trace.stopped && !exit)) return [];
  const statement = findOtherExit(trace, held, path) ?? exit;
  // A flipped branch may have guessed the client or the token away, whereas the default path is that of a typical request.
  const isTypical = !trace.plan.branchOverrides && hasSameCalls(held.acquire, path.keyState.acquire);
  const place = statement ?? skipsRelease ?? (isTypical ? held.acquire.site : undefined);
  if (!place || contradictsAcquire(trace, held, path) || assumesEmptyId(trace, held, place, path)) return [];
  const site = localSiteOf(place, path);
  const basis = explainKeptKey(trace, held, statement, path);
  if (basis) return [{ basis, path, site }];
  const mismatch = findMismatch(keyOnPath(trace, held, []), path);
  if (mismatch) return [mismatch];
  if (!statement) return [{ gap: skipsRelease ? 'releaseSkipped' : 'endsHeld', path, site }];
  return [
    {
      gap: 'endsHeld',
      path,
      site,
      witness: witnessOfLeak(keyOnPath(trace, held, [])),
      report: describeEarlyExit(statement, trace, path),
    },
  ];
}

/** A hook that frees all locks when the process ends does not stand in for the release of a request. */
function findKeyStillHeld(trace: Trace, path: Section): KeyState | undefined {
  const { keyStates, acquired } = trace.server;
  const isFreedTooLate = (held: KeyState): boolean =>
    commandsWith(listKeyUses(trace, held), 'delete').some(runsAtExit);
  return [...keyStates, ...acquired.filter(isFreedTooLate)].find(
    ({ holder, symbolicKey, acquire }) =>
      holder === 'A' &&
      symbolicKey === path.keyState.symbolicKey &&
      acquire.site === path.keyState.acquire.site,
  );
}

const MAX_FAILING_CALLS = 4;

/** Makes one call fail in each region of the section that has its own error handling, unless a `finally` begins with the release. */
function judgeFailures(path: Section): Outcome[] {
  const { baselineTrace, owner, skips } = path;
  const { program, hasThreads, receivers } = baselineTrace.context;
  if (hasThreads && !contains(program, owner?.fn ?? program)) return [];
  const fallible = listFallibleCalls(path);
  const work = fallible.filter((call) => !isInCleanUp(call, path));
  const calls = (work.length > 0 || hasThreads ? work : fallible).filter(
    (call) =>
      !isAlwaysReleasedAfter(siteIn(owner, locateEvent(call)), path) &&
      !receivers.host?.catchesEveryError(call.site),
  );
  const regions = calls.map((call) => findRegion(call, path));
  const chosen = calls
    .filter((_, index) => regions.indexOf(regions[index]) === index)
    .slice(0, MAX_FAILING_CALLS);
  // Without its rule, a leak after a failure would be accepted, so it needs no run.
  if (skips.has('throwsLocked')) return chosen.length > 0 ? [{ basis: 'retryDelay', path }] : [];
  return chosen.flatMap((call) => {
    const holder = findCallbackAround(locateEvent(call), path)?.call ?? owner;
    return judgeFailure(call, path, !contains(program, holder?.fn ?? program));
  });
}

/** A failure in the `finally` skips the release too. Without other work, `judgeFailures` has made these calls fail. */
function judgeCleanUps(path: Section): Outcome[] {
  const { baselineTrace, owner, skips } = path;
  const cleanUps = listCleanUps(path).slice(0, MAX_FAILING_CALLS);
  if (cleanUps.length === 0 || listFallibleCalls(path).every((call) => isInCleanUp(call, path))) return [];
  const isOfOtherFile = !!owner?.fn && !contains(baselineTrace.context.program, owner.fn);
  return cleanUps.flatMap(({ call, site, isOwn }): Outcome[] =>
    isOwn && !isOfOtherFile && !skips.has('throwsLocked')
      ? judgeFailure(call, path, false).map((outcome) =>
          'report' in outcome && outcome.report?.defect === 'throwsLocked'
            ? { ...outcome, report: { ...outcome.report, site: localSiteOf(site, path) } }
            : outcome,
        )
      : [{ basis: 'cleanUpSucceeds', path, site: localSiteOf(site, path) }],
  );
}

/** The error handling that a call is under. A `try` around a callback may have ended when that is called. */
function findRegion(call: TraceEvent, path: Section): Node | undefined {
  const { call: callback } = findCallbackAround(locateEvent(call), path) ?? {};
  const region = catchAround(call.site) ?? tryAround(siteIn(callback ?? path.owner, locateEvent(call)));
  const isInner =
    !!region && !!callback?.fn && (contains(callback.fn, region) || !contains(callback.fn, call.site));
  return callback?.fn && !isInner ? callback.fn : region;
}

const tryAround = (node: Node): Node | undefined =>
  ancestorsOf(node).find(({ type }) => type === 'TryStatement');

/** @param isOfOtherFile true if the section is that of a helper, whose own file reports a leak */
function judgeFailure(call: TraceEvent, path: Section, isOfOtherFile: boolean): Outcome[] {
  const failed = replayWithFailure(path, call);
  if (!failed || failed.baselineTrace.run.isStuck) return [];
  const { baselineTrace: trace, uses } = failed;
  if (!trace.run.exit && !commandsWith(uses, 'delete').every(runsAtExit)) return [];
  const basis = trace.run.exit ? null : explainKeptKeyAfterFailure(failed, path);
  if (basis) return [{ basis, path }];
  const mismatch = !isOfOtherFile && findMismatch(failed, path);
  if (mismatch) return [mismatch];
  const release = findFailedRelease(failed);
  const report = isOfOtherFile ? undefined : describeFailure(call, failed, path);
  const site = localSite(locateEvent(call));
  return [
    ...(release ? [{ gap: 'releaseFailed' as const, path, site: localSite(release) }] : []),
    ...(isOfOtherFile ? [{ basis: 'retryDelay' as const, path, site }] : []),
    ...(report ? [{ gap: 'endsHeld' as const, path, site, report, witness: witnessOfLeak(failed) }] : []),
  ];
}

/** A request that keeps its key has no exits to run. Either the lock has no release at all, or the release has to get the token. */
function judgeOpenSection({ main: path, paths, neighbours }: Request): Outcome[] {
  const { baselineTrace, keyState } = path;
  const { crossFile, isConfirmedByCaller } = baselineTrace.context;
  const { site } = keyState.acquire;
  if (path.release && !baselineTrace.plan.failingCall) return [{ basis: 'callerReleases', path }];
  const { release } = describeCourse(path);
  if (release && deletesRelayedKey(release, keyState))
    return [{ gap: 'releaseNotFollowed', path, site: localSite(release) }];
  const isPassedOn = (each: Section): boolean => isOwnershipPassedOn(each.baselineTrace, each.keyState);
  if (paths.some(isPassedOn) && paths.some((each) => losesToken(each, path)))
    return [{ gap: 'endsHeld', path }];
  if (isPassedOn(path))
    return [
      isStoredForNobody(path, paths) ? { gap: 'handleNotFollowed', path } : { basis: 'callerReleases', path },
    ];
  if (path.uses.some((use) => recordsResult(use, keyState, baselineTrace)))
    return [{ basis: 'keptOnPurpose', path }];
  const isReleasedByOthers =
    paths.some(({ release, uses }) => !release && uses.some((use) => hasEffect(use, 'delete'))) ||
    neighbours.some(
      (other) => other.release && other.keyState.acquire.site === site && !paths.includes(other),
    ) ||
    fileWithPattern(crossFile?.released, keyState.pattern) !== null ||
    !!isConfirmedByCaller?.(site);
  if (isReleasedByOthers && paths.some(canBeReleasedByOthers)) return [{ basis: 'callerReleases', path }];
  const released = paths.find((other) => other.release);
  if (isReleasedByOthers || released) {
    const report =
      released && !isReleasedByOthers && losesToken(path, path)
        ? describeKeptOnSuccess(path, released)
        : undefined;
    return baselineTrace.run.isStuck ? [] : [{ gap: 'endsHeld', path, report }];
  }
  const recipient = findRecipient(path);
  if (recipient) return [{ gap: 'handoverNotFollowed', path, site: localSite(locateEvent(recipient)) }];
  const abandoned = describeAbandonedLock(path);
  if (abandoned) return [{ gap: 'endsHeld', path, report: abandoned }];
  return baselineTrace.run.isTruncated || expectsRelease(path) ? [] : [{ basis: 'leftToExpire', path }];
}

/** True if a library's handle stays in the project's own state, from which no caller gets it and no run has released it. */
const isStoredForNobody = ({ baselineTrace: trace, keyState }: Section, paths: readonly Section[]): boolean =>
  keyState.acquire.library !== null &&
  isKeptInProcess(keyState, trace) &&
  trace.stepResults.every(({ result }) => !carriesLock(result, keyState, trace)) &&
  paths.every(({ uses }) => commandsWith(uses, 'delete').length === 0);

/** The call of unread code that is given the token or the handle, and so may release the lock. */
const findRecipient = ({ baselineTrace: trace, keyState }: Section): TraceEvent | undefined =>
  trace.events
    .slice(keyState.acquire.eventIndex)
    .find(
      ({ kind, values }) => kind === 'call' && values.some((value) => carriesLock(value, keyState, trace)),
    );

/** True for a path that returns with the key held, and has given its token to no other code. */
function losesToken(path: Section, main: Section): boolean {
  const { baselineTrace: trace, keyState } = path;
  const { release, hasFailed } = describeCourse(path);
  return (
    !release &&
    !hasFailed &&
    !trace.stopped &&
    trace.server.keyStates.includes(keyState) &&
    !canBeReleasedByOthers(path) &&
    !isOwnershipPassedOn(trace, keyState) &&
    !isKeptInProcess(keyState, trace) &&
    !contradictsAcquire(trace, keyState, main)
  );
}

/** A key is not meant to expire if it is renewed, or if its function calls a release that then deletes nothing. */
function expectsRelease(path: Section): boolean {
  const {
    baselineTrace: { commands },
    keyState,
  } = path;
  const { fn, module } = keyState.acquire.activation;
  const deletes = commands.filter(({ effects }) => effects.some(({ kind }) => kind === 'delete'));
  const isIdleRelease = (call: Node): boolean =>
    call.type === 'CallExpression' &&
    call.callee.type === 'Identifier' &&
    isReleaseName(call.callee.name) &&
    !deletes.some(({ callStack }) => callStack.includes(call));
  return (
    isRenewedDuringWork(path) || (!!fn && nodesWithin(fn, scanOf(module).releaseCalls).some(isIdleRelease))
  );
}

/** False if the request makes a token and gives it to no other code. */
function canBeReleasedByOthers({ baselineTrace: trace, keyState }: Section): boolean {
  const generated = listRandomParts(initialValue(keyState));
  const onKey = trace.commands.filter((command) => command.name === 'eval' || actsOn(command, keyState));
  const returnsClosure = trace.plan.steps.some((step) => 'returned' in step);
  return generated.length === 0 || returnsClosure || isGivenAway(generated, trace, onKey);
}
