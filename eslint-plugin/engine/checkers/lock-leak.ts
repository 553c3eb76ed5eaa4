/** Reports a `return`, `throw` or failing call that leaves a function without its usual release. */
import { callStack, hasEffect, stepIndexOf, type LockContext } from '../explore/key-context.js';
import type { Trace } from '../explore/trace.js';
import type { Activation } from '../interpreter/scope.js';
import { leavesOf, truth, type Value } from '../interpreter/values.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { isFunction, type Node } from '../syntax.js';

export function checkLockLeak(lock: LockContext): void {
  const { baselineTrace, keyState, uses, skips } = lock;
  // A key that is released only on failure is meant to stay otherwise.
  if (baselineTrace.plan.failingCall) return;
  const release = uses.find((use) => hasEffect(use, 'delete'))?.command;
  if (
    !release ||
    release === keyState.acquire ||
    stepIndexOf(baselineTrace, release) !== stepIndexOf(baselineTrace, keyState.acquire)
  )
    return;
  const owner = commonCall(keyState.acquire, release);
  if (!owner) return;
  const leaking = lock.traces.find((trace) => leaksOn(trace, owner, lock));
  const exit = leaking && matchingCall(owner, stillHeldIn(leaking, keyState)?.acquire)?.exit;
  if (exit) lock.report({ defect: 'leavesLocked', site: exit, related: release, faultTrace: leaking });
  else if (baselineTrace.context.throws !== false && !skips.has('throwsLocked'))
    checkFailingWork(lock, owner, release);
}

/** The innermost call that both acquires and releases. */
function commonCall(acquire: Command, release: Command): Activation | null {
  const around = new Set(callStack(release));
  return callStack(acquire).find((call) => around.has(call)) ?? null;
}

/** The call stack up to the lock's owner, exclusive. */
const callsBetween = (from: Activation, owner: Activation): Activation[] => {
  const calls: Activation[] = [];
  for (let at: Activation | null = from; at && at !== owner; at = at.caller) calls.push(at);
  return calls;
};

/** The same call in another run. */
const matchingCall = (call: Activation, inside: Command | undefined): Activation | undefined =>
  inside && callStack(inside).find(({ callPath }) => callPath === call.callPath);

const stillHeldIn = ({ server }: Trace, { acquire, symbolicKey }: KeyState): KeyState | undefined =>
  server.keyStates.find(
    (keyState) =>
      keyState.holder === 'A' &&
      keyState.symbolicKey === symbolicKey &&
      keyState.acquire.site === acquire.site,
  );

/** True if the function takes another exit with the lock held, and its caller cannot release it. */
function leaksOn(
  trace: Trace,
  owner: Activation,
  { baselineTrace, keyState, contended }: LockContext,
): boolean {
  const left =
    trace.stepResults.length === baselineTrace.stepResults.length &&
    !trace.stopped &&
    stillHeldIn(trace, keyState);
  const exit = left && matchingCall(owner, left.acquire)?.exit;
  if (!exit || exit === owner.exit) return false;
  const [held, released, refused] = [trace, baselineTrace, contended.trace].map(({ stepResults }) =>
    stepResults.at(-1),
  );
  // `return true`, where both the refused and the released path return false.
  const signalsOwnership =
    !!held &&
    !!refused &&
    !held.threw &&
    truth(held.result) === true &&
    released?.result.id === refused.result.id;
  return !signalsOwnership && !isOwnershipPassedOn(trace, left);
}

/** True if the token or a release function is returned or stored. */
function isOwnershipPassedOn({ events, run }: Trace, { acquire, value }: KeyState): boolean {
  const releases = (given: Value): boolean =>
    leavesOf(given).some(
      (leaf) =>
        (value.kind !== 'constant' && leaf.id === value.id) ||
        (leaf.kind === 'function' && run.externals.reachesLock(leaf)),
    );
  return events
    .slice(acquire.eventIndex)
    .some(({ kind, values }) => (kind === 'return' || kind === 'write') && values.some(releases));
}

/** Makes the first and the last call of the critical section fail. */
function checkFailingWork(
  { baselineTrace, keyState, replay, report }: LockContext,
  owner: Activation,
  release: Command,
): void {
  const calls = baselineTrace.events.flatMap((event, index) =>
    event.kind === 'call' ? [{ ...event, index }] : [],
  );
  const releasing = new Set(callsBetween(release.activation, owner));
  const work = calls.filter(
    ({ index, site, scope }) =>
      index > keyState.acquire.eventIndex &&
      index < release.eventIndex &&
      !scope.activation.background &&
      !isCleaningUp(site) &&
      !callsBetween(scope.activation, owner).some((call) => releasing.has(call) || isCleaningUp(call.here)),
  );
  for (const call of new Set([work[0], work.at(-1)])) {
    if (!call) continue;
    const failed = replay({ failingCall: calls.indexOf(call) + 1 });
    const left = !failed.stopped && stillHeldIn(failed, keyState);
    if (!left || isOwnershipPassedOn(failed, left)) continue;
    const site =
      callStack(keyState.acquire).find(({ caller }) => caller === owner)?.site ?? keyState.acquire.site;
    report({ defect: 'throwsLocked', site, related: release, faultTrace: failed });
    return;
  }
}

/** True inside a `catch` or `finally`. */
function isCleaningUp(site: Node): boolean {
  for (let node: Node | undefined = site; node && !isFunction(node); node = node.parent) {
    const { parent }: { parent?: Node } = node;
    if (parent?.type === 'CatchClause') return true;
    if (parent?.type === 'TryStatement' && parent.finalizer === node) return true;
  }
  return false;
}
