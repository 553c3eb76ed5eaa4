/** Makes a guarded release or any renewal return "lock lost", and reports it if the program behaves the same. */
import { isHeartbeat } from '../../classify/behaviour.ts';
import { callStack, enclosingHandler, locateEvent } from '../../explore/call-stack.ts';
import { isToken } from '../../explore/candidates.ts';
import { comparesToken, namesKey, readsKey, wasRefused } from '../../explore/commands.ts';
import { readsValue } from '../../explore/control-dependence.ts';
import { flipBranch } from '../../explore/plan.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { callsReturningReply, constantsIn, replySites } from '../../explore/reply-flow.ts';
import { blameSite, localSite } from '../../explore/sites.ts';
import { stepIndexOf } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { countOccurrences } from '../../groups.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { Activation } from '../../interpreter/scope.ts';
import { isClock, leavesOf, somePart, type Instance, type Value } from '../../interpreter/values.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { LIBRARIES } from '../../knowledge/libraries.ts';
import { eventIds } from '../../lock/contended-run.ts';
import { replayExpiry } from '../../lock/key-on-path.ts';
import { isDetached, isDiscarded } from '../../lock/promise-use.ts';
import { hasEffect, isPartOfAcquire, type KeyUse } from '../../lock/uses.ts';
import { listWorkEvents } from '../../lock/work.ts';
import { outlineScript } from '../../lua/standalone/outline.ts';
import { someInput } from '../../models/databases/queries.ts';
import { causes, isAcquiredElsewhere, type Command, type KeyState } from '../../models/redis/server.ts';
import { ancestorsInFunction, contains, isLoop, lastName } from '../../syntax.ts';
import type { KeyContext } from '../context.ts';
import { listOpaqueTests } from '../guesses/opaque-tests.ts';
import { findGuess } from '../guesses/index.ts';
import { findUnreadGuard } from '../guesses/reply.ts';
import { completeWitness } from '../guesses/runs.ts';
import { followCalls } from '../section/replays.ts';
import { findReleaseInStep } from '../section/section.ts';
import { isImmediateExpire } from '../spares-successor/expired-lease.ts';
import { forgetsTimer, mayBeAsked } from './forgotten-timer.ts';
import {
  backsOut,
  isBestEffort,
  isReleasedWithoutWork,
  isSweep,
  startsCooldown,
} from './inconsequential-loss.ts';
import { findLateCheck, withFurtherRound } from './late-check.ts';

export function checkIgnoredLoss(lock: KeyContext): void {
  const { baselineTrace, keyState, uses, traces, replay, report, clear } = lock;
  const noticed = new Set<string>();
  for (const use of uses) {
    // The scenarios of a hold or a leadership judge their SET with IFEQ.
    const isGuarded =
      comparesToken(use.command) || (lock.lifetime === 'section' && use.command.ownerChecks.length > 0);
    if (!hasEffect(use, 'delete', 'extend') || isPartOfAcquire(use, keyState)) continue;
    if (!isGuarded && !isPlainRenewal(use, lock)) continue;
    // A plain renewal learns of a loss from the GET in front of it, or else only if the key is gone.
    const check = isGuarded ? undefined : findGuardingCheck(use.command, lock);
    const command = check ?? use.command;
    const when = isGuarded || check ? 'reportedLost' : 'expiredAndFreed';
    const renews = hasEffect(use, 'extend') && !isCountedRelease(command, traces);
    if (renews ? startsCooldown(use, lock) : !needsResult(command, lock)) continue;
    // A loop or a timer repeats a renewal, and reacts to a loss in the same way each time.
    const place = command.callStack.map(({ range }) => range[0]).join();
    if (renews && noticed.has(place)) continue;
    const lost = replay({ interleaving: { at: command.number, when } });
    const refused = lost.commands[command.number];
    if (!refused || causes(refused, 'delete', 'extend')) continue;
    // A SET without XX never fails, so no run shows what a test of its reply would do.
    if (!isGuarded && causes(refused, 'write') && !dropsReply(command)) continue;
    const isIgnored = renews
      ? !reactsToLoss(lost, command, lock) &&
        !isNoticedByOwnerCheck(command, lock) &&
        !stopsNextRound(lost, command, lock)
      : describeEvents(baselineTrace) === describeEvents(lost);
    const sites = replySites(command, refused).map((each) =>
      each === check?.site ? use.command.site : each,
    );
    const announcement = renews && !isIgnored && findSoleAnnouncement(lost, command, lock);
    if (announcement) lock.restOnInTable('lossNotFollowed', localSite(locateEvent(announcement)));
    const clearSites = (): void => {
      for (const site of sites) clear({ defect: 'droppedRenewal', site });
    };
    // The result is dropped at the outermost call that still returns it.
    const dropped = sites.at(-1) ?? command.site;
    // The file of a function that is only handed the key does not know that its plain renewal is one.
    const isUnseen = !isGuarded && !contains(baselineTrace.context.program, dropped);
    const site = isUnseen ? blameSite(use.command, keyState.key) : dropped;
    if (!isIgnored) {
      noticed.add(place);
      const late = renews ? findLateCheck({ usual: baselineTrace, lost }, command, lock) : null;
      if (late && 'goesOn' in late)
        report({ defect: 'droppedRenewal', site, faultTrace: late.goesOn.faulted }, late.goesOn);
      else clearSites();
      if (late && 'unstopped' in late)
        lock.restOnInTable('lossNotFollowed', localSite(locateEvent(late.unstopped)));
      continue;
    }
    const unread = callsReturningReply(command, refused)
      .filter(isHookOfUnreadCode)
      .map(({ here }) => here);
    // The project's own wrapper, as in `await attempt(lease.extend())`, may be what hides the reaction.
    const guard = renews && findUnreadGuard(completeWitness('lossIgnored', lock, { faulted: lost }));
    const followed = baselineTrace.plan.follows
      ? null
      : followCalls(lock, guard ? [...unread, guard.site] : unread);
    if (followed?.uses.some((other) => other.command.site === command.site)) {
      // The file that drops the reply does not know what its callback does.
      const reportHere: KeyContext['report'] = (finding, witness) => {
        const isHere = unread.length === 0 || contains(baselineTrace.context.program, finding.site);
        report(isHere ? finding : { ...finding, site: localSite(command) }, {
          ...witness,
          usual: followed.baselineTrace,
        });
      };
      checkIgnoredLoss({ ...followed, report: reportHere });
      return;
    }
    // A run records a condition once, so an earlier command with the same reply may hide the test in one of the two.
    const mayStopWork = (tested: Command, trace: Trace): boolean =>
      listOpaqueTests(tested, trace).some(
        (test) =>
          !renews ||
          !!trace.context.hasThreads ||
          reactsToLoss(replay(flipBranch(trace.plan, test)), command, lock),
      );
    if (
      mayStopWork(command, baselineTrace) ||
      mayStopWork(refused, lost) ||
      (renews && (reactsOnOtherBranch(lost, command, lock) || notesLossInModule(lost, lock))) ||
      (!renews && isWordCompared(command, baselineTrace))
    )
      lock.restOn('lossHandled', localSite(command));
    else if (renews) {
      // Another path may leave before the unread test, as that of a holder which is stopping does.
      if (findGuess('droppedRenewal', lock, { faulted: lost })) clearSites();
      const defect = isLogged(baselineTrace, lost, command) ? 'swallowedLoss' : 'droppedRenewal';
      report({ defect, site, faultTrace: lost });
    } else if (!isNoticedByRenewal(lock)) {
      if (site !== command.site && isBestEffort(site)) lock.restOn('lossAccepted', localSite(command));
      else report({ defect: 'uncheckedRelease', site, faultTrace: lost });
    }
  }
}

/** True for an EXPIRE or a SET during the work of a section, or on a timer that the acquiring call starts. If its reply is ignored, a fix that makes it compare the token does not change that. */
function isPlainRenewal(use: KeyUse, lock: KeyContext): boolean {
  const { baselineTrace, keyState, lifetime } = lock;
  const { command } = use;
  if (lifetime === 'hold' || baselineTrace.context.hasThreads || isAcquiredElsewhere(keyState)) return false;
  if (command.ownerChecks.length > 0) return false;
  // The repair of a leader's blind renewal makes it step down. A call that acquires and starts a timer may have no state for that.
  const isOnTimerOfAcquire = callStack(command).some(
    ({ background, caller }) => background && !!caller && callStack(keyState.acquire).includes(caller),
  );
  if (lifetime === 'leadership' && !isOnTimerOfAcquire) return false;
  const isExpire = commandSpec(command.name)?.kind === 'expire';
  // With an option such as GT, a reply of 0 does not mean that the key is gone.
  const hasCondition = isExpire && command.args.length > 2;
  if (!hasEffect(use, 'extend') || hasCondition || isImmediateExpire(use, lock)) return false;
  // A SET that is both the acquire and the heartbeat has to be split first.
  if (command.site === keyState.acquire.site) return false;
  if (command.activation.background || command.callStack.flatMap(ancestorsInFunction).some(isLoop))
    return true;
  const release = findReleaseInStep(baselineTrace, keyState, lock.uses);
  // A helper's run has no work. Its EXPIRE can only be a renewal, whereas a SET may mark the work as done.
  if (!release) return isExpire && !completesCommand(command, lock);
  return listWorkEvents(baselineTrace, keyState, command.eventIndex, release.eventIndex).length > 0;
}

/**
 * True if a helper's EXPIRE belongs to the command in front of it on the same key. That is a SET which it gives a TTL, as in a takeover,
 * or a GET whose test of the owner this run cannot fail.
 */
function completesCommand(expire: Command, lock: KeyContext): boolean {
  const before = lock.baselineTrace.commands[expire.number - 1];
  if (before?.activation !== expire.activation || before.args[0]?.id !== expire.args[0]?.id) return false;
  return before.name === 'set' || (before.name === 'get' && !findOwnerCheck(expire, lock));
}

/** True for a command that is a statement, or the whole body of a timer. */
const dropsReply = ({ site, activation }: Command): boolean =>
  isDiscarded(site) || isDetached(site) || (!!activation.repeat && activation.fn?.body === site);

const reactsToLoss = (lost: Trace, renewal: Command, { baselineTrace, keyState }: KeyContext): boolean =>
  !ignoresLoss(baselineTrace, lost, renewal, keyState) || stopsCommands(baselineTrace, lost, keyState);

function stopsNextRound(lost: Trace, renewal: Command, lock: KeyContext): boolean {
  for (const longer of withFurtherRound({ usual: lock.baselineTrace, lost }, renewal, lock))
    if (reactsToLoss(longer.lost, renewal, { ...lock, baselineTrace: longer.usual })) return true;
  return false;
}

/** True for a holder that retries a failed renewal while it has time, and stops its work on the other side of that condition. */
function reactsOnOtherBranch(lost: Trace, renewal: Command, lock: KeyContext): boolean {
  const { run, context } = lock.baselineTrace;
  const test = lost.run.branches.find(
    ({ site, loading, condition }) =>
      !loading && someInput(condition, isClock) && run.branches.every((usual) => usual.site !== site),
  );
  return (
    !!test && !context.hasThreads && reactsToLoss(lock.replay(flipBranch(lost.plan, test)), renewal, lock)
  );
}

/** True for a leader's `state.isLeader = await renew()`. A write to a module's object is no event, but the leader's other timers see it. */
function notesLossInModule(lost: Trace, { baselineTrace, lifetime }: KeyContext): boolean {
  const listObjects = ({ run }: Trace): Instance[] =>
    [...run.modules.values()]
      .flatMap(({ scope }) => [...scope.names.values()])
      .filter((value) => value.kind === 'object');
  const differs = (own: Instance, other: Instance): boolean =>
    [...own.properties].some(
      ([name, { kind, id }]) => kind === 'constant' && id !== other.properties.get(name)?.id,
    );
  return (
    lifetime === 'leadership' &&
    listObjects(lost).some((own) =>
      listObjects(baselineTrace).some((other) => other.id === own.id && differs(own, other)),
    )
  );
}

/** A script may have a word for each kind of loss, and the run tries only one kind. */
const isWordCompared = ({ reply, eventIndex }: Command, { run }: Trace): boolean =>
  !!reply &&
  constantsIn(reply).some((variant) => typeof variant === 'string') &&
  run.equalityTests.some(
    (test) => test.eventIndex > eventIndex && test.operands.some(({ id }) => id === reply.id),
  );

/**
 * The `emit` that is all that a holder does about a loss. Its listeners are not known, and may only log. The same goes for a timer that is
 * taken from a place which other code may read.
 */
function findSoleAnnouncement(lost: Trace, renewal: Command, lock: KeyContext): TraceEvent | undefined {
  const isNew = (event: TraceEvent): boolean =>
    event.kind === 'call'
      ? lastName(event.site) === 'emit' && lock.baselineTrace.events.every(({ site }) => site !== event.site)
      : lock.lifetime === 'section' && forgetsTimer(event, renewal, lost);
  const announcement = lost.events.find(isNew);
  if (!announcement) return undefined;
  const events = lost.events.map((event): TraceEvent => (isNew(event) ? { ...event, kind: 'log' } : event));
  return reactsToLoss({ ...lost, events }, renewal, lock) ? undefined : announcement;
}

const findOwnerCheck = (renewal: Command, { baselineTrace, keyState }: KeyContext): Command | undefined =>
  baselineTrace.commands
    .slice(keyState.acquire.number + 1, renewal.number)
    .findLast(
      (read) =>
        readsValue(read) && readsKey(read, keyState) && enclosingHandler(read) === enclosingHandler(renewal),
    );

/** A read after which the renewal is sent whoever holds the key only informs, as one that fetches the leader's name. */
function findGuardingCheck(renewal: Command, lock: KeyContext): Command | undefined {
  const check = findOwnerCheck(renewal, lock);
  const lost = check && lock.replay({ interleaving: { at: check.number, when: 'reportedLost' } });
  return lost?.commands[renewal.number]?.site === renewal.site ? undefined : check;
}

/** True for `if (await isOwner()) renew(); else stepDown();`. The read in front of the next renewal finds a loss that this one drops. */
function isNoticedByOwnerCheck(renewal: Command, lock: KeyContext): boolean {
  const check = findOwnerCheck(renewal, lock);
  return !!check && reactsToLoss(replayExpiry(lock, check.number), renewal, lock);
}

/** True for `renew` in `process({ renew: () => lock.extend() })`. Code that was not read gets the reply, and may act on it. */
const isHookOfUnreadCode = ({ fn, site, repeat, background }: Activation): boolean =>
  !!repeat &&
  !background &&
  site?.type === 'CallExpression' &&
  (fn?.parent.type === 'Property' || site.arguments.findIndex((given) => given === fn) > 0);

/** After failed work, or none, a loss has no consequence. Nor has it for a sweep of all keys that an owner may still hold. */
const needsResult = (release: Command, { baselineTrace, keyState, skips, traces }: KeyContext): boolean =>
  !skips.has('uncheckedRelease') &&
  !isSweep(baselineTrace, keyState, release) &&
  !baselineTrace.plan.failingCall &&
  !isReleasedWithoutWork(baselineTrace, keyState, release) &&
  !backsOut(baselineTrace, keyState, release) &&
  !undoesAcquire(release, keyState, traces);

/** True if a timer renews the lock and reacts when that is refused, so the loss is on record before the release. */
function isNoticedByRenewal({ baselineTrace, uses, replay }: KeyContext): boolean {
  const renewal = uses.find((use) => isHeartbeat(use) && comparesToken(use.command))?.command;
  if (!renewal) return false;
  // A call that merely receives another reply is no reaction, and neither is a variable that holds it.
  const idOf = ({ kind, site, values: [value] }: TraceEvent): string =>
    `${kind} ${site.range[0]} ${kind === 'write' && value?.kind === 'constant' ? value.id : ''}`;
  const usual = new Set(baselineTrace.events.map(idOf));
  const { events } = replay({ interleaving: { at: renewal.number, when: 'reportedLost' } });
  return events.some((event) => event.kind !== 'return' && !usual.has(idOf(event)));
}

/** The release script of a re-entrant lock renews the key while holds remain, and deletes it on another path. */
const isCountedRelease = ({ name, site, written: [script] }: Command, traces: readonly Trace[]): boolean =>
  name === 'eval' &&
  script?.kind === 'constant' &&
  !!outlineScript(String(script.value))?.strings.some((text) => text.toLowerCase() === 'hincrby') &&
  traces.some(({ commands }) => commands.some((other) => other.site === site && causes(other, 'delete')));

/** An acquiring function that normally returns its token releases only to abandon the attempt, before any work. */
export const undoesAcquire = (release: Command, { acquire }: KeyState, traces: readonly Trace[]): boolean =>
  callStack(release).includes(acquire.activation) &&
  traces.some(({ server, stepResults }) =>
    server.keyStates.some(
      (held) =>
        held.acquire.site === acquire.site &&
        isToken(held.value) &&
        stepResults.some(({ result }) => leavesOf(result).some(({ id }) => id === held.value.id)),
    ),
  );

/** A call such as `getRedis()` is not work. */
const fetchesClient = ({ kind, name }: TraceEvent): boolean =>
  kind === 'call' && /\bget\w*(?:redis|client)$/i.test(name);

/** True if a library throws on the loss and the error is only logged. */
const isLogged = (baselineTrace: Trace, lost: Trace, { library }: Command): boolean => {
  if (!LIBRARIES.some(({ name, lost: how }) => name === library && how === 'throws')) return false;
  const usual = new Set(baselineTrace.events.flatMap(({ kind, id }) => (kind === 'log' ? id : [])));
  return lost.events.some(({ kind, id }) => kind === 'log' && !id.startsWith('lost') && !usual.has(id));
};

/** An event's id covers only the top of its values, but a response may hold the result at any depth. */
function contentsOf({ values }: TraceEvent): string {
  const ids: string[] = [];
  const note = (part: Value): boolean => {
    if (part.kind === 'constant' || part.kind === 'reply') ids.push(part.id);
    return false;
  };
  for (const value of values) somePart(value, note, listContents);
  return ids.join();
}

function listContents(value: Value): Iterable<Value> | null {
  if (value.kind === 'object') return value.properties.values();
  if (value.kind === 'list') return value.items;
  if (value.kind === 'collection') return [...value.entries.values()].flat();
  return value.kind === 'unknown' && value.origin === 'computed' ? value.from : null;
}

/** Logs count: after a release, there is no work left to stop. */
const describeEvents = ({ events }: Trace): string =>
  events.map((event) => `${event.kind} ${event.id} ${contentsOf(event)}`).join();

/** Commands on other keys count as work. */
function stopsCommands(baselineTrace: Trace, lost: Trace, keyState: KeyState): boolean {
  const isOnOtherKey = (command: Command): boolean =>
    !command.activation.background && !namesKey(command, keyState);
  return lost.commands.filter(isOnOtherKey).length < baselineTrace.commands.filter(isOnOtherKey).length;
}

/** The holder's `throw` is no event if it is a handler, such as a worker's, whose caller is external. */
function throwsOnLoss({ commands }: Trace, acquire: Command): boolean {
  const usual = callStack(acquire);
  const again = commands[acquire.number];
  return (again ? callStack(again) : []).some(
    ({ exit }, depth) => exit?.type === 'ThrowStatement' && exit !== usual[depth]?.exit,
  );
}

/** True if the program calls `process.exit` only after a loss. That is no event either. */
const exitsOnLoss = (baselineTrace: Trace, lost: Trace, renewal: Command): boolean =>
  scanOf(renewal.activation.module)
    .exitCalls.concat(scanOf(lost.context).exitCalls)
    .some((call) => lost.run.reachedCalls.has(call) && !baselineTrace.run.reachedCalls.has(call));

/** True if the loss adds no event, skips no call and makes the holder throw no error. */
function ignoresLoss(baselineTrace: Trace, lost: Trace, renewal: Command, { acquire }: KeyState): boolean {
  if (throwsOnLoss(lost, acquire) || exitsOnLoss(baselineTrace, lost, renewal)) return false;
  const step = stepIndexOf(baselineTrace, renewal);
  const lateEvents = eventsOfLateRenewal(baselineTrace, renewal, acquire);
  const countEvents = (trace: Trace): Map<string, number> => {
    const observable = trace.events
      .slice(...(trace.stepResults[step]?.events ?? []))
      .filter((event) => event.kind !== 'log' && !fetchesClient(event) && !lateEvents.includes(event))
      .filter(
        (event) => !!trace.context.hasThreads || !forgetsTimer(event, renewal, trace) || mayBeAsked(event),
      );
    return countOccurrences(eventIds(observable));
  };
  const [before, after] = [countEvents(baselineTrace), countEvents(lost)];
  for (const [id, times] of after) if ((before.get(id) ?? 0) < times) return false;
  for (const [id, times] of before) if (id.startsWith('call') && (after.get(id) ?? 0) < times) return false;
  return true;
}

/** A renewal task that fires once more after the release is refused too, and reacts as it would to a loss. */
function eventsOfLateRenewal({ commands, events }: Trace, renewal: Command, acquire: Command): TraceEvent[] {
  const late = commands.find((command) => command.site === renewal.site && wasRefused(command));
  const task = late && callStack(late).findLast((call) => !callStack(acquire).includes(call));
  if (!task) return [];
  const after = events.slice(late.eventIndex + 1);
  const isRequestRunning = after.some(({ kind }) => kind === 'return' || kind === 'throw');
  return isRequestRunning ? after.filter(({ scope }) => callStack(scope).includes(task)) : after;
}
