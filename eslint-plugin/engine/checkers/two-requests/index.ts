/**
 * Runs request B through the program, in the same heap as A, for each caller of a lock. Reports a token that both store or that they keep in
 * one place. Every other lock leaves with a basis: the run, or the assumption that stands in for it.
 */
import { fileWithPattern, isAcquiredElsewhere } from '../../classify/acquired-elsewhere.js';
import { isSameRequest } from '../../classify/behaviour.js';
import { isLock, type ClassifiedKey } from '../../classify/index.js';
import type { KeyOnPath } from '../../classify/key-on-path.js';
import { callStack, hasEffect, initialValue, type KeyContext } from '../../explore/key-context.js';
import { localSite } from '../../explore/sites.js';
import type { Trace } from '../../explore/trace.js';
import { assignmentsTo } from '../../interpreter/facts.js';
import { leavesOf } from '../../interpreter/values.js';
import type { BasisName } from '../../knowledge/basis.js';
import { OPAQUE_WRAPPER } from '../../models/opaque-wrapper.js';
import type { Command } from '../../models/redis/server.js';
import type { Node } from '../../syntax.js';
import { findOtherPaths } from '../ordering/index.js';
import { makerOf, valueDefectOf, type TokenMaker } from '../token-sources.js';
import { findTokenExemption, replayWithEqualValue, reportToken } from '../unique-token.js';
import { runTwoRequests, type Outcome } from './outcome.js';
import { findReasonNotToOverlap, findRepeatedCall, type RepeatedCall } from './repeated-call.js';

const STEPS_PER_LOCK = 30_000;

/** @returns the locks that have a finding and are not among `keys` */
export function checkTwoRequests(
  keys: readonly ClassifiedKey[],
  contextFor: (key: ClassifiedKey) => KeyContext,
): ClassifiedKey[] {
  const locks = keys.filter((key) => isLock(key) && !isAcquiredElsewhere(key.keyState));
  for (const key of keys.filter(isLock))
    if (isAcquiredElsewhere(key.keyState)) contextFor(key).restOn('releaseOnly');
  const others = findOtherPaths(locks, new Set(keys.map(({ keyState }) => keyState))).filter(releaseOf);
  const reported = selectCallers([...locks, ...others]).filter((key) => judge(contextFor(key)));
  return others.filter((key) => reported.includes(key));
}

/** The run of two requests on a lock's path, whatever it shows; null if they cannot be made to overlap. */
export function replayTwoRequests(key: KeyOnPath): Trace | null {
  const repeated = findRepeatedCall(key, releaseOf(key));
  const outcome = repeated && runTwoRequests(key, repeated.repeats);
  return outcome && outcome.kind !== 'noOverlap' ? outcome.trace : null;
}

const releaseOf = ({ uses }: Pick<KeyContext, 'uses'>): Command | undefined =>
  (uses.find((use) => hasEffect(use, 'delete')) ?? uses.find(({ effect }) => effect.attempted === 'delete'))
    ?.command;

/** One path for each caller. A helper that this file calls is judged through its callers, which decide how long its token lives. */
function selectCallers(keys: readonly ClassifiedKey[]): ClassifiedKey[] {
  const entryOf = ({ keyState }: ClassifiedKey): Node | null | undefined =>
    callStack(keyState.acquire).findLast(({ fn }) => fn)?.fn;
  const released = keys.filter(releaseOf);
  const releasedSites = new Set(released.map(({ keyState }) => localSite(keyState.acquire)));
  const helpers = new Set<Node | null | undefined>(
    released
      .filter(({ baselineTrace }) => baselineTrace.plan.steps.length === 1)
      .flatMap((key) =>
        callStack(key.keyState.acquire).flatMap(({ fn }) => (fn && fn !== entryOf(key) ? fn : [])),
      ),
  );
  const callers = new Map<string, ClassifiedKey>();
  for (const key of keys) {
    const { acquire, value, pattern } = key.keyState;
    if (releaseOf(key) ? helpers.has(entryOf(key)) : releasedSites.has(localSite(acquire))) continue;
    const id = [...acquire.callStack, ...(releaseOf(key)?.callStack ?? [])].map(({ range }) => range[0]);
    const signature = [...id, pattern, value.id].join();
    if (!callers.has(signature)) callers.set(signature, key);
  }
  return [...callers.values()];
}

/** @returns true if it reported a defect */
function judge(lock: KeyContext): boolean {
  const { keyState, baselineTrace, restOn } = lock;
  const { acquire, pattern } = keyState;
  const { budget, crossFile, hasThreads } = baselineTrace.context;
  const defect = valueDefectOf(keyState);
  const release = releaseOf(lock);
  const isReleased = !!release || fileWithPattern(crossFile?.released, pattern) !== null;
  const isLibrary = acquire.library !== null && !(acquire.library === OPAQUE_WRAPPER && defect);
  const exemption = isLibrary ? 'lockLibrary' : isReleased ? findTokenExemption(lock) : 'notReleased';
  if (exemption) restOn(exemption);
  if (exemption || (defect && defect !== 'sharedToken')) return false;

  const repeated = baselineTrace.plan.failingCall ? null : findRepeatedCall(lock, release);
  const account = `two requests ${localSite(acquire).range[0]} ${pattern}`;
  const outcome =
    repeated && budget.spend(account, STEPS_PER_LOCK, () => runTwoRequests(lock, repeated.repeats));
  const maker = makerOf(keyState);
  if (!repeated || !outcome) {
    // A token generated once but stored under keys from callers is shared by all requests, even without a run.
    const isShared = defect && release && isSameRequest(release, acquire, baselineTrace);
    if (isShared)
      reportToken(lock, { defect, origin: findOrigin(lock), faultTrace: replayWithEqualValue(lock) });
    else restOn(WITHOUT_RUN[maker]);
    return !!isShared;
  }
  if (outcome.kind === 'noOverlap' || outcome.kind === 'separate') {
    for (const basis of basesOfRun(outcome, maker)) restOn(basis);
    const callback = outcome.kind === 'separate' && findCallbackAfterToken(lock, repeated);
    if (callback) restOn('calledOnce', callback);
    return false;
  }
  const isProven = outcome.kind !== 'sharedToken' || maker !== 'unknown' || isMadeAtLoadTime(lock);
  const reason =
    !isProven || (hasThreads && !defect)
      ? WITHOUT_RUN[maker]
      : maker === 'key' && 'step' in repeated.repeats
        ? 'stableOwner'
        : findReasonNotToOverlap(lock, repeated, release, outcome);
  if (reason) restOn(reason);
  else
    reportToken(lock, {
      defect: maker === 'key' ? 'businessValue' : outcome.kind,
      origin: outcome.slot ?? findOrigin(lock),
      faultTrace: outcome.trace,
    });
  return !reason;
}

const WITHOUT_RUN: Readonly<Record<TokenMaker, BasisName>> = {
  request: 'tokenNotShared',
  caller: 'callerToken',
  process: 'singleHolder',
  key: 'stableOwner',
  unknown: 'tokenNotFollowed',
};

/** B received another value than A for each input of the token, so the run shows nothing about those inputs. */
function basesOfRun({ kind }: Outcome, maker: TokenMaker): BasisName[] {
  const run = kind === 'noOverlap' ? 'noOverlap' : 'twoRequests';
  if (maker === 'request') return [run];
  return kind === 'noOverlap' || maker === 'caller' ? [run, WITHOUT_RUN[maker]] : [WITHOUT_RUN[maker]];
}

/** The call that receives a callback which holds the lock, if the token is made outside that callback. */
function findCallbackAfterToken({ keyState }: KeyContext, { callbacks: [inner] }: RepeatedCall): Node | null {
  if (!inner?.site || inner.module.tag !== '') return null;
  const isMadeOutside = leavesOf(initialValue(keyState)).every(
    (leaf) => leaf.kind !== 'fresh' || !leaf.id.includes(inner.callPath),
  );
  return isMadeOutside && makerOf(keyState) === 'request' ? inner.site : null;
}

/** The result of an external call is one value for all requests if they do not repeat the call. A global may be a getter. */
const isMadeAtLoadTime = ({ keyState }: KeyContext): boolean =>
  leavesOf(initialValue(keyState)).some((leaf) => leaf.kind === 'unknown' && leaf.origin === 'result');

/** The call that generates the token, or the assignment of the state that holds it. */
function findOrigin({ keyState, baselineTrace: { run, events } }: KeyContext): Node | undefined {
  const origins = leavesOf(initialValue(keyState)).flatMap((leaf) => {
    if (leaf.kind === 'fresh') return leaf.site ?? [];
    if (leaf.kind !== 'unknown') return [];
    if (leaf.origin === 'result') return events.find(({ result }) => result?.id === leaf.id)?.site ?? [];
    return [...run.modules.values()].flatMap(({ program }) => assignmentsTo(leaf.name, program));
  });
  return origins[0];
}
