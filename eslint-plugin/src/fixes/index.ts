/** The one entry point for fixes: rules describe a finding, and the fixer is chosen here. */
import { replacementMethod, type Finding } from 'lockproof-engine';
import type { Lock } from '../locks/index.js';
import { unguardedEffects } from '../locks/scripts.js';
import type { OpenFile } from '../open-file.js';
import { foreignScriptCall, mismatchOf } from '../syntax/dialects.js';
import type { Node } from '../types.js';
import type { Reason } from './by-hand.js';
import { obstacleAt } from './compare.js';
import { addNx, inArray, keepNewLock, keysAsFor, rename, respell } from './dialect.js';
import { setWithExpiry, setWithLimit } from './expiry.js';
import { releaseInFinally } from './finally.js';
import { repairLock } from './lease.js';
import { hashLogged } from './logs.js';
import { askInLoops, awaitWork, stopRenewal, throwWhenLost } from './loss.js';
import { offerOf, type Offer } from './offer.js';
import { acquireBeforeTry } from './order.js';
import { giveOwnToken } from './own-token.js';
import { actOnWhatWasRead } from './read-value.js';
import { guardScriptRelease, repairComparedRelease, repairScriptRelease } from './release.js';
import type { Repair } from './repair.js';
import { keepLostLock, throwWhenBusy, warnWhenLost } from './statement.js';
import { rightUnit } from './unit.js';

export { byHand, splitMessage } from './by-hand.js';
export { SUGGESTIONS } from './repair.js';

export interface FixRequest {
  readonly file: OpenFile;
  readonly filename: string;
  readonly messageId: string;
  /** The reported node. */
  readonly node: Node;
  readonly lock?: Lock | undefined;
  /** Absent for findings that come from syntax alone. */
  readonly finding?: Finding | undefined;
}

type Candidates = Iterable<Repair | Reason | null>;

/** The fix and suggestions of an ESLint report, or the reason why it has neither. */
export function offerFix(request: FixRequest, isFixable: boolean): Offer {
  const { file, finding = null } = request;
  if (file.settings.fixes === 'none') return {};
  return offerOf(
    { finding, repairs: listCandidates(request), tester: file.tester() },
    file.settings,
    isFixable,
  );
}

function listCandidates(request: FixRequest): Candidates {
  const { file, filename, lock, finding } = request;
  if (!file.language) return fixFromSyntax(request) ?? fixFromTrace(request);
  const { text } = file.facts().sourceCode;
  return lock && finding
    ? file.language.repair({ text, path: filename, lock, locks: file.locks().locks, finding })
    : [];
}

function fixFromSyntax({ file, filename, messageId, node, lock }: FixRequest): Candidates | null {
  const { sourceCode, commandOf } = file.facts();
  const command = commandOf.get(node);
  switch (messageId) {
    case 'onlyFirstKey':
      return command ? [inArray(sourceCode, command)] : [];
    case 'otherScriptKeys': {
      const library = command && foreignScriptCall(sourceCode, filename, command, file.locks());
      return library ? [keysAsFor(sourceCode, command, library)] : [];
    }
    case 'otherDialect': {
      const mismatch = command && mismatchOf(sourceCode, filename, command, file.locks());
      return mismatch ? [respell(sourceCode, command, mismatch)] : [];
    }
    case 'unguardedScript': {
      const script = unguardedEffects(file.facts(), file.locks()).find((one) => one.node === node);
      const release = lock?.releases.find(({ call }) => call === script?.command.call);
      return script?.isAlone && lock && release
        ? guardScriptRelease({ sourceCode, filename, lock, release })
        : [];
    }
    case 'wrongUnit':
      return lock?.ttl
        ? [rightUnit(node, lock.ttl.unit === 'EX' ? lock.ttl.amount / 1000 : lock.ttl.amount * 1000)]
        : [];
    case 'tooLong':
    case 'tooShort':
      return ['unknownDuration'];
    case 'unguardedWrite':
      return ['yourData'];
    case 'earlyRelease':
      return node.type === 'CallExpression' ? [awaitWork(node)] : [];
    case 'loggedToken':
      return node.type === 'Identifier' || node.type === 'MemberExpression'
        ? [hashLogged(sourceCode, filename, node)]
        : [];
    default:
      return null;
  }
}

function fixFromTrace({ file, filename, messageId, node, finding: given }: FixRequest): Candidates {
  const { sourceCode, commands } = file.facts();
  const locks = file.locks();
  const located = locks
    .told(messageId as Finding['defect'])
    .find((one) => (given ? one.finding === given : one.act.call === node));
  if (!located) return [];
  const { act, lock, other, finding } = located;
  const context = { sourceCode, filename, commands, locks, lock, release: act };
  switch (messageId) {
    case 'blindDelete':
      return giveOwnToken(context);
    case 'fixedValue':
    case 'businessValue':
    case 'weakToken':
    case 'sharedToken':
      return giveOwnToken({ ...context, value: finding.part });
    case 'blindRenew':
    case 'compareThenRenew':
      return [...actOnWhatWasRead(context, act, other), ...giveOwnToken(context)];
    case 'compareInClient':
      return [...repairComparedRelease(context, other), ...actOnWhatWasRead(context, act, other)];
    case 'uncheckedRelease':
      return [...repairScriptRelease(context), warnWhenLost(sourceCode, act), obstacleAt(sourceCode, act)];
    case 'releaseWithoutAcquire':
    case 'releaseOfNothing':
      return [
        lock.acquire && acquireBeforeTry(sourceCode, lock.acquire, act),
        'takenUnknown',
        ...giveOwnToken(context),
      ];
    case 'deleteAfterLost':
      return [keepLostLock(sourceCode, act)];
    case 'missingMethod': {
      const { callee } = act.call;
      const method = callee.type === 'MemberExpression' ? callee.property : callee;
      const present = replacementMethod(finding.keyState.acquire.library ?? '', sourceCode.getText(method));
      return present ? [rename(method, present)] : [];
    }
    case 'outdatedLock':
      return [keepNewLock(sourceCode, (other ?? act).call)];
    case 'droppedRenewal':
    case 'swallowedLoss':
      return [
        throwWhenLost(sourceCode, act.call, messageId === 'swallowedLoss'),
        obstacleAt(sourceCode, act),
      ];
    case 'endlessRenewal':
      return [stopRenewal(sourceCode, act.call, lock.releases)];
    case 'deafLoop':
      return [askInLoops(sourceCode, act.call, finding.keyState.acquire.library)];
    case 'uncheckedAcquire':
      return [throwWhenBusy(sourceCode, act), 'whenBusy'];
    case 'setWithoutNx':
      return [addNx(sourceCode, act), 'whenBusy'];
    case 'cannotFail':
    case 'invertedReply':
      return ['whenBusy'];
    case 'handWritten':
      return [repairLock(context)];
    case 'missingExpiry':
    case 'nonAtomicExpiry':
      return other
        ? [setWithExpiry(sourceCode, act, other), obstacleAt(sourceCode, act), obstacleAt(sourceCode, other)]
        : [setWithLimit(sourceCode, act), 'unknownDuration'];
    case 'leavesLocked':
    case 'neverSent':
    case 'throwsLocked':
      return [lock.acquire && releaseInFinally(sourceCode, lock.acquire, lock.releases)];
    default:
      return [];
  }
}
