/**
 * Checks the five obligations as invariants over whole traces, and alone marks one as shown. It runs after the checkers, and uses their
 * queries and their descriptions of defects. A violation that no checker has named is a finding if it is exact and the monitor can name
 * its defect, and a gap otherwise. It also withdraws one finding: the dropped renewal of a leader that is shown to stop.
 */
import { findOtherPaths } from '../checkers/every-path.ts';
import { findGuess } from '../checkers/guesses/index.ts';
import { idOfCaller } from '../checkers/lifetime/index.ts';
import type { FindingCollector } from '../checkers/result/collector.ts';
import type { Sighting } from '../checkers/result/findings.ts';
import { findClosingCallback } from '../checkers/section/closing-callback.ts';
import { openSection, siteIn, type Section } from '../checkers/section/section.ts';
import { isTokenAdvice } from '../lock/token-sources.ts';
import { isLock, type ClassifiedKey } from '../classify/index.ts';
import { isSectionOfOtherFile } from '../explore/called-sections.ts';
import { creationKind } from '../explore/commands.ts';
import { withLockBudget } from '../explore/path.ts';
import { localSite } from '../explore/sites.ts';
import { BASES, type Basis } from '../knowledge/basis.ts';
import { obligationRefutedBy } from '../knowledge/defects.ts';
import { isSameKey } from '../lock/key.ts';
import { isAcquiredElsewhere, type KeyState } from '../models/redis/server.ts';
import { heldKeyHasTtl } from './ends.ts';
import { refusalStopsWork, workEndsUnderLock } from './excludes.ts';
import { everyExitReleases } from './exits/index.ts';
import { acquireIsElsewhere } from './halves.ts';
import type { Invariant, Outcome, Request, Violation } from './invariant.ts';
import { releaseRemovesKey, releaseSurvivesNeighbour } from './releases.ts';
import { playLife } from './scenarios/index.ts';
import { overlappingTokensDiffer, takeoverIsSpared, tokenStaysRandom } from './spares-successor.ts';
import { releaseWaitsForSlowWork } from './timing.ts';

const OF_WHOLE_LOCK: readonly Invariant[] = [
  workEndsUnderLock,
  releaseWaitsForSlowWork,
  refusalStopsWork,
  heldKeyHasTtl,
  releaseRemovesKey,
  releaseSurvivesNeighbour,
  everyExitReleases,
  overlappingTokensDiffer,
  tokenStaysRandom,
  takeoverIsSpared,
];

const OF_RELEASE_ALONE: readonly Invariant[] = [acquireIsElsewhere, takeoverIsSpared];

/** Go, Java and Python are not held to the obligations, so only the findings of these count, and the run of two requests. */
const OF_PREVIEWS: readonly Invariant[] = [everyExitReleases, overlappingTokensDiffer];

/** @returns the locks that have a violation and are not among `keys` */
export function monitorLocks(keys: readonly ClassifiedKey[], collector: FindingCollector): ClassifiedKey[] {
  const others = findOtherPaths(keys);
  const requests = groupByRequest([...keys.filter(isLock), ...others], collector);
  const found = [...requests.flatMap(checkInvariants), ...playScenarios(requests)];
  const known = { sightings: indexByLock(collector.sightings), bases: indexByLock(collector.bases) };
  const outcomes = found.filter((outcome) => 'basis' in outcome || !isExplained(outcome, known));
  for (const outcome of outcomes) record(outcome, collector);
  const violated = new Set(outcomes.flatMap((outcome) => ('gap' in outcome ? outcome.path.keyState : [])));
  return others.filter(({ keyState }) => violated.has(keyState));
}

function checkInvariants(request: Request): Outcome[] {
  const { baselineTrace, keyState } = request.main;
  const { context } = baselineTrace;
  const isAlone = isAcquiredElsewhere(keyState);
  if (isAlone && context.hasThreads) return [];
  const invariants = isAlone ? OF_RELEASE_ALONE : context.hasThreads ? OF_PREVIEWS : OF_WHOLE_LOCK;
  const outcomes =
    withLockBudget(context, keyState, () => invariants.flatMap((check) => check(request))) ?? [];
  const countsInPreview = (outcome: Outcome): boolean =>
    'gap' in outcome ? !!outcome.report : BASES[outcome.basis].obligations.includes('sparesSuccessor');
  return context.hasThreads ? outcomes.filter(countsInPreview) : outcomes;
}

/** Each key is played once, from its outermost acquire if this file has one. What that shows holds for all of its paths. */
function playScenarios(requests: readonly Request[]): Outcome[] {
  const depthOf = ({ keyState }: Section): number =>
    isAcquiredElsewhere(keyState) ? 0 : keyState.acquire.callStack.length;
  // A run that starts at a renewal by SET takes that for an acquire.
  const isPlainWrite = ({ keyState }: Section): boolean => creationKind(keyState) !== 'acquire';
  const paths = requests
    .map(({ main }) => main)
    .filter(({ lifetime, baselineTrace }) => lifetime !== 'section' && !baselineTrace.context.hasThreads)
    .sort((a, b) => Number(isPlainWrite(a)) - Number(isPlainWrite(b)) || depthOf(b) - depthOf(a));
  const played = paths.filter(
    (path) => path === paths.find((other) => isSameKey(other.keyState.key, path.keyState)),
  );
  return played.flatMap((main) => {
    const { baselineTrace, keyState } = main;
    const alike = paths.filter(
      (path) =>
        path === main || (!isAcquiredElsewhere(path.keyState) && isSameKey(path.keyState.key, keyState)),
    );
    const outcomes = withLockBudget(baselineTrace.context, keyState, () => playLife(main)) ?? [];
    return outcomes.flatMap((outcome): Outcome[] =>
      'basis' in outcome ? alike.map((path) => ({ ...outcome, path })) : [outcome],
    );
  });
}

function record(outcome: Outcome, collector: FindingCollector): void {
  const { path, site } = outcome;
  // A leader may drop the reply of its renewal if it learns of a loss in another way.
  if ('basis' in outcome && outcome.basis === 'deposedStops')
    for (const sighting of collector.sightings)
      if (sighting.defect === 'droppedRenewal' && isSameKey(sighting.keyState.key, path.keyState))
        path.clear(sighting);
  if ('basis' in outcome) collector.addBasis(outcome.basis, path.keyState, site);
  else if (outcome.report) path.report(outcome.report, outcome.witness);
  else {
    const guess = findGuess(outcome.gap, path, outcome.witness);
    path.restOn(guess?.name ?? outcome.gap, guess?.site ?? site);
  }
}

function groupByRequest(keys: readonly ClassifiedKey[], collector: FindingCollector): Request[] {
  const neighbours = keys.map((key) => openSection(collector.contextFor(key)));
  const groups = Map.groupBy(neighbours, ({ keyState }) =>
    [isAcquiredElsewhere(keyState), idOfCaller(keyState)].join(),
  );
  const overlapped = new Set([...collector.overlaps.keys()].map(({ acquire }) => localSite(acquire)));
  const seen = new Set<string>();
  const isNew = (path: Section): boolean => {
    const { owner, release, keyState } = path;
    if (!owner?.fn || !release) return false;
    const closer = findClosingCallback(path)?.call ?? owner;
    const sites = [localSite(keyState.acquire), siteIn(owner, keyState.acquire), siteIn(closer, release)];
    return seen.size < seen.add(sites.map(({ range }) => range.join()).join()).size;
  };
  return [...groups.values()].map((paths) => {
    const usual = paths.filter(({ baselineTrace }) => !baselineTrace.plan.failingCall);
    return {
      main: usual.find(({ release }) => release) ?? usual[0] ?? paths[0],
      paths,
      overlaps: paths.flatMap(({ keyState }) => collector.overlaps.get(keyState) ?? []),
      isOverlapped: overlapped.has(localSite(paths[0].keyState.acquire)),
      distinctSections: usual
        .filter((path) => !isSectionOfOtherFile(path.baselineTrace, path.keyState))
        .filter(isNew),
      neighbours,
    };
  });
}

type OfLock<Item> = (path: Violation['path']) => readonly Item[];

/** A section is known by its acquire. A lock that outlives its request is known by its key too. */
function indexByLock<Item extends { readonly keyState: KeyState }>(items: readonly Item[]): OfLock<Item> {
  const bySite = Map.groupBy(items, ({ keyState }) => localSite(keyState.acquire));
  return ({ keyState, lifetime }) => [
    ...(bySite.get(localSite(keyState.acquire)) ?? []),
    ...(lifetime === 'section' ? [] : items.filter((item) => isSameKey(item.keyState.key, keyState))),
  ];
}

/** True if a checker has named a defect or a gap of the same obligation, or has accepted this kind of violation. */
function isExplained(
  { gap, path, report, excuses = [] }: Violation,
  { sightings, bases }: { sightings: OfLock<Sighting>; bases: OfLock<Basis> },
): boolean {
  // Each exit is a finding of its own, and so is each piece of work that goes on after a takeover.
  if (report && ['deposedWorks', 'endsHeld', 'lateOwnerWorks'].includes(gap)) return false;
  const { obligations } = BASES[gap];
  // The option of `unawaitedWork` may be off, whereas work that is all outside the lock is always reported.
  const refutes = ({ defect, keyState }: Sighting): boolean =>
    !isTokenAdvice(defect, keyState) &&
    defect !== 'unawaitedWork' &&
    obligations.some((name) => name === obligationRefutedBy(defect));
  const explains = ({ name }: Basis): boolean =>
    excuses.some((excuse) => excuse === name) ||
    (BASES[name].kind === 'gap' && BASES[name].obligations.some((each) => obligations.includes(each)));
  const caveats = bases(path).filter((basis) => basis.name !== 'workNotAwaited');
  return sightings(path).some(refutes) || caveats.some(explains);
}
