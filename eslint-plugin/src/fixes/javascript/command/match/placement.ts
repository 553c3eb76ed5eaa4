/** Decides where the outcome of an atomic call goes, and what the code then does for a lost lease. */
import { replyNode } from '../../../../semantic/commands.js';
import { isDropped, withEmptyFallback } from '../../../../semantic/reply-uses.js';
import { sourceOf, spanOf } from '../../../../semantic/sources.js';
import type { CallExpression } from '../../../../support/types.js';
import { decline, type Caveat } from '../../../plan/draft.js';
import { findPlainCheck } from '../../../../project/description/uses/check-branches.js';
import type { Site } from '../../../../project/description/sites/index.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { matchMergedCheck, type MergedCheck } from './check.js';
import { matchClaims, type Claims, type Denial } from './claims.js';
import { matchKeptCheck, type JoinedCheck, type Refusal } from './kept-check.js';
import { matchRenewalLoss, type RenewalLoss } from './renewal-loss.js';
import { matchReply, type ReplyUse } from './reply.js';
import type { StepDown } from './step-down.js';

export interface Placement {
  readonly place: Claims | JoinedCheck | MergedCheck | ReplyUse;
  /** Null if a lost lease is only logged. */
  readonly loss: Denial | Refusal | RenewalLoss | StepDown | { readonly kind: 'expected' } | null;
  readonly doubts: readonly Caveat[];
}

export interface CallFacts {
  readonly site: Site | undefined;
  readonly stepDown: StepDown | null;
  /** True if a process that has never led may send the command. Its failure is then no loss. */
  readonly servesFollowers: boolean;
  /** The GET of the check in front of the command. */
  readonly read: CallExpression | undefined;
  /** True if the reply is returned, and no caller reads it. */
  readonly isUnread: boolean;
  /** True if the new call has a precondition. */
  readonly isConditional: boolean;
  /** What the new call yields: the runtime's outcome, one that nothing has logged yet, DEL's count, or whatever a wrapper returns. */
  readonly reply: 'count' | 'opaque' | 'runtime' | 'unlogged';
}

export function matchPlacement(use: JavaScriptUse, facts: CallFacts): Placement {
  const { call, guard, role } = use;
  const { site, read, isConditional, reply } = facts;
  const showsOutcome = reply !== 'opaque';
  const mayFailWork = site && role !== 'release' && onlyGuardsCommand(use) && showsOutcome;
  const failure = mayFailWork ? (facts.stepDown ?? matchRenewalLoss(site, isConditional)) : null;
  if (failure?.kind === 'inCaller' && failure.needsResult)
    return { place: { kind: 'returned' }, loss: failure, doubts: [] };
  const merged = guard && (showsOutcome || onlyGuardsCommand(use)) && matchMergedCheck(guard, call);
  if (merged) return { place: merged, loss: failure, doubts: [] };
  const reaction =
    failure ?? (showsOutcome ? ((read && matchKeptCheck(use, read)) ?? matchClaims(use, facts)) : null);
  switch (reaction?.kind) {
    case 'claimed':
    case 'joinsCheck':
      return { place: reaction, loss: facts.servesFollowers ? { kind: 'expected' } : null, doubts: [] };
    case 'kept':
      return {
        place: matchOwnPlace(use, facts, false),
        loss: null,
        doubts: [{ change: 'claimsSuccess', at: spanOf(reaction.result) }],
      };
    default:
      return {
        place: matchOwnPlace(use, facts, !!reaction && reaction.kind !== 'inCaller'),
        loss: reaction ?? (facts.servesFollowers ? { kind: 'expected' } : null),
        doubts: [],
      };
  }
}

function matchOwnPlace(
  { call, role }: JavaScriptUse,
  { reply, isUnread, isConditional, servesFollowers }: CallFacts,
  reacts: boolean,
): ReplyUse {
  if ((reply === 'opaque' || reply === 'count') && !isDropped(call))
    return isConditional ? decline('replyPassedOn', call) : { kind: 'same' };
  const place = matchReply(call, {
    isUnread,
    isConditional,
    handlesLoss: reacts || (reply === 'unlogged' && !servesFollowers),
  });
  return place.kind === 'promise' && reply === 'runtime' && role === 'release'
    ? { ...place, emptyCatch: findEmptyCatch(call) }
    : place;
}

/** A `.catch(() => {})` on a dropped reply. The runtime's release needs none, as it rejects only on request. */
export function findEmptyCatch(call: CallExpression): CallExpression | null {
  const caught = withEmptyFallback(call);
  const isAwaited = caught !== call && replyNode(caught).type === 'AwaitExpression';
  return isAwaited && isDropped(call) && sourceOf(call).getCommentsInside(caught).length === 0
    ? caught
    : null;
}

/** True without a check, and for one that decides about nothing else. */
export const onlyGuardsCommand = ({ call, guard }: JavaScriptUse): boolean =>
  !guard || (!!guard.removable && !!findPlainCheck(guard.branch, replyNode(call)));
