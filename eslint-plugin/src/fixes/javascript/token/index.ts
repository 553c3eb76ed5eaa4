/** The fixes that rewrite a whole lock. */
import { outlineScript } from 'lockproof-engine/lua';
import type { FileLock } from '../../../locks/index.js';
import { descriptionOf } from '../../../project/description/lock.js';
import {
  isAcquire,
  isPaired,
  listRoutes,
  needsToken,
  outlineSites,
  pairedSitesOf,
} from '../../../project/description/sites/index.js';
import { readsOnlyFields, scriptTextOf } from '../../../project/description/uses/roles.js';
import type { OpenFile } from '../../../project/open-file.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import { PROJECT, WITH_TESTS, type Reach } from '../../../semantic/reach.js';
import { spanOf } from '../../../semantic/sources.js';
import type { Node } from '../../../support/types.js';
import { mayImportRuntime } from '../../manifest.js';
import { weighUses } from '../../plan/concerns.js';
import { catchObstacle, decline, Obstacle, type Candidate, type Draft } from '../../plan/draft.js';
import { publishStage } from '../../plan/stages.js';
import type { Title } from '../../titles.js';
import { cleanUp } from '../clean-up/index.js';
import { identifyClient } from '../command/client.js';
import { assertValueFits } from '../command/stored-value.js';
import { assertTakesCarrier, CARRIERS, type Carried } from './carriers.js';
import { assertRaceRemoved, listCaveats } from './caveats.js';
import { findRefusal } from './early-refusal.js';
import { carryInLease, isValuePrivate, matchInlineLock, type Section } from './lease.js';
import { draftFirstStep } from './move/first-step.js';
import { isRecord, type TokenPlan } from './plan.js';
import { releaseOnce } from './release-once.js';
import { selectLock, type SelectedLock } from './selection.js';
import { writePlan, type Scope } from './write.js';

/** Lazily, best first. A later candidate is asked for only if no earlier one was safe. */
export function* fixOwnership(file: OpenFile, lock: FileLock, reported: Node): Generator<Candidate> {
  const refusal = findRefusal(file, lock, reported);
  if (refusal) {
    yield refusal;
    return;
  }
  const drafts: Draft[] = [];
  function* plan(reach: Reach, { keepsRedisErrors = false } = {}): Generator<Candidate> {
    const selected = catchObstacle(() => {
      const facts = descriptionOf(file, lock, reach);
      publishStage('describe', () => ({
        sites: outlineSites(facts.all.flatMap((site) => (isPaired(site) ? pairedSitesOf(site) : site))),
        value: facts.value,
        readers: facts.findReaders(),
        gaps: facts.gaps,
      }));
      return selectLock(facts, reported);
    });
    for (const candidate of selected instanceof Obstacle
      ? [selected]
      : tryCarriers(selected, keepsRedisErrors)) {
      if (candidate && !(candidate instanceof Obstacle)) drafts.push(candidate);
      yield candidate;
    }
  }
  for (const reach of [PROJECT, WITH_TESTS]) {
    yield* plan(reach);
    // The verifier may have seen a caller that depends on the release's error.
    if (drafts.length > 0) yield* plan(reach, { keepsRedisErrors: true });
    if (!drafts.some(({ caveats }) => caveats?.some(({ change }) => change === 'testsSignature'))) return;
  }
}

/** Yields one candidate for each carrier that applies, or else the reason why none does. */
function* tryCarriers(lock: SelectedLock, keepsRedisErrors: boolean): Generator<Candidate> {
  const onlyAcquires = lock.sites.length > 0 && lock.sites.every(isAcquire);
  let applies = false;
  for (const carry of onlyAcquires ? [] : CARRIERS) {
    const candidate = catchObstacle(() => {
      assertTakesCarrier(lock);
      const carried = carry(lock);
      return carried && draftLock(lock, carried, keepsRedisErrors);
    });
    applies ||= candidate !== null;
    yield candidate;
  }
  if (!applies) yield catchObstacle(() => findDeadEnd(lock));
}

/** Where to add a token that nothing could carry: the first release or renewal that no request reaches. */
function findDeadEnd({ sites, reported, listOtherUses }: SelectedLock): Obstacle {
  weighUses(listOtherUses(), true);
  const site = sites.find((one) => !isAcquire(one) && !isPaired(one));
  return new Obstacle(site ? 'noRequest' : 'wholeLock', site?.use ?? spanOf(reported));
}

function draftLock(lock: SelectedLock, { plan, move }: Carried, keepsRedisErrors = false): Draft {
  const { file, sites, all, value, leader, reports } = lock;
  const doubts = weighUses(lock.listOtherUses(), readersSeeChange(lock, plan));
  const scope: Scope = { sites, contextOf: () => ({ all, keepsRedisErrors }) };
  const written = writePlan(plan, scope);
  if (plan.changesValue && value.plainSet) decline('withoutNx', value.plainSet);
  if (plan.changesValue) plan.caveats.push(...reports.map((at) => ({ change: 'showsToken' as const, at })));
  assertRaceRemoved(plan, sites);
  assertValueFits(
    plan,
    sites.map(({ use }) => use),
  );
  // A lease replaces the whole value, so a fix that keeps the user's SET is better than one that leaves that value unused.
  const [unused] = [...plan.refs.values()].some(({ isLease }) => isLease)
    ? cleanUp(
        file,
        written.edits.filter(({ path }) => path === file.path),
      ).leftOver
    : [];
  if (unused) decline('valueLeftOver', unused);
  // Without a move, a command outside any request gets its token the way it got the old value.
  const tokenRoutes = leader ? [] : listRoutes(sites).filter(({ acquires }) => acquires.length > 0 || move);
  const draft: Draft = {
    ...written,
    title: titleOf(plan),
    caveats: [...listCaveats(plan, sites), ...doubts],
    ...(plan.changesValue && { tokenRoutes }),
    ...(move && { firstStep: (path: string) => draftFirstStep(move, scope, plan.signatures, path) }),
  };
  return releaseOnce(draft, sites, plan.names);
}

/** A further field of a record goes unnoticed by the code that reads only its other fields. */
function readersSeeChange({ sites, listOtherUses }: SelectedLock, plan: TokenPlan): boolean {
  const isUnnoticed =
    plan.extendsRecord &&
    sites.filter(isAcquire).every(({ use }) => use.value && isRecord(use.value)) &&
    listOtherUses().every(
      (use) =>
        use.role !== 'unknown' && (use.role !== 'readValue' || ('call' in use && readsOnlyFields(use))),
    );
  return plan.changesValue && !isUnnoticed;
}

function titleOf({ changesValue, signatures, refs }: TokenPlan): Title {
  if (changesValue || signatures.length > 0) return 'ownToken';
  const rewritten = [...refs.keys()].filter((use) => needsToken(use) && !use.isAtomic);
  return rewritten.every(({ role }) => role === 'renew') ? 'renewByToken' : 'releaseByToken';
}

/** Replaces a lock by the runtime's own: a lease, or `withLock`. */
export function swapInRuntime(
  file: OpenFile,
  lock: FileLock,
  title: 'useLease' | 'useWithLock',
  write: (section: Section) => TokenPlan | null = carryInLease,
): Draft | null {
  if (title === 'useWithLock' && !mayImportRuntime(file)) return null;
  const selected = lock.acquire && selectLock(descriptionOf(file, lock, PROJECT), lock.acquire.call);
  const section = selected && matchInlineLock(selected.sites);
  if (!section || !isValuePrivate(section) || !onlyDeletes(section.release.command)) return null;
  if (identifyClient(section.acquire.command).certainty === 'guessed' && title === 'useWithLock') return null;
  const plan = write(section);
  const draft = plan && draftLock(selected, { plan });
  return draft && { ...draft, title, caveats: [...(draft.caveats ?? []), { change: 'runtimeErrors' }] };
}

/** A DEL of further keys has to stay, as has a script that does more than GET and DEL. */
const onlyDeletes = (command: RedisCommand): boolean =>
  command.op === 'script'
    ? outlineScript(scriptTextOf(command))?.commands.length === 2
    : command.keys.length === 1;
