/** All that is asked of a lock. To ask one more thing, write a file beside this one and add it to the list. */
import { comparesToken, hasEffect, type LockContext } from '../explore/key-context.js';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.js';
import { checkAbortedRelease } from './aborted-release.js';
import { checkContendedAcquire } from './contended-acquire.js';
import { checkEndlessRenewal } from './endless-renewal.js';
import { checkExpiredLease } from './expired-lease.js';
import { checkExpiry } from './expiry.js';
import { checkIgnoredLoss } from './ignored-loss.js';
import { checkLockLeak } from './lock-leak.js';
import { checkLoggedToken } from './logged-token.js';
import { checkLoopIgnoresLoss } from './loop-ignores-loss.js';
import { checkMissingMethod } from './missing-method.js';
import { checkNonAtomicAcquire } from './non-atomic-acquire.js';
import { checkReleaseAfterFailure } from './release-after-failure.js';
import { checkSharedWatch } from './shared-watch.js';
import { checkStaleHandle } from './stale-handle.js';
import { checkTakeover } from './takeover.js';
import { checkTtlUnit } from './time-to-live.js';
import { checkUnguardedWrite } from './unguarded-write.js';
import { checkUniqueToken } from './unique-token.js';

const CHECKERS: readonly ((found: LockContext) => void)[] = [
  checkExpiredLease,
  checkReleaseAfterFailure,
  checkContendedAcquire,
  checkTakeover,
  checkNonAtomicAcquire,
  checkExpiry,
  checkIgnoredLoss,
  checkLockLeak,
  checkLoggedToken,
  checkTtlUnit,
  checkMissingMethod,
  checkStaleHandle,
  checkAbortedRelease,
  checkEndlessRenewal,
  checkLoopIgnoresLoss,
  checkUnguardedWrite,
  checkSharedWatch,
];

export function runCheckers(lock: LockContext): void {
  const { keyState, uses } = lock;
  // Nobody asks for the value of a lock that is only extended, or found taken.
  if (!uses.every((use) => hasEffect(use, 'extend', 'refused'))) checkUniqueToken(lock);
  // A helper whose code can't be read keeps its token to itself, so only a DEL beside it can be judged.
  if (keyState.acquire.library === OPAQUE_WRAPPER)
    checkExpiredLease({ ...lock, uses: uses.filter(({ command }) => !comparesToken(command)) });
  else for (const moment of CHECKERS) moment(lock);
}
