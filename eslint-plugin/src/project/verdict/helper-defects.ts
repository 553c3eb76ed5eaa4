/**
 * A defect inside another file's helper is normally reported by that file's own analysis. But that analysis lacks the caller: it
 * does not see the work that a hidden refusal lets through, and it may take `deleteIfOwner` for a deliberate delete. What only the
 * caller's run shows is reported at the caller, unless `adopted.ts` reports it in the helper.
 */
import { localSite, obligationRefutedBy, type Command, type Sighting } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { contains } from 'lockproof-engine/syntax';
import type { Locks } from '../../locks/index.ts';
import { unguardedEffects } from '../../locks/scripts.ts';
import { findOptionalToken } from '../../semantic/redis/optional-token.ts';
import { findFile } from '../../semantic/sources.ts';
import { distinct } from '../../support/groups.ts';
import type { Node } from '../../support/types.ts';
import { attempt } from '../../workspace/errors.ts';
import type { OpenFile } from '../interfaces.ts';
import { findCommand, idOfNode } from './caller-runs.ts';

/** The other defects are placed in the caller's file from the start. */
const INSIDE_HELPERS: ReadonlySet<Sighting['defect']> = new Set([
  'blindDelete',
  'cannotFail',
  'clearedExpiry',
  'compareInClient',
  'failedRelease',
  'invertedCheck',
  'invertedReply',
  'missingExpiry',
  'neverReleased',
  'otherValueCompared',
  'retakenKey',
  'setWithoutNx',
  'uncheckedAcquire',
  'unguardedScript',
] as const);

/** What a file finds by itself. Asking for that cannot lead back to the file that asks. */
const withoutAdded = new WeakMap<Locks, Locks>();

/** The plain command of a helper whose token is optional. */
export const isFallback = (site: Node): boolean => !!findFile(site) && !!findOptionalToken(site);

/** True for a defect in the branch without a token, which `fallback-users.ts` judges. It does not judge a GET-then-DEL release. */
const isLeftToHelper = ({ defect, site }: Pick<Sighting, 'defect' | 'site'>): boolean =>
  defect !== 'compareInClient' && isFallback(site);

export function withHelperDefects(file: OpenFile, locks: Locks): Locks {
  const program = file.facts().sourceCode.ast;
  if (file.language) return locks;
  const foreign = locks.analysis.sightings.filter(
    ({ defect, site, confidence }) =>
      INSIDE_HELPERS.has(defect) &&
      confidence === 'confirmed' &&
      !contains(program, site) &&
      !isLeftToHelper({ defect, site }),
  );
  if (foreign.length === 0) return locks;
  // The helpers are analysed on demand, because their own analysis may ask for this file's.
  const added = tracked(() => {
    const moved = foreign.flatMap((sighting) => {
      const command = findCommand(sighting);
      const call = command && localSite(command);
      const isKnown = locks.findingsOf(sighting.defect).some(({ finding }) => finding.site === call);
      return call && !isKnown && !isSeenBelow(sighting, command, file)
        ? (locks.locate({ ...sighting, site: call }, sighting.site) ?? [])
        : [];
    });
    return distinct(moved, ({ defect, finding }) => `${defect} ${finding.site.range.join()}`);
  });
  const whole: Locks = {
    ...locks,
    findingsOf: (...defects) => {
      const own = locks.findingsOf(...defects);
      if (!foreign.some(({ defect }) => defects.some((wanted) => wanted === defect))) return own;
      const others = added().filter((one): one is (typeof own)[number] =>
        defects.some((wanted) => wanted === one.defect),
      );
      return [...own, ...others].sort((a, b) => a.finding.site.range[0] - b.finding.site.range[0]);
    },
  };
  withoutAdded.set(whole, locks);
  return whole;
}

/** True if the helper's file reports the fault, or a file between the two sights it and so reports it at its own call. */
function isSeenBelow({ defect, site }: Sighting, { callStack }: Command, file: OpenFile): boolean {
  const calls = new Set(callStack.map(idOfNode));
  const paths = new Set(callStack.flatMap((call) => findFile(call)?.path ?? []));
  paths.delete(file.path);
  const isAlike = (other: Sighting): boolean =>
    other.confidence === 'confirmed' &&
    calls.has(idOfNode(other.site)) &&
    (obligationRefutedBy(other.defect) === obligationRefutedBy(defect) || other.defect === 'blindRenew');
  return [...paths].some((path) => {
    const helper = file.open(path);
    const locks = attempt(() => helper?.locks());
    if (!helper || !locks || locks instanceof Error) return true;
    if (path !== findFile(site)?.path) return locks.analysis.sightings.some(isAlike);
    const own = withoutAdded.get(locks) ?? locks;
    // The rule for scripts also reads their text, and so reports some without a run.
    if (defect === 'unguardedScript')
      return unguardedEffects(helper.facts(), own).some(({ command }) => calls.has(idOfNode(command.call)));
    const { analysis, findingsOf } = own;
    return findingsOf(...analysis.findings.map((one) => one.defect)).some(({ finding }) => isAlike(finding));
  });
}
