/**
 * Moves every request of a lock at once, so that its helpers can require the token. An inline lock is the simplest case: it has one
 * request and no helper.
 */
import { listCalls, type Search } from '../../../../project/description/sites/callers.js';
import {
  connect,
  hasPairedCaller,
  isAcquire,
  isPaired,
  pairedSitesOf,
  withCallers,
  type Site,
} from '../../../../project/description/sites/index.js';
import { isRecursive, leadsBack } from '../../../../project/description/sites/requests.js';
import { keyAt } from '../../../../project/description/sites/same-key.js';
import { isKeptPerProcess } from '../../../../project/description/sites/shared-state.js';
import { mayBeShutdownHook } from '../../../../project/description/sites/shutdown.js';
import { rootOf } from '../../../../semantic/ast.js';
import { activationOf, asParameter } from '../../../../semantic/functions.js';
import { inputOf } from '../../../../semantic/inputs.js';
import { spanOf, textOf } from '../../../../semantic/sources.js';
import { acceptsNull } from '../../../../semantic/types.js';
import { distinct } from '../../../../support/groups.js';
import { catchObstacle, decline, Obstacle, type Caveat } from '../../../plan/draft.js';
import { checkSignatures } from '../../signature/change.js';
import { isRandomId, isReturned } from '../plan.js';
import { isInFallback, type Tightening } from '../tighten/match.js';
import { matchMove, type Move, type Step, type TokenSource } from './match.js';
import {
  findGivenInput,
  findTokenInput,
  matchRequiredInput,
  matchRequiredWidening,
  readsOwnerParameter,
} from './required.js';
import { matchStarts, returnsStoredValue } from './starts.js';
import { isNullable } from './write.js';

interface Lock {
  /** The commands that change together. */
  readonly roots: readonly Site[];
  readonly search: Search;
  /** True if the stored value already differs between acquisitions. */
  readonly isUnique: boolean;
}

/** A token reads best in front of the optional parameters. But it goes last if that could shift the arguments of a call that stays. */
export function matchAllRequests(lock: Lock): Move {
  const move = catchObstacle(() => matchWithPosition(lock, { prefersLast: false }));
  return move instanceof Obstacle || move.doubts?.length
    ? matchWithPosition(lock, { prefersLast: true })
    : move;
}

function matchWithPosition(lock: Lock, { prefersLast }: { readonly prefersLast: boolean }): Move {
  const { roots, search, isUnique } = lock;
  const needs = { findInput: findTokenInput, isUnique, usesResult: helpersReturnToken(lock) };
  const starts = new Map<Site, TokenSource>();
  for (const site of roots.flatMap(pairedSitesOf)) {
    const request = requestOf(site);
    if (request.some((one) => starts.has(one)) || findNestedAcquire(site)) continue;
    for (const start of matchStarts(request, needs)) starts.set(...start);
  }
  const moving = roots.filter((root) => !needs.usesResult || !isAcquire(root));
  const { helpers, lone } = climbToStarts(lock, moving, starts);
  for (const start of lone.flatMap((acquire) => matchStarts([acquire], needs))) starts.set(...start);
  const findInput = (site: Site) => findTokenInput(site) ?? findGivenInput(site, starts);
  const move = matchMove(
    starts,
    {
      findInput,
      widen: (fn, site) => matchRequiredWidening(fn, site, prefersLast),
      entersExisting: true,
    },
    helpers.toReversed(),
  );
  const tightenings = distinct(
    helpers.flatMap((site) => matchRequiredInput(site, findInput(site), move) ?? []),
    ({ fn }) => fn,
  );
  assertTypesFit(move, findInput, tightenings);
  const changes = [...move.widenings, ...tightenings].map(({ fn, index }) => ({ fn, position: index }));
  return {
    ...move,
    // A blind command that only runs without a token is removed, and not rewritten.
    steps: move.steps.filter(
      ({ site }) => !tightenings.some(({ checks }) => isInFallback(site.call, checks)),
    ),
    tightenings,
    doubts: [...listReturnedValues(move), ...checkSignatures(changes, search)],
  };
}

/** True if each helper that acquires makes a unique value, which comes back to each of its requests. */
function helpersReturnToken({ roots, isUnique }: Lock): boolean {
  const makesToken = (root: Site): boolean =>
    !!root.use.value && !inputOf(root.use.value) && (isUnique || isRandomId(root.use.value));
  const reachesRequests = (root: Site): boolean =>
    returnsStoredValue(root) && pairedSitesOf(root).every(({ inner }) => inner && returnsStoredValue(inner));
  return roots
    .filter((root) => isAcquire(root) && root.helper)
    .every((root) => makesToken(root) && reachesRequests(root));
}

/** A helper may return the value that the token replaces, and its callers may take that for the lock's token. */
const listReturnedValues = ({ steps }: Move): Caveat[] =>
  steps
    .filter(replacesOwnValue)
    .flatMap(({ site: { use } }) =>
      use.value && isReturned(use.value) ? { change: 'returnsOldValue', at: spanOf(use.value) } : [],
    );

/** True where a new parameter takes the place of the value that a helper has stored so far. */
export const replacesOwnValue = ({ site, from }: Step): boolean =>
  isAcquire(site) && !site.inner && from.kind === 'widening';

const requestOf = (site: Site): Site[] => connect([site], ({ partners }) => partners);

/** The acquire of this site's request, if that request is a part of a caller's, and so gets its token from there. */
const findNestedAcquire = (site: Site): Site | undefined =>
  requestOf(site).find((one) => isAcquire(one) && one.partners.length > 0 && hasPairedCaller(one));

/**
 * True in a function that nothing calls, and that takes its key from an object which no acquire has, as in `release(req.body.id)`. A
 * framework calls such a function, and would pass something else in the place of a token.
 */
function isRequestHandler(site: Site, roots: readonly Site[]): boolean {
  const listFields = (one: Site): string[] =>
    keyAt(one).flatMap(({ node }) =>
      node.type === 'MemberExpression' && asParameter(rootOf(node)) ? textOf(node) : [],
    );
  const ofAcquires = roots.filter(isAcquire).flatMap(withCallers).flatMap(listFields);
  return (
    !isAcquire(site) &&
    site.helper?.callers.length === 0 &&
    listFields(site).some((field) => !ofAcquires.includes(field))
  );
}

interface Callers {
  /** The sites whose function gets the token from its callers, lowest first. */
  readonly helpers: readonly Site[];
  /** The calls of an acquire's helper that no release follows. Each needs a token all the same. */
  readonly lone: readonly Site[];
}

/** Follows commands up through all their callers, as far as the requests. */
function climbToStarts(
  lock: Lock,
  commands: readonly Site[],
  starts: ReadonlyMap<Site, TokenSource>,
): Callers {
  const { roots } = lock;
  const [helpers, lone]: [Site[], Site[]] = [[], []];
  const sites = new Set(commands);
  for (const site of sites) {
    if (starts.has(site) || isRecursive(site) || (findNestedAcquire(site) ?? site) !== site) continue;
    const isLone = !isPaired(site) && !leadsBack(site);
    if (isLone && isAcquire(site) && site.inner) lone.push(site);
    else if (isLone && mayBeShutdownHook(site) && roots.some(isPaired)) decline('shutdownRelease', site.call);
    else if (isLone && site.inner) declineOtherReleaser(site);
    else if (isLone && isRequestHandler(site, roots)) decline('noRequest', site.call);
    else {
      for (const caller of listMovingCallers(lock, site)) sites.add(caller);
      helpers.push(site);
    }
  }
  return { helpers, lone };
}

function declineOtherReleaser({ use: { value, key }, call }: Site): never {
  return value && isKeptPerProcess(value, key)
    ? decline('sharedState', value)
    : decline('otherReleaser', call);
}

/** The callers that have to give the function around a site its token. */
function listMovingCallers({ roots, search }: Lock, site: Site): readonly Site[] {
  const { fn, callers, escape } = site.helper ?? decline('noRequest', site.call);
  // A handler that `fn` registers acquires many times for one call of `fn`. The timer of a retry acquires once.
  if (isAcquire(site) && !isPaired(site) && !leadsBack(site) && activationOf(site.call) !== fn)
    decline('noRequest', site.call);
  // The callers of a function that acquires the lock itself have no token to pass.
  const acquires = roots.filter(isAcquire).flatMap(withCallers);
  if (!isAcquire(site) && !isPaired(site) && acquires.some(({ call }) => activationOf(call) === fn))
    decline('takenUnknown', site.call);
  if (!findTokenInput(site)) {
    if (!site.inner && site.use.tokenCheck) decline('optionalToken', site.call);
    // A token in a further parameter would leave that one unused.
    const owner = isAcquire(site) ? null : readsOwnerParameter(site);
    return owner ? decline('ownerParameter', owner) : callers;
  }
  if (escape) throw new Obstacle(listCalls(fn, search).reason, escape);
  // Another request could pass the old value to release this lock, and would no longer succeed.
  const unpaired = callers.find((one) => !isAcquire(one) && !isPaired(one));
  return unpaired ? decline('otherReleaser', unpaired.call) : callers.filter(isPaired);
}

/** A flag may show that there is a token, but TypeScript does not narrow by it. And a helper that tested for one no longer does. */
function assertTypesFit(
  move: Move,
  findInput: typeof findTokenInput,
  tightenings: readonly Tightening[],
): void {
  for (const { site, from } of move.steps) {
    const input = site.inner && from.kind !== 'existing' && isNullable(from, move) && findInput(site.inner);
    if (!input) continue;
    if (tightenings.some(({ fn, checks }) => fn === input.fn && checks.length > 0))
      decline('optionalToken', input.read ?? site.call);
    if (input.read && !acceptsNull(input.read)) decline('callersToken', site.call);
  }
}
