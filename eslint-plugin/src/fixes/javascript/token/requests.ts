/** Selects one request of a shared helper at a time, for a lock whose requests cannot all move. */
import { compareKeys, isTokenDefect, listFaultyCommands, type Sighting } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { describeFromUses } from '../../../project/description/lock.ts';
import { listOtherUsesOfKey } from '../../../project/description/other-uses.ts';
import {
  findUsesOfRun,
  listRacingRuns,
  listSightings,
  type RacingRun,
} from '../../../project/description/racing-runs.ts';
import { chainOf, isAcquire, pairedSitesOf, type Site } from '../../../project/description/sites/index.ts';
import { leavesLockHeld } from '../../../project/description/sites/requests.ts';
import { findTokenBranch } from '../../../semantic/redis/optional-token.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { findFile, spanOf } from '../../../semantic/sources.ts';
import type { Node, Span } from '../../../support/types.ts';
import { catchObstacle, Obstacle, type MovedRequest } from '../../draft/index.ts';
import type { FixRequest } from '../../request.ts';
import type { SelectedLock } from './selection.ts';
import { closureOf, getOrInsert } from '../../../support/groups.ts';

/** A request with the run that shows its race, and that verifies its fix. */
export interface SelectedRequest extends RacingRun {
  readonly acquire: Site;
  /** The calls in the function that holds the lock. */
  readonly sites: readonly Site[];
  /** Those, and every site below them that the token reaches. */
  readonly route: readonly Site[];
}

/** Lazily, a selection for each request that reaches the finding without a token. */
export function* selectEachRequest(reported: FixRequest): Generator<SelectedLock | Obstacle> {
  const { file, node, cause, fallbackCaller, caller = fallbackCaller } = reported;
  const listed = new Map<Node, Site>();
  // Any other request is inline, and moves as a whole lock.
  const isBehindCall = ({ inner, use }: Site): boolean =>
    !!inner || (use.wrappers.length > 0 && use.command.call === node);
  for (const run of listRacingRuns(file, node, caller?.path)) {
    if ((caller && !makesCall(run, caller)) || isOfOtherLock(run, reported)) continue;
    if ([...listed.values()].some((earlier) => repeatsRequest(run, earlier))) continue;
    const known = selectionsOf(file.project.generation());
    const select = getOrInsert(known, run.sighting, () => tracked(() => selectRequest(run)));
    const lock = catchObstacle(select);
    if (lock instanceof Obstacle) yield lock;
    else if (lock?.request?.sites.some(isBehindCall) && !listed.has(lock.reported)) {
      listed.set(lock.reported, lock.request.acquire);
      yield lock;
    }
  }
  if (cause ?? caller) yield new Obstacle('noRequest');
}

/** The findings of a helper and of its callers all ask for the same requests. They are kept until any file changes. */
const selectionsOf = tracked<object, WeakMap<Sighting, () => SelectedLock | null>>(() => new WeakMap());

/** One call, such as `startWorkers()`, may lead to several locks. Only those that share the finding's key or command are its requests. */
function isOfOtherLock({ sighting }: RacingRun, { finding }: FixRequest): boolean {
  if (!finding || compareKeys(finding.keyState, sighting.keyState).value !== 'different') return false;
  const listSites = (one: Sighting): Node[] =>
    [one.keyState.acquire, ...listFaultyCommands(one)].map(({ site }) => site);
  return !listSites(sighting).some((site) => listSites(finding).includes(site));
}

const makesCall = ({ lock }: RacingRun, { path, range }: Span): boolean =>
  lock.commands
    .flatMap(({ command }) => command.callStack)
    .some((call) => findFile(call)?.path === path && call.range[0] === range[0]);

const acquiresThrough = ({ sighting }: RacingRun, acquire: Site): boolean =>
  chainOf(acquire).every(({ call }) => sighting.keyState.acquire.callStack.includes(call));

/** True if a run only reaches a complete request from another caller. A recursive function has hundreds of such runs. */
const repeatsRequest = (run: RacingRun, acquire: Site): boolean =>
  !acquire.partners.every(leavesLockHeld) && acquiresThrough(run, acquire);

/** Null if no function of the run both acquires and releases the lock. */
function selectRequest(run: RacingRun): SelectedLock | null {
  const lock = describeFromUses(run.file, run.lock, findUsesOfRun(run), PROJECT);
  const acquires = lock.all.filter(isAcquire).flatMap(pairedSitesOf);
  const acquire = acquires.findLast((site) => acquiresThrough(run, site));
  if (!acquire) return null;
  const sites = closureOf([acquire], ({ partners }) => partners);
  // A helper that acquires may itself renew, or release after an error.
  const route = closureOf(sites, (site) => [...chainOf(site), ...site.partners]);
  return {
    ...lock,
    reported: acquire.call,
    sites: route.filter(({ inner }) => !inner).map((command) => keepCallers(command, route)),
    request: { ...run, acquire, sites, route },
    leader: null,
    isUnique: !listSightings(run).some(({ defect }) => isTokenDefect(defect)),
    reports: [],
    listOtherUses: tracked(() => listOtherUsesOfKey(run, acquire, route)),
  };
}

/** A site without the callers that lie off the route, so that the fix neither edits them nor has doubts about them. */
function keepCallers(site: Site, route: readonly Site[]): Site {
  if (!site.helper) return site;
  const callers = route.filter(({ inner }) => inner === site).map((caller) => keepCallers(caller, route));
  return { ...site, helper: { ...site.helper, callers, escape: null } };
}

export const asMoved = ({ file, lock, sites }: SelectedRequest): MovedRequest => ({
  file,
  lock,
  calls: sites.map(({ call }) => spanOf(call)),
  branches: sites.flatMap(({ use: { call } }) =>
    (findTokenBranch(call)?.calls ?? [])
      .flatMap((twin) => [call, ancestorsOf(twin).findLast((node) => !contains(node, call)) ?? twin])
      .map(spanOf),
  ),
});
