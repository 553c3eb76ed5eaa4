/** Reduces a finding's traces to the steps of its race. */
import {
  callStack,
  isTokenDefect,
  keyNamesOf,
  replayWithEqualValue,
  SHORTEST_TTL_MS,
  type Command,
  type Defect,
  type Finding,
  type TOKEN_DEFECTS,
} from 'lockproof-engine';
import { findFile } from '../semantic/sources.ts';
import { findRelease } from './holds.ts';
import type { LockRace, RaceCost, RaceDeed, RaceStep } from './race-diagram.ts';

import type { Node } from '../support/types.ts';
import type { FileLock } from './index.ts';
import { outlineOf } from './outline.ts';
import { hasScenario, scenarioRace, type ScenarioName } from './race-scenarios.ts';
import {
  commandStep,
  describeExchange,
  expiryStep,
  locateStep,
  rivalDeeds,
  siteOf,
  stepsOfTrace,
} from './race-steps.ts';

/** The defects whose race is neither a scenario nor that of two equal tokens. */
type TracedDefect = Exclude<Defect, ScenarioName | 'wrongUnit' | (typeof TOKEN_DEFECTS)[number]>;

/** The harmful step of each defect whose race is drawn from its trace. Null if it has no race, as a logged token has none. */
const HARM: Partial<Record<Defect, RaceDeed | null>> & Record<TracedDefect, RaceDeed | null> = {
  blindDelete: 'deletes',
  blindRenew: 'extends',
  cannotFail: 'ignoresRefusal',
  checkThenSet: null,
  clearedExpiry: 'dies',
  compareInClient: 'deletes',
  compareThenRenew: 'extends',
  deafLoop: null,
  deleteAfterLost: 'deletes',
  droppedRenewal: 'ignoresLoss',
  endlessRenewal: null,
  errorCountsAsAcquired: null,
  failingRelease: null,
  handWritten: null,
  invertedCheck: 'ignoresRefusal',
  invertedReply: 'ignoresRefusal',
  leavesLocked: 'leaves',
  loggedToken: null,
  missingExpiry: 'dies',
  missingMethod: null,
  missingTtl: null,
  nonAtomicExpiry: 'dies',
  outdatedLock: null,
  releaseOfNothing: null,
  releaseWithoutAcquire: 'deletes',
  setWithoutNx: null,
  sharedWatch: null,
  swallowedLoss: 'ignoresLoss',
  throwsLocked: 'throws',
  uncheckedAcquire: 'ignoresRefusal',
  uncheckedRelease: 'ignoresLoss',
  unguardedScript: 'deletes',
  unrenewedLease: null,
};

/** Null where nothing can be drawn. */
export function raceOf(finding: Finding, lock: FileLock): LockRace | null {
  const { defect, keyState, site, details } = finding;
  const { key, ttlMs } = outlineOf(lock);
  const name = scenarioNameOf(finding);
  // The scenarios of a leak end with the lock's expiry.
  if (hasScenario(name) && (keyState.expiry || !HARM[defect]))
    return scenarioRace(
      name,
      { site, acquire: lock.acquire?.call, ...details },
      { key: keyOf(finding, lock), ttlMs: details?.ttlMs ?? ttlMs },
      { trace: finding.faultTrace ?? finding.baselineTrace, keyState },
    );
  if (isTokenDefect(defect)) {
    const steps = tokenSteps(finding);
    const cost = defect === 'lostRelease' ? 'lockedUntilExpiry' : costOf(steps?.at(-1)?.deed ?? 'deletes');
    return steps && { key, ttlMs, steps, cost };
  }
  const deed = defect === 'unguardedScript' ? deedInScript(finding) : HARM[defect];
  if (!deed) return null;
  const steps = stepsTo(deed, finding);
  return steps && { key, ttlMs, steps, cost: costOf(deed) };
}

/** True for a TTL in the wrong unit that is too short for the runtime, so that no request gets the lock. */
export const isRejectedByRuntime = ({ details, keyState }: Finding): boolean =>
  keyState.acquire.library === 'lockproof' && (details?.ttlMs ?? Infinity) < SHORTEST_TTL_MS;

function scenarioNameOf(finding: Finding): string {
  const { defect, details } = finding;
  if (defect === 'wrongUnit' && isRejectedByRuntime(finding)) return 'refusedTtl';
  if (defect === 'wrongUnit') return details?.msPerUnit === 1 ? 'tooShort' : 'tooLong';
  if (defect === 'workOutsideLock' && details?.isLater) return 'holdReleasedEarly';
  return details?.isOfProcess ? 'processKey' : defect;
}

/** Through a wrapper, the caller's key says more than the name of the wrapper's parameter. */
export function keyOf({ details, keyState }: Finding, lock: FileLock): string {
  if (details && !lock.acquire) return keyState.pattern;
  const isWrapped = details && (details.acquire !== lock.acquire?.call || lock.acquire.isSentElsewhere);
  return (isWrapped ? keyNamesOf(keyState.acquire).pattern : null) ?? outlineOf(lock).key;
}

function costOf(deed: RaceDeed): RaceCost {
  if (deed === 'deletes') return 'thirdEnters';
  if (deed === 'dies' || deed === 'leaves' || deed === 'throws') return 'lockedForever';
  return 'bothWork';
}

const deedInScript = ({ faultTrace, range }: Finding): RaceDeed =>
  faultTrace?.commands.some(({ effects }) =>
    effects.some((effect) => effect.range?.[0] === range?.[0] && effect.kind === 'extend'),
  )
    ? 'extends'
    : 'deletes';

function stepsTo(deed: RaceDeed, finding: Finding): RaceStep[] | null {
  if (deed === 'dies' || deed === 'leaves' || deed === 'throws') return leakSteps(deed, finding);
  return finding.faultTrace?.plan.interleaving?.when === 'alreadyHeld'
    ? contentionSteps(deed, finding)
    : expirySteps(deed, finding);
}

/** Null unless the trace shows the harm. */
function tokenSteps(finding: Finding): RaceStep[] | null {
  const { defect, baselineTrace, faultTrace, keyState, origin, site } = finding;
  const isAlike = defect !== 'sharedSlot' && defect !== 'lostRelease';
  const trace = faultTrace ?? replayWithEqualValue(baselineTrace, keyState);
  const steps = (trace && stepsOfTrace(trace, keyState, isAlike)) ?? [];
  if (defect !== 'lostRelease') return steps.some(({ isHarm }) => isHarm) ? steps : null;
  // B has ended, and its key is still there.
  const place = origin && findFile(origin) === findFile(site) ? origin : null;
  return [...steps, { ...locateStep(place), who: 'B', deed: 'leaves', holder: 'B', isHarm: true }];
}

/** A never releases, so B is refused. */
function leakSteps(deed: 'dies' | 'leaves' | 'throws', finding: Finding): RaceStep[] | null {
  const { keyState } = finding;
  const place = endOf(deed, finding);
  if (!place) return null;
  const trace = finding.faultTrace ?? finding.baselineTrace;
  // A crash stops A for good after its acquire.
  const after = deed === 'dies' ? keyState.acquire.eventIndex : trace.events.length - 1;
  const [attempt] = rivalDeeds({ trace, keyState }, { after, expires: false, finishes: false });
  return [
    commandStep('A', 'takesForever', keyState.acquire, 'A'),
    { ...locateStep(place), who: 'A', deed, holder: 'A', isHarm: true },
    ...(attempt === 'isRefused' ? [commandStep('B', attempt, keyState.acquire, 'A')] : []),
  ];
}

/** The last line that A executes or, after a crash, the first that it skips. */
function endOf(deed: 'dies' | 'leaves' | 'throws', finding: Finding): Node | null {
  if (deed === 'leaves') return finding.site;
  if (deed === 'throws') return finding.details?.counterpart ?? null;
  return finding.related ? siteOf(finding.related) : releaseIn(finding);
}

/** B has the lock, and A acts as if it had it. */
function contentionSteps(deed: RaceDeed, finding: Finding): RaceStep[] {
  const { keyState, faultTrace, related } = finding;
  const attempt = faultTrace?.commands[keyState.acquire.number] ?? keyState.acquire;
  const notices =
    related && related.number < keyState.acquire.number
      ? commandStep('A', 'reads', related, 'B')
      : commandStep('A', 'isRefused', attempt, 'B');
  return [
    commandStep('B', 'takes', keyState.acquire, 'B'),
    ...(deed === 'ignoresRefusal' ? [] : [notices]),
    harmStep(deed, finding, deed === 'ignoresRefusal' ? attempt : commandAt(finding)),
  ];
}

/** The lock expires while A works, B acquires it, and A acts as if it still had it. */
function expirySteps(deed: RaceDeed, finding: Finding): RaceStep[] | null {
  const { defect, keyState, baselineTrace, faultTrace, related } = finding;
  const harm = commandAt(finding);
  if (!harm) return null;
  const takeover = faultTrace?.plan.interleaving?.at ?? harm.number;
  const read = related === keyState.acquire ? null : related;
  const isEarly = !!read && read.number < takeover;
  const late = defect === 'deleteAfterLost' ? 'isTold' : 'mistakes';
  const { events, commands } = baselineTrace;
  const end = commands[takeover]?.eventIndex ?? events.findIndex(({ site }) => site === finding.site);
  return [
    commandStep('A', 'takes', keyState.acquire, 'A'),
    ...(read && isEarly ? [commandStep('A', 'reads', read, 'A')] : []),
    expiryStep(baselineTrace, (isEarly ? read : keyState.acquire).eventIndex, end),
    commandStep('B', 'takes', keyState.acquire, 'B'),
    ...(read && !isEarly ? [commandStep('A', late, read, 'B')] : []),
    harmStep(deed, finding, harm),
  ];
}

function harmStep(deed: RaceDeed, finding: Finding, command: Command | null): RaceStep {
  const { site, range } = finding;
  return {
    ...locateStep(site),
    ...(range && { range }),
    redis: command && describeExchange(command),
    who: 'A',
    deed,
    holder: deed === 'deletes' ? null : 'B',
    isHarm: true,
  };
}

/** The command of the fault trace that has the finding's site on its call stack. */
function commandAt({ site, faultTrace, baselineTrace }: Finding): Command | null {
  const { commands, plan } = faultTrace ?? baselineTrace;
  const isThere = (command: Command): boolean =>
    [command, ...callStack(command)].some((call) => call.site === site);
  const start = plan.interleaving?.at ?? 0;
  return commands.find((command) => command.number >= start && isThere(command)) ?? null;
}

/** The release in the baseline trace. */
export const releaseIn = ({ baselineTrace, keyState }: Finding): Node | null =>
  siteOf(findRelease(baselineTrace, keyState));
