/** Pairs each release and renewal with the acquires of its own request, climbing through helper functions to their callers. */
import { calledOn, classOf, functionOf, functionsAround, unwrap, wrapped } from '../../../semantic/ast.js';
import { ancestorsOf, contains, isFunction } from 'lockproof-engine/syntax';
import type { CallExpression, FunctionNode, Node, Span } from '../../../support/types.js';
import { isEmptyValue, valuesOf } from '../../../semantic/definitions.js';
import { activationOf, asParameter, isInCleanup, isLoop } from '../../../semantic/functions.js';
import { callersOf } from '../../../semantic/references.js';
import { readsOfReply, outcomeAt } from '../../../semantic/reply-uses.js';
import { evaluateString, identityOf, keyPatternOf, type Part } from '../../../semantic/strings.js';
import { sourceOf, textOf } from '../../../semantic/sources.js';
import { bindingOf } from '../../../semantic/variables.js';
import type { Use } from './uses.js';
import type { Reach } from '../../../semantic/reach.js';

/** A use, or a call that leads to it. */
export interface Site {
  readonly use: Use;
  readonly call: CallExpression;
  /** The site inside the function that `call` invokes. */
  readonly inner: Site | null;
  readonly partners: Site[];
  /** Set once the search has climbed out of the function around `call`. */
  helper: {
    readonly fn: FunctionNode;
    readonly callers: readonly Site[];
    readonly escape: Span | null;
  } | null;
}

const MAX_HELPER_DEPTH = 3;

export const isAcquire = ({ use }: Site): boolean => use.role === 'acquire';
export const needsToken = ({ role }: Use): boolean =>
  role === 'release' || role === 'renew' || role === 'compareOwner';

/** The site and the sites below it, outermost first. */
export const chainOf = (site: Site): Site[] => [site, ...(site.inner ? chainOf(site.inner) : [])];

/** The paired sites that a site is reached from. */
export const pairedSitesOf = (site: Site): Site[] =>
  site.partners.length > 0 ? [site] : (site.helper?.callers.flatMap(pairedSitesOf) ?? []);

/** Returns one site per use. */
export function pairUses(uses: readonly Use[], reach: Reach): Site[] {
  const roots = uses
    .filter((use) => use.role === 'acquire' || needsToken(use))
    .map((use): Site => ({ use, call: use.call, inner: null, partners: [], helper: null }));
  const sites = [...roots];
  const isOpen = (site: Site): boolean => chainOf(site).every(({ partners }) => partners.length === 0);
  for (let depth = 0; ; depth++) {
    for (const site of sites)
      if (!isAcquire(site) && isOpen(site))
        pair(
          site,
          sites.filter((one) => isAcquire(one) && (!one.inner || isOpen(one.inner))),
        );
    if (
      depth === MAX_HELPER_DEPTH ||
      sites.every((site) => isAcquire(site) || !isOpen(site) || pairedSitesOf(site).length > 0)
    )
      return roots;
    sites.push(
      ...sites.filter((site) => isOpen(site) && !site.helper).flatMap((site) => climb(site, sites, reach)),
    );
  }
}

function climb(site: Site, all: readonly Site[], reach: Reach): readonly Site[] {
  const fn = isAcquire(site)
    ? activationOf(site.call)
    : functionsAround(site.call).find(
        ({ parent }) =>
          !/^(?:Call|New|Conditional|ArrowFunction)Expression$|^ReturnStatement$/.test(parent.type),
      );
  if (!fn || !isFunction(fn)) return [];
  // An unpaired delete beside an acquire of its key takes the lock over; no caller has a token for it.
  if (
    !isAcquire(site) &&
    all.some((other) => isAcquire(other) && activationOf(other.call) === fn && hasSameKey(other, site))
  )
    return [];
  const { calls, escape } = callersOf(fn, reach);
  const callers = calls
    .filter((call) => call.type === 'CallExpression')
    .map((call): Site => ({ use: site.use, call, inner: site, partners: [], helper: null }));
  site.helper = { fn, callers, escape };
  return callers;
}

function pair(site: Site, acquires: readonly Site[]): void {
  const inScope = acquires.filter(
    (acquire) =>
      contains(activationOf(acquire.call), site.call) &&
      !contains(acquire.call, site.call) &&
      !isAssertedBusy(acquire.call) &&
      (hasSameKey(acquire, site) || isKeyOfBatch(acquire, site)),
  );
  const isEarlier = ({ call }: Site): boolean => call.range[0] < site.call.range[0];
  const reaching = inScope.filter(
    (acquire) =>
      isEarlier(acquire) ||
      activationOf(site.call) !== activationOf(acquire.call) ||
      (functionOf(site.call)?.parent.type === 'VariableDeclarator' &&
        functionOf(site.call) !== functionOf(acquire.call)),
  );
  const last = reaching.toSorted((a, b) => a.call.range[0] - b.call.range[0]).at(-1);
  if (!last) return;
  const outcome = hasSameKey(last, site) ? outcomeAt(site.call, last.call) : null;
  if (outcome === false || (outcome === null && mayPrecedeAcquire(site, inScope))) return;
  const isExclusive =
    outcome === true &&
    contains(ancestorsOf(last.call).find(({ type }) => type === 'BlockStatement') ?? last.call, site.call);
  for (const acquire of isExclusive ? reaching.filter(({ call }) => call === last.call) : reaching) {
    if (!expectsStoredValue(site, acquire)) continue;
    site.partners.push(acquire);
    acquire.partners.push(site);
  }
}

const isAssertedBusy = (call: Node): boolean =>
  /^\)\.toBe(?:\(false\)|Falsy)/.test(sourceOf(call).text.slice(call.range[1]));

/** A check or delete on the way to another attempt is about the current holder, not about this request. */
function mayPrecedeAcquire(site: Site, acquires: readonly Site[]): boolean {
  const around = ancestorsOf(site.call);
  if (isInCleanup(site.call)) return false;
  return (
    site.use.role === 'compareOwner' ||
    acquires.some(
      (acquire) =>
        hasSameKey(acquire, site) &&
        functionOf(acquire.call) === functionOf(site.call) &&
        (acquire.call.range[0] > site.call.range[0] ||
          around.some((node) => isLoop(node) && contains(node, acquire.call))),
    )
  );
}

/** An operand of the use, as this site's arguments make it. */
export const evaluateAt = (site: Site, operand: Node): Part[] =>
  evaluateString(
    operand,
    chainOf(site)
      .slice(0, -1)
      .map(({ call }) => call)
      .reverse(),
  );

export function hasSameKey(acquire: Site, other: Site): boolean {
  const [first, second] = [evaluateAt(acquire, acquire.use.key), evaluateAt(other, other.use.key)];
  if (!acquire.inner || !other.inner) return identityOf(first) === identityOf(second);
  if (receivesHandle(other, acquire) && keyPatternOf(second) === '*') return true;
  const [one, two] = [acquire, other]
    .map(({ call }) => calledOn(call))
    .map((receiver) => receiver && [identityOf(evaluateString(receiver)), textOf(receiver)].join());
  // Two objects of one class or factory have two keys, although these are spelt alike.
  if (one && two && one !== two && classOf(acquire.inner.call) === classOf(other.inner.call)) return false;
  if (identityOf(first) === identityOf(second)) return true;
  const spell = (parts: readonly Part[]): string =>
    parts.map((part) => ('text' in part ? part.text : textOf(part.node))).join('');
  const passed = acquire.call.arguments.map(textOf);
  return (
    spell(first) === spell(second) &&
    other.call.arguments.every((argument, index) => textOf(argument) === passed[index])
  );
}

/** True for `handle.release()` and `release(handle)`, where the acquire returned the handle. */
function receivesHandle({ call }: Site, acquire: Site): boolean {
  const operand = call.arguments.length === 0 ? calledOn(call) : call.arguments[0];
  const reads = readsOfReply(acquire.call);
  // Outside the clean-up, a key from the result may be that of a refusal, whose holder is to be evicted.
  return !!operand && (reads.includes(operand) || (isInCleanup(call) && derivesFrom(operand, reads)));
}

const MAX_ALIASES = 4;

/** True for one of the reads, its property, or a variable that holds either. */
function derivesFrom(expression: Node, reads: readonly Node[], depth = 0): boolean {
  const node = unwrap(expression);
  if (reads.includes(wrapped(node))) return true;
  if (node.type === 'MemberExpression') return derivesFrom(node.object, reads, depth);
  const written = (bindingOf(node)?.references ?? []).flatMap(({ writeExpr }) =>
    writeExpr && !isEmptyValue(writeExpr) ? writeExpr : [],
  );
  return (
    depth < MAX_ALIASES &&
    written.length > 0 &&
    written.every((value) => reads.includes(value) || derivesFrom(value, reads, depth + 1))
  );
}

/** Keys that one loop acquires and another releases cannot be matched one by one, but may share the request's token. */
function isKeyOfBatch(acquire: Site, other: Site): boolean {
  const [first, second] = [evaluateAt(acquire, acquire.use.key), evaluateAt(other, other.use.key)];
  return (
    first.some(isLoopItem) &&
    second.some(isLoopItem) &&
    [keyPatternOf(first), '*'].includes(keyPatternOf(second))
  );
}

function isLoopItem({ node }: Pick<Part, 'node'>): boolean {
  if (node.type === 'MemberExpression')
    return isLoopItem({ node: node.computed ? node.property : node.object });
  const callback = asParameter(node)?.fn;
  const declaration: Node | null | undefined = bindingOf(node)?.defs[0]?.parent;
  return callback
    ? activationOf(callback.body) !== callback
    : !!declaration?.parent && isLoop(declaration.parent);
}

/** A comparison with another value than the stored one is about some other holder. */
function expectsStoredValue(site: Site, acquire: Site): boolean {
  const [expected, stored] = [site.use.value, acquire.use.value];
  if (!expected || !stored) return true;
  const [first, second] = [evaluateAt(site, expected), evaluateAt(acquire, stored)];
  if (identityOf(first) === identityOf(second)) return true;
  const spell = (value: Node): string =>
    valuesOf(value)
      .map(({ node }) => node && textOf(node))
      .join();
  return receivesHandle(site, acquire) && spell(expected) === spell(stored);
}

/** The closure of `starts` under a relation. */
export function connect(starts: readonly Site[], neighboursOf: (site: Site) => readonly Site[]): Site[] {
  const found = new Set(starts);
  for (const site of found) for (const neighbour of neighboursOf(site)) found.add(neighbour);
  return [...found];
}
