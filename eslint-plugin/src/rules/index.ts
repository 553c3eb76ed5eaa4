import type { Defect } from 'lockproof-engine';
import type { RuleDefinition } from './define-rule.js';
import noBlindRelease from './no-blind-release.js';
import noBlindRenew from './no-blind-renew.js';
import noDeleteAfterLost from './no-delete-after-lost.js';
import noDialectMismatch from './no-dialect-mismatch.js';
import noGetThenDel from './no-get-then-del.js';
import noGuessedTtl from './no-guessed-ttl.js';
import noIgnoredLeaseLoss from './no-ignored-lease-loss.js';
import noInvalidScript from './no-invalid-script.js';
import noNestedAcquire from './no-nested-acquire.js';
import noReleaseBeforeCommit from './no-release-before-commit.js';
import noReleaseWithoutAcquire from './no-release-without-acquire.js';
import noStaleRead from './no-stale-read.js';
import noTokenInLogs from './no-token-in-logs.js';
import noUncheckedAcquire from './no-unchecked-acquire.js';
import noUncheckedRelease from './no-unchecked-release.js';
import noUndecidedLock from './no-undecided-lock.js';
import noUnguardedScript from './no-unguarded-script.js';
import noUnusedFallback from './no-unused-fallback.js';
import preferRuntime from './prefer-runtime.js';
import requireExpiry from './require-expiry.js';
import requireRelease from './require-release.js';
import requireRenewal from './require-renewal.js';
import requireSharedKey from './require-shared-key.js';
import requireUniqueToken from './require-unique-token.js';
import requireWriteGuard from './require-write-guard.js';

const RULES = [
  noBlindRelease,
  noBlindRenew,
  noDeleteAfterLost,
  noDialectMismatch,
  noGetThenDel,
  noGuessedTtl,
  noIgnoredLeaseLoss,
  noInvalidScript,
  noNestedAcquire,
  noReleaseBeforeCommit,
  noReleaseWithoutAcquire,
  noStaleRead,
  noTokenInLogs,
  noUncheckedAcquire,
  noUncheckedRelease,
  noUndecidedLock,
  noUnguardedScript,
  noUnusedFallback,
  preferRuntime,
  requireExpiry,
  requireRelease,
  requireRenewal,
  requireSharedKey,
  requireUniqueToken,
  requireWriteGuard,
] as const;

type MessageIdOf<Rule> = Rule extends { messages: infer Messages } ? keyof Messages : never;
type Unreported = Exclude<Defect, MessageIdOf<(typeof RULES)[number]>>;
type CoversAllDefects = [Unreported] extends [never] ? unknown : { readonly needsRule: Unreported };

/** Does not compile while the engine has a defect that is no message of any rule. */
export const RULE_DEFINITIONS: readonly RuleDefinition[] = RULES satisfies CoversAllDefects;
