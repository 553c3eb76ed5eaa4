/** Swaps a hand-written lock for a renewing lease, in every request that shares its SET. */
import { contains } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.js';
import type { OpenFile } from '../../../project/open-file.js';
import { functionOf } from '../../../semantic/ast.js';
import { asParameter } from '../../../semantic/functions.js';
import { PROJECT } from '../../../semantic/reach.js';
import { textOf } from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { RouteRecord } from '../lock/route/record.js';
import type { TokenPlan } from '../lock/token.js';
import { findUses, type JavaScriptUse } from '../lock/uses.js';
import { returnLease } from './acquire-helper.js';
import { assertNoNestedWait } from './deadlock.js';
import { keepHandle, returnsHandle } from './handles.js';
import { assertChangeable } from './helper-signature.js';
import { acquireOf, isAcquiredAt } from './outcome.js';
import { chooseRoute, writeReleases } from './release-routes.js';
import { bindLease, type WriteCall } from './replies.js';
import { listRequests } from './requests.js';
import { closeSection, type RenewedSection } from './section.js';
import { assertNoOtherReader, writeAcquire } from './set-command.js';
import type { LeaseSource } from './source.js';
import { copyWrapper } from './wrapper-copy.js';

export interface Swap {
  readonly sections: readonly RenewedSection[];
  /** The further edits that bring the lease to the requests in which new code names it. */
  readonly deliver: (edits: readonly DraftEdit[]) => DraftEdit[];
}

/** @param reported the SET, or a call of the function that sends it */
export function swapInLeases(
  file: OpenFile,
  plan: TokenPlan,
  lock: FileLock,
  reported: CallExpression,
): Swap {
  const search = { reach: PROJECT, record: new RouteRecord(file) };
  const found = findUses(file, lock);
  const { set, helper, requests } = listRequests(found.uses, search, reported);
  const write = writeAcquire(plan, lock, set.command);
  const unreleased = requests.find(({ releases }) => releases.length === 0);
  if (unreleased) declineUnreleased(lock, unreleased.acquire);
  const releases = requests.flatMap((request) => request.releases.map(({ use }) => use));
  assertNoOtherReader(lock, found, set, releases);
  // Other code can name a value such as a user's id by itself, but not the token of a lease.
  const [unpairedCaller] = requests.flatMap((request) =>
    request.releases.flatMap((path) => path.unpairedCaller ?? []),
  );
  if (unpairedCaller && !lock.token.isUnique) decline('releasedByOthers', unpairedCaller);
  if (helper) assertChangeable(plan, search, helper);
  const source = !helper
    ? (set.wrappers.length > 0 ? copyWrapper : acquireInPlace)(plan, set, write)
    : returnsHandle(helper)
      ? keepHandle(plan, set, helper, write, releases)
      : returnLease(plan, set, helper, write);
  const held = requests.map(({ acquire, releases: paths }) => {
    const routes = paths.map((path) => chooseRoute(path, !!source.nameToken));
    const rewritten = routes.flatMap(({ replaced }) => replaced);
    if (lock.token.isUnique) assertTokenUnread(acquire, source.listDropped(acquire), rewritten);
    const holder = source.bind(
      acquire,
      rewritten,
      routes.map(({ anchor }) => anchor),
    );
    return { holder, routes: routes.map((route) => ({ ...route, holder })) };
  });
  const routes = held.flatMap((request) => request.routes);
  writeReleases(plan, search, routes, source.nameToken ?? textOf);
  const sections = held.map((request) => closeSection(plan, request.holder, request.routes));
  assertNoNestedWait([acquireOf(set.command.call), ...held.map(({ holder }) => holder.acquire)], sections);
  return { sections, deliver: source.deliver ?? (() => []) };
}

/** A release that a trace has seen is missing from a request if it is no plain DEL or comparison of the token. */
function declineUnreleased({ releases }: FileLock, acquire: CallExpression): never {
  const seen = releases.find(({ call }) => contains(functionOf(acquire) ?? acquire, call));
  return seen ? decline('notPlainRelease', seen.call) : decline('releaseNotInFinally', acquire);
}

const acquireInPlace = (plan: TokenPlan, { value }: JavaScriptUse, write: WriteCall): LeaseSource => ({
  listDropped: () => (value ? [value] : []),
  bind(call, rewritten, places) {
    const acquire = acquireOf(call);
    const { name, isConstant, edits } = bindLease(plan.names, acquire, write, { rewritten, places });
    plan.edits.push(...edits);
    plan.replaced.push(call);
    return { acquire, name, isHeldAt: (place) => isAcquiredAt(place, acquire), reachesCallbacks: isConstant };
  },
});

/** A token that the request makes, and that is stored no more, must not be used for anything else, such as a log line or a row. */
function assertTokenUnread(acquire: Node, dropped: readonly Node[], rewritten: readonly Node[]): void {
  const reader = dropped
    .flatMap((argument) => (asParameter(argument) ? [] : (bindingOf(argument) ?? [])))
    .filter((variable) => variable.scope.variableScope.block === functionOf(acquire))
    .flatMap(readsOf)
    .find((read) => ![acquire, ...rewritten].some((part) => contains(part, read)));
  if (reader) decline('ownerRead', reader);
}
