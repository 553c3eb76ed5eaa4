/** Names the `return`, `throw`, failing call or process exit by which a request skips its release. */
import { isHeartbeat } from '../../classify/behaviour.ts';
import { callStack, locateEvent } from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { runContended } from '../../lock/contended-run.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import { ancestorsOf, contains, isInErrorHandler, isLoop, type Node } from '../../syntax.ts';
import type { Report } from '../context.ts';
import { findCallbackAround, findClosingCallback } from '../section/closing-callback.ts';
import { describeOrder, isUnderLock, siteIn, type Section } from '../section/section.ts';
import { isWaitedFor, mayBePace } from '../section/waiting.ts';

/** Reports a request that ends the process while it holds a lock which other paths release. */
export function checkProcessExits(sections: readonly Section[]): void {
  const released = new Set(
    sections.flatMap(({ release, keyState }) => (release ? keyState.acquire.site : [])),
  );
  for (const section of sections) {
    const report =
      section.lifetime === 'section' &&
      released.has(section.keyState.acquire.site) &&
      describeProcessExit(section);
    if (report) section.report(report);
  }
}

/** The interpreter unwinds after `process.exit`, so the trace shows the release that a real process skips. */
function describeProcessExit(section: Section): Report | undefined {
  const { exit } = section.baselineTrace.run;
  return exit && isUnderLock(section, locateEvent(exit), exit.eventIndex)
    ? describeOrder(section, { defect: 'exitsLocked', site: localSite(locateEvent(exit)) })
    : undefined;
}

export function describeEarlyExit(site: Node, faultTrace: Trace, section: Section): Report | undefined {
  if (!excludesOthers(section)) return undefined;
  const { call } = findClosingCallback(section) ?? {};
  const holder = call?.fn && contains(call.fn, site) ? call : section.owner;
  return describeOrder({ ...section, owner: holder }, { defect: 'leavesLocked', site, faultTrace });
}

/**
 * The finding for a request that releases its lock if the work fails, but not if it succeeds. It is reported only if other requests
 * wait for the key and nothing renews it, because a marker against duplicates and a leader both keep their key on purpose.
 * @param failed the same request on the path that releases
 */
export function describeKeptOnSuccess(kept: Section, failed: Section): Report | undefined {
  const { baselineTrace, keyState, uses } = kept;
  const { owner } = failed;
  if (!owner?.fn || !failed.baselineTrace.plan.failingCall || baselineTrace.context.hasThreads)
    return undefined;
  if (keyState.renews || uses.some(isHeartbeat) || mayBePace(kept) || !isWaitedFor(kept)) return undefined;
  return describeOrder(failed, { defect: 'neverReleased', site: siteIn(owner, failed.keyState.acquire) });
}

/** @param failed the section in the run in which `call` fails */
export function describeFailure(call: TraceEvent, failed: Section, section: Section): Report | undefined {
  const { baselineTrace: faultTrace, keyState: held } = failed;
  const { owner, keyState } = section;
  if (faultTrace.run.exit) return describeProcessExit(failed);
  if (!excludesOthers(section)) return undefined;
  const exit = matchingCall(owner, held.acquire)?.exit;
  const callback = findCallbackAround(locateEvent(call), section);
  const leak =
    exit?.type === 'ReturnStatement' && isInErrorHandler(exit)
      ? { defect: 'leavesLocked' as const, site: exit }
      : { defect: 'throwsLocked' as const, site: callback?.givenAt ?? siteIn(owner, keyState.acquire) };
  // From the owner, one call leads to both the failure and the release in a callback.
  const holder = callback?.call ?? owner;
  const counterpart = siteIn(holder, locateEvent(call));
  return describeOrder({ ...section, owner: holder }, { ...leak, faultTrace }, { counterpart });
}

/** The statement by which a path leaves the owner, or its loop, other than the releasing path does. */
export function findOtherExit(
  { run, stepResults }: Trace,
  { acquire }: KeyState,
  { owner }: Section,
): Node | undefined {
  const call = matchingCall(owner, acquire);
  if (!call) return undefined;
  if (call.exit && call.exit !== owner?.exit) return call.exit;
  const taken = run.branches
    .flatMap(({ site, value, eventIndex }) =>
      site?.type === 'IfStatement' && value && eventIndex > acquire.eventIndex ? site.consequent : [],
    )
    .flatMap((branch) => (branch.type === 'BlockStatement' ? branch.body : branch));
  const last = taken.at(-1);
  // The `throw` of a function that the owner calls.
  if (last?.type === 'ThrowStatement' && !call.exit && stepResults.at(-1)?.threw) return last;
  const site = siteIn(call, acquire);
  return taken.find(
    (jump) =>
      /^(?:Break|Continue)Statement$/.test(jump.type) &&
      jump.range[0] > site.range[1] &&
      loopAround(jump) === loopAround(site),
  );
}

const loopAround = (node: Node): Node | undefined => ancestorsOf(node).find(isLoop);

/** The same call in another run. */
const matchingCall = (call: Activation | null, inside: Command): Activation | undefined =>
  callStack(inside).find(({ callPath }) => callPath === call?.callPath);

/** A leak blocks no request if the acquire cannot refuse, or its refusal is ignored. */
const excludesOthers = (section: Section): boolean => runContended(section).changesBehaviour;
