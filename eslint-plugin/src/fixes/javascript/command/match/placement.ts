/** Decides where the outcome of an atomic call goes, and what the code then does for a lost lease. */
import type { Site } from '../../../../project/description/sites/index.ts';
import { findPlainCheck } from '../../../../project/description/uses/check-branches.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { isDropped } from '../../../../semantic/flow/reply-uses.ts';
import type { CallExpression } from '../../../../support/types.ts';
import { decline, doubtsAt, type Caveat } from '../../../draft/index.ts';
import { matchMergedCheck, type MergedCheck } from './check.ts';
import { matchClaims, type Claims, type Denial } from './claims.ts';
import { matchKeptCheck, type JoinedCheck, type Refusal } from './kept-check.ts';
import { matchRenewalLoss, type RenewalLoss } from './renewal-loss.ts';
import { matchReply, type ReplyUse } from './reply.ts';
import type { StepDown } from './step-down.ts';

export interface Placement {
  readonly place: Claims | JoinedCheck | MergedCheck | ReplyUse;
  /** Null if a lost lease is only logged. */
  readonly loss: Denial | Refusal | RenewalLoss | StepDown | null;
  readonly doubts: readonly Caveat[];
}

export interface CallFacts {
  readonly site: Site | undefined;
  readonly stepDown: StepDown | null;
  /** True if a follower may send the command, or a request as a precaution. Its failure is then no loss. */
  readonly servesNonHolders: boolean;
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
  if (reaction?.kind === 'claimed' || reaction?.kind === 'joinsCheck')
    return { place: reaction, loss: null, doubts: [] };
  const loss = reaction?.kind === 'kept' ? null : reaction;
  const doubts = reaction?.kind === 'kept' ? doubtsAt('claimsSuccess', [reaction.result]) : [];
  if ((reply === 'opaque' || reply === 'count') && !isDropped(call))
    return isConditional ? decline('replyPassedOn', call) : { place: { kind: 'same' }, loss, doubts };
  const handlesLoss =
    (!!loss && loss.kind !== 'inCaller') || (reply === 'unlogged' && !facts.servesNonHolders);
  return { place: matchReply(call, facts, handlesLoss), loss, doubts };
}

/** True without a check, and for one that decides about nothing else. */
export const onlyGuardsCommand = ({ call, guard }: JavaScriptUse): boolean =>
  !guard || (!!guard.removable && !!findPlainCheck(guard.branch, replyNode(call)));
