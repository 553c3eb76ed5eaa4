/** Reports a `return`, `throw`, failing call or process exit that skips the release which other paths perform. */
import { tracesWithKey } from '../../classify/trace-index.js';
import { withLockBudget } from '../../explore/budget.js';
import { runContended } from '../../explore/contended-run.js';
import { callStack, hasEffect, usesOf } from '../../explore/key-context.js';
import { localSite } from '../../explore/sites.js';
import type { Trace } from '../../explore/trace.js';
import type { TraceEvent } from '../../interpreter/run.js';
import type { Activation } from '../../interpreter/scope.js';
import { leavesOf, truth, type Value } from '../../interpreter/values.js';
import { methodOf } from '../../models/databases/queries.js';
import type { Command, KeyState } from '../../models/redis/server.js';
import { ancestorsOf, isFunction, isWithin, type Node } from '../../syntax.js';
import {
  callsBelow,
  isUnderLock,
  locate,
  openSection,
  reportOrder,
  siteIn,
  type Section,
} from './section.js';

export function checkLockLeaks(sections: readonly Section[]): void {
  const checked = new Set<Node>();
  const released = new Set(
    sections.flatMap(({ release, keyState }) => (release ? keyState.acquire.site : [])),
  );
  for (const section of sections) {
    const { baselineTrace, keyState, owner, release } = section;
    if (released.has(keyState.acquire.site)) checkExit(section);
    // A key that is released only on failure is meant to stay otherwise.
    if (!owner?.fn || !release || baselineTrace.plan.failingCall || checked.has(siteIn(owner, release)))
      continue;
    checked.add(siteIn(owner, release));
    withLockBudget(baselineTrace.context, keyState, () => {
      if (!checkEarlyExits(section, owner)) checkFailingWork(section, owner, release);
    });
  }
}

/** The interpreter unwinds after `process.exit`, so the trace shows the release that a real process skips. */
function checkExit(section: Section): void {
  const { exit } = section.baselineTrace.run;
  if (exit && isUnderLock(section, locate(exit), exit.eventIndex))
    reportOrder(section, { defect: 'exitsLocked', site: localSite(locate(exit)) });
}

/** @returns true if an exit was reported */
function checkEarlyExits(section: Section, owner: Activation): boolean {
  const { traces, keyState } = section;
  const leaks = tracesWithKey(traces, keyState.pattern).flatMap((faultTrace) => {
    const held = !faultTrace.stopped && !faultTrace.run.exit && stillHeldIn(faultTrace, keyState);
    // A generated token is never empty, although a path may assume so.
    const site =
      held && faultTrace.run.truthOf(held.value) !== false && findOtherExit(faultTrace, held, owner);
    return site && !isLeftToCaller(faultTrace, held, section) ? { site, faultTrace } : [];
  });
  for (const leak of leaks) reportOrder(section, { defect: 'leavesLocked', ...leak });
  return leaks.length > 0;
}

/** The statement by which a path leaves the owner, or its loop, other than the releasing path does. */
function findOtherExit({ run }: Trace, { acquire }: KeyState, owner: Activation): Node | undefined {
  const call = matchingCall(owner, acquire);
  if (!call) return undefined;
  if (call.exit && call.exit !== owner.exit) return call.exit;
  const loop = loopAround(siteIn(call, acquire));
  return run.branches
    .flatMap(({ site, value, eventIndex }) =>
      site?.type === 'IfStatement' &&
      value &&
      eventIndex > acquire.eventIndex &&
      site.range[0] > siteIn(call, acquire).range[1]
        ? site.consequent
        : [],
    )
    .flatMap((taken) => (taken.type === 'BlockStatement' ? taken.body : taken))
    .find((statement) => statement.type === 'ContinueStatement' && loopAround(statement) === loop);
}

const loopAround = (node: Node): Node | undefined =>
  ancestorsOf(node).find(({ type }) => /^(?:For|While|Do)/.test(type));

/** The same call in another run. */
const matchingCall = (call: Activation, inside: Command): Activation | undefined =>
  callStack(inside).find(({ callPath }) => callPath === call.callPath);

const stillHeldIn = ({ server }: Trace, { acquire, symbolicKey }: KeyState): KeyState | undefined =>
  server.keyStates.find(
    (keyState) =>
      keyState.holder === 'A' &&
      keyState.symbolicKey === symbolicKey &&
      keyState.acquire.site === acquire.site,
  );

/** True if the caller learns that it holds the lock, or gets the means to release it. */
function isLeftToCaller(trace: Trace, left: KeyState, section: Section): boolean {
  const { baselineTrace } = section;
  if (trace.stepResults.length !== baselineTrace.stepResults.length) return true;
  const [held, released, refused] = [trace, baselineTrace, runContended(section).trace].map(
    ({ stepResults }) => stepResults.at(-1),
  );
  // `return true`, where both the refused and the released path return false.
  const signalsOwnership =
    !!held &&
    !!refused &&
    !held.threw &&
    truth(held.result) === true &&
    released?.result.id === refused.result.id;
  return signalsOwnership || isOwnershipPassedOn(trace, left);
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

/** Makes the first and the last awaited call of the critical section fail. */
function checkFailingWork(section: Section, owner: Activation, release: Command): void {
  const { baselineTrace, keyState, skips, replay } = section;
  const { context, events } = baselineTrace;
  if (
    context.throws === false ||
    skips.has('throwsLocked') ||
    !isWithin(context.program, owner.fn ?? context.program)
  )
    return;
  const calls = events.flatMap((event, index) => (event.kind === 'call' ? { event, index } : []));
  const helpers = new Set(
    [release, keyState.acquire].flatMap((command) =>
      callsBelow(owner, command).filter(({ fn }) => fn?.parent.type !== 'CallExpression'),
    ),
  );
  const work = calls.filter(
    ({ event, index }) =>
      mayFail(event) &&
      isUnderLock(section, locate(event), index) &&
      !isCleaningUp(event.site) &&
      !callsBelow(owner, locate(event)).some((call) => helpers.has(call) || isCleaningUp(call.here)),
  );
  for (const call of new Set([...work.slice(0, 1), ...work.slice(-1)])) {
    const failed = replay({ failingCall: calls.indexOf(call) + 1 });
    const held = failed.server.acquired.find(({ acquire }) => acquire.number === keyState.acquire.number);
    if (!held || failed.stopped) continue;
    const uses = usesOf(failed, held);
    if (failed.run.exit) checkExit(openSection({ ...section, baselineTrace: failed, keyState: held, uses }));
    else if (!uses.some((use) => hasEffect(use, 'delete')) && !isOwnershipPassedOn(failed, held))
      reportOrder(
        section,
        { defect: 'throwsLocked', site: siteIn(owner, keyState.acquire), faultTrace: failed },
        { counterpart: localSite(locate(call.event)) },
      );
  }
}

/** Heuristic: awaited calls do I/O. Java and Python calls are all lowered as awaited, so accessors and timers are left out. */
function mayFail(event: TraceEvent): boolean {
  const { scope, result, values } = event;
  const method = methodOf(event);
  const isTrivial =
    method.startsWith('schedule') || (values.length === 0 && /^(?:(?:get|is|to)[A-Z_]|start$|size$)/.test(method));
  return !isTrivial && scope.run.settledAt.has(result?.id ?? '');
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
