/** Which fixes JavaScript and TypeScript have for each message. */
import { TOKEN_DEFECTS, type Finding } from 'lockproof-engine';
import type { LockCall, FileLock } from '../../locks/index.js';
import { unguardedEffects } from '../../locks/scripts.js';
import { foreignScriptCall, mismatchOf } from '../../locks/dialects.js';
import { catchObstacle, Obstacle, type Candidate, type Draft } from '../plan/draft.js';
import type { FixRequest } from '../request.js';
import { mergeBatchIntoSet } from './local/batch-acquire.js';
import { mergeCheckIntoSet } from './local/check-then-set.js';
import {
  acquireBeforeTry,
  awaitAcquire,
  awaitWork,
  removeDelete,
  throwWhenBusy,
} from './local/control-flow.js';
import { addExpiry, mergeExpiry } from './local/expiry.js';
import {
  checkLeaseInLoop,
  rethrowLoss,
  stopRenewal,
  throwWhenLost,
  warnWhenLost,
} from './local/lease-loss.js';
import { hashLoggedToken, keepExtendedLock, renameMethod } from './local/libraries.js';
import { addNx, passKeysAsArray, respellOptions, respellScriptKeys } from './local/options.js';
import { fixOwnership, swapInRuntime } from './lock/index.js';
import { ORDERING_FIXERS } from './ordering/index.js';
import type { OpenFile } from '../../project/open-file.js';
import { planCheckFix } from './lock/compare-read.js';
import { noteUncheckedChanges } from './lock/unchecked-changes.js';
import { dropsStaleComment } from './text/comments.js';
import { spreadBlocks } from './text/spread-blocks.js';
import { groupBy } from '../../support/groups.js';
import type { SourceCode } from '../../support/types.js';
import { addRenewal } from './renewal/index.js';
import { recordOf } from '../../project/key-search/index.js';

/** Messages whose fix rewrites the whole lock. */
const OWNERSHIP = new Set<string>([
  'blindDelete',
  'blindRenew',
  'compareInClient',
  'compareThenRenew',
  'releaseWithoutAcquire',
  'unguardedScript',
  ...TOKEN_DEFECTS,
]);

/** An engine finding with the calls that it is about. */
interface Located {
  readonly file: OpenFile;
  readonly reportedCall: LockCall;
  readonly relatedCall: LockCall | null;
  readonly lock: FileLock;
  readonly finding: Finding;
}

type Fixers<Input> = Readonly<Record<string, (input: Input) => Candidate>>;

const askAboutBusy = (): Obstacle => new Obstacle('whenBusy');
const askAboutTtl = (): Obstacle => new Obstacle('unknownDuration');
const moveAcquire = ({ lock, reportedCall }: Located): Candidate =>
  (lock.acquire && acquireBeforeTry(lock.acquire, reportedCall)) ?? new Obstacle('takenUnknown');

const isEverReleased = (file: OpenFile, lock: FileLock): boolean =>
  recordOf(file, lock).uses.some(({ role }) => role === 'release');

const fixExpiry = ({ reportedCall, relatedCall }: Located): Candidate =>
  relatedCall ? mergeExpiry(reportedCall, relatedCall) : (addExpiry(reportedCall) ?? askAboutTtl());

const FROM_TRACE: Fixers<Located> = {
  cannotFail: ({ reportedCall }) => awaitAcquire(reportedCall) ?? askAboutBusy(),
  checkThenSet: ({ reportedCall, relatedCall }) =>
    relatedCall && mergeCheckIntoSet(reportedCall, relatedCall),
  deafLoop: ({ reportedCall, finding }) =>
    checkLeaseInLoop(reportedCall.call, finding.keyState.acquire.library),
  deleteAfterLost: ({ reportedCall }) => removeDelete(reportedCall),
  droppedRenewal: ({ reportedCall }) => throwWhenLost(reportedCall.call),
  endlessRenewal: ({ reportedCall, lock }) => stopRenewal(reportedCall.call, lock.releases),
  handWritten: ({ file, lock }) => swapInRuntime(file, lock, 'useLease'),
  invertedReply: askAboutBusy,
  missingExpiry: fixExpiry,
  missingMethod: ({ reportedCall, finding }) =>
    renameMethod(reportedCall.call, finding.keyState.acquire.library ?? ''),
  nonAtomicExpiry: fixExpiry,
  outdatedLock: ({ reportedCall, relatedCall }) => keepExtendedLock((relatedCall ?? reportedCall).call),
  releaseOfNothing: moveAcquire,
  releaseWithoutAcquire: moveAcquire,
  setWithoutNx: ({ reportedCall }) => addNx(reportedCall) ?? askAboutBusy(),
  swallowedLoss: ({ reportedCall }) => rethrowLoss(reportedCall.call),
  // A lock that only expires is still held by the same worker's previous call.
  uncheckedAcquire: ({ reportedCall, file, lock }) =>
    awaitAcquire(reportedCall) ??
    (isEverReleased(file, lock) ? throwWhenBusy(reportedCall) : null) ??
    askAboutBusy(),
  uncheckedRelease: ({ reportedCall, lock }) => warnWhenLost(reportedCall, lock.acquire),
};

const FROM_SYNTAX: Fixers<FixRequest> = {
  ...ORDERING_FIXERS,
  blindRenew({ file, node, lock }) {
    const command = file.facts().commandOf.get(node);
    return command?.queued && lock ? mergeBatchIntoSet(command, lock) : null;
  },
  earlyRelease: ({ node }) => awaitWork(node),
  loggedToken: ({ node }) => hashLoggedToken(node),
  onlyFirstKey({ file, node }) {
    const command = file.facts().commandOf.get(node);
    return command ? passKeysAsArray(command) : null;
  },
  otherDialect({ file, node }) {
    const command = file.facts().commandOf.get(node);
    const mismatch = command && mismatchOf(file.path, command, file.locks());
    return mismatch ? respellOptions(command, mismatch) : null;
  },
  otherScriptKeys({ file, node }) {
    const command = file.facts().commandOf.get(node);
    const library = command && foreignScriptCall(file.path, command, file.locks());
    return library ? respellScriptKeys(command, library) : null;
  },
  tooLong: askAboutTtl,
  tooShort: askAboutTtl,
  unguardedWrite: () => new Obstacle('yourData'),
};

/** Lazily, best first. */
export function* listCandidates(request: FixRequest): Generator<Candidate> {
  const { file, messageId, node, lock } = request;
  const located = locate(request);
  // ESLint cannot edit the callbacks in other files.
  if (messageId === 'unrenewedLease')
    for (const reachesCallers of [true, false])
      yield finishDraft(
        request,
        catchObstacle(() => addRenewal(request, reachesCallers)),
      );
  if (lock && OWNERSHIP.has(messageId)) {
    const script =
      messageId === 'unguardedScript'
        ? unguardedEffects(file.facts(), file.locks()).find((one) => one.node === node)
        : null;
    const read = messageId.startsWith('compare') ? located?.relatedCall?.call : undefined;
    const check = read && planCheckFix(file, lock, node, read);
    const finish = (candidate: Candidate): Candidate =>
      finishDraft(request, noteUncheckedChanges(file, lock, candidate));
    if (check?.isPreferred) yield finish(check.write());
    for (const candidate of fixOwnership(file, lock, script?.command.call ?? node)) yield finish(candidate);
    if (check?.isPreferred === false) yield finish(check.write());
  }
  yield finishDraft(
    request,
    catchObstacle(
      () => FROM_SYNTAX[messageId]?.(request) ?? (located && FROM_TRACE[messageId]?.(located)) ?? null,
    ),
  );
}

/** Offered beside the fix. */
export function listAlternatives(request: FixRequest): Candidate[] {
  const { file, lock, messageId } = request;
  return lock && (OWNERSHIP.has(messageId) || messageId === 'handWritten' || messageId === 'unrenewedLease')
    ? [
        finishDraft(
          request,
          catchObstacle(() => swapInRuntime(file, lock, 'useWithLock')),
        ),
      ]
    : [];
}

function locate({ file, messageId, node, finding }: FixRequest): Located | undefined {
  const found = file
    .locks()
    .findingsOf(messageId as Finding['defect'])
    .find((one) => (finding ? one.finding === finding : one.reportedCall.call === node));
  return found && { ...found, file };
}

function finishDraft({ file }: FixRequest, candidate: Candidate): Candidate {
  if (!candidate || candidate instanceof Obstacle) return candidate;
  const edits = [...groupBy(candidate.edits, ({ path = file.path }) => path)].flatMap(([path, own]) => {
    const program = sourceAt(file, path)?.ast;
    return program ? spreadBlocks(program, own) : own;
  });
  return findDroppedComment(file, candidate) ?? { ...candidate, edits };
}

const sourceAt = (file: OpenFile, path: string): SourceCode | undefined =>
  (path === file.path ? file : file.open(path))?.facts().sourceCode;

/** A draft may drop only a comment that describes nothing but code which it removes. */
function findDroppedComment(file: OpenFile, candidate: Draft): Obstacle | null {
  for (const edit of candidate.edits) {
    const {
      path = file.path,
      range: [start, end],
    } = edit;
    if (dropsStaleComment(edit)) continue;
    const comments = sourceAt(file, path)?.getAllComments() ?? [];
    const dropped = comments.find(
      ({ range, value }) =>
        start <= range[0] &&
        range[1] <= end &&
        !value.startsWith('*') &&
        !candidate.edits.some(({ text }) => text.includes(value.trim())),
    );
    if (dropped) return new Obstacle('dropsComment', { path, range: dropped.range });
  }
  return null;
}
