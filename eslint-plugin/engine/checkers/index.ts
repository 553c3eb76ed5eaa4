/** Selects the checkers for a lock. A new checker is a file in the folder of its obligation, and an entry in the list here or in every-path.ts. */
import { fileWithPattern } from '../classify/acquired-elsewhere.ts';
import type { Evidence } from '../classify/evidence.ts';
import { comparesToken, creationKind } from '../explore/commands.ts';
import { runContended } from '../lock/contended-run.ts';
import { mutationsOf } from '../lock/key-on-path.ts';
import { hasEffect } from '../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.ts';
import { isAcquiredElsewhere } from '../models/redis/server.ts';
import type { KeyContext, LockContext } from './context.ts';
import { checkEndlessRenewal } from './ends/endless-renewal.ts';
import { checkExpiry } from './ends/expiry.ts';
import { checkContendedAcquire } from './excludes/contended-acquire.ts';
import { checkErrorAsAcquired } from './excludes/error-as-acquired.ts';
import { checkIgnoredFailure } from './excludes/ignored-failure.ts';
import { checkNonAtomicAcquire } from './excludes/non-atomic-acquire.ts';
import { checkRetakenKey } from './excludes/retaken-key.ts';
import { checkIgnoredLoss } from './protection/ignored-loss.ts';
import { checkLoopIgnoresLoss } from './protection/loop-ignores-loss.ts';
import { checkUnguardedWrite } from './protection/unguarded-write.ts';
import { checkUnrenewedLease } from './protection/unrenewed-lease.ts';
import { checkAbortedRelease } from './releases/aborted-release.ts';
import { checkMissingMethod } from './releases/missing-method.ts';
import { checkMixedDialects } from './releases/mixed-dialects.ts';
import { checkRejectingRelease } from './releases/rejecting-release.ts';
import { checkStaleHandle } from './releases/stale-handle.ts';
import { checkExpiredLease } from './spares-successor/expired-lease.ts';
import { checkKeptKey } from './spares-successor/kept-key.ts';
import { checkLoggedToken } from './spares-successor/logged-token.ts';
import { checkReleaseAfterFailure } from './spares-successor/release-after-failure.ts';
import { checkSharedWatch } from './spares-successor/shared-watch.ts';
import { checkTakeover } from './spares-successor/takeover.ts';
import { checkLoneAcquire, checkLoneRelease, checkUniqueToken } from './spares-successor/unique-token.ts';

const CHECKERS: readonly ((found: LockContext) => void)[] = [
  checkExpiredLease,
  checkReleaseAfterFailure,
  checkContendedAcquire,
  checkIgnoredFailure,
  checkErrorAsAcquired,
  checkMixedDialects,
  checkTakeover,
  checkNonAtomicAcquire,
  checkExpiry,
  checkIgnoredLoss,
  checkRetakenKey,
  checkKeptKey,
  checkLoggedToken,
  checkMissingMethod,
  checkStaleHandle,
  checkAbortedRelease,
  checkRejectingRelease,
  checkEndlessRenewal,
  checkLoopIgnoresLoss,
  checkUnguardedWrite,
  checkUnrenewedLease,
  checkSharedWatch,
];

export function runCheckers(key: KeyContext, evidence: readonly Evidence[]): void {
  if (isAcquiredElsewhere(key.keyState)) checkReleaseOnly(key, evidence[0]);
  else if (mutationsOf(key).length === 0)
    checkAcquireOnly({ ...key, contended: runContended(key) }, evidence);
  else checkWholeLock({ ...key, contended: runContended(key) });
}

/** The caller of a closed function only chooses its TTL and its work, and receives its result. */
export function checkCallerOfClosed(key: KeyContext): void {
  for (const check of [checkExpiry, checkIgnoredLoss, checkLoggedToken, checkUnguardedWrite]) check(key);
}

function checkWholeLock(lock: LockContext): void {
  const { keyState, uses } = lock;
  // The value of a lock that is only renewed is never compared.
  if (!uses.every((use) => hasEffect(use, 'extend', 'refused'))) checkUniqueToken(lock);
  // An unreadable helper hides its token, so only a plain command beside it can be checked.
  if (keyState.acquire.library === OPAQUE_WRAPPER)
    checkExpiredLease({ ...lock, uses: uses.filter(({ command }) => !comparesToken(command)) });
  else for (const check of CHECKERS) check(lock);
}

function checkAcquireOnly(lock: LockContext, evidence: readonly Evidence[]): void {
  const { keyState, baselineTrace } = lock;
  if (creationKind(keyState) === 'write') {
    checkNonAtomicAcquire(lock);
    return;
  }
  if (!keyState.acquire.library) checkContendedAcquire(lock);
  checkExpiry(lock);
  checkErrorAsAcquired(lock);
  const isReleased =
    lock.lifetime === 'hold' || fileWithPattern(baselineTrace.context.crossFile?.released, keyState.pattern);
  if (isReleased) checkUniqueToken(lock);
  else if (evidence.some(({ name }) => CALLS_IT_A_LOCK.has(name))) checkLoneAcquire(lock);
}

/** A shared value is harmless in a key that is meant to expire, so without a release only these make it a defect. */
const CALLS_IT_A_LOCK = new Set<Evidence['name']>(['annotatedLock', 'configuredKey', 'namedWithoutRelease']);

function checkReleaseOnly(key: KeyContext, reason: Evidence | undefined): void {
  // If only a comparison shows that this is a lock, an unguarded command may be meant for other keys.
  const isKeyKnown = reason?.name !== 'ownerCompared' && reason?.name !== 'lockLibrary';
  // A function that writes the key is an acquire, and is checked as one.
  const writes = key.uses.some(({ command }) => command.name.includes('set'));
  const report: KeyContext['report'] = (finding, witness) => {
    const { defect } = finding;
    if (defect === 'unguardedScript' || defect === 'setWithoutNx' || (writes && defect === 'blindRenew'))
      return;
    if (isKeyKnown || (defect !== 'blindDelete' && defect !== 'blindRenew')) key.report(finding, witness);
    else key.restOn('otherKeys');
  };
  for (const check of [checkExpiredLease, checkIgnoredLoss, checkSharedWatch, checkLoneRelease])
    check({ ...key, report });
}
