/** Which fixes JavaScript and TypeScript have for each message. */
import type { Defect } from 'lockproof-engine';
import { foreignScriptCall, mismatchOf } from '../../locks/dialects.ts';
import type { Locks } from '../../locks/index.ts';
import { recordOf } from '../../project/key-search/index.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import type { RedisCommand } from '../../semantic/redis/commands.ts';
import { Obstacle, type Candidate } from '../draft/index.ts';
import type { Reason } from '../texts/reasons.ts';
import type { FixRequest } from '../request.ts';
import { warnInHolders } from './command/holder-warning.ts';
import { mergeBatchIntoSet } from './local/batch-acquire.ts';
import { mergeCheckIntoSet } from './local/check-then-set.ts';
import {
  acquireBeforeTry,
  awaitAcquire,
  awaitWork,
  removeDelete,
  throwWhenBusy,
} from './local/control-flow.ts';
import { addExpiry, mergeExpiry } from './local/expiry.ts';
import {
  checkLeaseInLoop,
  rethrowLoss,
  stopRenewal,
  throwWhenLost,
  warnWhenLost,
} from './local/lease-loss.ts';
import { hashLoggedToken, keepExtendedLock, renameMethod } from './local/libraries.ts';
import { addNx, passKeysAsArray, respellOptions } from './local/options.ts';
import { assertScriptsCanBeRespelt, respellScriptCall } from './local/script-call.ts';
import { awaitRelease, canAwait, catchRejection, correctUnit } from './ordering/expressions.ts';
import { releaseAfterCommit } from './ordering/release-after-commit.ts';
import { releaseInFinally } from './ordering/release-in-finally.ts';
import { rewriteAsWithLock } from './renewal/index.ts';
import { swapInRuntime } from './token/index.ts';

interface Fixer {
  /** True if the first candidates rewrite the whole lock. */
  readonly rewritesLock?: boolean;
  /** A fix that edits only the code around the finding. */
  readonly write?: Writer;
  /** True if `withLock` is offered beside the fix. */
  readonly offersWithLock?: boolean;
  /** The reason to decline if no candidate applies, in any language. */
  readonly otherwise?: Reason;
}

type Writer = (request: FixRequest) => Candidate;

/** The messages that a rule reports from syntax alone, and that have a row. */
type RuleMessage =
  'earlyRelease' | 'onlyFirstKey' | 'otherDialect' | 'otherScriptKeys' | 'tooLong' | 'tooShort';

/** An engine finding with the calls that it is about. */
type Located = ReturnType<Locks['findingsOf']>[number] & { readonly file: OpenFile };

export function locateFinding({ file, messageId, node, finding }: FixRequest): Located | null {
  const found = file
    .locks()
    .findingsOf(messageId as Defect)
    .find((one) => (finding ? one.finding === finding : one.reportedCall.call === node));
  return found ? { ...found, file } : null;
}

const inTrace =
  (write: (located: Located) => Candidate): Writer =>
  (request) => {
    const located = locateFinding(request);
    return located && write(located);
  };

const atCommand =
  (write: (command: RedisCommand, request: FixRequest) => Candidate): Writer =>
  (request) => {
    const command = request.file.facts().commandOf.get(request.node);
    return command ? write(command, request) : null;
  };

const moveAcquire = inTrace(
  ({ lock, reportedCall }) =>
    (lock.acquire && acquireBeforeTry(lock.acquire, reportedCall)) ?? new Obstacle('takenUnknown'),
);

const fixExpiry = inTrace(({ reportedCall, relatedCall }) =>
  relatedCall
    ? mergeExpiry(reportedCall, relatedCall)
    : (addExpiry(reportedCall) ?? new Obstacle('unknownDuration')),
);

/** A lock that is never released gets no `throw`: the same worker's previous call may still hold it. */
const checkAcquire = ({ reportedCall, file, lock }: Located): Candidate =>
  awaitAcquire(reportedCall) ??
  (recordOf(file, lock).uses.some(({ role }) => role === 'release') ? throwWhenBusy(reportedCall) : null);

const WHOLE_LOCK: Fixer = { rewritesLock: true, offersWithLock: true };

const FIXERS: Readonly<Record<Defect | RuleMessage, Fixer | null>> = {
  abandonedWait: null,
  acquireWithoutToken: null,
  blindDelete: WHOLE_LOCK,
  blindRenew: {
    ...WHOLE_LOCK,
    write: atCommand((command, { lock }) =>
      command.queued && lock ? mergeBatchIntoSet(command, lock) : null,
    ),
  },
  businessValue: WHOLE_LOCK,
  cancellableRelease: null,
  cannotFail: { write: inTrace(({ reportedCall }) => awaitAcquire(reportedCall)), otherwise: 'whenBusy' },
  checkThenSet: {
    write: inTrace(
      ({ reportedCall, relatedCall }) => relatedCall && mergeCheckIntoSet(reportedCall, relatedCall),
    ),
    otherwise: 'checkApart',
  },
  clearedExpiry: null,
  compareInClient: WHOLE_LOCK,
  compareThenRenew: WHOLE_LOCK,
  deafLoop: {
    write: inTrace(({ reportedCall, finding }) =>
      checkLeaseInLoop(reportedCall.call, finding.keyState.acquire.library),
    ),
  },
  deleteAfterLost: { write: inTrace(({ reportedCall }) => removeDelete(reportedCall)) },
  deposedLeaderWorks: null,
  droppedRenewal: {
    write: inTrace(({ reportedCall, finding, lock }) =>
      throwWhenLost(reportedCall.call, finding, lock.releases),
    ),
  },
  earlyRelease: { write: ({ node }) => awaitWork(node) },
  endlessRenewal: {
    write: inTrace(({ reportedCall, lock }) => stopRenewal(reportedCall.call, lock.releases)),
  },
  errorCountsAsAcquired: null,
  exitsLocked: { otherwise: 'workNotInTry' },
  failedRelease: null,
  failingRelease: null,
  fixedValue: WHOLE_LOCK,
  floatingRelease: { write: awaitRelease, otherwise: 'cannotAwait' },
  followerWorks: null,
  handWritten: {
    write: inTrace(({ file, lock }) => swapInRuntime(file, lock, 'useLease')),
    offersWithLock: true,
  },
  invertedCheck: null,
  invertedReply: { otherwise: 'whenBusy' },
  leavesLocked: { write: releaseInFinally, otherwise: 'workNotInTry' },
  lockOrder: null,
  loggedToken: { write: ({ node }) => hashLoggedToken(node) },
  lostHoldWorks: null,
  lostRelease: WHOLE_LOCK,
  missingExpiry: { write: fixExpiry },
  missingMethod: {
    write: inTrace(({ reportedCall, finding }) =>
      renameMethod(reportedCall.call, finding.keyState.acquire.library ?? ''),
    ),
  },
  missingTtl: null,
  nestedAcquire: null,
  neverReleased: null,
  retakenKey: null,
  returnedWork: { write: ({ node }) => ({ ...awaitWork(node), caveats: [] }) },
  neverSent: null,
  nonAtomicExpiry: { write: fixExpiry, otherwise: 'expiryApart' },
  onlyFirstKey: { write: atCommand(passKeysAsArray) },
  otherDialect: {
    write: atCommand((command, { file }) => {
      const mismatch = mismatchOf(file.path, command, file.locks());
      assertScriptsCanBeRespelt(file, command.call);
      return mismatch && respellOptions(command, mismatch);
    }),
  },
  otherKeyReleased: null,
  otherValueCompared: null,
  otherScriptKeys: {
    write: atCommand((command, { file }) => {
      const library = foreignScriptCall(file.path, command, file.locks());
      return library && respellScriptCall(file, command, library);
    }),
  },
  outdatedLock: {
    write: inTrace(({ reportedCall, relatedCall }) => keepExtendedLock((relatedCall ?? reportedCall).call)),
  },
  privateKey: { otherwise: 'whichKey' },
  purgedLock: null,
  refusedTtl: null,
  rejectingRelease: { write: catchRejection },
  releaseBeforeCommit: { write: releaseAfterCommit, otherwise: 'commitApart' },
  releaseByNonHolder: null,
  releasedOnTimeout: null,
  releasedTwice: null,
  releaseOfNothing: { write: moveAcquire },
  releaseWithoutAcquire: { ...WHOLE_LOCK, write: moveAcquire },
  setWithoutNx: { write: inTrace(({ reportedCall }) => addNx(reportedCall)), otherwise: 'whenBusy' },
  sharedSlot: WHOLE_LOCK,
  sharedToken: WHOLE_LOCK,
  sharedWatch: null,
  staleRead: { otherwise: 'yourData' },
  swallowedLoss: { write: inTrace(({ reportedCall }) => rethrowLoss(reportedCall.call)) },
  throwsLocked: { write: releaseInFinally, otherwise: 'workNotInTry' },
  timestampTtl: null,
  tooLong: { otherwise: 'unknownDuration' },
  tooShort: { otherwise: 'unknownDuration' },
  unawaitedWork: {
    write: (request) => (canAwait(request) ? awaitWork(request.node) : null),
    otherwise: 'cannotAwait',
  },
  uncheckedAcquire: { write: inTrace(checkAcquire), otherwise: 'whenBusy' },
  uncheckedRelease: {
    write: inTrace(
      ({ reportedCall, file, lock }) =>
        warnInHolders(reportedCall.call, file, lock) ?? warnWhenLost(reportedCall, lock.acquire),
    ),
  },
  unguardedScript: WHOLE_LOCK,
  unguardedWrite: { otherwise: 'yourData' },
  unrenewedLease: { offersWithLock: true },
  waitExceedsTtl: { write: rewriteAsWithLock, otherwise: 'unknownDuration' },
  weakToken: WHOLE_LOCK,
  workOutsideLock: null,
  wrongUnit: { write: correctUnit },
};

const BY_MESSAGE = new Map(Object.entries(FIXERS));

/** The messages whose fix is a strategy of its own. */
const WITH_STRATEGY = new Set(['acquireWithoutToken', 'uncheckedWrite', 'unrenewedLease', 'unusedFallback']);

/** False if no code would get a fix for this message. */
export function mayHaveFix(request: FixRequest): boolean {
  const { rewritesLock, write } = fixerOf(request);
  return !!(rewritesLock ?? write) || WITH_STRATEGY.has(request.messageId);
}

export const fixerOf = ({ messageId }: FixRequest): Fixer => BY_MESSAGE.get(messageId) ?? {};
