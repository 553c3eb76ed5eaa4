/**
 * Plans a move: each selected request gets a token, and passes it down to the commands. If all requests of a lock move, which may be
 * none, its helpers require the token. Otherwise it is optional. An inline lock is the simplest case: one request and no helper.
 */
import { propertyName } from 'lockproof-engine/syntax';
import {
  chainOf,
  isAcquire,
  pairedSitesOf,
  usesAt,
  type Site,
} from '../../../../project/description/sites/index.ts';
import { inputOf } from '../../../../semantic/syntax/inputs.ts';
import { outcomeAt } from '../../../../semantic/flow/reply-uses.ts';
import { acceptsNull, mayHaveType } from '../../../../semantic/types/infer.ts';
import { distinct } from '../../../../support/groups.ts';
import { catchObstacle, caveatAt, decline, Obstacle, type Caveat } from '../../../draft/index.ts';
import { hasTextValue } from '../../command/stored-value.ts';
import { checkSignatures } from '../signature.ts';
import { isRandomId, isReturned } from '../plan.ts';
import type { SelectedLock } from '../selection.ts';
import { isInFallback, type Tightening } from '../tighten/match.ts';
import { matchReordering } from '../tighten/reorder.ts';
import { climbToStarts, findNestedAcquire, requestOf } from './callers.ts';
import { assertArgumentsStay, matchGivenWidening } from './ignored-token.ts';
import { findInput, findOperand, findTokenRead, type InputFinder } from './inputs.ts';
import { matchMove, type Move, type MovePolicy, type Step } from './match.ts';
import {
  findGivenInput,
  findPassedInput,
  findTokenInput,
  matchRequiredInput,
  matchRequiredWidening,
} from './required.ts';
import { checkSingleMove, matchSharedOperand } from './single.ts';
import { matchSlot } from './slots.ts';
import { matchStarts, returnsStoredValue, type Needs } from './starts.ts';
import { matchWidening } from './widening.ts';
import { isNullable, listPasses } from './write.ts';

/** How a helper takes a new token: required, as early as its callers need or behind all other parameters, or as an optional input. */
type Parameter = 'early' | 'last' | 'optional';

export function planMove(lock: SelectedLock): Move {
  if (lock.request) return planWith('optional', lock);
  // A token reads best in front of a callback. But it goes last if that could shift the arguments of a call that stays.
  const move = catchObstacle(() => planWith('early', lock));
  if (move instanceof Obstacle) return planWith('last', lock);
  const { doubts = [] } = move;
  const last = doubts.length > 0 ? planWith('last', lock) : move;
  // A test that has to change either way is no reason.
  const breaksSameTests =
    doubts.every(({ change }) => change === 'testsSignature') && doubts.length === last.doubts?.length;
  return breaksSameTests ? move : last;
}

function planWith(parameter: Parameter, lock: SelectedLock): Move {
  const { sites: commands, request } = lock;
  const needs = describeNeeds(lock);
  const starts = new Map(request && matchStarts(request.sites, needs));
  for (const site of request ? [] : commands.flatMap(pairedSitesOf)) {
    if (requestOf(site).some((one) => starts.has(one)) || findNestedAcquire(site)) continue;
    for (const start of matchStarts(requestOf(site), needs)) starts.set(...start);
  }
  const moving = request ? [] : commands.filter((site) => !needs.usesResult || !isAcquire(site));
  const { helpers, lone } = climbToStarts(lock, moving, starts);
  for (const start of lone.flatMap((acquire) => matchStarts([acquire], needs))) starts.set(...start);

  const route = new Set([...starts.keys()].flatMap(chainOf).flatMap(({ inner }) => inner?.helper?.fn ?? []));
  const policy: MovePolicy = {
    findInput: request ? needs.findInput : (site) => findTokenInput(site) ?? findGivenInput(site, starts),
    widen: (fn, site) =>
      parameter === 'optional'
        ? matchWidening(fn, site, route, lock.search)
        : (matchGivenWidening(site) ?? matchRequiredWidening(fn, site, parameter === 'last')),
    ...(request && { matchOperand: matchSharedOperand }),
    entersExisting: !request,
  };
  const move = matchMove(starts, policy, helpers.toReversed());
  if (request) return checkSingleMove(request, move, policy.findInput, route);

  assertArgumentsStay(move);
  const inputs = helpers.flatMap((site) => matchRequiredInput(site, policy.findInput(site), move) ?? []);
  const tightenings = distinct(inputs, ({ fn }) => fn);
  assertTypesFit(move, policy.findInput, tightenings);
  // A blind command that only runs without a token is removed, and not rewritten.
  const steps = move.steps.filter(
    ({ site }) => !tightenings.some(({ checks }) => isInFallback(site.call, checks)),
  );
  const doubts = checkSignatures([...move.widenings, ...tightenings], lock.search);
  const slot = matchSlot(usesAt(commands));
  return {
    ...move,
    steps,
    tightenings: tightenings.map(
      (one) =>
        matchReordering(
          one,
          lock.search,
          listPasses(one, move).map(({ site }) => site.call),
        ) ?? one,
    ),
    slot,
    doubts: [...(slot ? [] : listReturnedValues(move)), ...doubts],
  };
}

function describeNeeds(lock: SelectedLock): Needs {
  const { request, isUnique } = lock;
  if (!request) return { findInput: findPassedInput, isUnique, usesResult: helpersReturnToken(lock) };
  const { acquire, sites } = request;
  const releases = lock.sites.filter((site) => !isAcquire(site));
  const fields = releases.flatMap((site) => propertyName(findTokenRead(site) ?? site.call) ?? []);
  const inputAt: InputFinder = (site) => findInput(site, inputAt, fields);
  const given = findOperand(acquire, inputAt);
  // The helper would take a missing token for that of a caller which has yet to move, so the request must hold the lock at each call.
  const isHeld = ({ call }: Site): boolean => call === acquire.call || outcomeAt(call, acquire.call) === true;
  return {
    findInput: inputAt,
    // One run cannot show that every caller passes a unique argument.
    isUnique: isUnique && !!given && !mayHaveType(given, 'bytes', 'object') && !inputOf(given),
    usesResult: helpersReturnToken(lock) && hasTextValue([acquire.use]) && sites.every(isHeld),
  };
}

/** True if each helper that acquires makes a unique value, which comes back to each of its requests. */
function helpersReturnToken({ sites, isUnique }: SelectedLock): boolean {
  const makesToken = ({ use: { value } }: Site): boolean =>
    !!value && !inputOf(value) && (isUnique || isRandomId(value));
  const reachesRequests = (root: Site): boolean =>
    returnsStoredValue(root) && pairedSitesOf(root).every(({ inner }) => inner && returnsStoredValue(inner));
  return sites
    .filter((root) => isAcquire(root) && root.helper)
    .every((root) => makesToken(root) && reachesRequests(root));
}

/** A helper may return the value that the token replaces, and its callers may take that for the lock's token. */
const listReturnedValues = ({ steps }: Move): Caveat[] =>
  steps
    .filter(replacesOwnValue)
    .flatMap(({ site: { use } }) =>
      use.value && isReturned(use.value) ? caveatAt('returnsOldValue', use.value) : [],
    );

/** True where a new parameter takes the place of the value that a helper has stored so far. */
export const replacesOwnValue = ({ site, from }: Step): boolean =>
  isAcquire(site) && !site.inner && from.kind === 'widening';

/** A flag may show that there is a token, but TypeScript does not narrow by it. And a helper that tested for one no longer does. */
function assertTypesFit(move: Move, findInput: InputFinder, tightenings: readonly Tightening[]): void {
  for (const { site, from } of move.steps) {
    const input = site.inner && from.kind !== 'existing' && isNullable(from, move) && findInput(site.inner);
    if (!input) continue;
    if (tightenings.some(({ fn, checks }) => fn === input.fn && checks.length > 0))
      decline('optionalToken', input.read ?? site.call);
    if (input.read && !acceptsNull(input.read)) decline('callersToken', site.call);
  }
}
