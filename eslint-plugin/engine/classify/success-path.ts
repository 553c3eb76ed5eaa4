/** Separates a lock, which is released after successful work, from a marker that is deleted only to allow a retry. */
import { callStack, commonCall, listSites } from '../explore/call-stack.ts';
import { flipBranch } from '../explore/plan.ts';
import { scanOf } from '../explore/prescan/scanned-files.ts';
import { blameSite } from '../explore/sites.ts';
import { listChoices, type Choice } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { isFailureHandlerName } from '../knowledge/vocabulary.ts';
import { isOfHolder } from '../lock/key-on-path.ts';
import { handlesFailure, listChoicesAfter, testsResultOf } from '../lock/releases.ts';
import { tracesWithKey } from '../lock/trace-index.ts';
import { commandsWith } from '../lock/uses.ts';
import { workUnder } from '../lock/work.ts';
import { msOfTtl } from '../models/redis/commands.ts';
import type { Command } from '../models/redis/server.ts';
import { contains, functionName, isInFinally, nodesWithin, type Node } from '../syntax.ts';
import type { Facts } from './facts.ts';

const endsWithError = ({ stepResults }: Trace): boolean => stepResults.some(({ threw }) => threw);

/** True if one request sets the key, works, and deletes the key although nothing failed. */
export function isReleasedAfterWork(facts: Facts): boolean {
  const { baselineTrace, keyState, mutations } = facts;
  if (baselineTrace.plan.failingCall) return false;
  const workIfKept = workOnKeepingPaths(facts);
  return commandsWith(mutations, 'delete').some((command) => {
    if (!isOfHolder(command, facts) || handlesStepLimit(command, facts)) return false;
    const work = workUnder(keyState, baselineTrace, command);
    // A test of the key itself is an owner check, however weak.
    const testsKey = commandsWith(facts.uses, 'read').some(
      (read) => read.eventIndex === command.eventIndex - 1,
    );
    const mayKeep = workIfKept.length > 0 && !testsKey;
    if (work.length === 0 || (mayKeep && dependsOnOutcome(command, work, facts))) return false;
    if (command.callStack.some(isInFinally)) return true;
    const isDefaultPath = !baselineTrace.plan.branchOverrides && !baselineTrace.plan.goal;
    // A path that keeps the key and leaves work undone leaks the lock. Without a lock's name, it has to be a side path that does less.
    const isLeak = (kept: readonly TraceEvent[]): boolean =>
      facts.names.lockKey && !handlesFailure(command.callStack, keyState.acquire.callStack)
        ? listAwaited(work).some((site) => !listAwaited(kept).includes(site))
        : isDefaultPath && listAwaited(kept).length < listAwaited(work).length;
    return !endsWithError(baselineTrace) && workIfKept.every(isLeak);
  });
}

/** The step limit ends long work with an error, so a release in a `catch` runs although the plan lets nothing fail. */
const handlesStepLimit = (release: Command, { baselineTrace, keyState }: Facts): boolean =>
  release.eventIndex >= (baselineTrace.run.cutAt ?? Infinity) &&
  handlesFailure(release.callStack, keyState.acquire.callStack);

/** True if only that error has led to a delete, and the request has no other call that a success could release with. */
export function isDeletedOnlyAtStepLimit(facts: Facts): boolean {
  const { keyState, mutations, baselineTrace } = facts;
  return mutations.every(({ command }) => {
    const request = handlesStepLimit(command, facts) && commonCall(keyState.acquire, command);
    if (!request || !request.fn) return false;
    const calls = nodesWithin(request.fn, scanOf(request.module).relevantCalls);
    return calls.every((call) => baselineTrace.run.reachedCalls.has(call));
  });
}

/** True if the request ends its hold by shortening the TTL, in a `finally` after its work. */
export const isCutShortAfterWork = ({ baselineTrace, keyState, mutations }: Facts): boolean =>
  mutations.some(
    ({ command, effect }) =>
      msOfTtl(effect.ttl) < msOfTtl(keyState.ttl) &&
      command.callStack.some(isInFinally) &&
      workUnder(keyState, baselineTrace, command).length > 0,
  );

/** True if the key stays set on some path whose work succeeds. */
export const isKeptAfterWork = (facts: Facts): boolean => workOnKeepingPaths(facts).length > 0;

export const isDeletedOnlyInCatch = ({ mutations, keyState: { acquire, key } }: Facts): boolean =>
  mutations.every(({ command }) => handlesFailure([blameSite(command, key)], acquire.callStack));

/** True if each delete is in a handler such as `fallback` in `attempt({ run, fallback })`. Unread code is taken to call them all. */
export const isDeletedOnlyByFailureHandler = ({ mutations, keyState: { acquire } }: Facts): boolean =>
  mutations.every(({ command }) =>
    callStack(command).some(
      ({ fn, site }) =>
        fn?.parent.type === 'Property' &&
        !!site &&
        contains(site, fn) &&
        isFailureHandlerName(functionName(fn)) &&
        !acquire.callStack.some((call) => contains(fn, call)),
    ),
  );

export const isDeletedInFinally = ({ mutations }: Facts): boolean =>
  mutations.some(({ command }) => command.callStack.some(isInFinally));

/** True if every explored path through the acquire throws, so the success path is unknown. */
export const hasOnlyFailingPaths = (facts: Facts): boolean =>
  !isDeletedInFinally(facts) &&
  facts.traces.every(
    (trace) =>
      endsWithError(trace) || !trace.commands.some(({ site }) => site === facts.keyState.acquire.site),
  );

/** Lists call sites, so that the retries of a failing call are not more work. */
const listAwaited = (work: readonly TraceEvent[]): Node[] => [
  ...new Set(work.flatMap(({ site }) => (site.parent?.type === 'AwaitExpression' ? site : []))),
];

/** For each successful path that leaves the key set, the work that it does. */
function workOnKeepingPaths(facts: Facts): TraceEvent[][] {
  const { acquire, pattern } = facts.keyState;
  return [...tracesWithKey(facts.traces, pattern), ...replayOtherOutcomes(facts)]
    .filter((trace) => (!endsWithError(trace) || failsOnlyInCaller(trace, facts)) && !trace.stopped)
    .flatMap((trace) =>
      trace.server.keyStates
        .filter((kept) => kept.acquire.site === acquire.site && haveSameCallers(kept.acquire, acquire))
        .map((kept) => workUnder(kept, trace)),
    )
    .filter((work) => work.some(({ kind }) => kind === 'call'));
}

/** True if the function that sets and deletes the key has returned. What its caller throws afterwards is no failure of the work. */
function failsOnlyInCaller({ server }: Trace, { keyState: { acquire }, mutations }: Facts): boolean {
  const owner = callStack(acquire).find((call) =>
    mutations.every(({ command }) => callStack(command).includes(call)),
  );
  return server.keyStates
    .flatMap((kept) => (kept.acquire.site === acquire.site ? callStack(kept.acquire) : []))
    .some(({ fn, result }) => fn === owner?.fn && !!result && result.kind !== 'promise');
}

/** The other side of `if (!sent) await release(key)` in another file, whose branches exploration does not flip. */
function replayOtherOutcomes({ baselineTrace, keyState, mutations, replay }: Facts): Trace[] {
  const { plan, context } = baselineTrace;
  return mutations.flatMap(({ command }) => {
    const test = listChoices(command.callStack, baselineTrace)
      .flatMap(({ side, branches }) => (contains(context.program, side) ? [] : branches.toReversed()))
      .find((branch) => testsResultOf(workUnder(keyState, baselineTrace, command), branch));
    return test ? replay(flipBranch(plan, test)) : [];
  });
}

/** One helper may set a lock for one caller and a marker for another. */
function haveSameCallers(a: Command, b: Command): boolean {
  const callers = callStack(b);
  return callStack(a).every(({ fn }, depth) => fn === callers[depth]?.fn);
}

/** True for `if (!receipt.ok) await redis.del(key)`. A named lock may also do most of its work, and its release, under `if (found)`. */
function dependsOnOutcome(release: Command, work: readonly TraceEvent[], facts: Facts): boolean {
  const holdsWork = ({ side }: Choice): boolean => {
    const inside = work.filter(({ site, scope }) => listSites(site, scope).some((at) => contains(side, at)));
    return facts.names.lockKey && 2 * listAwaited(inside).length > listAwaited(work).length;
  };
  return !!work[0] && !listChoicesAfter(work[0], release, facts.baselineTrace).every(holdsWork);
}
