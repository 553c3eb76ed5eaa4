/** What a lock's verdict rests on, as plain data. */
import { BASES, obligationRefutedBy, type BasisName, type Sighting } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import { locationOf } from '../../frontends/parse/lines.ts';
import { distinct } from '../../support/groups.ts';
import type { FileLock } from '../../locks/index.ts';
import { findUnsureOptions } from '../../locks/unsure-options.ts';
import { fill, type Text } from '../../support/text.ts';
import type { Node } from '../../support/types.ts';
import { calleeName } from '../../semantic/syntax/ast.ts';
import { findAnnotation } from '../../semantic/syntax/annotations.ts';
import { locate } from '../../semantic/sources.ts';
import { isFallback } from './helper-defects.ts';
import { listUnfollowedRenewals } from './unfollowed-renewals.ts';
import type { OpenFile } from '../interfaces.ts';
import type { Basis, Gap, Location, LockFragment, Refutation, Use } from '../records/index.ts';

/** `// lockproof: lock` on the acquire accepts what could not be followed, which then counts as an assumption. */
export const isAccepted = ({ acquire }: FileLock): boolean =>
  !!acquire && findAnnotation(acquire.call) === 'lock';

const isGap = (lock: FileLock, name: BasisName): boolean => BASES[name].kind === 'gap' && !isAccepted(lock);

/** The sentence of a basis or gap, with the name of the call at its site. */
function wordBasis(name: BasisName, language: keyof Text, site?: Node): string {
  const callee = site?.type === 'CallExpression' && calleeName(site);
  const call = callee
    ? { en: `\`${callee}()\``, zh: ` \`${callee}()\` ` }
    : { en: 'this call', zh: '这次调用' };
  return fill(BASES[name][language], { call: call[language] });
}

const ACCEPTED: Text = {
  en: 'Your `lockproof: lock` comment accepts this doubt: ',
  zh: '你的 `lockproof: lock` 注释已接受这个疑点：',
};

export const createBasis = (name: BasisName, place: Location, language: keyof Text, site?: Node): Basis => ({
  ...locationOf(place),
  kind: name,
  isAssumption: BASES[name].kind !== 'run',
  message: (BASES[name].kind === 'gap' ? ACCEPTED[language] : '') + wordBasis(name, language, site),
});

/** A helper that runs as an entry assumes these of its callers. The run of a caller shows the same obligations. */
const STAND_INS: Readonly<Partial<Record<BasisName, BasisName>>> = {
  callerReleases: 'exitsReleased',
  callerStops: 'refusalStops',
  leftToExpire: 'released',
};

/** The engine's bases, and the gaps that follow from the client's definitions, from the lock's evidence or from the callees that it goes to. */
function basesOf(lock: FileLock): FileLock['bases'] {
  const { acquire, bases, commands, confidence, evidence } = lock;
  if (!acquire) return bases;
  const acquires = commands.filter(({ effect }) => effect.kind === 'acquire');
  const gaps: BasisName[] = [...new Set(acquires.flatMap(({ command }) => findUnsureOptions(command) ?? []))];
  // Such a key has no release, and is taken for a lock only because it fails open. That must not earn it a pass.
  if (confidence === 'likely' && evidence[0]?.name === 'excludesCompetitor') gaps.push('failureIgnored');
  return [
    ...bases,
    ...gaps.map((name) => ({ name, site: acquire.call })),
    ...listUnfollowedRenewals(lock).map((site) => ({ name: 'lossNotFollowed' as const, site })),
  ];
}

export const describeBases = (lock: FileLock, language: keyof Text): Basis[] =>
  basesOf(lock).flatMap(({ name, site }) => {
    const isShown = lock.bases.some((other) => other.name === STAND_INS[name]);
    const location = !isGap(lock, name) && !isShown && locate(site);
    return location ? createBasis(name, location, language, site) : [];
  });

/**
 * Sorts the defects that the lock's runs show. A defect that is reported refutes its obligation. One in a helper's fallback for callers
 * without a token is not reported if every caller passes a token, so that fact becomes a basis of the verdict.
 */
export function sortSightings(file: OpenFile, lock: FileLock): Pick<LockFragment, 'basis' | 'refutations'> {
  const { ast } = file.facts().sourceCode;
  const { analysis, findingsOf } = file.locks();
  const basis: Basis[] = [];
  const refutations: Refutation[] = [];
  for (const sighting of distinct(lock.sightings, ({ defect, site }) => `${defect} ${site.range[0]}`)) {
    const { defect, site, confidence } = sighting;
    const isSame = (other: Sighting): boolean => other.defect === defect && other.site === site;
    const location = confidence === 'confirmed' && obligationRefutedBy(defect) && locate(site);
    if (!location || (!file.language && !contains(ast, site) && isFallback(site))) continue;
    if (!contains(ast, site) || findingsOf(defect).some(({ finding }) => isSame(finding)))
      refutations.push({ ...location, defect, isRuleOff: !!file.host().isUnreported?.(defect) });
    else if (analysis.findings.some(isSame))
      basis.push(createBasis('callerToken', location, file.settings.language));
  }
  return { basis, refutations };
}

export const listUnfollowed = (lock: FileLock, language: keyof Text): Gap[] =>
  basesOf(lock).flatMap(({ name, site }) => {
    const location = isGap(lock, name) && locate(site);
    return location ? { ...location, kind: name, message: wordBasis(name, language, site) } : [];
  });

/** A delete that is taken for a forced release is checked by no rule, in whichever file it stands. */
export const listForcedBases = (uses: readonly Use[], language: keyof Text): Basis[] =>
  uses.filter(({ role }) => role === 'forceRelease').map((use) => createBasis('forcedChange', use, language));

/** A helper's assumptions about its callers. A caller that was analysed has its own basis instead. */
const ABOUT_CALLERS: ReadonlySet<string> = new Set([
  ...Object.keys(STAND_INS),
  'callerToken',
  'notReleased',
  'objectPerRequest',
  'singleHolder',
  'tokenNotShared',
]);

/** One file may assume these. They are false if any file releases the lock. */
const WITHOUT_RELEASE: ReadonlySet<string> = new Set<BasisName>(['leftToExpire', 'notReleased']);

/** What a file assumes of the rest of a hold or a leadership, and the scenarios that show it instead, in whichever file. */
const PLAYED_AS: Readonly<Record<string, readonly BasisName[]>> = {
  callerReleases: ['endedLater', 'resigned'],
  callerStops: ['followerStops'],
};

const isSamePlace = (a: Location, b: Location): boolean => a.path === b.path && a.range[0] === b.range[0];

/** Lists each kind once, runs first. */
export function mergeBases(bases: readonly Basis[], uses: readonly Use[]): Basis[] {
  const hasRelease = uses.some(({ role }) => role === 'release');
  const isReplaced = (basis: Basis): boolean =>
    basis.kind === 'releaseOnly'
      ? bases.some(({ kind }) => kind !== basis.kind)
      : ABOUT_CALLERS.has(basis.kind) &&
        uses.some(
          ({ path, callStack }) =>
            path !== basis.path &&
            callStack.some((call) => isSamePlace(call, basis)) &&
            bases.some((other) => other.path === path),
        );
  const isPlayed = ({ kind }: Basis): boolean =>
    bases.some((other) => PLAYED_AS[kind]?.some((name) => name === other.kind));
  return distinct(
    bases.filter(
      (basis) => !isReplaced(basis) && !isPlayed(basis) && !(hasRelease && WITHOUT_RELEASE.has(basis.kind)),
    ),
    ({ kind }) => kind,
  ).sort((a, b) => Number(a.isAssumption) - Number(b.isAssumption));
}
