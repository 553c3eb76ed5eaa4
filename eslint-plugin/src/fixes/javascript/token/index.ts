/** Gives a lock a token: describe it, select all of its requests or one, find a carrier, and draft the fix. */
import { listFaultyCommands } from 'lockproof-engine';
import { outlineScript } from 'lockproof-engine/lua';
import type { FileLock } from '../../../locks/index.ts';
import { descriptionOf } from '../../../project/description/lock.ts';
import { listRacingRuns } from '../../../project/description/racing-runs.ts';
import {
  isAcquire,
  isPaired,
  listRoutes,
  needsToken,
  outlineSites,
  pairedSitesOf,
  usesAt,
} from '../../../project/description/sites/index.ts';
import { readsOnlyFields, scriptTextOf } from '../../../project/description/uses/roles.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { recordOf } from '../../../project/key-search/index.ts';
import { recursive } from '../../../semantic/recursive.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { PROJECT, WITH_TESTS } from '../../../semantic/reach.ts';
import { fileOf, spanOf } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { weighUses } from '../../draft/concerns.ts';
import {
  addCaveats,
  catchObstacle,
  decline,
  isDraft,
  Obstacle,
  type Candidate,
  type Draft,
} from '../../draft/index.ts';
import { publishStage } from '../../draft/stages.ts';
import type { FixRequest } from '../../request.ts';
import { isRuntimeOffered } from '../../runtime-offer.ts';
import type { Title } from '../../texts/titles.ts';
import { cleanUp } from '../clean-up/index.ts';
import { identifyClient } from '../command/client.ts';
import { assertValueFits, isRecord } from '../command/stored-value.ts';
import { assertTakesCarrier, CARRIERS } from './carriers.ts';
import { assertRaceRemoved, listCaveats, listLastingFallbacks } from './caveats.ts';
import { findRefusal } from './early-refusal.ts';
import { carryInLease, isValuePrivate, matchInlineLock, type InlineLock } from './lease.ts';
import { declineIfAcquirer } from './move/callers.ts';
import { planMove } from './move/index.ts';
import { listSignatureChanges } from './move/match.ts';
import { listMovedCalls } from './move/single.ts';
import { writeMove } from './move/write.ts';
import type { TokenPlan } from './plan.ts';
import { releaseOnce } from './release-once.ts';
import { asMoved, selectEachRequest } from './requests.ts';
import { selectLock, type SelectedLock } from './selection.ts';
import { writePlan } from './write.ts';

/** Lazily, best first. A later candidate is asked for only if no earlier one was safe. */
export function* fixOwnership(file: OpenFile, lock: FileLock, reported: Node): Generator<Candidate> {
  const refusal = findRefusal(file, lock, reported);
  if (refusal) {
    yield refusal;
    return;
  }
  for (const reach of [PROJECT, WITH_TESTS]) {
    const selected = catchObstacle(() => selectLock(descriptionOf(file, lock, reach), reported));
    const drafts: Draft[] = [];
    for (const candidate of selected instanceof Obstacle ? [selected] : tryCarriers(selected, false)) {
      if (isDraft(candidate)) drafts.push(candidate);
      yield candidate;
    }
    if (selected instanceof Obstacle || drafts.length === 0) return;
    // The verifier may have seen a caller that depends on the release's error.
    yield* tryCarriers(selected, true);
    if (!drafts.some(({ caveats }) => caveats?.some(({ change }) => change === 'testsSignature'))) return;
  }
}

/** Lazily, a draft for each request that reaches the finding without a token. */
export function* fixEachRequest(reported: FixRequest): Generator<Candidate> {
  const draft = (lock: SelectedLock): Candidate => {
    publishSelection(lock);
    const write = (): Draft => draftLock(lock, writeMove(planMove(lock), { leavesOldValue: true }));
    return isRuntimeOffered() ? write() : draftOnce(lock.reported, write);
  };
  for (const lock of selectEachRequest(reported))
    yield lock instanceof Obstacle ? lock : catchObstacle(() => draft(lock));
}

/** The acquire and each release of a request have a finding, and share one draft. */
const draftOnce = recursive((_acquire: Node, draft: () => Draft): Candidate => catchObstacle(draft), null);

function publishSelection({ sites, value, listOtherUses }: SelectedLock): void {
  publishStage('describe', () => ({
    sites: outlineSites(sites.flatMap((site) => (isPaired(site) ? pairedSitesOf(site) : site))),
    value,
    otherUses: catchObstacle(listOtherUses),
  }));
}

/** Yields one candidate for each carrier that applies, or else the reason why none does. */
function* tryCarriers(lock: SelectedLock, keepsRedisErrors: boolean): Generator<Candidate> {
  publishSelection(lock);
  const onlyAcquires = lock.sites.length > 0 && lock.sites.every(isAcquire);
  let applies = false;
  for (const carry of onlyAcquires ? [] : CARRIERS) {
    const candidate = catchObstacle(() => {
      assertTakesCarrier(lock);
      const plan = carry(lock);
      return plan && draftLock(lock, plan, keepsRedisErrors);
    });
    applies ||= candidate !== null;
    yield candidate;
  }
  if (!applies) yield catchObstacle(() => findDeadEnd(lock));
}

/** Where to add a token that nothing could carry: the first release or renewal that no request reaches. */
function findDeadEnd({ sites, all, reported, listOtherUses }: SelectedLock): Obstacle {
  weighUses(listOtherUses(), true);
  const site = sites.find((one) => !isAcquire(one) && !isPaired(one));
  if (site) declineIfAcquirer(site, all);
  return new Obstacle(site ? 'noRequest' : 'wholeLock', site?.use ?? spanOf(reported));
}

function draftLock(lock: SelectedLock, plan: TokenPlan, keepsRedisErrors = false): Draft {
  const { file, sites, request, value, leader, reports } = lock;
  const { move } = plan;
  const affected = lock.listOtherUses().filter((use) => !plan.unaffected.includes(use));
  const others = affected.filter((use) => !(request && move?.extendsRecord && readsFields(use)));
  const doubts = weighUses(others, readersSeeChange(lock, plan));
  const written = writePlan(plan, lock, keepsRedisErrors);
  if (plan.changesValue) plan.caveats.push(...reports.map((at) => ({ change: 'showsToken' as const, at })));
  // The syntax of a shared helper describes all of its callers. Whether one request sends NX, and what it stores, only its run shows.
  if (!request) {
    if (plan.changesValue && value.plainSet) decline('withoutNx', value.plainSet);
    assertRaceRemoved(plan, sites);
    assertValueFits(usesAt(sites), plan.changesValue);
  }
  // A lease replaces the whole value, so a fix that keeps the user's SET is better than one that leaves that value unused.
  const hasLease = [...plan.refs.values()].some(({ isLease }) => isLease);
  const ownEdits = written.edits.filter(({ path }) => path === file.path);
  const [unused] = hasLease ? cleanUp(file, ownEdits).leftOver : [];
  if (unused) decline('valueLeftOver', unused);
  // Without a move, a command outside any request gets its token the way it got the old value.
  const routes = listRoutes(request?.sites ?? sites).filter(({ acquires }) => acquires.length > 0 || move);
  const caveats =
    request && move
      ? listCaveats(plan, request.sites, usesAt(sites), listMovedCalls(move))
      : listCaveats(plan, sites);
  const draft: Draft = {
    ...written,
    title: request ? 'passToken' : titleOf(plan),
    caveats: [...caveats, ...doubts],
    ...(plan.changesValue && { tokenRoutes: leader ? [] : routes, listKeyFiles: () => listKeyFiles(lock) }),
    ...(request && {
      moved: asMoved(request),
      notes: [...(written.notes ?? []), ...listLastingFallbacks(plan, request.route)],
    }),
    ...(move && { signatures: listSignatureChanges(move) }),
  };
  return releaseOnce(draft, sites, plan.names);
}

/** A request's description has only its own commands. Others name its key, or share its helper. */
function listKeyFiles({ request, all, sites }: SelectedLock): string[] {
  if (!request) {
    const others = all.filter((site) => isAcquire(site) && !sites.includes(site));
    return others.flatMap(pairedSitesOf).map(({ call }) => fileOf(call).path);
  }
  const { file, lock, sighting } = request;
  const [faulty] = listFaultyCommands(sighting);
  const runs = faulty ? [...listRacingRuns(file, faulty.site)] : [];
  return [...recordOf(file, lock).uses, ...runs.map((run) => run.file)].map(({ path }) => path);
}

const readsFields = (use: ReturnType<SelectedLock['listOtherUses']>[number]): boolean =>
  use.role === 'readValue' && 'call' in use && readsOnlyFields(use);

/** A further field of a record goes unnoticed by the code that reads only its other fields. */
function readersSeeChange({ sites, listOtherUses }: SelectedLock, plan: TokenPlan): boolean {
  const isUnnoticed =
    plan.extendsRecord &&
    sites.filter(isAcquire).every(({ use }) => use.value && isRecord(use.value)) &&
    listOtherUses().every((use) => use.role !== 'unknown' && (use.role !== 'readValue' || readsFields(use)));
  return plan.changesValue && !isUnnoticed;
}

function titleOf({ changesValue, signatures, refs }: TokenPlan): Title {
  const rewritten = [...refs.keys()].filter((use) => needsToken(use) && !use.isAtomic);
  if (changesValue || signatures.length > 0 || rewritten.length === 0) return 'ownToken';
  return rewritten.every(({ role }) => role === 'renew') ? 'renewByToken' : 'releaseByToken';
}

/** Replaces a lock by the runtime's own: a lease, or `withLock`. */
export function swapInRuntime(
  file: OpenFile,
  lock: FileLock,
  title: 'useLease' | 'useWithLock',
  write: (section: InlineLock) => TokenPlan | null = carryInLease,
): Draft | null {
  const selected = lock.acquire && selectLock(descriptionOf(file, lock, PROJECT), lock.acquire.call);
  const section = selected && matchInlineLock(selected.sites);
  if (!section || !isValuePrivate(section) || !onlyDeletes(section.release.command)) return null;
  if (identifyClient(section.acquire.command).certainty === 'guessed' && title === 'useWithLock') return null;
  const plan = write(section);
  const draft = plan && draftLock(selected, plan);
  return draft && addCaveats({ ...draft, title }, [{ change: 'runtimeErrors' }]);
}

/** A DEL of further keys has to stay, as has a script that does more than GET and DEL. */
const onlyDeletes = (command: RedisCommand): boolean =>
  command.op === 'script'
    ? outlineScript(scriptTextOf(command))?.commands.length === 2
    : command.keys.length === 1;
