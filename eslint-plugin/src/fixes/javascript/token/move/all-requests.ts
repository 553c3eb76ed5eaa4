/**
 * Moves every request of a lock at once, so that its helpers can require the token. An inline lock is the simplest case: it has one
 * request and no helper. The commands themselves are left to the lock's emitter.
 */
import { rootOf } from '../../../../semantic/ast.js';
import { keyAt } from '../../../../project/description/sites/same-key.js';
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
import { isKeptPerProcess } from '../../../../project/description/sites/shared-state.js';
import { mayBeShutdownHook } from '../../../../project/description/sites/shutdown.js';
import { activationOf, asParameter } from '../../../../semantic/functions.js';
import { fileOf, spanOf, textOf } from '../../../../semantic/sources.js';
import { acceptsNull } from '../../../../semantic/types.js';
import { distinct } from '../../../../support/groups.js';
import { lazy } from '../../../../support/once.js';
import type { Node } from '../../../../support/types.js';
import { decline, Obstacle } from '../../../plan/draft.js';
import { checkSignatures, type SignatureChange } from '../../signature/change.js';
import { matchDeclaration } from '../declaration.js';
import { isInFallback, type Tightening } from '../tighten/match.js';
import { writeTightening } from '../tighten/write.js';
import { isReturned, TokenPlan, type ValueNeeds } from '../plan.js';
import { matchForcedRelease, writeForcedRelease, type ForcedRelease } from './forced-release.js';
import { matchHeldToken, type HeldToken } from './held-token.js';
import { findOperand } from './inputs.js';
import { matchMove, type Move, type TokenSource } from './match.js';
import {
  findGivenInput,
  findTokenInput,
  matchRequiredWidening,
  matchRequiredInput,
  readsOwnerParameter,
} from './required.js';
import { matchResults, matchReturnedToken, writeResults, type Results } from './result.js';
import { replaceSlots } from './slots.js';
import { isNullable, writeMove } from './write.js';

interface Lock {
  /** The commands that change together. */
  readonly roots: readonly Site[];
  readonly search: Search;
  readonly needs: ValueNeeds;
}

/** The acquire's helper takes the token from each request, or makes it and returns it. */
export type Form = 'parameter' | 'result';

export interface WholeMove extends Move {
  readonly lock: Lock;
  /** Null for the form `parameter`. */
  readonly results: Results | null;
  /** The optional inputs that every caller fills from now on. */
  readonly tightenings: readonly Tightening[];
  readonly forced: readonly ForcedRelease[];
  readonly held: HeldToken | null;
}

export function matchAllRequests(lock: Lock, form: Form): WholeMove {
  const { roots, needs } = lock;
  const declare = (sites: readonly Site[], readers: readonly Node[] = []): TokenSource =>
    matchDeclaration(sites, {
      operandAt: (site) => findOperand(site, findTokenInput),
      isUnique: needs.isUnique,
      readers,
    });
  const requests = new Map<Site, TokenSource>();
  for (const site of roots.flatMap(pairedSitesOf)) {
    if (requests.has(site) || findNestedAcquire(site)) continue;
    const request = requestOf(site);
    const usesResult = form === 'result' && request.some((one) => isAcquire(one) && one.inner);
    const sourceAt: (site: Site) => TokenSource = usesResult
      ? matchReturnedToken(request)
      : lazy(() => declare(request));
    for (const one of request) requests.set(one, sourceAt(one));
  }
  const nested = form === 'result' && roots.filter(isAcquire).flatMap(withCallers).find(findNestedAcquire);
  if (nested) decline('callersToken', nested.call);
  const results = form === 'result' ? matchResults(roots, declare) : null;
  // A call that returns the token is passed none.
  const starts = new Map([
    ...[...requests].filter(([site, { kind }]) => kind !== 'returned' || !isAcquire(site)),
    ...(results?.starts ?? []),
  ]);
  const { helpers, forced, held } = climbToStarts(lock, starts, requests, declare);
  const findInput = (site: Site) => findTokenInput(site) ?? findGivenInput(site, starts);
  const move = matchMove(
    starts,
    {
      findInput,
      widen: (fn, site) => matchRequiredWidening(fn, site, spansFiles(roots)),
      matchCommand: () => ({ kind: 'refer' }),
      entersExisting: true,
    },
    helpers.toReversed(),
  );
  const tightenings = distinct(
    helpers.flatMap((site) => matchRequiredInput(site, findInput(site), move) ?? []),
    ({ fn }) => fn,
  );
  assertTypesFit(move, findInput, tightenings);
  return { ...move, lock, results, tightenings, forced, held };
}

export const spansFiles = (roots: readonly Site[]): boolean =>
  new Set(roots.flatMap(withCallers).map(({ call }) => fileOf(call))).size > 1;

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
  readonly forced: readonly ForcedRelease[];
  readonly held: HeldToken | null;
}

/** Follows each command up through all its callers, and adds a start for each that belongs to no request but can have a token. */
function climbToStarts(
  lock: Lock,
  starts: Map<Site, TokenSource>,
  requests: ReadonlyMap<Site, TokenSource>,
  declare: (sites: readonly Site[]) => TokenSource,
): Callers {
  const { roots } = lock;
  const [helpers, forced]: [Site[], ForcedRelease[]] = [[], []];
  let held: HeldToken | null = null;
  const sites = new Set(roots);
  for (const site of sites) {
    if (starts.has(site) || isRecursive(site) || (findNestedAcquire(site) ?? site) !== site) continue;
    const isLone = !isPaired(site) && !leadsBack(site);
    if (isLone && isAcquire(site) && site.inner) starts.set(site, declare([site]));
    else if (isLone && mayBeShutdownHook(site) && roots.some(isPaired))
      starts.set(site, (held ??= matchHeldToken(site, requests)));
    else if (isLone && site.inner) declineOtherReleaser(site);
    else if (isLone && isRequestHandler(site, roots)) decline('noRequest', site.call);
    else {
      const release = findTokenInput(site) ? null : matchForcedRelease(site, roots);
      for (const caller of listMovingCallers(lock, site))
        if (!release?.callers.includes(caller)) sites.add(caller);
      helpers.push(site);
      if (release) forced.push(release);
    }
  }
  return { helpers, forced, held };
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

export function writeAllRequests(move: WholeMove): TokenPlan {
  const { lock, results, tightenings, forced, widenings } = move;
  const plan = new TokenPlan(lock.needs.keepsValue);
  const nameToken = writeMove(plan, withoutFallbacks(move), { required: tightenings });
  if (results) writeResults(plan, results, nameToken);
  plan.edits.push(...tightenings.flatMap(writeTightening), ...forced.flatMap(writeForcedRelease));
  replaceSlots(plan);
  // A new parameter takes the place of the helper's own value, also where no caller in sight makes a token.
  plan.changesValue ||= move.steps.some(
    ({ site, from }) => isAcquire(site) && !site.inner && from.kind === 'widening',
  );
  const changes: SignatureChange[] = [
    ...(results?.functions ?? []).map(({ fn }) => ({ fn, position: null })),
    ...[...widenings, ...tightenings].map(({ fn, index }) => ({ fn, position: index })),
  ];
  plan.signatures.push(...changes.map(({ fn }) => spanOf(fn)));
  plan.caveats.push(
    ...lock.roots
      .filter((root) => isAcquire(root) && root.partners.length === 0)
      .flatMap(({ use }) =>
        use.value && plan.refs.get(use)?.text !== textOf(use.value) && isReturned(use.value)
          ? { change: 'returnsOldValue' as const, at: spanOf(use.value) }
          : [],
      ),
    ...checkSignatures(changes, lock.search),
  );
  return plan;
}

/** A blind command that only runs without a token is not rewritten. */
export const withoutFallbacks = ({ steps, widenings, tightenings }: WholeMove): Move => ({
  widenings,
  steps: steps.filter(({ site }) => !tightenings.some(({ checks }) => isInFallback(site.call, checks))),
});
