/** Reduces a finding's traces to the steps of its race. */
import { keyNamesOf, localSite, type Command, type Defect, type Finding } from 'lockproof-engine';
import type { LockRace, RaceCost, RaceDeed, RaceStep } from '../race.js';

import type { Node } from '../types.js';
import type { Lock } from './index.js';
import { outlineOf } from './outline.js';
import { hasScenario, locateStep, scenarioRace } from './race-scenarios.js';

/** The harmful step of each defect. Other defects, such as a logged token, have no race. */
const HARM: Partial<Record<Defect, RaceDeed>> = {
  blindDelete: 'deletes',
  blindRenew: 'extends',
  businessValue: 'deletes',
  cannotFail: 'ignoresRefusal',
  compareInClient: 'deletes',
  compareThenRenew: 'extends',
  deleteAfterLost: 'deletes',
  droppedRenewal: 'ignoresLoss',
  fixedValue: 'deletes',
  invertedReply: 'ignoresRefusal',
  leavesLocked: 'leaves',
  missingExpiry: 'dies',
  nonAtomicExpiry: 'dies',
  releaseWithoutAcquire: 'deletes',
  sharedToken: 'deletes',
  swallowedLoss: 'ignoresLoss',
  throwsLocked: 'throws',
  uncheckedAcquire: 'ignoresRefusal',
  uncheckedRelease: 'ignoresLoss',
  unguardedScript: 'deletes',
  unguardedWrite: 'writes',
  weakToken: 'deletes',
};

/** Two requests store the same value: the release cannot distinguish them. */
const SAME_VALUE: ReadonlySet<Defect> = new Set(['businessValue', 'fixedValue', 'sharedToken', 'weakToken']);

/** Null where nothing can be drawn. */
export function raceOf(finding: Finding, lock: Lock): LockRace | null {
  const { defect, keyState, site, details } = finding;
  const { key, ttlMs } = outlineOf(lock);
  const name = defect === 'wrongUnit' ? (details?.msPerUnit === 1 ? 'tooShort' : 'tooLong') : defect;
  // The scenarios of a leak end with the lock's expiry.
  if (hasScenario(name) && (keyState.expiry || !HARM[defect]))
    return scenarioRace(
      name,
      { site, acquire: lock.acquire?.call, ...details },
      { key: keyOf(finding, lock), ttlMs: details?.ttlMs ?? ttlMs },
    );
  const deed = defect === 'unguardedScript' ? deedInScript(finding) : HARM[defect];
  if (!deed) return null;
  const steps = stepsTo(deed, finding);
  return steps && { key, ttlMs, steps, cost: costOf(deed) };
}

/** Through a wrapper, the caller's key says more than the name of the wrapper's parameter. */
export function keyOf({ details, keyState }: Finding, lock: Lock): string {
  if (details && !lock.acquire) return keyState.pattern;
  const isWrapped = details && (details.acquire !== lock.acquire?.call || lock.acquire.isSentElsewhere);
  return (isWrapped ? keyNamesOf(keyState.acquire).pattern : null) ?? outlineOf(lock).key;
}

function costOf(deed: RaceDeed): RaceCost {
  if (deed === 'deletes') return 'thirdEnters';
  if (deed === 'writes') return 'overwritten';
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

/** A never releases, so B is refused. */
function leakSteps(deed: 'dies' | 'leaves' | 'throws', finding: Finding): RaceStep[] | null {
  const { keyState } = finding;
  const place = endOf(deed, finding);
  if (!place) return null;
  return [
    commandStep('A', 'takesForever', keyState.acquire, 'A'),
    { ...locateStep(place), who: 'A', deed, holder: 'A', isHarm: true },
    commandStep('B', 'isRefused', keyState.acquire, 'A'),
  ];
}

/** The last line that A executes or, after a crash, the first that it skips. */
function endOf(deed: 'dies' | 'leaves' | 'throws', finding: Finding): Node | null {
  if (deed === 'leaves') return finding.site;
  if (deed === 'throws') return finding.details?.counterpart ?? null;
  const next = finding.related ?? releaseOf(finding);
  return next && siteOf(next);
}

/** B has the lock, and A acts as if it had it. */
function contentionSteps(deed: RaceDeed, finding: Finding): RaceStep[] {
  const { keyState, faultTrace } = finding;
  const attempt = faultTrace?.commands[keyState.acquire.number] ?? keyState.acquire;
  return [
    commandStep('B', 'takes', keyState.acquire, 'B'),
    ...(deed === 'ignoresRefusal' ? [] : [commandStep('A', 'isRefused', attempt, 'B')]),
    harmStep(deed, finding, deed === 'ignoresRefusal' ? attempt : commandAt(finding)),
  ];
}

/** The lock expires while A works, B acquires it, and A acts as if it still had it. */
function expirySteps(deed: RaceDeed, finding: Finding): RaceStep[] | null {
  const { defect, keyState, faultTrace, related } = finding;
  const isAlike = SAME_VALUE.has(defect);
  const harm = isAlike ? releaseOf(finding) : commandAt(finding);
  if (!harm && deed !== 'writes') return null;
  const takeover = faultTrace?.plan.interleaving?.at ?? harm?.number ?? Infinity;
  const read = isAlike ? ownerReadBefore(harm, finding) : related === keyState.acquire ? null : related;
  const isEarly = !!read && !isAlike && read.number < takeover;
  const late = defect === 'deleteAfterLost' ? 'isTold' : 'mistakes';
  return [
    commandStep('A', 'takes', keyState.acquire, 'A'),
    ...(read && isEarly ? [commandStep('A', 'reads', read, 'A')] : []),
    {
      ...locateStep(workBetween(finding, isEarly ? read : keyState.acquire, takeover)),
      who: 'A',
      deed: 'outlives',
      holder: null,
      isHarm: false,
    },
    commandStep('B', isAlike ? 'takesAlike' : 'takes', keyState.acquire, 'B'),
    ...(read && !isEarly ? [commandStep('A', late, read, 'B')] : []),
    harmStep(deed, finding, harm),
  ];
}

const ownerReadBefore = (
  release: Command | null,
  { baselineTrace, keyState }: Finding,
): Command | undefined =>
  baselineTrace.commands
    .slice(keyState.acquire.number + 1, release?.number)
    .findLast(
      ({ name, effects }) => name === 'get' && effects.some((effect) => effect.keyState === keyState),
    );

function harmStep(deed: RaceDeed, finding: Finding, command: Command | null): RaceStep {
  const { defect, site, range } = finding;
  const place = SAME_VALUE.has(defect) && command ? locateStep(siteOf(command)) : locateStep(site);
  return {
    ...place,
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
  const isThere = (command: Command): boolean => {
    if (command.site === site) return true;
    for (let call = command.activation; call.caller; call = call.caller) if (call.site === site) return true;
    return false;
  };
  return (
    commands.find((command) => command.number >= (plan.interleaving?.at ?? 0) && isThere(command)) ?? null
  );
}

/** The release in the baseline trace. */
export function releaseIn(finding: Finding): Node | null {
  const release = releaseOf(finding);
  return release && siteOf(release);
}

const releaseOf = ({ baselineTrace, keyState }: Finding): Command | null =>
  baselineTrace.commands.find(({ effects }) =>
    effects.some((effect) => effect.keyState === keyState && effect.kind === 'delete'),
  ) ?? null;

/** The last call that A awaits before B acquires. */
function workBetween({ baselineTrace, site: late }: Finding, last: Command, takeover: number): Node | null {
  const { events, commands } = baselineTrace;
  const end = commands[takeover]?.eventIndex ?? events.findIndex(({ site }) => site === late);
  const work = events.slice(last.eventIndex + 1, end).filter((event) => {
    const { kind, site, scope } = event;
    const isAwaited = kind === 'call' && site.parent?.type === 'AwaitExpression';
    return isAwaited && isHere(event) && !scope.activation.background;
  });
  return work.at(-1)?.site ?? null;
}

const isHere = ({ scope }: Finding['baselineTrace']['events'][number]): boolean =>
  scope.activation.module.tag === '';

const siteOf = (command: Command): Node | null => (command.number < 0 ? null : localSite(command));

const commandStep = (
  who: RaceStep['who'],
  deed: RaceDeed,
  command: Command,
  holder: RaceStep['holder'],
): RaceStep => ({
  ...locateStep(siteOf(command)),
  who,
  deed,
  holder,
  isHarm: false,
});

/** Null for a lock library, whose real commands are not modelled. */
function describeExchange({ name, reply, library, number }: Command): RaceStep['redis'] {
  const answer =
    reply?.kind === 'reply' ? reply.variants[0] : reply?.kind === 'constant' ? reply.value : undefined;
  if (library !== null || number < 0 || answer === undefined) return null;
  return { command: name.toUpperCase(), reply: answer === null ? 'nil' : String(answer) };
}
