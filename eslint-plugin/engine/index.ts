/** Runs a program against a made-up Redis, with a second request at the worst moment, and says what goes wrong. */
import { fileWith, heldElsewhere } from './elsewhere.js';
import { explore, follow } from './explore.js';
import { halvesOf, lockOf } from './halves.js';
import type { Defect, Finding, Lock, Verdict } from './findings.js';
import { afterExpiry } from './moments/after-expiry.js';
import { afterFailure } from './moments/after-failure.js';
import { actsOn, compares, does, searches, type Case } from './moments/case.js';
import { checkThenSet } from './moments/check-then-set.js';
import { deafLoop } from './moments/deaf-loop.js';
import { dying } from './moments/dying.js';
import { endlessRenewal } from './moments/endless-renewal.js';
import { handWritten } from './moments/hand-written.js';
import { heldBefore, refuse } from './moments/held-before.js';
import { leftLocked } from './moments/left-locked.js';
import { loggedToken } from './moments/logged-token.js';
import { missingMethod } from './moments/missing-method.js';
import { neverSent } from './moments/never-sent.js';
import { outdatedLock } from './moments/outdated-lock.js';
import { sameValue } from './moments/same-value.js';
import { sharedWatch } from './moments/shared-watch.js';
import { takeover } from './moments/takeover.js';
import { wrongUnit } from './moments/time-to-live.js';
import { told } from './moments/told.js';
import { unguardedWrite } from './moments/unguarded-write.js';
import { isGuard, isLock } from './purpose/index.js';
import { functionsAround, hasLockKey, isCalledLock } from './purpose/names.js';
import { isAdapter, surveyOf } from './survey.js';
import { isWithin, type Node, type Program } from './syntax.js';
import { blameOf, perform, placeOf, sourceOf, type Host, type Plan, type Trace } from './trace.js';
import { isSweepName } from './words.js';
import { NO_NAMES } from './world/index.js';
import { HOUSE } from './world/house.js';
import { isIgnored, patternOf, sharedPattern, tells } from './world/redis/keys.js';
import type { Hold } from './world/redis/server.js';

export type { Defect, Finding, Lock, Verdict } from './findings.js';

export { fileWith, isTakenElsewhere } from './elsewhere.js';
export { tryRepair, type Trial } from './repairs.js';
export type { Comparison, TimeToLive } from './findings.js';
export { compares } from './moments/case.js';
export { tokenOf, type Token } from './moments/same-value.js';
export { signsOf, type Signs } from './signs.js';
export { childrenOf } from './syntax.js';
export { isGenericName } from './words.js';
export { blameOf, keyPositionAt, placeOf, type Elsewhere, type Host } from './trace.js';
export { isMadeWithKey, presentName } from './world/libraries/table.js';
export type { Names } from './world/index.js';
export type { Wrapper } from './world/wrappers.js';
export type { Command, Hold } from './world/redis/server.js';

/** One report for one mistake: where a place has one of the others too, that one says more. */
const SAID_BETTER: Partial<Record<Defect, readonly Defect[]>> = {
  blindDelete: ['compareInClient', 'deleteAfterLost', 'neverSent'],
  compareThenRenew: ['checkThenSet'],
  missingExpiry: ['nonAtomicExpiry'],
  releaseWithoutAcquire: ['compareInClient'],
};

const NOTHING: Verdict = { findings: [], locks: [], halves: { taken: [], ended: [] }, ways: [] };

const ALONE: Host = { path: '', resolve: () => null, names: NO_NAMES };

/** What may be spent on finding the ways through a file, and on looking into the locks on them. */
const STEPS_FOR_WAYS = 20_000;
const STEPS_FOR_LOCKS = 40_000;
/** Ways to the same key, acted on at the same places, that are asked whether it is a lock. */
const MOST_DOUBTS = 3;

/** What was found before the program was changed. */
export interface Before {
  /** The ways to run again, instead of looking for all. */
  readonly plans: readonly Plan[];
  /** The patterns of keys that are locks. */
  readonly locks: ReadonlySet<string>;
}

/** @param before for a program that was judged already, and then repaired */
export function judge(program: Program, host: Host = ALONE, before: Before | null = null): Verdict {
  const survey = surveyOf(program, host.names.wrappers);
  const { leading, takesAtTop, catches } = survey;
  if ((leading.size === 0 && !takesAtTop) || isAdapter(survey)) return NOTHING;
  const source = sourceOf(program, host, STEPS_FOR_WAYS);
  const { single, pairs } = before ? follow(source, before.plans) : explore(source);
  const traces = single.map(({ trace }) => trace);
  source.budget.steps = STEPS_FOR_LOCKS;
  const findings = new Map<string, Finding>();
  const locks: Lock[] = [];
  const heard = new Set<Node>();
  const seen = new Map<string, number>();
  const doubtful: Case[] = [];
  const guards = new Map<string, Pick<Case, 'alone' | 'hold'>>();

  const changing = ({ plan }: Trace): Case['again'] =>
    remembering((change) => perform(source, { ...plan, ...change }));

  const reporter =
    (alone: Trace, hold: Hold): Case['report'] =>
    ({ defect, site, part = null, range = null, other = null, compared = null, raced = null }) => {
      // What goes wrong in another file is told there.
      if (!isWithin(program, site)) return;
      const id = idOf(defect, site, range);
      if (!findings.has(id))
        findings.set(id, { defect, site, part, range, hold, other, compared, alone, raced });
    };

  const examine = (alone: Trace, hold: Hold): void => {
    if (isIgnored(hold.key, host.names.ignoreKeys)) return;
    const acts = actsOn(alone, hold);
    if (!acts.some((act) => does(act, 'deletes', 'extends', 'misses', 'fails'))) {
      const id = `${hold.taken.site.range[0]} ${hold.pattern}`;
      if (!guards.has(id) && isGuard(alone, hold)) guards.set(id, { alone, hold });
      return;
    }
    const sites = [hold.taken, ...acts.map(({ command }) => command)]
      .flatMap((command) => [command.site, placeOf(command), blameOf(command, hold.key)])
      .map(({ range }) => range[0]);
    // `code ?? '1'` is a token on one way and none on the other.
    const places = [...sites, hold.value.kind, !hold.expiry && !alone.plan.ways].join();
    const doubts = seen.get(places) ?? 0;
    if (doubts >= MOST_DOUBTS || source.budget.steps < 0) return;
    const again = changing(alone);
    const refusal = refuse({ alone, hold, again });
    const entries = alone.plan.steps.flatMap((step) => ('entry' in step ? [step.entry.name] : []));
    const found: Case = { alone, hold, acts, refusal, traces, again, report: reporter(alone, hold) };
    const isSure =
      (before?.locks.has(hold.pattern) ?? false) ||
      isLock({ alone, hold, acts, again, refusal, traces, entries });
    seen.set(places, isSure ? MOST_DOUBTS : doubts + 1);
    if (isSure) lookInto(found);
    else doubtful.push(found);
  };

  const lookInto = (found: Case): void => {
    const { alone, hold, acts } = found;
    locks.push(lockOf(alone, hold, acts));
    // Nobody asks for the value of a lock that is only extended, or found taken.
    if (!acts.every((act) => does(act, 'extends', 'is refused'))) sameValue(found);
    // What a helper does whose code can't be read is its own affair.
    if (hold.taken.library === HOUSE) {
      // Only the helper knows the token: a DEL of the key beside it asks nobody.
      const besides = acts.filter(({ command }) => !compares(command));
      afterExpiry({ ...found, acts: besides });
      return;
    }
    afterExpiry(found);
    afterFailure(found, catches);
    heldBefore(found);
    takeover(found);
    checkThenSet(found);
    dying(found);
    for (const site of told(found)) heard.add(site);
    leftLocked(found, host.throws ?? true);
    loggedToken(found);
    wrongUnit(found);
    missingMethod(found);
    outdatedLock(found);
    neverSent(found);
    endlessRenewal(found);
    deafLoop(found);
    unguardedWrite(found);
    sharedWatch(found);
  };

  for (const trace of traces) for (const hold of takenIn(trace)) examine(trace, hold);
  for (const trace of pairs()) for (const hold of takenIn(trace)) examine(trace, hold);
  // What is a lock for two functions is one for a third, if that names the key: `expire(key)` may be called for any.
  const sure = new Set(locks.map(({ hold }) => hold.pattern));
  for (const found of doubtful) {
    const isNamed = found.acts.every(({ effect }) => tells(patternOf(effect.key)));
    if (isNamed && !isSwept(found) && sure.has(found.hold.pattern)) lookInto(found);
  }
  // Left to its TTL, a lock can still be taken by two at once.
  for (const { alone, hold } of guards.values()) {
    if (sure.has(hold.pattern)) continue;
    const tell = reporter(alone, hold);
    const report: Case['report'] = (finding) => {
      locks.push(lockOf(alone, hold, []));
      tell(finding);
    };
    checkThenSet({ alone, hold, refusal: refuse({ alone, hold, again: changing(alone) }), report });
  }
  const taken = new Set(traces.flatMap((trace) => [...takenIn(trace)].map(({ pattern }) => pattern)));
  // One function gets the id as a parameter, another one reads it from a record.
  const own = new Set(locks.map(({ hold }) => hold.pattern));
  const isKnown = (pattern: string): boolean =>
    own.has(pattern) ||
    own.has(sharedPattern(pattern) ?? '') ||
    fileWith(host.elsewhere?.taken, pattern) !== null;
  for (const { alone, hold, acts, defects } of heldElsewhere(source, single, taken, isKnown)) {
    if (isIgnored(hold.key, host.names.ignoreKeys)) continue;
    locks.push(lockOf(alone, hold, acts));
    const again = changing(alone);
    const tell = reporter(alone, hold);
    const report: Case['report'] = (finding) => {
      if (defects.has(finding.defect)) tell(finding);
    };
    const found = { alone, hold, acts, traces, again, report };
    afterExpiry(found);
    for (const site of told(found)) heard.add(site);
    sharedWatch(found);
  }
  for (const lock of halvesOf(traces, locks).taken) {
    const { alone, hold } = lock;
    const isReleased = fileWith(host.elsewhere?.released, hold.pattern) !== null;
    const isTimed = hold.expiry !== null && hold.expiry !== hold.taken && hasLockKey(hold);
    if (!isReleased && !isCalledLock(hold) && !isTimed) continue;
    locks.push(lock);
    const found = {
      alone,
      hold,
      acts: actsOn(alone, hold),
      traces,
      again: changing(alone),
      report: reporter(alone, hold),
    };
    dying(found);
    if (isReleased) sameValue(found);
  }
  const inOrder = [...findings.values(), ...handWritten(locks, findings.values())]
    .filter(
      ({ defect, site }) =>
        !SAID_BETTER[defect]?.some((other) => findings.has(idOf(other, site, null))) &&
        !(defect === 'droppedRenewal' && heard.has(site)),
    )
    .sort((a, b) => a.site.range[0] - b.site.range[0]);
  const renewed = new Set(locks.flatMap((lock) => (lock.renewed ? [lock.hold.taken.site] : [])));
  return {
    findings: inOrder,
    locks: locks.map((lock) => ({ ...lock, renewed: renewed.has(lock.hold.taken.site) })),
    halves: halvesOf(traces, locks),
    ways: traces,
  };
}

/** `deleteRoom(id)` means to delete the lock of that room. Who deletes all that a search finds hits the locks of others. */
const isSwept = ({ acts, alone }: Case): boolean =>
  acts.every(({ command }) => functionsAround(command).some(isSweepName)) && !alone.commands.some(searches);

/** The moments ask for the same second run more than once. */
function remembering(run: Case['again']): Case['again'] {
  const known = new Map<string, Trace>();
  return (change) => {
    const { rival, fails, down, steps, ways } = change;
    if (steps || ways) return run(change);
    const id = `${rival?.when ?? ''} ${rival?.at ?? ''} ${fails ?? ''} ${down?.join() ?? ''}`;
    const trace = known.get(id) ?? run(change);
    known.set(id, trace);
    return trace;
  };
}

/** What a script writes beside the lock that it takes, such as the counter of its fencing tokens, is none. */
const takenIn = ({ commands }: Trace): ReadonlySet<Hold> =>
  new Set(
    commands.flatMap(({ effects }) => {
      const deeds = effects.some(({ deed }) => deed === 'takes') ? ['takes'] : ['counts', 'writes'];
      return effects.flatMap(({ deed, hold }) => (hold && deeds.includes(deed) ? [hold] : []));
    }),
  );

const idOf = (defect: Defect, site: Node, range: Finding['range']): string =>
  `${defect}@${site.range[0]}${range?.join() ?? ''}`;
