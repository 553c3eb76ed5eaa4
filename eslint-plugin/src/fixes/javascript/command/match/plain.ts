/** Matches a release or renewal of one key that returns a promise: who sends it, where it goes, and what a lost lease does. */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { isPaired, type Site } from '../../../../project/description/sites/index.ts';
import { isOnlyCleanUp } from '../../../../project/description/sites/reliance.ts';
import { isSentOnlyByLeader } from '../../../../project/description/sites/leader.ts';
import { restoresString, returnsRawValue } from '../../../../project/description/uses/generic-wrappers.ts';
import type { Guard } from '../../../../project/description/uses/guard.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { functionOf } from '../../../../semantic/syntax/ast.ts';
import { isInvocation } from '../../../../semantic/syntax/functions.ts';
import { isLogCall } from '../../../../semantic/effects/logging.ts';
import { isDropped } from '../../../../semantic/flow/reply-uses.ts';
import { nodesIn, spanOf, textOf } from '../../../../semantic/sources.ts';
import { hasType } from '../../../../semantic/types/infer.ts';
import type { CallExpression, Node, Span } from '../../../../support/types.ts';
import { caveatAt, decline, type Caveat } from '../../../draft/index.ts';
import { stringLiteral } from '../../text/edits.ts';
import { channelOf } from '../channel.ts';
import { findClientText, repliesWithBooleans } from '../client.ts';
import type { LuaNote } from '../../../texts/lua-notes.ts';
import { storesFreshText } from '../plain-operands.ts';
import { suitsSuppliedClient } from '../supplied-client.ts';
import { stringRef, unquotedTextOf, type TokenRef } from '../token-ref.ts';
import {
  isReachedIfRefused,
  matchHeldFlagAt,
  matchRefusedCallers,
  type HeldFlag,
  type RefusedCaller,
} from './held.ts';
import { checkImplementations } from '../../wrapper/implementations.ts';
import { matchCallback, type ScriptInPlace } from './in-place.ts';
import { findArgumentEffect } from '../../../../project/description/sites/only-releases.ts';
import { matchOwnRelease, type OwnRelease } from '../../wrapper/own-release.ts';
import { matchPlacement, onlyGuardsCommand, type CallFacts, type Placement } from './placement.ts';
import { findRepeatedRelease } from './repeated-release.ts';
import { isResultUnread } from './reply.ts';
import { matchSender, type DirectSender } from './sender.ts';
import { matchStepDown } from './step-down.ts';
import { matchWrapperFamily, type WrapperFamily } from '../../wrapper/family.ts';
import { gainsResult, type WrapperCopy } from '../../wrapper/copy.ts';

export interface LockContext {
  /** Every acquire, release and renewal of the key. */
  readonly all: readonly Site[];
  /** Makes each release reject when Redis fails, as DEL did, even in a `finally`. */
  readonly keepsRedisErrors: boolean;
  /** True if the same fix stores a new token. */
  readonly changesValue?: boolean;
  /** True if some request sends the release after its holder has. */
  readonly isPrecaution?: boolean;
  /** Why the client's own `eval` has to send the command, whatever that is like. */
  readonly needsScript?: LuaNote | null;
  /** The key's uses, if `all` is empty. */
  readonly uses?: readonly JavaScriptUse[];
  /** True if a renewal has to set a missing key, as its SET did. No acquire may have come before it. */
  readonly takesFreeKey?: boolean;
  /** The GET of a check that stays, or the call of its helper, if the use has no guard. */
  readonly read?: CallExpression;
  /** The command's site if `all` is empty, and a request that was refused has to skip the command. */
  readonly skippedIfRefused?: Site | undefined;
  /** True lets a refused request send the release too, in silence. The fix of the next finding logs a loss for the holder alone. */
  readonly needsNoFlag?: boolean;
  /** The functions whose parameters or result change. */
  readonly signatures?: readonly Span[];
  /** Set for the command within the copy of a wrapper, whose callers are among those of the original. */
  readonly within?: WrapperCopy;
}

/** A function of the project sends the script. `inner` has the command of each copy that does not exist yet. */
type FunctionSender = Pick<DirectSender, 'doubts' | 'requires'> &
  (
    | {
        readonly kind: 'copy';
        readonly family: WrapperFamily;
        readonly inner: ReadonlyMap<WrapperCopy, PlainCommand | ScriptInPlace>;
      }
    | { readonly kind: 'own'; readonly release: OwnRelease }
  );

export interface PlainCommand extends Placement {
  readonly kind: 'plain';
  readonly sender: DirectSender | FunctionSender;
  /** What the old command replied for success and for failure. */
  readonly replies: readonly [success: string, failure: string];
  /** True if a failure is no loss, because a follower may send the command, or a request as a precaution. */
  readonly servesNonHolders: boolean;
  readonly held: HeldFlag | null;
  readonly refusedCallers: readonly RefusedCaller[];
}

export function matchPlainCommand(use: JavaScriptUse, token: TokenRef, context: LockContext): PlainCommand {
  const { call, guard, role } = use;
  const site = context.all.find((one) => one.call === call);
  assertComparable(use, token, site);
  const ofTargets = checkImplementations(use, site, context.all);
  // The verifier may call the function by itself and see its result change, so the cautious draft keeps that.
  const mayChangeResult =
    (!!context.within && !context.within.keepsResult && role === 'release') ||
    isOnRoute(context, call) ||
    !context.keepsRedisErrors;
  const isUnread = mayChangeResult && isResultUnread(call);
  const throws =
    context.keepsRedisErrors ||
    !isOnlyCleanUp(call, site) ||
    !onlyGuardsCommand(use) ||
    !(isDropped(call) || (isOnRoute(context, call) && isUnread));
  const isText =
    !!token.isLease ||
    (hasType(use.key, 'string', 'number') && (!!context.changesValue || storesFreshText(context.all)));
  // Elsewhere, a release can leave a lost lease to the copy of a wrapper, which logs it.
  const needsOutcome = role === 'renew' || (!guard && !!context.read);
  const leader = use.isOfLeader && !guard ? site : undefined;
  const reached = site ?? context.skippedIfRefused;
  // The copy of a wrapper logs a loss by itself.
  const maySilence = !!context.needsNoFlag && role === 'release' && use.wrappers.length === 0;
  const isSilent = maySilence && !!reached && isReachedIfRefused(reached);
  const servesNonHolders =
    isSilent || !!context.isPrecaution || (!!leader && !isSentOnlyByLeader(leader, context.all));
  const sender =
    matchWrapperSender(use, site, token, needsOutcome) ??
    matchSender(use, token, { ...context, throws, isText, servesNonHolders });
  const isSupplied =
    sender.kind === 'runtime' && !servesNonHolders && !context.within && suitsSuppliedClient(use);
  const skippable = isSilent ? undefined : reached;
  const held = skippable ? matchHeldFlagAt(skippable) : null;
  const skipped =
    skippable && (!!held || sender.requires.includes(unquotedTextOf(token))) && findArgumentEffect(skippable);
  if (skipped) decline('sideEffect', skipped);
  const placement = matchPlacement(use, {
    site,
    stepDown: leader && role === 'renew' ? matchStepDown(leader, context.all) : null,
    servesNonHolders,
    read: guard?.read.call ?? context.read,
    isUnread,
    isConditional: !!held || sender.requires.length > 0,
    reply: replyOf(sender),
  });
  return {
    kind: 'plain',
    sender,
    ...placement,
    replies: listReplies(use),
    servesNonHolders,
    held,
    refusedCallers: skippable && !token.isNullable ? matchRefusedCallers(skippable) : [],
    doubts: [
      ...(isSupplied ? sender.doubts.filter(({ change }) => change !== 'unknownClient') : sender.doubts),
      ...ofTargets,
      ...placement.doubts,
      ...(site && role === 'release' ? findRepeatedRelease(site) : []),
      ...findScriptFallback(call, context.all),
    ],
  };
}

function listReplies({ call, command }: JavaScriptUse): PlainCommand['replies'] {
  if (command.value) return [stringLiteral(call, 'OK'), 'null'];
  const isBoolean = command.op === 'expire' && repliesWithBooleans(command, channelOf(command).library);
  return isBoolean ? ['true', 'false'] : ['1', '0'];
}

/** Declines if comparing the token in Redis would not do what the command and its check did. */
function assertComparable(
  { call, command, guard, role, wrappers }: JavaScriptUse,
  token: TokenRef,
  site: Site | undefined,
): void {
  // Outside a request, or where its reply is read, GETDEL may be meant to consume the key whatever it holds.
  if (command.op === 'getdel' && (!site || !isPaired(site) || wrappers.length > 0 || !isDropped(call)))
    decline('consumesKey', call);
  if (guard && !seesToken(guard, token)) decline('convertedValue', guard.read.call);
  if (role === 'renew' && command.value && guard?.owner && textOf(command.value) !== textOf(guard.owner))
    decline('newValue', call);
}

/** True if a check passes exactly when the key holds the token. */
function seesToken({ read, owner }: Guard, { parsed, isString }: TokenRef): boolean {
  if (!owner || !isString) return returnsRawValue(read);
  return restoresString(read, parsed ? 'json' : 'text');
}

/** Null if the command is no wrapper's, or if the wrapper can be bypassed. */
function matchWrapperSender(
  use: JavaScriptUse,
  site: Site | undefined,
  token: TokenRef,
  needsOutcome: boolean,
): FunctionSender | null {
  const requires = token.isNullable ? [unquotedTextOf(token)] : [];
  const release = token.isLease ? null : matchOwnRelease(use);
  if (release && isDropped(use.call)) return { kind: 'own', release, requires, doubts: [] };
  if (use.wrappers.length === 0 || findClientText(use) !== null) return null;
  const family = matchWrapperFamily(use, site, needsOutcome);
  const inner = new Map(family.senders.map((copy) => [copy, matchCommandOfCopy(copy)]));
  const doubts = [family, ...inner.values()].flatMap((one) => one.doubts);
  return { kind: 'copy', family, inner, requires, doubts };
}

function matchCommandOfCopy(copy: WrapperCopy): PlainCommand | ScriptInPlace {
  const [{ inner }, token] = [copy, stringRef('token')];
  if (inner.command.callback)
    return matchCallback(inner, token, true) ?? decline('answersCallback', inner.call);
  const form = matchPlainCommand(inner, token, { all: [], keepsRedisErrors: true, within: copy });
  return gainsResult(copy) ? { ...form, place: { kind: 'returned' } } : form;
}

function replyOf(sender: PlainCommand['sender']): CallFacts['reply'] {
  if (sender.kind === 'copy') return sender.family.showsOutcome ? 'count' : 'opaque';
  if (sender.kind === 'own') return sender.release.returnsOutcome ? 'unlogged' : 'opaque';
  return ({ local: 'count', runtime: 'runtime', script: 'unlogged' } as const)[sender.kind];
}

/** True in a helper whose signature changes. Only then are the error handlers of its callers known. */
function isOnRoute({ signatures = [] }: LockContext, call: CallExpression): boolean {
  const { path, range } = spanOf(functionOf(call) ?? call);
  return signatures.some((one) => one.path === path && one.range === range);
}

/** In the `catch` of nothing but a script, the command may serve a server that refuses scripts. */
function findScriptFallback(call: Node, all: readonly Site[]): Caveat[] {
  const region = ancestorsOf(call).find((node) => node.type === 'CatchClause')?.parent;
  if (region?.type !== 'TryStatement') return [];
  const sent = nodesIn(region.block).filter((node) => isInvocation(node) && !isLogCall(node));
  const isScript = (node: Node): boolean => all.some(({ use }) => use.isAtomic && contains(use.call, node));
  return sent.length > 0 && sent.every(isScript) ? [caveatAt('keepsScriptFallback', call)] : [];
}
