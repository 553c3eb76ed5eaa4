import type { Defect } from 'lockproof-engine';
import type { RuleDefinition } from './define-rule.ts';
import noBlindRelease from './no-blind-release.ts';
import noBlindRenew from './no-blind-renew.ts';
import noDeleteAfterLost from './no-delete-after-lost.ts';
import noDialectMismatch from './no-dialect-mismatch.ts';
import noGetThenDel from './no-get-then-del.ts';
import noGuessedTtl from './no-guessed-ttl.ts';
import noIgnoredLeaseLoss from './no-ignored-lease-loss.ts';
import noInvalidScript from './no-invalid-script.ts';
import noNestedAcquire from './no-nested-acquire.ts';
import noReleaseBeforeCommit from './no-release-before-commit.ts';
import noReleaseWithoutAcquire from './no-release-without-acquire.ts';
import noStaleRead from './no-stale-read.ts';
import noTokenInLogs from './no-token-in-logs.ts';
import noUncheckedAcquire from './no-unchecked-acquire.ts';
import noUncheckedRelease from './no-unchecked-release.ts';
import noUndecidedLock from './no-undecided-lock.ts';
import noUnguardedScript from './no-unguarded-script.ts';
import noUnusedFallback from './no-unused-fallback.ts';
import preferRuntime from './prefer-runtime.ts';
import requireExpiry from './require-expiry.ts';
import requireRelease from './require-release.ts';
import requireRenewal from './require-renewal.ts';
import requireSharedKey from './require-shared-key.ts';
import requireUniqueToken from './require-unique-token.ts';
import requireWriteGuard from './require-write-guard.ts';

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
