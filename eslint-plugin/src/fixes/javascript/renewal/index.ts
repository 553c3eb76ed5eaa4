/** The renewal fix: a second pass over a lock that has its token. It renews the lease during the work, and checks it before the first write. */
import { contains } from 'lockproof-engine/syntax';
import { describeSection, listUnreportedSections, type WorkSection } from '../../../locks/work/index.js';
import type { OpenFile } from '../../../project/open-file.js';
import { spanOf } from '../../../semantic/sources.js';
import { mayImportRuntime } from '../../manifest.js';
import {
  catchObstacle,
  Obstacle,
  type Candidate,
  type Caveat,
  type Draft,
  type DraftEdit,
} from '../../plan/draft.js';
import type { FixRequest } from '../../request.js';
import { Names } from '../text/names.js';
import { hasEdits, matchChecks, writeChecks, type Checks } from './checks.js';
import { findNestedWait } from './deadlock.js';
import { swapInLease, swapInWithLock } from './inline-lock.js';
import { matchKeptLease, writeKeptLease } from './kept-lease.js';
import { matchLeaseVariable, matchRuntimeLease, writeRuntimeLease } from './runtime-lease.js';
import { verifyRenewal } from './verify.js';

/** Lazily, best first. Empty for the message of another rule. */
export function* listRenewals(request: FixRequest): Generator<Candidate> {
  const { file, messageId, node } = request;
  if (messageId !== 'unrenewedLease' && messageId !== 'uncheckedWrite') return;
  const section = findWorkSection(request);
  if (!section) {
    yield new Obstacle('workNotInTry', spanOf(node));
    return;
  }
  const best = catchObstacle(() => draftRenewal(file, section, true));
  yield best;
  // ESLint cannot edit the callbacks in other files.
  if (!(best instanceof Obstacle) && best.edits.some(({ path = file.path }) => path !== file.path))
    yield catchObstacle(() => draftRenewal(file, section, false));
}

/** `withLock` ends the finding of a lock that does not renew, so for that finding it has to check every write. */
export function rewriteAsWithLock(request: FixRequest): Candidate {
  const { file, lock, messageId } = request;
  const section = lock?.acquire?.command && mayImportRuntime(file) ? findWorkSection(request) : null;
  if (!section) return null;
  return catchObstacle(() => {
    const checks = matchChecks(section, { editsOtherFiles: false, reportsLoss: true });
    return messageId === 'unrenewedLease' && checks.unchecked.length > 0
      ? null
      : swapInWithLock(file, section, checks);
  });
}

function findWorkSection({ file, lock, finding, node }: FixRequest): WorkSection | null {
  if (lock && finding) return describeSection(file.locks(), lock, finding);
  return listUnreportedSections(file.locks()).find(({ acquire }) => acquire === node) ?? null;
}

function draftRenewal(file: OpenFile, section: WorkSection, editsOtherFiles: boolean): Draft | Obstacle {
  const { key, renewal } = section;
  const obstacle = renewal ? null : findObstacle(section);
  if (obstacle) return obstacle;
  const checks = matchChecks(section, { editsOtherFiles });
  const draft = renewal ? addChecks(section, checks) : startRenewal(file, section, checks);
  if (draft instanceof Obstacle) return draft;
  const caveats: Caveat[] = [
    ...(renewal ? [] : ([{ change: 'keepsLease' }, { change: 'limitsHold' }] as const)),
    ...checks.caveats,
    ...(draft.caveats ?? []),
  ];
  return {
    ...draft,
    title: 'renewLease',
    caveats,
    verify: (verifier) => verifyRenewal(verifier, key, checks.checkedWrites),
  };
}

/** What rules out any renewal. */
function findObstacle(section: WorkSection): Obstacle | null {
  const { key, acquire, strayRelease, outliner } = section;
  const { library } = key.keyState.acquire;
  if (library && library !== 'lockproof') return new Obstacle('libraryLock', spanOf(acquire));
  const detached = strayRelease ?? outliner.handoff;
  if (detached) return new Obstacle('releaseInCallback', spanOf(detached));
  const nested = findNestedWait(section);
  return nested ? new Obstacle('waitsForItself', spanOf(nested)) : null;
}

function startRenewal(file: OpenFile, section: WorkSection, checks: Checks): Draft | Obstacle {
  const own = catchObstacle(() => renewInPlace(file, section, checks));
  if (own && !(own instanceof Obstacle)) return own;
  const lease = matchKeptLease(section);
  if (lease instanceof Obstacle) return lease;
  const caveats: Caveat[] = lease.token.exposure ? [{ change: 'exposesToken' }] : [];
  return writeDraft(
    (names) => writeKeptLease(lease, checks, names),
    [...(lease.set?.caveats ?? []), ...caveats],
  );
}

/** The shorter fix, for a function that acquires and releases by itself. */
function renewInPlace(file: OpenFile, section: WorkSection, checks: Checks): Candidate {
  const { key, releases, work } = section;
  if (!releases.every((release) => contains(work.fn, release))) return null;
  if (!key.keyState.acquire.library) return swapInLease(file, section, checks);
  const lease = matchRuntimeLease(section);
  return lease instanceof Obstacle ? lease : writeDraft((names) => writeRuntimeLease(lease, checks, names));
}

/** For a lease that renews already. */
function addChecks({ renewal, key, acquire }: WorkSection, checks: Checks): Draft | Obstacle {
  if (!hasEdits(checks.root)) return checks.unchecked[0] ?? new Obstacle('notReported');
  // A helper may return a handle around the lease.
  const isLease = renewal !== acquire || key.keyState.acquire.site === acquire;
  const lease =
    isLease && renewal?.type === 'CallExpression'
      ? matchLeaseVariable(renewal)
      : new Obstacle('outOfScope', spanOf(acquire));
  return lease instanceof Obstacle ? lease : writeDraft((names) => writeChecks(checks, lease, names));
}

function writeDraft(write: (names: Names) => DraftEdit[], caveats: readonly Caveat[] = []): Draft {
  const names = new Names();
  const code = write(names);
  const { edits, importsRuntime } = names.finish();
  return {
    title: 'renewLease',
    edits: [...edits, ...code],
    caveats: names.mayImport() ? caveats : [...caveats, { change: 'addsDependency' }],
    importsRuntime,
  };
}
