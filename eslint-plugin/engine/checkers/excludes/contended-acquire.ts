/** Replays the path with B already holding the lock. Reports work, a release or a renewal that A performs despite the refusal. */
import { entryOf, type Located } from '../../explore/call-stack.ts';
import { readsReply } from '../../explore/candidates.ts';
import { readsKey } from '../../explore/commands.ts';
import { guardsCommand } from '../../explore/control-dependence.ts';
import { replySites } from '../../explore/reply-flow.ts';
import { blameSite, localSite } from '../../explore/sites.ts';
import { isSameRequest, readBeforeAcquire } from '../../explore/trace-queries.ts';
import type { Branch } from '../../interpreter/run.ts';
import { derivesFrom } from '../../interpreter/values.ts';
import type { AssumptionName, Caveat } from '../../knowledge/basis.ts';
import { damageToCompetitor } from '../../lock/competitor.ts';
import { contentionPoint, runContended } from '../../lock/contended-run.ts';
import { isTakeoverOnRequest } from '../../lock/takeovers.ts';
import { commandsWith, hasEffect, isCompareAndDelete, type KeyUse } from '../../lock/uses.ts';
import { errorAt } from '../../models/libraries/lease.ts';
import { causesOnB, type Command } from '../../models/redis/server.ts';
import { contains, isInFinally } from '../../syntax.ts';
import type { LockContext, Report, Witness } from '../context.ts';
import { findUnreadGuard } from '../guesses/reply.ts';
import { completeWitness } from '../guesses/runs.ts';
import { followCalls } from '../section/replays.ts';
import { fallsBackAfterCacheMiss, isCacheHit } from './cache-fallback.ts';
import { worksWithoutLock } from './critical-section.ts';
import { failsOpen } from './fail-open.ts';
import { findKeepingPath } from './giving-up.ts';
import { isReentry } from './non-atomic-acquire.ts';
import { compareWithRefusal, listSubstitutes } from './refusal.ts';
import { explainGuess, flipRefused, listWaysToWork, type Fork } from './refused-paths.ts';
import { findBrokenReplyTest } from './reply-tests.ts';

export function checkContendedAcquire(given: LockContext): void {
  const lock = withGuardsFollowed(given);
  const { report, restOnInTable } = lock;
  if (isReentry(lock)) restOnInTable('ownerReenters');
  else if (isTakeoverOnRequest(lock.keyState.acquire, lock.baselineTrace)) lock.restOn('forcedChange');
  else if (awaitsImpossibleRefusal(lock)) report(describeMissingNx(lock));
  else {
    const broken = findBrokenReplyTest(lock);
    const runs = { usual: lock.baselineTrace, faulted: lock.contended.trace };
    if (broken) report(isPlainSet(lock) ? describeMissingNx(lock) : broken, runs);
    else checkRefusedRequest(lock);
  }
}

const isPlainSet = ({ keyState }: LockContext): boolean =>
  keyState.acquire.effects.some(({ kind, range }) => kind === 'write' && !range);

function describeMissingNx({ keyState: { acquire, key }, contended }: LockContext): Report {
  return { defect: 'setWithoutNx', site: blameSite(acquire, key), faultTrace: contended.trace };
}

function describeUncheckedAcquire({ keyState: { acquire, key }, contended: { trace } }: LockContext): Report {
  const refused = trace.commands[acquire.number];
  // A helper may return the refusal to a caller that ignores it.
  const calls = refused ? replySites(acquire, refused).slice(1) : [];
  const site = calls.findLast(({ type }) => type === 'CallExpression') ?? blameSite(acquire, key);
  return { defect: 'uncheckedAcquire', site, home: site, faultTrace: trace };
}

function checkRefusedRequest(lock: LockContext): void {
  const { baselineTrace: usual, keyState, contended, report, restOn } = lock;
  const { acquire } = keyState;
  const acquiresLater = listSubstitutes(lock).length > 0;
  const changes = findDamage(lock);
  // A request that judges the holder, removes its lock and acquires again means to take over. `checkTakeover` looks for a race in that.
  const takesOver = changes.length > 0 && acquiresLater && listTestsOfHolder(lock).length > 0;
  if (takesOver) restOn('forcedChange');
  const damage = takesOver ? [] : changes;
  const works = worksWithoutLock(lock) && !acquiresLater && !findKeepingPath(lock);
  // On another path, a candidate may step down at once although it has won, and so behave as one that is refused.
  if (lock.lifetime === 'leadership' && contended.skipsWork && !works)
    lock.clear({ defect: 'uncheckedAcquire', site: blameSite(acquire, keyState.key) });
  const excuse = works ? findExcuseForWork(lock) : null;
  if (excuse) restOn(excuse);
  // The log line shows a decision, which only `strict` reports.
  if (excuse === 'refusalOnlyLogged')
    report({ ...describeUncheckedAcquire(lock), isLikely: true }, { usual });
  const isWorking = works && !excuse;
  const throwingRelease = findThrowingRelease(lock);
  if (!isWorking && damage.length === 0 && !throwingRelease) return;
  if (!isWorking && findDecidingGuess(lock, hasDefect)) {
    restOn('refusalHandled');
    return;
  }
  const faultTrace = contended.trace;
  if (isWorking) {
    report(isPlainSet(lock) ? describeMissingNx(lock) : describeUncheckedAcquire(lock), { usual });
    return;
  }
  if (throwingRelease)
    report(
      { defect: 'releaseOfNothing', site: blameSite(throwingRelease, keyState.key), faultTrace },
      { usual, offence: throwingRelease.eventIndex },
    );
  for (const use of damage) {
    const site = blameSite(use.command, use.effect.key);
    const { range } = use.effect;
    const witness: Witness = { usual, offence: use.command.eventIndex, facts: ['refusalIgnored'] };
    if (range) report({ defect: 'unguardedScript', site, range, faultTrace });
    else if (hasEffect(use, 'delete')) {
      // The caller is at fault for calling another file's release after a refusal.
      const place = contains(faultTrace.context.program, site) ? site : localSite(use.command);
      const isInsideHelper = place !== site && place === localSite(acquire);
      if (!isInsideHelper) report({ defect: 'releaseWithoutAcquire', site: place, faultTrace }, witness);
    } else if (hasEffect(use, 'extend')) report({ defect: 'blindRenew', site, faultTrace }, witness);
  }
}

/** How many layers of functions are entered in search of what stops a refused request. */
const MAX_DEPTH = 2;

/** If a refused request goes on to the work, enters the project's functions that it calls on the way, as in `if (!won) busy()`. */
export function withGuardsFollowed(lock: LockContext, depth = MAX_DEPTH): LockContext {
  const guard = depth > 0 && lock.lifetime !== 'leadership' && findGuard(lock);
  const holder = guard && compareWithRefusal(lock)?.omitted.length === 0 && followCalls(lock, [guard.site]);
  if (!holder) return lock;
  const contended = runContended(holder);
  const hasEntered = contended.trace.run.steps !== lock.contended.trace.run.steps;
  return hasEntered ? withGuardsFollowed({ ...holder, contended }, depth - 1) : lock;
}

/** The call that the run has not entered, and that may keep the refused request from the work. */
const findGuard = (lock: LockContext): Located | undefined =>
  findUnreadGuard(completeWitness('refusalIgnored', lock, { faulted: lock.contended.trace }));

/** True if the code tests the reply of a SET that nothing can refuse, and later removes the key by comparing its value. */
function awaitsImpossibleRefusal({ baselineTrace, keyState, uses, contended }: LockContext): boolean {
  return (
    contended.overwrites &&
    !contended.changesBehaviour &&
    readsReply(keyState) &&
    keyState.acquire.name === 'set' &&
    keyState.acquire.args.slice(2).every((arg, index) => arg.kind === 'constant' || index === 1) &&
    !readBeforeAcquire(baselineTrace, keyState) &&
    uses.some(isCompareAndDelete)
  );
}

/** The assumption or gap under which a refused request may do the work. */
function findExcuseForWork(lock: LockContext): Caveat | null {
  const ofHolder = listTestsOfHolder(lock).map((guess) => explainGuess(guess, lock.contended.trace, lock));
  const assumption = ofHolder.find((caveat) => caveat !== 'refusedRequestWorks');
  if (assumption) return assumption;
  if (fallsBackAfterCacheMiss(lock)) return 'fallbackIntended';
  if (failsOpen(lock)) return 'refusalOnlyLogged';
  const fork = findDecidingGuess(lock, worksWithoutLock);
  if (!fork) return ofHolder[0] ?? null;

  if (findGuard(lock)) return null;
  const caveat = explainGuess(fork.guess, fork.other.contended.trace, lock);
  if (caveat === 'refusedRequestWorks') return caveat;
  // An assumption about one condition does not excuse another way to the work.
  const others = [...listWaysToWork(fork.other, worksWithoutLock)].map(explainWay);
  return others.includes('refusedRequestWorks') ? 'refusedRequestWorks' : caveat;
}

/** The assumption under which a refused request may take a way to the work, or else the gap. */
export function explainWay({ guess, taken, other }: Fork): AssumptionName | 'refusedRequestWorks' {
  if (fallsBackAfterCacheMiss(other)) return 'fallbackIntended';
  return explainGuess(guess, taken, other);
}

/** Finds a library release that throws because the request never held the lock. */
function findThrowingRelease({ keyState, contended: { trace } }: LockContext): Command | undefined {
  const attempt = trace.commands[keyState.acquire.number] ?? keyState.acquire;
  const errors = new Set(trace.stepResults.flatMap(({ threw, result }) => (threw ? [result.id] : [])));
  return trace.commands.find(
    (command) =>
      command.library !== null &&
      entryOf(command) === entryOf(attempt) &&
      errors.has(errorAt(command.site).id) &&
      causesOnB(command, 'miss'),
  );
}

/** The conditions on the holder's value or TTL that could not be evaluated, and may decide whether A works. */
function listTestsOfHolder({ baselineTrace, uses, keyState, contended: { trace } }: LockContext): Branch[] {
  // The owner check of a release comes after the work.
  const changes = commandsWith(uses, 'delete', 'extend');
  const releasing = baselineTrace.commands.filter((sent) =>
    changes.some((change) => sent === change || guardsCommand(sent, change, baselineTrace)),
  );
  const isAfterWork = ({ site, callStack }: Command): boolean =>
    releasing.some((usual) => usual.site === site) ||
    callStack.some((call) => isInFinally(call) && !keyState.acquire.callStack.includes(call));
  // Earlier reads did not see B's value.
  const attempt = contentionPoint(baselineTrace, keyState);
  const stored = trace.commands
    .slice(attempt)
    .flatMap((command) =>
      readsKey(command, keyState) && !isAfterWork(command) ? (command.reply ?? []) : [],
    );
  return trace.run.branches.filter(({ condition }) => stored.some((value) => derivesFrom(condition, value)));
}

/** What the refused request does to B's lock. */
function findDamage({ baselineTrace, keyState, contended: { trace } }: LockContext): KeyUse[] {
  const attempt = trace.commands[contentionPoint(baselineTrace, keyState)];
  return damageToCompetitor(trace, keyState.acquire.number, keyState).filter(
    ({ command }) =>
      !attempt || (entryOf(command) === entryOf(attempt) && isSameRequest(command, attempt, trace)),
  );
}

const hasDefect = (lock: LockContext): boolean =>
  worksWithoutLock(lock) || findDamage(lock).length > 0 || !!findThrowingRelease(lock);

/** From each end of the run: a polling loop may put many conditions before the one that decides. */
const MAX_FLIPS = 4;

/** Finds a condition that only refused requests meet, such as `if (offline)`, on whose other side the defect disappears. */
function findDecidingGuess(lock: LockContext, isWrong: (other: LockContext) => boolean): Fork | null {
  const { baselineTrace, contended } = lock;
  const known = new Set(baselineTrace.run.branches.map(({ id }) => id));
  const replies = contended.trace.commands.flatMap(({ reply }) => reply ?? []);
  const guessed = contended.trace.run.branches.filter(
    // A condition on a Redis reply can really go both ways.
    ({ id, loading, condition }) =>
      !loading && !known.has(id) && !replies.some((reply) => derivesFrom(condition, reply)),
  );
  for (const guess of [...guessed.slice(0, MAX_FLIPS), ...guessed.slice(MAX_FLIPS).slice(-MAX_FLIPS)]) {
    const other = flipRefused(lock, guess);
    // A cache miss is no guess: it is as real as a hit.
    if (other && !isWrong(other) && !(isWrong === hasDefect && isCacheHit(guess, other.contended.trace)))
      return { guess, taken: contended.trace, other };
  }
  return null;
}
