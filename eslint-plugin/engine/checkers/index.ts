/** Selects the checkers for a lock. A new checker is a file beside this one and an entry in the list. */
import { fileWithPattern, isAcquiredElsewhere } from '../classify/acquired-elsewhere.js';
import type { Evidence } from '../classify/evidence.js';
import { mutationsOf } from '../classify/key-on-path.js';
import { runContended } from '../explore/contended-run.js';
import {
  comparesToken,
  creationKind,
  hasEffect,
  type KeyContext,
  type LockContext,
} from '../explore/key-context.js';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.js';
import { checkAbortedRelease } from './aborted-release.js';
import { checkContendedAcquire } from './contended-acquire.js';
import { checkEndlessRenewal } from './endless-renewal.js';
import { checkErrorAsAcquired } from './error-as-acquired.js';
import { checkExpiredLease } from './expired-lease.js';
import { checkExpiry } from './expiry.js';
import { checkIgnoredFailure } from './ignored-failure.js';
import { checkIgnoredLoss } from './ignored-loss.js';
import { checkKeptKey } from './kept-key.js';
import { checkLoggedToken } from './logged-token.js';
import { checkLoopIgnoresLoss } from './loop-ignores-loss.js';
import { checkMissingMethod } from './missing-method.js';
import { checkMixedDialects } from './mixed-dialects.js';
import { checkNonAtomicAcquire } from './non-atomic-acquire.js';
import { checkRejectingRelease } from './rejecting-release.js';
import { checkReleaseAfterFailure } from './release-after-failure.js';
import { checkSharedWatch } from './shared-watch.js';
import { checkStaleHandle } from './stale-handle.js';
import { checkTakeover } from './takeover.js';
import { checkUnguardedWrite } from './unguarded-write.js';
import { checkUniqueToken } from './unique-token.js';
import { checkUnrenewedLease } from './unrenewed-lease.js';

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

export function runCheckers(key: KeyContext, [reason]: readonly Evidence[]): void {
  if (isAcquiredElsewhere(key.keyState)) {
    checkReleaseOnly(key, reason);
    return;
  }
  const lock = { ...key, contended: runContended(key) };
  if (mutationsOf(key).length === 0) checkAcquireOnly(lock);
  else checkWholeLock(lock);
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

function checkAcquireOnly(lock: LockContext): void {
  const { keyState, baselineTrace } = lock;
  if (creationKind(keyState) === 'write') {
    checkNonAtomicAcquire(lock);
    return;
  }
  if (!keyState.acquire.library) checkContendedAcquire(lock);
  checkExpiry(lock);
  checkErrorAsAcquired(lock);
  // A fixed value is harmless in a lock that is left to expire.
  if (fileWithPattern(baselineTrace.context.crossFile?.released, keyState.pattern)) checkUniqueToken(lock);
}

function checkReleaseOnly(key: KeyContext, reason: Evidence | undefined): void {
  // If only a comparison shows that this is a lock, an unguarded command may be meant for other keys.
  const isKeyKnown = reason?.name !== 'ownerCompared' && reason?.name !== 'lockLibrary';
  // A function that writes the key is an acquire, and is checked as one.
  const writes = key.uses.some(({ command }) => command.name.includes('set'));
  const report: KeyContext['report'] = (finding) => {
    const { defect } = finding;
    if (defect === 'unguardedScript' || defect === 'setWithoutNx' || (writes && defect === 'blindRenew'))
      return;
    if (isKeyKnown || (defect !== 'blindDelete' && defect !== 'blindRenew')) key.report(finding);
    else key.restOn('otherKeys');
  };
  for (const check of [checkExpiredLease, checkIgnoredLoss, checkSharedWatch]) check({ ...key, report });
}
