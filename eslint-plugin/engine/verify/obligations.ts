/** Holds a fixed lock to the table of obligations: it has to show all that it showed before, and to spare its successor. */
import type { AnalysisResult, Sighting } from '../checkers/result/findings.ts';
import { localSite } from '../explore/sites.ts';
import { BASES, type Basis, type BasisName } from '../knowledge/basis.ts';
import { isTokenDefect, obligationRefutedBy, type Defect } from '../knowledge/defects.ts';
import { OBLIGATION_NAMES, type Obligation } from '../knowledge/obligations.ts';
import type { KeyState } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';

/** Selects the paths of one lock, in the analysis before the fix and in the one after it. */
export type IsOwn = (one: { readonly keyState: KeyState }) => boolean;

const listBases = ({ bases }: AnalysisResult, isOwn: IsOwn, obligation: Obligation): Basis[] =>
  bases.filter((one) => isOwn(one) && BASES[one.name].obligations.includes(obligation));

const isRefuted = ({ sightings }: AnalysisResult, isOwn: IsOwn, obligation: Obligation): boolean =>
  sightings.some((one) => isOwn(one) && obligationRefutedBy(one.defect) === obligation);

const hasKind = (bases: readonly Basis[], kind: 'gap' | 'run'): boolean =>
  bases.some(({ name }) => BASES[name].kind === kind);

/** These say where the work runs. They were there before the fix, unless `findLostObligation` finds them. */
const ABOUT_WORK: ReadonlySet<BasisName> = new Set(['workNotAwaited', 'workOutsideLock']);

/** An exit that was not followed can only keep the lock for too long. */
const mayHideRace = ({ name }: Basis): boolean =>
  BASES[name].kind === 'gap' &&
  !ABOUT_WORK.has(name) &&
  BASES[name].obligations.some((one) => one !== 'exits');

export const findGap = ({ bases }: AnalysisResult, isOwn: IsOwn): Node | null =>
  bases.filter(isOwn).find(mayHideRace)?.site ?? null;

/** The place of an obligation that runs showed before the fix, and no longer show. A refuted one is the caller's to judge. */
export function findLostObligation(before: AnalysisResult, after: AnalysisResult, isOwn: IsOwn): Node | null {
  // A key that nothing releases is a mere cooldown once its acquire is right.
  const isCooldown = listBases(before, isOwn, 'releases').every(({ name }) => name === 'leftToExpire');
  if (isCooldown && !after.locks.some(isOwn)) return null;
  for (const obligation of OBLIGATION_NAMES.filter((name) => !isRefuted(after, isOwn, name))) {
    const [old, now] = [listBases(before, isOwn, obligation), listBases(after, isOwn, obligation)];
    const [first] = old;
    const wasShown = hasKind(old, 'run') && !hasKind(old, 'gap') && !isRefuted(before, isOwn, obligation);
    // The lock may come to rely on a library or on its callers for its token, but it must not lose its release.
    const isShown = now.some(({ name }) => name !== 'leftToExpire');
    if (first && wasShown && (!isShown || hasKind(now, 'gap')))
      return now.find(({ name }) => BASES[name].kind === 'gap')?.site ?? first.site;
  }
  return null;
}

/** Identifies a lock in both versions of a program, because the nodes of a fixed one keep their offsets. */
export const idOfLock = ({ acquire, pattern }: KeyState): string =>
  `${Math.ceil(localSite(acquire).range[0])} ${pattern}`;

/** Why a lock does not pass: a defect, or without one a gap. */
export interface Objection {
  readonly defect: Defect | null;
  readonly site: Node;
}

/** A lock with only these gaps still keeps its token from others, so a fix can make it worse. */
const ABOUT_FLOW: ReadonlySet<BasisName> = new Set([...ABOUT_WORK, 'endsHeld']);

/**
 * By the id of each lock whose runs have refuted an obligation or left a gap.
 * @param before the analysis of the original program, whose gaps about the flow of a request do not count
 */
export const listObjections = (
  { sightings, bases }: AnalysisResult,
  before: AnalysisResult,
): Map<string, Objection> =>
  new Map<string, Objection>([
    ...bases
      .filter(({ name }) => BASES[name].kind === 'gap')
      .filter(
        ({ name, keyState }) =>
          !ABOUT_FLOW.has(name) ||
          !before.bases.some((old) => old.name === name && idOfLock(old.keyState) === idOfLock(keyState)),
      )
      .map(({ keyState, site }) => [idOfLock(keyState), { defect: null, site }] as const),
    ...sightings
      .filter(({ defect, confidence }) => confidence === 'confirmed' && obligationRefutedBy(defect))
      .map(({ keyState, defect, site }) => [idOfLock(keyState), { defect, site }] as const),
  ]);

/** The fixed program is checked with every lock taken as confirmed. The defects that a likely lock had before would then look new. */
export function withoutKnownDefects(after: AnalysisResult, before: AnalysisResult): AnalysisResult {
  const idOf = ({ keyState, defect }: Sighting): string => `${idOfLock(keyState)} ${defect}`;
  const likely = new Set(
    before.locks.flatMap(({ confidence, keyState }) => (confidence === 'likely' ? keyState : [])),
  );
  const known = new Set(before.sightings.filter(({ keyState }) => likely.has(keyState)).map(idOf));
  return { ...after, sightings: after.sightings.filter((one) => !known.has(idOf(one))) };
}

export const isLike =
  (sighting: Sighting) =>
  (other: Sighting): boolean =>
    other.defect === sighting.defect && other.keyState.pattern === sighting.keyState.pattern;

/**
 * A defect in another file's helper may be reported at its call, where the analysis has only a sighting of it. Returns that defect if
 * the fix leaves it, or else a new one.
 * @param after the analysis of the fixed program on the path of the sighting
 */
export function findRemainingSighting(
  reported: Sighting,
  before: AnalysisResult,
  after: AnalysisResult,
  { mayRevealToken }: { readonly mayRevealToken: boolean },
): Sighting | null {
  const countSites = (all: readonly Sighting[]): number =>
    new Set(all.filter(isLike(reported)).map(({ site }) => site)).size;
  const onPath = before.sightings.filter(({ baselineTrace }) => baselineTrace === reported.baselineTrace);
  if (countSites(after.sightings) >= countSites(onPath)) return reported;
  const isAdded = (one: Sighting): boolean =>
    !!obligationRefutedBy(one.defect) &&
    !(mayRevealToken && isTokenDefect(one.defect)) &&
    !before.sightings.some(isLike(one));
  return after.sightings.find(isAdded) ?? null;
}
