/** Reports a `return`, `throw`, failing call or process exit that skips the release which other paths perform. */
import { fileWithPattern } from '../../classify/acquired-elsewhere.js';
import { tracesWithKey } from '../../classify/trace-index.js';
import { withLockBudget } from '../../explore/budget.js';
import { runContended } from '../../explore/contended-run.js';
import { catchAround } from '../../explore/failures.js';
import { callStack, hasEffect } from '../../explore/key-context.js';
import { localSite } from '../../explore/sites.js';
import type { Trace } from '../../explore/trace.js';
import { withoutConversions } from '../../interpreter/operators.js';
import type { Activation } from '../../interpreter/scope.js';
import { concat, derivesFrom, isUndefined, truth } from '../../interpreter/values.js';
import type { BasisName } from '../../knowledge/basis.js';
import type { Command, KeyState } from '../../models/redis/server.js';
import { ancestorsOf, contains, isLoop, type Node } from '../../syntax.js';
import { takesRefusedSide } from '../opaque-guards.js';
import { isAlwaysReleasedAfter } from './certain-release.js';
import { isInErrorHandler, listFallibleCalls, replayWithFailure } from './failing-work.js';
import { isOwnershipPassedOn } from './handover.js';
import { isAcquiredInside } from './nested-acquire.js';
import { checkNeverReleased } from './never-released.js';
import { localSiteOf, runExits, type ExitRun } from './run-exits.js';
import { callsBelow, isUnderLock, locateEvent, reportOrder, siteIn, type Section } from './section.js';
import { isWaitedFor } from './waiting.js';

export function checkLockLeaks(sections: readonly Section[]): void {
  checkNeverReleased(sections);
  const checked = new Set<Node>();
  const released = new Set(
    sections.flatMap(({ release, keyState }) => (release ? keyState.acquire.site : [])),
  );
  for (const section of sections) {
    const { baselineTrace, keyState, owner, release } = section;
    // A hold and a leadership outlive their request, so no exit has to release them.
    if (section.lifetime !== 'section') {
      section.show(owner?.fn && release ? 'keptOnPurpose' : 'callerReleases');
      continue;
    }
    if (released.has(keyState.acquire.site)) checkExit(section);
    if (!owner?.fn || !release) noteOpenSection(section, released.has(keyState.acquire.site));
    else if (baselineTrace.plan.failingCall) section.show('keptOnPurpose');
    else if (checked.has(siteIn(owner, release))) section.show('exitsReleased');
    // A key that is released only on failure is meant to stay otherwise.
    if (!owner?.fn || !release || baselineTrace.plan.failingCall || checked.has(siteIn(owner, release)))
      continue;
    checked.add(siteIn(owner, release));
    withLockBudget(baselineTrace.context, keyState, () => {
      // The refusal of a second lock is an exit too.
      const refusals = sections
        .filter(
          (inner) =>
            inner.baselineTrace === baselineTrace && isAcquiredInside(section, inner.keyState.acquire),
        )
        .filter((inner) => !isAlwaysReleasedAfter(siteIn(owner, inner.keyState.acquire), section))
        .map((inner) => runContended(inner).trace);
      const paths = [...tracesWithKey(section.traces, keyState.pattern), ...refusals];
      const exits = runExits(section, paths);
      if (!checkEarlyExits(section, owner, exits)) checkFailingWork(section, owner);
      section.show('exitsReleased');
    });
  }
}

/** A path on which no function both acquires and releases has no exits to run. */
function noteOpenSection(section: Section, isReleasedOnOtherPath: boolean): void {
  const { baselineTrace, keyState, uses, release, show } = section;
  const { crossFile, isConfirmedByCaller } = baselineTrace.context;
  const isLeftToOthers =
    !!release ||
    uses.some((use) => hasEffect(use, 'delete')) ||
    isOwnershipPassedOn(baselineTrace, keyState) ||
    fileWithPattern(crossFile?.released, keyState.pattern) !== null ||
    isConfirmedByCaller?.(keyState.acquire.site);
  if (isLeftToOthers || isReleasedOnOtherPath) show('callerReleases');
  else if (!baselineTrace.run.isTruncated) show('leftToExpire');
}

/** The interpreter unwinds after `process.exit`, so the trace shows the release that a real process skips. */
function checkExit(section: Section): void {
  const { exit } = section.baselineTrace.run;
  if (exit && isUnderLock(section, locateEvent(exit), exit.eventIndex))
    reportOrder(section, { defect: 'exitsLocked', site: localSite(locateEvent(exit)) });
}

/** @returns true if an exit was reported */
function checkEarlyExits(section: Section, owner: Activation, runs: readonly ExitRun[]): boolean {
  const leaks = runs.flatMap(({ trace: faultTrace, exit, skipsRelease }) => {
    const isFinished = !faultTrace.run.exit && (!faultTrace.stopped || (exit && !faultTrace.run.isTruncated));
    const held = stillHeldIn(faultTrace, section.keyState);
    if (held && exit && faultTrace.run.isTruncated)
      section.show('exitNotFollowed', localSiteOf(exit, section));
    if (!held || !isFinished || assumesEmptyToken(faultTrace, held)) return [];
    const site = findOtherExit(faultTrace, held, owner) ?? exit;
    const place = site ?? skipsRelease;
    if (!place || takesRefusedSide(held.acquire, faultTrace, section)) return [];
    // A script that answers otherwise has found the key taken, as when its owner enters again.
    if (held.acquire.reply?.id !== section.keyState.acquire.reply?.id || guessesRefusal(faultTrace, section))
      return [];
    const excuse = findExcuse(faultTrace, held, site, section);
    if (excuse) section.show(excuse, localSiteOf(place, section));
    else if (!site) section.show('releaseSkipped', localSiteOf(place, section));
    return site && !excuse && excludesOthers(section) ? { site, faultTrace } : [];
  });
  for (const leak of leaks) reportOrder(section, { defect: 'leavesLocked', ...leak });
  return leaks.length > 0;
}

/** True if a path flips a test of the acquiring helper's status against an unknown value, as in `status !== Status.Acquired`. */
function guessesRefusal({ run }: Trace, { baselineTrace, keyState, owner }: Section): boolean {
  const statuses = callsBelow(owner, keyState.acquire)
    .map(({ result }) => (result?.kind === 'promise' ? result.value : result))
    .flatMap((result) => (result?.kind === 'constant' && result.value ? result : []));
  return run.branches.some(
    ({ id, value, condition, eventIndex }) =>
      eventIndex > keyState.acquire.eventIndex &&
      statuses.some((status) => derivesFrom(condition, status)) &&
      baselineTrace.run.branches.some((usual) => usual.id === id && usual.value !== value),
  );
}

/** The assumption under which a path may end with the key held. */
function findExcuse(
  trace: Trace,
  held: KeyState,
  exit: Node | undefined,
  section: Section,
): BasisName | null {
  if ((exit && isKeptOnSuccess(trace, exit, section)) || storesResult(trace, held)) return 'keptOnPurpose';
  return isLeftToCaller(trace, held, section) ? 'callerReleases' : null;
}

/** A token is never empty, as a number or as text, although a path may assume so at `if (!token) return`. */
function assumesEmptyToken({ run }: Trace, { value }: KeyState): boolean {
  const token = withoutConversions(value);
  return [value, token, concat([token])].some((form) => run.truthOf(form) === false);
}

/** The statement by which a path leaves the owner, or its loop, other than the releasing path does. */
function findOtherExit(
  { run, stepResults }: Trace,
  { acquire }: KeyState,
  owner: Activation,
): Node | undefined {
  const call = matchingCall(owner, acquire);
  if (!call) return undefined;
  if (call.exit && call.exit !== owner.exit) return call.exit;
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

/** True if the release only backs out early, and the path that goes on to do the work keeps the key. */
const isKeptOnSuccess = ({ run }: Trace, exit: Node, { baselineTrace, owner }: Section): boolean =>
  !!owner?.exit &&
  exit.type === 'ReturnStatement' &&
  exit.parent === owner.fn?.body &&
  run.settledAt.size > baselineTrace.run.settledAt.size;

/** An idempotency key stops being a lock when a result replaces its token. A script that does not renew it may do that too. */
const storesResult = ({ commands }: Trace, held: KeyState): boolean =>
  commands
    .slice(held.acquire.number + 1)
    .some(
      ({ name, args, effects, activation }) =>
        !activation.background &&
        args.some(({ id }) => id === held.key.id) &&
        (name === 'eval'
          ? effects.every(({ kind }) => kind !== 'extend')
          : effects.some(({ kind }) => kind === 'write')),
    );

const loopAround = (node: Node): Node | undefined => ancestorsOf(node).find(isLoop);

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
    !isUndefined(refused.result) &&
    released?.result.id === refused.result.id;
  return signalsOwnership || isOwnershipPassedOn(trace, left, section.release);
}

const MAX_FAILING_CALLS = 4;

/** Makes one call fail in each region of the critical section that has its own error handling. */
function checkFailingWork(section: Section, owner: Activation): void {
  const { baselineTrace, keyState, skips } = section;
  const { program } = baselineTrace.context;
  if (skips.has('throwsLocked') || !contains(program, owner.fn ?? program)) return;
  const calls = listFallibleCalls(section);
  const regions = calls.map((call) => catchAround(call.site) ?? tryAround(siteIn(owner, locateEvent(call))));
  const chosen = calls.filter((_, index) => regions.indexOf(regions[index]) === index);
  for (const call of chosen.slice(0, MAX_FAILING_CALLS)) {
    if (isAlwaysReleasedAfter(siteIn(owner, locateEvent(call)), section)) continue;
    const failed = replayWithFailure(section, call);
    if (!failed || failed.baselineTrace.stopped) continue;
    const { baselineTrace: faultTrace, keyState: held, uses } = failed;
    checkExit(failed);
    if (
      faultTrace.run.exit ||
      uses.some((use) => hasEffect(use, 'delete')) ||
      storesResult(faultTrace, held) ||
      setsCooldown(failed, section) ||
      isOwnershipPassedOn(faultTrace, held) ||
      !excludesOthers(section)
    )
      continue;
    const exit = matchingCall(owner, held.acquire)?.exit;
    const leak =
      exit?.type === 'ReturnStatement' && isInErrorHandler(exit)
        ? { defect: 'leavesLocked' as const, site: exit }
        : { defect: 'throwsLocked' as const, site: siteIn(owner, keyState.acquire) };
    const details = { counterpart: siteIn(owner, locateEvent(call)), isWaitedFor: isWaitedFor(section) };
    reportOrder(section, { ...leak, faultTrace }, details);
  }
}

/** True if the error path gives the key a TTL of its own, as a pause before the next attempt. */
const setsCooldown = ({ uses }: Section, { uses: usual }: Section): boolean =>
  uses.some(
    (use) =>
      hasEffect(use, 'extend') &&
      !use.command.activation.background &&
      usual.every(({ command }) => localSite(command) !== localSite(use.command)),
  );

const tryAround = (node: Node): Node | undefined =>
  ancestorsOf(node).find(({ type }) => type === 'TryStatement');

/** A leak blocks no request if the acquire cannot refuse, or its refusal is ignored. */
const excludesOthers = (section: Section): boolean => runContended(section).changesBehaviour;
