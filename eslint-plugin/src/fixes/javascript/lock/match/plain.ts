/** Matches a release or renewal of one key that returns a promise: who sends it, where it goes, and what a lost lease does. */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { functionOf } from '../../../../semantic/ast.js';
import { replyNode } from '../../../../semantic/commands.js';
import { isErrorHandled, isInvocation } from '../../../../semantic/functions.js';
import { isLogCall } from '../../../../semantic/logging.js';
import { isDropped } from '../../../../semantic/reply-uses.js';
import { nodesIn, spanOf, textOf } from '../../../../semantic/sources.js';
import type { CallExpression, Node, Span } from '../../../../support/types.js';
import { decline, type Caveat } from '../../../plan/draft.js';
import { findPlainCheck } from '../check-branches.js';
import { findClientText, repliesWithBooleans } from '../client.js';
import { ttlOf } from '../command-operands.js';
import { returnsRawValue } from '../generic-wrappers.js';
import { connect, isAcquire, isPaired, type Site } from '../route/sites.js';
import { stringRef, type TokenRef } from '../token.js';
import type { JavaScriptUse } from '../uses.js';
import { findCaughtCommand, matchMergedCheck, type MergedCheck } from './check.js';
import { matchHeldFlagAt, matchRefusedCallers, type HeldFlag, type RefusedCaller } from './held.js';
import { matchRenewalLoss, type RenewalLoss } from './renewal-loss.js';
import { findRepeatedRelease } from './repeated-release.js';
import { isResultUnread, matchReply, type ReplyUse } from './reply.js';
import { matchSender, type DirectSender } from './sender.js';
import { matchWrapperCopy, type WrapperCopy } from './wrapper.js';

export interface LockContext {
  /** Every acquire, release and renewal of the key. */
  readonly all: readonly Site[];
  /** Makes each release reject when Redis fails, as DEL did, even where no handler is in sight. */
  readonly alwaysThrows: boolean;
  /** The statement with which the code already reacts to a lost lock. */
  readonly refusal?: Node | null;
  /** The functions whose parameters or result change. */
  readonly signatures?: readonly Span[];
  /** Set for the command within the copy of a wrapper, whose callers are among those of the original. */
  readonly within?: WrapperCopy;
}

interface CopySender extends Pick<DirectSender, 'doubts' | 'requires'> {
  readonly kind: 'copy';
  readonly copy: WrapperCopy;
  /** Null if the copy exists. */
  readonly inner: PlainCommand | null;
}

/** `recorded` needs no code: the runtime or the copy of the wrapper does it. */
export type Loss =
  RenewalLoss | { readonly kind: 'logged' | 'recorded' } | { readonly kind: 'refused'; readonly exit: Node };

export interface PlainCommand {
  readonly kind: 'plain';
  readonly sender: CopySender | DirectSender;
  readonly place: MergedCheck | ReplyUse;
  readonly loss: Loss;
  /** What the old command replied for success. */
  readonly success: 'OK' | true | 1;
  readonly held: HeldFlag | null;
  readonly refusedCallers: readonly RefusedCaller[];
  /** The statement with the command and its `.catch`, if that replaces the check. */
  readonly caught: Node | null;
  readonly doubts: readonly Caveat[];
}

export function matchPlainCommand(use: JavaScriptUse, token: TokenRef, context: LockContext): PlainCommand {
  const { call, command, guard, role } = use;
  const site = context.all.find((one) => one.call === call);
  assertComparable(use, site);
  // The verifier may call the function by itself and see its result change, so the cautious draft keeps that.
  const mayChangeResult =
    (!!context.within && role === 'release') || isOnRoute(context, call) || !context.alwaysThrows;
  const isUnread = mayChangeResult && isResultUnread(call);
  const sender =
    findClientText(use) === null
      ? matchCopySender(use, site, token)
      : matchSender(use, token, {
          throws:
            dependsOnError(context, site) ||
            !onlyGuardsCommand(use) ||
            !(isDropped(call) || (isOnRoute(context, call) && isUnread)),
          keepsTtl: hasOneTtl(context.all),
          isPerKey: !!context.within?.oneKey,
        });
  const held = site ? matchHeldFlagAt(site) : null;
  const isConditional = !!held || sender.requires.length > 0;
  const mayFailWork = site && role !== 'release' && onlyGuardsCommand(use) && sender.kind !== 'copy';
  const loss: Loss = context.refusal
    ? { kind: 'refused', exit: context.refusal }
    : ((mayFailWork ? matchRenewalLoss(site, isConditional) : null) ?? {
        kind: sender.kind === 'script' ? 'logged' : 'recorded',
      });
  return {
    kind: 'plain',
    sender,
    place: matchPlace(use, { sender, loss }, isUnread, isConditional),
    loss,
    success: command.value ? 'OK' : (command.op === 'expire' && repliesWithBooleans(command)) || 1,
    held,
    refusedCallers: site && !token.isNullable ? matchRefusedCallers(site) : [],
    caught: guard && sender.kind !== 'copy' ? findCaughtCommand(guard) : null,
    doubts: [
      ...sender.doubts,
      ...(site && role === 'release' ? findRepeatedRelease(site) : []),
      ...findScriptFallback(call, context.all),
    ],
  };
}

/** Declines if comparing the token in Redis would not do what the command and its check did. */
function assertComparable(
  { call, command, guard, role, wrappers }: JavaScriptUse,
  site: Site | undefined,
): void {
  // Outside a request, GETDEL may be meant to consume the key whatever it holds.
  if (
    command.op === 'getdel' &&
    (!site || !isPaired(site) || wrappers.length > 0 || (guard && !isDropped(call)))
  )
    decline('otherCommand', call);
  if (guard && !returnsRawValue(guard.read)) decline('convertedValue', guard.read.call);
  if (role === 'renew' && command.value && guard?.owner && textOf(command.value) !== textOf(guard.owner))
    decline('newValue', call);
}

function matchCopySender(use: JavaScriptUse, site: Site | undefined, token: TokenRef): CopySender {
  const copy = matchWrapperCopy(use, site);
  const inner = copy.exists
    ? null
    : matchPlainCommand(copy.inner, stringRef('token'), { all: [], alwaysThrows: true, within: copy });
  return {
    kind: 'copy',
    copy,
    inner,
    requires: token.isNullable ? ['token'] : [],
    doubts: inner?.doubts ?? [],
  };
}

function matchPlace(
  use: JavaScriptUse,
  { sender, loss }: Pick<PlainCommand, 'loss' | 'sender'>,
  isUnread: boolean,
  isConditional: boolean,
): PlainCommand['place'] {
  const { call, command, guard } = use;
  if (loss.kind === 'inCaller' && loss.needsResult) return { kind: 'returned' };
  // The copy keeps the wrapper's result, which therefore cannot decide the branches of a check.
  const merged = guard && (sender.kind !== 'copy' || onlyGuardsCommand(use)) && matchMergedCheck(guard, call);
  if (merged) return merged;
  if (sender.kind === 'copy' && !isDropped(call))
    return isConditional ? decline('replyPassedOn', call) : { kind: 'same' };
  const handlesLoss = loss.kind === 'inCaller' ? sender.kind === 'script' : loss.kind !== 'recorded';
  return matchReply(call, {
    isUnread,
    isConditional,
    handlesLoss,
    isCompared: command.op === 'getdel' && !isDropped(call),
  });
}

/** True without a check, and for one that decides about nothing else. */
const onlyGuardsCommand = ({ call, guard }: JavaScriptUse): boolean =>
  !guard || (!!guard.removable && !!findPlainCheck(guard.branch, replyNode(call)));

export const dependsOnError = ({ alwaysThrows }: LockContext, site: Site | undefined): boolean =>
  alwaysThrows ||
  connect(site ? [site] : [], ({ helper, partners }) =>
    partners.length > 0 ? [] : (helper?.callers ?? []),
  ).some(({ call }) => isErrorHandled(call));

/** True in a helper whose signature changes. Only then are the error handlers of its callers known. */
function isOnRoute({ signatures = [] }: LockContext, call: CallExpression): boolean {
  const { path, range } = spanOf(functionOf(call) ?? call);
  return signatures.some((one) => one.path === path && one.range === range);
}

const hasOneTtl = (sites: readonly Site[]): boolean =>
  sites.some(isAcquire) &&
  new Set(
    sites.flatMap(({ use }) =>
      use.role === 'acquire' || use.role === 'renew' ? [ttlOf(use)?.identity] : [],
    ),
  ).size === 1;

/** In the `catch` of nothing but a script, the command may serve a server that refuses scripts. */
function findScriptFallback(call: Node, all: readonly Site[]): Caveat[] {
  const region = ancestorsOf(call).find((node) => node.type === 'CatchClause')?.parent;
  const sent =
    region?.type === 'TryStatement'
      ? nodesIn(region.block).filter((node) => isInvocation(node) && !isLogCall(node))
      : [];
  const isScript = (node: Node): boolean => all.some(({ use }) => use.isAtomic && contains(use.call, node));
  return sent.length > 0 && sent.every(isScript) ? [{ change: 'behaviour', at: spanOf(call) }] : [];
}
