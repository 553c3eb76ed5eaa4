/** Judges the token of one lock on one path: a finding, or the run, assumption or gap that its verdict rests on. */
import { fileWithPattern } from '../../../classify/acquired-elsewhere.ts';
import { callStack } from '../../../explore/call-stack.ts';
import { comparesToken, initialValue } from '../../../explore/commands.ts';
import { withLockBudget } from '../../../explore/path.ts';
import { localSite } from '../../../explore/sites.ts';
import { assignmentsTo } from '../../../interpreter/facts.ts';
import type { Activation } from '../../../interpreter/scope.ts';
import { hasFresh, isApproximate, isCallResult, isMadeIn, leavesOf } from '../../../interpreter/values.ts';
import type { Caveat } from '../../../knowledge/basis.ts';
import { leavesTokenToProgram } from '../../../knowledge/libraries.ts';
import { isOfHolder, type KeyOnPath } from '../../../lock/key-on-path.ts';
import { commandsWith, triesToRelease } from '../../../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../../../models/opaque-wrapper.ts';
import type { Command, KeyState } from '../../../models/redis/server.ts';
import type { FunctionNode, Node } from '../../../syntax.ts';
import type { KeyContext } from '../../context.ts';
import { listFailurePaths } from '../release-after-failure.ts';
import { isTokenAdvice, makerOf, valueDefectOf, type TokenMaker } from '../../../lock/token-sources.ts';
import { findTokenExemption, isInputOfWork, reportToken } from '../unique-token.ts';
import { runTwoRequests, type OverlapResult } from './outcome.ts';
import { findReasonNotToOverlap } from './overlap-rules.ts';
import {
  comparesKeptValue,
  comparesUntracedValue,
  isKeptInSharedSlot,
  keepsTokenToItself,
} from './release-token.ts';
import { findRepeatedCall, mayBeRegistered, type RepeatedCall } from './repeated-call.ts';
import { isCalledInTurn } from './schedulers.ts';

const STEPS_PER_LOCK = 30_000;

export const releaseOf = ({ uses }: KeyOnPath): Command | undefined =>
  commandsWith(uses, 'delete')[0] ?? uses.find(triesToRelease)?.command;

/** No run joins a release to an acquire in another file, so a token that it reads from shared state may be any request's. */
export function judgeHalf(lock: KeyContext): void {
  const { baselineTrace, keyState, restOn } = lock;
  const release = releaseOf(lock);
  const isHalf = fileWithPattern(baselineTrace.context.crossFile?.taken, keyState.pattern) !== null;
  if (isHalf && release && comparesKeptValue(lock, release)) restOn('releaseNotFollowed', localSite(release));
  else restOn('releaseOnly');
}

export function judge(lock: KeyContext): void {
  const { keyState, baselineTrace, restOn } = lock;
  const { acquire, pattern } = keyState;
  const { crossFile, hasThreads } = baselineTrace.context;
  const defect = valueDefectOf(keyState);
  const release = releaseOf(lock);
  const canRun = release && !hasThreads;
  if (acquire.library !== null && !(acquire.library === OPAQUE_WRAPPER && defect)) {
    restOn('lockLibrary');
    // The library makes the token, but the program may keep the handle where the next request overwrites it.
    const run = canRun && leavesTokenToProgram(acquire.library, acquire.name) && overlap(lock);
    if (run) judgeRun(lock, run);
    return;
  }
  // No single path need show how a hold or a leadership ends.
  const mayBeReleased =
    !!release || lock.lifetime !== 'section' || fileWithPattern(crossFile?.released, pattern) !== null;
  const exemption = mayBeReleased ? findTokenExemption(lock) : 'notReleased';
  if (exemption) restOn(exemption);
  else if (defect && defect !== 'sharedToken') {
    // `Math.random()` alone is only advice, so the run has to show whether its value is shared.
    const run = canRun && isTokenAdvice(defect, keyState) && overlap(lock);
    if (run && judgeRun(lock, run)) return;
    // The other checkers saw only one of the paths that share these call sites, and each may store another value.
    if (release) reportToken(lock, { defect });
  } else judgeSharing(lock, release, defect);
}

/** Judges a token that is wrong only if two requests share it. */
function judgeSharing(lock: KeyContext, release: Command | undefined, defect: 'sharedToken' | null): void {
  const { keyState, baselineTrace, restOn } = lock;
  const canRun = release && !baselineTrace.context.hasThreads;
  if (canRun && comparesUntracedValue(lock, release)) restOn('releaseNotFollowed', localSite(release));
  if (canRun && isInputOfWork(lock, release)) restOn('tokenIsData');
  const run = overlap(lock);
  if (run) {
    if (!judgeRun(lock, run) && release) judgeErrorHandlers(lock, release);
  } else if (defect && release && isOfHolder(release, lock)) {
    // A token generated once but stored under keys from callers is shared by all requests, even without a run.
    reportToken(lock, { defect, origin: findOrigin(lock) });
  } else {
    const caveat = canRun ? caveatWithoutRun(lock, release) : WITHOUT_RUN[makerOf(keyState)];
    if (caveat) restOn(caveat);
  }
}

/** An assumption stands in for the run, unless the code gives a reason to doubt it. Null if the monitor can do without that run. */
function caveatWithoutRun(lock: KeyContext, release: Command): Caveat | null {
  const maker = makerOf(lock.keyState);
  if (isKeptInSharedSlot(lock, release)) return 'releaseNotFollowed';
  const repeated = findRepeatedCall(lock, release);
  const outlivesCall =
    !!repeated &&
    'depth' in repeated.repeats &&
    (maker === 'request'
      ? isMadeOutside(repeated.call, lock.keyState)
      : maker === 'process' && repeated.isHandler);
  if (outlivesCall) return 'overlapNotFollowed';
  return maker === 'request' && keepsTokenToItself(lock, release) ? null : WITHOUT_RUN[maker];
}

/** True if the value has generated parts, and this call generates none of them. */
function isMadeOutside({ callPath }: Activation, keyState: KeyState): boolean {
  const generated = leavesOf(initialValue(keyState)).filter(({ kind }) => kind === 'fresh');
  return generated.length > 0 && generated.every((part) => !isMadeIn(part, callPath));
}

/** A release in a `catch` may take its token from another place than the usual one. */
function judgeErrorHandlers(lock: KeyContext, usual: Command): void {
  const { baselineTrace, keyState } = lock;
  const paths = withLockBudget(baselineTrace.context, keyState, () => listFailurePaths(lock)) ?? [];
  for (const path of paths) {
    const release = releaseOf(path);
    const isOther =
      release && comparesToken(release) && release.callStack.some((call) => !usual.callStack.includes(call));
    const run = isOther && path.baselineTrace.plan.failingCall && overlap(path);
    if (run && run.outcome.kind === 'sharedSlot' && judgeRun(path, run)) return;
  }
}

interface TwoRequests {
  readonly repeated: RepeatedCall;
  readonly outcome: OverlapResult;
}

function overlap(lock: KeyContext): TwoRequests | null {
  const { baselineTrace, keyState } = lock;
  const repeated = findRepeatedCall(lock, releaseOf(lock));
  const account = `two requests ${localSite(keyState.acquire).range[0]} ${keyState.pattern}`;
  const outcome =
    repeated &&
    baselineTrace.context.budget.spend(account, STEPS_PER_LOCK, () => runTwoRequests(lock, repeated.repeats));
  return repeated && outcome ? { repeated, outcome } : null;
}

/** @returns true if it reported a defect */
function judgeRun(lock: KeyContext, { repeated, outcome }: TwoRequests): boolean {
  const { keyState, baselineTrace, restOn } = lock;
  const maker = makerOf(keyState);
  if (outcome.kind === 'noOverlap' || outcome.kind === 'separate') {
    lock.submitOverlap(outcome.trace);
    const caveat = caveatOfRun(outcome, keyState);
    if (caveat) restOn(caveat);
    const check = outcome.kind === 'separate' ? outcome.doubtfulCheck : undefined;
    // Both calls of the run are in one process, so they share the random id that tells a leader from its rivals.
    const hasRandomId = check?.args
      .flatMap(leavesOf)
      .some((leaf) => leaf.kind === 'fresh' && leaf.source === 'unique');
    if (lock.lifetime === 'leadership' && hasRandomId) restOn('singleHolder');
    else if (check) restOn('releaseNotFollowed', localSite(check));
    // The token may be made outside of the callback that holds the lock.
    const [callback] = outcome.kind === 'separate' && maker === 'request' ? repeated.callbacks : [];
    if (callback?.site && callback.module.tag === '' && isMadeOutside(callback, keyState))
      restOn(mayBeRegistered(callback) ? 'overlapNotFollowed' : 'calledOnce', callback.site);
    return false;
  }
  const isProven = outcome.kind !== 'sharedToken' || maker !== 'unknown' || isMadeBeforeRequest(lock);
  const forced = { ...repeated, lock, acquire: keyState.acquire, release: releaseOf(lock), outcome };
  const reason =
    !isProven || (baselineTrace.context.hasThreads && !valueDefectOf(keyState))
      ? WITHOUT_RUN[maker]
      : maker === 'key' && 'step' in repeated.repeats
        ? 'stableOwner'
        : deferToCallers(lock, repeated, findReasonNotToOverlap(forced));
  if (reason) restOn(reason);
  else
    reportToken(lock, {
      defect: maker === 'key' ? 'businessValue' : outcome.kind,
      origin: outcome.slot ?? findOrigin(lock),
      faultTrace: outcome.trace,
    });
  return !reason;
}

/** This file's run stands in for callers that it does not know. Where they have been run themselves, their verdict counts. */
export function deferToCallers(
  lock: KeyContext,
  { isHandler, call, repeats }: RepeatedCall,
  reason: Caveat | null,
): Caveat | null {
  const { keyState, baselineTrace } = lock;
  const { referencesTo } = baselineTrace.context;
  const isOpen = !isHandler && 'depth' in repeats && (reason === null || reason === 'overlapNotFollowed');
  if (isOpen && referencesTo && listHolders(lock, call).some((fn) => isCalledInTurn(fn, referencesTo)))
    return 'singleHolder';
  const isSeparate = baselineTrace.context.separatedByCallers?.has(localSite(keyState.acquire).range[0]);
  if (!isSeparate || isHandler) return reason;
  return reason === 'overlapNotFollowed' ? 'singleHolder' : (reason ?? 'objectPerRequest');
}

/** The repeated function, and the methods of its object through which it acquires and releases. */
function listHolders(lock: KeyContext, repeated: Activation): FunctionNode[] {
  const release = releaseOf(lock);
  const isOwnMethod = ({ fn, self, module }: Activation): boolean =>
    self === repeated.self && module === repeated.module && fn?.parent.type === 'MethodDefinition';
  return callStack(lock.keyState.acquire)
    .filter(
      (call) => release && callStack(release).includes(call) && (call === repeated || isOwnMethod(call)),
    )
    .flatMap(({ fn }) => fn ?? []);
}

const WITHOUT_RUN: Readonly<Record<TokenMaker, Caveat>> = {
  request: 'tokenNotShared',
  caller: 'callerToken',
  process: 'singleHolder',
  key: 'stableOwner',
  unknown: 'tokenNotFollowed',
};

/** B received another value than A for each input of the token, so the run shows nothing about those inputs. */
function caveatOfRun({ kind }: OverlapResult, keyState: KeyState): Caveat | null {
  const maker = makerOf(keyState);
  if (maker === 'request') return null;
  // State that differs for two requests is a counter, which repeats in the next process unless a generated part precedes it.
  if (maker === 'process' && kind === 'separate')
    return hasFresh(initialValue(keyState)) ? null : 'tokenNotFollowed';
  return WITHOUT_RUN[maker];
}

/** The result of a call is one value for all requests if they do not repeat the call. A global may be a getter. */
const isMadeBeforeRequest = ({ keyState }: KeyContext): boolean =>
  leavesOf(initialValue(keyState)).some((leaf) =>
    leaf.kind === 'fresh' ? isApproximate(leaf) : isCallResult(leaf),
  );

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
