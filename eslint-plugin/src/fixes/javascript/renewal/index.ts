/** The renewal fix: a second pass over a lock that has its token. It renews the lease during the work, and checks it before the first write. */
import { contains } from 'lockproof-engine/syntax';
import { describeSection, listUnreportedSections, type WorkSection } from '../../../locks/work/index.ts';
import { findFailoverClient } from '../../../project/description/premises/client.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { mayImportRuntime } from '../../manifest.ts';
import {
  catchObstacle,
  decline,
  Obstacle,
  tag,
  unlessDeclined,
  type Candidate,
  type Caveat,
  type Draft,
  type DraftEdit,
} from '../../draft/index.ts';
import type { FixRequest } from '../../request.ts';
import { Names } from '../text/names.ts';
import { hasEdits, matchChecks, writeChecks, type Checks } from './checks.ts';
import { findNestedWait } from './deadlock.ts';
import { swapInLease, swapInWithLock } from './inline-lock.ts';
import { keepLease } from './kept-lease.ts';
import { matchLeaseVariable, turnOnRenewal } from './runtime-lease.ts';
import { verifyRenewal } from './verify.ts';

/** Lazily, best first. Empty for the message of another rule. */
export function* listRenewals(request: FixRequest): Generator<Candidate> {
  const { file, messageId, node } = request;
  if (messageId !== 'unrenewedLease' && messageId !== 'uncheckedWrite') return;
  const section = findWorkSection(request);
  yield catchObstacle(() => draftRenewal(file, section ?? decline('workNotInTry', node)));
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

function draftRenewal(file: OpenFile, section: WorkSection): Draft {
  const { key, renewal } = section;
  if (!renewal) assertRenewable(section);
  const checks = matchChecks(section, { editsOtherFiles: true });
  const draft = renewal ? addChecks(section, checks) : startRenewal(file, section, checks);
  const started: Caveat[] = renewal ? [] : [{ change: 'keepsLease' }, { change: 'limitsHold' }];
  return {
    ...draft,
    title: 'renewLease',
    caveats: [...started, ...checks.caveats, ...(draft.caveats ?? [])],
    verify: (verifier) => verifyRenewal(verifier, key, checks.checkedWrites),
  };
}

/** Declines a lock for which any renewal would be wrong. */
function assertRenewable(section: WorkSection): void {
  const { key, acquire, strayRelease, outliner } = section;
  const { library } = key.keyState.acquire;
  if (library && library !== 'lockproof') decline('libraryLock', acquire);
  const failover = findFailoverClient(acquire);
  if (failover) decline('failoverClient', failover);
  const detached = strayRelease ?? outliner.handoff;
  if (detached) decline('releaseInCallback', detached);
  const nested = findNestedWait(section);
  if (nested) decline('waitsForItself', nested);
}

function startRenewal(file: OpenFile, section: WorkSection, checks: Checks): Draft {
  const own = unlessDeclined(() => renewInPlace(file, section, checks));
  return own ?? writeDraft((names) => keepLease(section, checks, names));
}

/** The shorter fix, for a function that acquires and releases by itself. */
function renewInPlace(file: OpenFile, section: WorkSection, checks: Checks): Draft | null {
  const { key, releases, work } = section;
  if (!releases.every((release) => contains(work.fn, release))) return null;
  if (!key.keyState.acquire.library) return swapInLease(file, section, checks);
  return writeDraft((names) => ({ edits: turnOnRenewal(section, checks, names) }));
}

/** For a lease that renews already. */
function addChecks({ renewal, key, acquire }: WorkSection, checks: Checks): Draft {
  if (!hasEdits(checks.root)) throw checks.unchecked[0] ?? new Obstacle('notReported');
  // A helper may return a handle around the lease.
  const isLease = renewal !== acquire || key.keyState.acquire.site === acquire;
  if (!isLease || renewal?.type !== 'CallExpression') decline('outOfScope', acquire);
  const lease = matchLeaseVariable(renewal) ?? decline('outOfScope', renewal);
  return writeDraft((names) => ({ edits: writeChecks(checks, lease, names) }));
}

function writeDraft(
  write: (names: Names) => Pick<Draft, 'caveats'> & { edits: readonly DraftEdit[] },
): Draft {
  const names = new Names();
  const { edits, caveats = [] } = write(names);
  return {
    title: 'renewLease',
    ...names.finish(tag('other', edits)),
    caveats: names.mayImport() ? caveats : [...caveats, { change: 'addsDependency' }],
  };
}
