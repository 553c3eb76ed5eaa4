/** Makes one release or renewal atomic: decides how it treats errors and a lost lease, then rewrites it. */
import { findForceTest } from 'lockproof-engine';
import { ancestorsOf, contains, isFunction } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { isPublished } from '../../manifest.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { valuesOf } from '../../../semantic/definitions.js';
import { isErrorHandled, isInvocation, resultsOf } from '../../../semantic/functions.js';
import { isLogCall } from '../../../semantic/logging.js';
import type { Node } from '../../../support/types.js';
import { isDropped, isPresenceAt } from '../../../semantic/reply-uses.js';
import { fileOf, nodesIn, spanOf, textOf } from '../../../semantic/sources.js';
import {
  ifStatement,
  insertAfter,
  prepend,
  replace,
  replaceOperand,
  statementsIn,
  stringLiteral,
} from '../text/edits.js';
import { guardOwnScript } from './own-script.js';
import { handleRenewalLoss } from './renewal-loss.js';
import { findOwnDelete } from './roles.js';
import { namesOnlyAcquiredKeys, releaseEach } from './key-list.js';
import { mayBeList, ttlOf, writeAtomicCall, type AtomicCall } from './atomic-call.js';
import { releaseWithCallback } from './callback.js';
import { removeCheckBeforeCatch } from './caught-command.js';
import { findClientText, repliesWithBooleans } from './client.js';
import { isReleasedAgain, trackHeld } from './held.js';
import { writeLossWarning } from './loss.js';
import { mergeOptionalCheck, type OptionalCheck } from './optional-check.js';
import { hasSameKey } from './route/same-key.js';
import { connect, isAcquire, isPaired, pairedSitesOf, type Site } from './route/sites.js';
import { findPlainCheck, mergeGuard, recordLossInGuard } from './merge-guard.js';
import { returnOutcome, rewriteCommand, type Rewriting } from './rewrite.js';
import { type TokenPlan, type TokenRef } from './token.js';
import type { JavaScriptUse } from './uses.js';
import { returnsRawValue } from './generic-wrappers.js';
import { queueRelease, separateOtherKeys } from './shared-delete.js';
import { callAtomicTwin } from './wrapper.js';
import { outlineScript } from 'lockproof-engine/lua';
import { removeNotesOfRace, requoteValue } from '../text/comments.js';
import { findCallers } from '../../../semantic/references.js';
import { WITH_TESTS } from '../../../semantic/reach.js';
import type { CallExpression } from '../../../support/types.js';

export interface LockContext {
  /** Every acquire, release and renewal of the key. */
  readonly all: readonly Site[];
  /** Makes each release reject when Redis fails, as DEL did, even where no handler is in sight. */
  readonly alwaysThrows: boolean;
  /** The statement with which the code already reacts to a lost lock. */
  readonly onLoss?: string | null;
  /** True in the copy of a wrapper that deletes. Its callers are among those of the original. */
  readonly isCopy?: boolean;
  /** In the copy of a wrapper, the name of its one key. */
  readonly element?: string | undefined;
}

export function makeAtomic(
  plan: TokenPlan,
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): DraftEdit[] {
  const { call, guard, command } = use;
  if (findForceTest(call)) decline('forcedByHolder', call);
  if (use.tokenCheck)
    return plan.removedChecks.has(use.tokenCheck.check) ? [] : decline('optionalToken', call);
  if (use.optionalCheck) return releaseIfGivenToken(plan, use, use.optionalCheck, token);
  const tokens = context.all.flatMap(({ use: { value } }) =>
    value && functionOf(value) === functionOf(call) ? textOf(value) : [],
  );
  if ([token.text, ...tokens].some((text) => isPresenceAt(call, text, false))) decline('optionalToken', call);
  const site = context.all.find((one) => one.call === call);
  const ownDelete = findOwnDelete(command, use.key);
  if (ownDelete) return guardOwnScript(use, token, ownDelete);
  // A check in front of a batch may decide about its other commands too, so it stays.
  if (command.queued && site && isPaired(site))
    return [...(guard?.owner ? replaceValue(plan, use, token) : []), queueRelease(plan, use, token)];
  if (command.op === 'del' && site && (mayBeList(use.key) || namesOnlyAcquiredKeys(site)))
    return releaseEach(plan, site, token, context.alwaysThrows || hasErrorHandler(site));
  if (command.callback && site && isPaired(site)) return [releaseWithCallback(plan, use, token)];
  if (command.op === 'del' && command.keys.length > 1 && !command.queued) {
    const endsInCallback = valuesOf(command.keys.at(-1) ?? call).some(({ node }) => node && isFunction(node));
    if (endsInCallback) decline('answersCallback', call);
    if (!site || !isPaired(site) || !use.isHeldKey) decline('severalKeys', call);
    const [others, own] = separateOtherKeys(use);
    return [others, ...makeAtomic(plan, own, token, context)];
  }
  const isReplyCompared = command.op === 'getdel' && !isDropped(call);
  // Outside a request, GETDEL may be meant to consume the key whatever it holds.
  if (
    command.op === 'getdel' &&
    (!site || !isPaired(site) || use.wrappers.length > 0 || (guard && isReplyCompared))
  )
    decline('otherCommand', call);
  if (isReplyCompared && use.value) plan.replaced.push(use.value);
  const isRenewal = use.role !== 'release';
  if (guard && !returnsRawValue(guard.read)) decline('convertedValue', guard.read.call);
  if (use.role === 'renew' && command.value && guard?.owner && textOf(command.value) !== textOf(guard.owner))
    decline('newValue', call);
  const isPlain = !guard || (!!guard.removable && !!findPlainCheck(guard.branch, replyNode(call)));
  const hasTwin = findClientText(use) === null;
  // The verifier may call the function by itself and see its result change, so the cautious draft keeps that.
  const mayChangeResult = !!context.isCopy || isOnRoute(plan, call) || !context.alwaysThrows;
  const isReplyUnread = mayChangeResult && isReturnedInVain(call);
  const throws =
    context.alwaysThrows ||
    !isPlain ||
    !(isDropped(call) || (isOnRoute(plan, call) && isReplyUnread)) ||
    (!!site && hasErrorHandler(site));
  const atomic = requireHeld(
    plan,
    site,
    hasTwin
      ? callAtomicTwin(plan, use, site, token, (inner, ref, element) =>
          makeAtomic(plan, inner, ref, { all: [], alwaysThrows: true, isCopy: !isRenewal, element }),
        )
      : writeAtomicCall(plan, use, token, {
          throws,
          keepsTtl: hasOneTtl(context.all),
          element: context.element,
        }),
  );
  if (site && !token.isNullable) skipRefusedCallers(plan, site);
  const repeated = site && !isRenewal ? pairedSitesOf(site).find(isReleasedAgain) : undefined;
  if (repeated) plan.caveats.push({ change: 'releasesTwice', at: spanOf(repeated.call) });
  if (followsFailedScript(call, context.all)) plan.caveats.push({ change: 'behaviour', at: spanOf(call) });
  const warning = writeLossWarning(call, context.element ?? use.key, isRenewal ? 'renewal' : 'release');
  const handler =
    site && isRenewal && isPlain && !hasTwin ? handleRenewalLoss(plan.names, site, atomic) : null;
  const rewriting: Rewriting = {
    names: plan.names,
    call,
    atomic,
    flag: isRenewal ? 'renewed' : 'released',
    onLoss: context.onLoss ?? handler?.statement ?? (atomic.recordsLoss ? null : warning),
    replies: repliesOf(use),
    isReplyUnread,
    isReplyCompared,
  };
  plan.replaced.push(call, ...(guard ? [guard.test.node, ...(guard.removable ?? [])] : []));
  plan.edits.push(
    ...(handler?.edits ?? []),
    ...removeNotesOfRace([guard?.read.call ?? call, guard?.branch ?? call]),
  );
  if (handler?.needsResult) return [returnOutcome(rewriting)];
  // The generated `…IfOwner` method keeps the wrapper's return value, so its result cannot replace the owner check.
  const merged = guard && (isPlain || !hasTwin) ? mergeGuard(rewriting, guard) : null;
  if (merged) return merged;
  if (hasTwin && !isDropped(call) && atomic.precondition) decline('replyPassedOn', call);
  const edits =
    hasTwin && !isDropped(call) ? [replace(call, atomic.write(call, ''))] : rewriteCommand(rewriting);
  const unchecked = guard && !hasTwin ? removeCheckBeforeCatch(guard, edits) : null;
  if (unchecked) return unchecked;
  return guard
    ? [...(guard.owner ? replaceValue(plan, use, token) : []), ...edits, ...recordLossInGuard(guard, warning)]
    : edits;
}

/** True in the `catch` of nothing but a script, where the command may serve a server that refuses scripts. */
function followsFailedScript(call: Node, all: readonly Site[]): boolean {
  const region = ancestorsOf(call).find((node) => node.type === 'CatchClause')?.parent;
  const sent =
    region?.type === 'TryStatement'
      ? nodesIn(region.block).filter((node) => isInvocation(node) && !isLogCall(node))
      : [];
  const isScript = (node: Node): boolean => all.some(({ use }) => use.isAtomic && contains(use.call, node));
  return sent.length > 0 && sent.every(isScript);
}

function releaseIfGivenToken(
  plan: TokenPlan,
  use: JavaScriptUse,
  check: OptionalCheck,
  token: TokenRef,
): DraftEdit[] {
  const { call, value, key } = use;
  const { read, test, removable } = check.guard;
  if (!value || token.text !== textOf(value) || findClientText(use) === null) decline('optionalToken', call);
  const options = { throws: true, keepsTtl: true };
  const atomic = writeAtomicCall(
    plan,
    { ...use, guard: check.guard },
    { ...token, isNullable: false },
    options,
  );
  plan.replaced.push(test.node, ...(removable ?? []));
  plan.edits.push(...removeNotesOfRace([read.call, call]));
  const onLoss = atomic.recordsLoss ? null : writeLossWarning(check.guard.branch, key);
  return mergeOptionalCheck({ names: plan.names, atomic, flag: 'released', onLoss }, check);
}

/** Puts the token where a command stores or expects the old value. */
export function replaceValue(
  plan: TokenPlan,
  { value }: JavaScriptUse,
  { text, isNullable }: TokenRef,
): DraftEdit[] {
  if (!value || textOf(value) === text) return [];
  plan.replaced.push(value);
  return [
    isNullable ? replaceOperand(value, `${text} ?? ${stringLiteral(value, '')}`) : replace(value, text),
    ...requoteValue(value, text),
  ];
}

/** Records a lost lease after the user's own release script, if its reply is dropped. */
export function checkScriptReply(
  { names }: TokenPlan,
  { call, command, key }: JavaScriptUse,
  token: TokenRef,
): DraftEdit[] {
  const reply = replyNode(call);
  const statement = reply.type === 'AwaitExpression' ? reply.parent : null;
  if (
    statement?.type !== 'ExpressionStatement' ||
    !statementsIn(statement.parent) ||
    !outlineScript(command.script?.text ?? '')?.returnsCount
  )
    return [];
  const name = names.declare(statement.parent, 'released');
  const test = `${token.isNullable ? `${token.text} && ` : ''}${name} === 0`;
  return [
    prepend(statement, `const ${name} = `),
    insertAfter(statement, ifStatement(statement, test, writeLossWarning(call, key))),
  ];
}

/** True for the result of a function of an application, if none of its callers reads it. */
function isReturnedInVain(call: CallExpression): boolean {
  const fn = functionOf(call);
  if (!fn || fn.returnType || !resultsOf(fn).includes(replyNode(call))) return false;
  const { calls, passedOn, possible, unreadable, isExported } = findCallers(fn, WITH_TESTS, true);
  return (
    // A wrapper is often named after the command that it sends.
    [...passedOn, ...possible].every((node) => node === call.callee) &&
    !unreadable &&
    !(isExported && isPublished(fileOf(fn).path)) &&
    calls.length > 0 &&
    calls.every((one) => one.type === 'CallExpression' && isDropped(one))
  );
}

/** True in a helper whose signature changes. Only then are the error handlers of its callers known. */
function isOnRoute({ signatures }: TokenPlan, call: CallExpression): boolean {
  const { path, range } = spanOf(functionOf(call) ?? call);
  return signatures.some((one) => one.path === path && one.range === range);
}

const hasErrorHandler = (site: Site): boolean =>
  connect([site], ({ helper, partners }) => (partners.length > 0 ? [] : (helper?.callers ?? []))).some(
    ({ call }) => isErrorHandled(call),
  );

const hasOneTtl = (sites: readonly Site[]): boolean =>
  sites.some(isAcquire) &&
  new Set(
    sites.flatMap(({ use }) =>
      use.role === 'acquire' || use.role === 'renew' ? [ttlOf(use)?.identity] : [],
    ),
  ).size === 1;

function requireHeld(plan: TokenPlan, site: Site | undefined, atomic: AtomicCall): AtomicCall {
  const [acquire, another] = site?.partners ?? [];
  const flag =
    site && acquire && !another && !acquire.inner && hasSameKey(acquire, site)
      ? trackHeld(plan, acquire.call, site.call)
      : null;
  return flag
    ? { ...atomic, precondition: atomic.precondition ? `${flag} && ${atomic.precondition}` : flag }
    : atomic;
}

/** A helper cannot tell whether its caller acquired the lock, so the caller checks. */
function skipRefusedCallers(plan: TokenPlan, site: Site): void {
  for (const caller of pairedSitesOf(site)) {
    const [acquire, another] = caller.partners;
    const statement = replyNode(caller.call).parent;
    if (
      !caller.inner ||
      !acquire ||
      another ||
      !hasSameKey(acquire, caller) ||
      statement?.type !== 'ExpressionStatement' ||
      statement.parent.type !== 'BlockStatement'
    )
      continue;
    const flag = trackHeld(plan, acquire.call, caller.call);
    if (flag) plan.edits.push(prepend(statement, `if (${flag}) `));
  }
}

function repliesOf({ call, command }: JavaScriptUse): Rewriting['replies'] {
  if (command.value) return [stringLiteral(call, 'OK'), 'null'];
  return command.op === 'expire' && repliesWithBooleans(command) ? ['true', 'false'] : ['1', '0'];
}
