/** Its own release succeeds: without faults it removes the key that the acquire has set, also while other requests run. */
import type { Report, Witness } from '../checkers/context.ts';
import { findUnreadCaller, isKnownWrapper } from '../checkers/guesses/handed-functions.ts';
import {
  describeOtherValue,
  listGuardedReleases,
  offersStoredValue,
} from '../checkers/releases/other-value.ts';
import { listFailingReleases, pairOperands } from '../checkers/releases/own-release.ts';
import { describeOrder, type Section } from '../checkers/section/section.ts';
import { findReasonNotToOverlap } from '../checkers/spares-successor/two-requests/overlap-rules.ts';
import {
  findRepeatedCall,
  type RepeatedCall,
} from '../checkers/spares-successor/two-requests/repeated-call.ts';
import { deferToCallers } from '../checkers/spares-successor/two-requests/verdict.ts';
import { runsAtExit, siteWithin } from '../explore/call-stack.ts';
import { comparesToken, failsToDelete, initialValue, namesKey } from '../explore/commands.ts';
import { execute } from '../explore/execute.ts';
import { keyOfRequest } from '../explore/overlap.ts';
import { flipBranch } from '../explore/plan.ts';
import { localSite } from '../explore/sites.ts';
import { isSameRequest, stepOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { derivesFrom, leavesOf, type Value } from '../interpreter/values.ts';
import { isOfHolder, type KeyOnPath } from '../lock/key-on-path.ts';
import { containsFreshRandom } from '../lock/stored-value.ts';
import { hasEffect } from '../lock/uses.ts';
import { symbolicKeyOf } from '../models/redis/keys.ts';
import type { Command } from '../models/redis/server.ts';
import { isRepeated, type Invariant, type Outcome, type Violation } from './invariant.ts';

export const releaseRemovesKey: Invariant = ({ main, paths }) => {
  const failed = main.release && !runsAtExit(main.release) ? undefined : findFailedRelease(main);
  const outcomes = paths.flatMap(judgeRelease);
  return failed ? [...outcomes, { gap: 'releaseFailed', path: main, site: localSite(failed) }] : outcomes;
};

function judgeRelease(path: Section): Outcome[] {
  const { baselineTrace, keyState, uses } = path;
  const release = uses.find((use) => hasEffect(use, 'delete'));
  if (!release) return [];
  const { command, effect } = release;
  const site = localSite(command);
  // The run lets a comparison with an unknown value succeed, so the values are compared as text.
  const guarded = listGuardedReleases(path).find((each) => each.command === command);
  const isSameValue = !guarded || offersStoredValue(guarded, baselineTrace);
  if (isSameValue && symbolicKeyOf(effect.key) === keyState.symbolicKey)
    return [{ basis: 'released', path, site }, ...assumeCallbackRuns(command, path)];
  return isOfHolder(command, path)
    ? [{ gap: 'releaseNotFollowed', path, site }]
    : [{ basis: 'callerReleases', path, site }];
}

/** The run has called the function in `defer(() => release())`, but the unread `defer` may never do so. */
function assumeCallbackRuns(release: Command, path: Section): Outcome[] {
  const caller = findUnreadCaller(release, path.keyState.acquire);
  const isAssumed = caller && !isKnownWrapper(caller) && path.lifetime === 'section' && !runsAtExit(release);
  return isAssumed ? [{ basis: 'callbackRuns', path, site: localSite(caller) }] : [];
}

/** The violation, if a run sends a release that compares another value than the stored one. */
export function findMismatch(run: KeyOnPath, path: Section): Violation | undefined {
  const { baselineTrace, keyState } = run;
  const release = listFailingReleases(run).findLast(({ command }) => comparesToken(command));
  // A run that takes the key again may send the late release of its other acquisition, which rightly fails.
  const isOnly = baselineTrace.server.acquired.every(
    (other) => other === keyState || other.symbolicKey !== keyState.symbolicKey,
  );
  if (!release || !isOnly || baselineTrace.context.hasThreads) return undefined;
  const witness = { faulted: baselineTrace, operands: pairOperands(release, keyState) };
  return { gap: 'releaseFailed', path, report: describeOtherValue(release, keyState), witness };
}

/** A run that keeps the key may have sent its release, and missed the key only because unread code has made that operand. */
export function witnessOfLeak(run: KeyOnPath): Witness {
  const command = findFailedRelease(run);
  const operands = command && pairOperands({ command, checks: [] }, run.keyState);
  return { faulted: run.baselineTrace, ...(operands && { facts: ['operandsDiffer'], operands }) };
}

/** A release by the lock's library, or a delete or script that is sent the holder's token, which changes nothing. */
export function findFailedRelease({ baselineTrace, keyState }: KeyOnPath): Command | undefined {
  const { acquire } = keyState;
  const token = initialValue(keyState);
  if (!containsFreshRandom(token)) return undefined;
  return baselineTrace.commands.find(
    (command) =>
      command.number > acquire.number &&
      isSameRequest(command, acquire, baselineTrace) &&
      (command.script !== undefined || failsToDelete(command)) &&
      command.effects.every(({ kind }) => kind === 'read' || kind === 'miss') &&
      ((acquire.library !== null && command.library === acquire.library) ||
        command.args.some((arg) => derivesFrom(arg, token))),
  );
}

/**
 * A request that keeps its key or a flag in a shared variable or field may find another request's there when it releases. So B arrives during the
 * work, once for the same key, which it is refused, and once for another.
 */
export const releaseSurvivesNeighbour: Invariant = (request) => {
  const { main } = request;
  const { baselineTrace, keyState, release, end, replay } = main;
  const { acquire, key } = keyState;
  const first = stepOf(baselineTrace, acquire)?.events[0];
  const writesState = baselineTrace.events
    .slice(first, end)
    .some(({ kind, name }) => kind === 'write' && name !== '');
  const repeated = release && writesState && !isRepeated(request) && findRepeatedCall(main, release);
  if (!repeated || !('depth' in repeated.repeats)) return [];
  const inputs = leavesOf(key).filter(({ kind }) => kind === 'unknown');
  const findLeak = (distinct: readonly Value[]): Trace | null => {
    const arrival = { after: acquire.eventIndex + 1, expires: false, finishes: true };
    const overlap = {
      acquire: acquire.number,
      repeats: { ...repeated.repeats, arrival },
      distinct: new Set(distinct.map(({ id }) => id)),
    };
    const trace = followSameBranches(replay({ overlap }), main);
    const held = keyOfRequest(trace.server, overlap, 'A');
    return !trace.stopped && held && trace.server.keyStates.includes(held) ? trace : null;
  };
  const trace = findLeak([]) ?? (inputs.length > 0 ? findLeak(inputs) : null);
  if (!trace) return [];
  const excuses = ['objectPerRequest', 'overlapNotFollowed', 'singleHolder'] as const;
  return [
    {
      gap: 'releaseDisturbed',
      path: main,
      site: localSite(release),
      excuses,
      report: describeOverwrittenKey(trace, repeated, release, main),
    },
  ];
};

/** The finding, if A's release has named B's key and nothing keeps the two calls apart. */
function describeOverwrittenKey(
  trace: Trace,
  repeated: RepeatedCall,
  release: Command,
  path: Section,
): Report | undefined {
  const keyOfB = trace.server.acquiredByB.find(({ acquire }) => acquire.site === path.keyState.acquire.site);
  const isMisled = (command: Command): boolean =>
    command.site === release.site &&
    command.activation.request === 'A' &&
    !!keyOfB &&
    namesKey(command, keyOfB);
  if (!keyOfB || !trace.commands.some(isMisled)) return undefined;
  const outcome = { kind: 'lostRelease', trace, keyOfB } as const;
  const reason = findReasonNotToOverlap({
    ...repeated,
    lock: path,
    acquire: path.keyState.acquire,
    release,
    outcome,
  });
  if (deferToCallers(path, repeated, reason)) return undefined;
  return describeOrder(
    path,
    { defect: 'failedRelease', site: siteWithin(path.owner, release) },
    { fault: { kind: 'sharesKeyVariable' } },
  );
}

/** With another id, B's conditions are new guesses. One that goes the other way, such as a cache hit, would keep B from its lock. */
function followSameBranches(trace: Trace, path: Section, flipsLeft = 3): Trace {
  const { baselineTrace, start } = path;
  const ofA = baselineTrace.run.branches;
  const strayed = trace.run.branches.find(
    ({ id, site, value }) =>
      ofA.every((own) => own.id !== id) &&
      ofA.some((own) => own.eventIndex <= start && own.site === site && own.value !== value),
  );
  return strayed && flipsLeft > 0
    ? followSameBranches(execute(trace.context, flipBranch(trace.plan, strayed)), path, flipsLeft - 1)
    : trace;
}
