/** The call paths that lead to a lock's commands. Each path is a chain of sites, from a caller down to the command. */
import type { TokenRoute } from 'lockproof-engine';
import { closureOf } from '../../../support/groups.ts';
import type { CallExpression, FunctionNode, Node, Span } from '../../../support/types.ts';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { evaluateString, identityOf, type CallStack, type Part } from '../../../semantic/strings/evaluate.ts';
import type { JavaScriptUse } from '../uses/index.ts';

/** A use, or a call that leads to it. */
export interface Site {
  readonly use: JavaScriptUse;
  readonly call: CallExpression;
  /** The site inside the function that `call` invokes. */
  readonly inner: Site | null;
  /** For an acquire, the releases and renewals of its request; for those, their acquires. */
  readonly partners: Site[];
  /** Set once the search has climbed out of the function around `call`. */
  helper: Helper | null;
}

interface Helper {
  readonly fn: FunctionNode;
  readonly callers: readonly Site[];
  /** With one, `callers` is incomplete. */
  readonly escape: Span | null;
}

export const isAcquire = ({ use }: Site): boolean => use.role === 'acquire';
export const needsToken = ({ role }: JavaScriptUse): boolean =>
  role === 'release' || role === 'renew' || role === 'compareOwner';

export const usesAt = (sites: readonly Site[]): JavaScriptUse[] => [...new Set(sites.map(({ use }) => use))];

/** The site and the sites below it, outermost first. */
export const chainOf = (site: Site): Site[] => [site, ...(site.inner ? chainOf(site.inner) : [])];

/** The paired sites that a site is reached from. An acquire may meet a renewal in its own function, and a release in a caller. */
export const pairedSitesOf = (site: Site): Site[] => [
  ...(site.partners.length > 0 ? [site] : []),
  ...(site.partners.length > 0 && !isAcquire(site)
    ? []
    : (site.helper?.callers.flatMap(pairedSitesOf) ?? [])),
];

export interface Route extends TokenRoute {
  readonly site: Site;
}

/** For each request that reaches one of these releases or renewals, its calls. A command that none reaches has a route without acquires. */
export const listRoutes = (sites: readonly Site[]): Route[] =>
  sites
    .filter((site) => site.use.role === 'release' || site.use.role === 'renew')
    .flatMap((site) => (isPaired(site) ? pairedSitesOf(site) : site))
    .map((site) => ({ site, call: site.call, acquires: site.partners.map(({ call }) => call) }));

export const hasPairedCaller = ({ helper }: Site): boolean => !!helper?.callers.some(isPaired);

export const isPaired = (site: Site): boolean => pairedSitesOf(site).length > 0;

/** The site and every site that it is reached from. */
export const withCallers = (site: Site): Site[] => closureOf([site], ({ helper }) => helper?.callers ?? []);

/** The acquires among these sites, and every site that they are reached from. */
export const listAcquiring = (sites: readonly Site[]): Site[] => sites.filter(isAcquire).flatMap(withCallers);

/**
 * True if each call path that leads to a site passes a test. A path that ends without an answer fails.
 * @param decide returns null to leave the answer to the callers of the function around a site
 */
export function holdsOnEveryPath(site: Site, decide: (site: Site) => boolean | null): boolean {
  const callers = site.helper?.callers ?? [];
  return decide(site) ?? (callers.length > 0 && callers.every((caller) => holdsOnEveryPath(caller, decide)));
}

/** An operand of the use, as this site's arguments make it. */
export const evaluateAt = (site: Site, operand: Node, wrappers: CallStack = []): Part[] =>
  evaluateThrough(operand, chainOf(site).slice(0, -1).reverse(), wrappers);

/** True if an acquire, as its site calls it, stores this string. */
export const storesValue = (acquire: Site, parts: readonly Part[]): boolean =>
  !!acquire.use.value && identityOf(evaluateAt(acquire, acquire.use.value)) === identityOf(parts);

/** `evaluateString` binds the parameters of a call's only target. The sites also know which override or implementation it runs. */
function evaluateThrough(expression: Node, callers: readonly Site[], wrappers: CallStack = []): Part[] {
  const stack = callers.map(({ call }) => call);
  return evaluateString(expression, [...wrappers, ...stack]).flatMap((part) => {
    const parameter = 'hole' in part ? asParameter(part.node) : null;
    const level = callers.findIndex(({ inner }) => parameter && inner?.helper?.fn === parameter.fn);
    const argument = parameter && stack[level]?.arguments[parameter.index];
    return argument ? evaluateThrough(argument, callers.slice(level + 1)) : part;
  });
}

/** Each call path of these sites with its role and its partners, for printing. */
export const outlineSites = (sites: readonly Site[]): object[] =>
  sites.map((site) => ({
    role: site.use.role,
    calls: chainOf(site).map(({ call }) => call),
    value: site.use.value,
    partners: site.partners.map(({ call }) => call),
  }));
