/** What a lock's verdict rests on, as plain data. */
import { BASES, type BasisName } from 'lockproof-engine';
import { distinct } from '../support/groups.js';
import type { FileLock } from '../locks/index.js';
import type { Text } from '../support/text.js';
import { findAnnotation } from '../semantic/annotations.js';
import { locate } from '../semantic/sources.js';
import type { Basis, Gap, Location, Use } from './records.js';

/** `// lockproof: lock` on the acquire accepts what could not be followed, which then counts as an assumption. */
export const isAccepted = ({ acquire }: FileLock): boolean =>
  !!acquire && findAnnotation(acquire.call) === 'lock';

const isGap = (lock: FileLock, name: BasisName): boolean => BASES[name].kind === 'gap' && !isAccepted(lock);

export const describeBases = (lock: FileLock, language: keyof Text): Basis[] =>
  lock.bases.flatMap(({ name, site }) => {
    const location = !isGap(lock, name) && locate(site);
    const { kind, [language]: message } = BASES[name];
    return location ? { ...location, kind: name, isAssumption: kind !== 'run', message } : [];
  });

export const listUnfollowed = (lock: FileLock, language: keyof Text): Gap[] =>
  lock.bases.flatMap(({ name, site }) => {
    const location = isGap(lock, name) && locate(site);
    return location ? { ...location, kind: name, message: BASES[name][language] } : [];
  });

/** A delete that is taken for a forced release is checked by no rule, in whichever file it stands. */
export const listForcedBases = (uses: readonly Use[], language: keyof Text): Basis[] =>
  uses
    .filter(({ role }) => role === 'forceRelease')
    .map(({ path, range, line, column, endLine, endColumn }) => ({
      path,
      range,
      line,
      column,
      endLine,
      endColumn,
      kind: 'forcedChange',
      isAssumption: true,
      message: BASES.forcedChange[language],
    }));

/** A helper's assumptions about its callers. A caller that was analysed has its own basis instead. */
const ABOUT_CALLERS: ReadonlySet<string> = new Set([
  'callerToken',
  'notReleased',
  'objectPerRequest',
  'singleHolder',
  'tokenNotShared',
]);

const isSamePlace = (a: Location, b: Location): boolean => a.path === b.path && a.range[0] === b.range[0];

/** Lists each kind once, runs first. */
export function mergeBases(bases: readonly Basis[], uses: readonly Use[]): Basis[] {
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
  return distinct(
    bases.filter((basis) => !isReplaced(basis)),
    ({ kind }) => kind,
  ).sort((a, b) => Number(a.isAssumption) - Number(b.isAssumption));
}
