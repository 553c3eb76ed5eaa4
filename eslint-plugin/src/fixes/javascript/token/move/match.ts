/**
 * Decides how a token gets from the code that has it to each command. It goes down one call at a time, and enters each helper through
 * an input that the helper has, through its closure, or through a new input. A move may cover one request, or all requests of a lock.
 */
import { tracked } from 'lockproof-engine/caches';
import { contains } from 'lockproof-engine/syntax';
import type { Site } from '../../../../project/description/sites/index.ts';
import { isRecursive, leadsBack } from '../../../../project/description/sites/requests.ts';
import { argumentFor, type Input } from '../../../../semantic/syntax/inputs.ts';
import { spanOf } from '../../../../semantic/sources.ts';
import type { FunctionNode, Node, Span } from '../../../../support/types.ts';
import { decline, type Caveat } from '../../../draft/index.ts';
import type { RefusedCaller } from '../../command/match/held.ts';
import type { TokenDeclaration } from '../declaration.ts';
import { findMarkedInput } from '../tighten/marker.ts';
import type { Tightening } from '../tighten/match.ts';
import type { Reordering } from '../tighten/reorder.ts';
import type { ExistingInput, InputFinder } from './inputs.ts';
import type { SlotChange } from './slots.ts';
import type { ReturnedToken } from './starts.ts';
import { listRetries, type Widening } from './widening.ts';

/** The code that reads an owner which the acquire stores already. */
interface StoredOwner {
  readonly kind: 'owner';
  readonly text: string;
}

/** Where the code at a site reads its token. */
export type TokenSource = ExistingInput | ReturnedToken | StoredOwner | TokenDeclaration | Widening;

/** A call passes the token, or has it in the place of an operand. A command refers to it, and is rewritten by `writePlan`. */
export type Step = { readonly site: Site; readonly from: TokenSource } & (
  | { readonly kind: 'pass'; readonly input: Input }
  | { readonly kind: 'refer' }
  | { readonly kind: 'replace'; readonly operand: Node }
);

export interface Move {
  readonly steps: readonly Step[];
  readonly widenings: readonly Widening[];
  /** The optional inputs that every caller fills from now on. */
  readonly tightenings?: readonly (Reordering | Tightening)[];
  /** The releases that a refused request would send too. */
  readonly refused?: readonly RefusedCaller[];
  /** True if the token goes into a field that the stored record has for it. */
  readonly extendsRecord?: boolean;
  /** Set if the helpers have kept the token in a field or a map. */
  readonly slot?: SlotChange | null;
  readonly doubts?: readonly Caveat[];
}

export const listSignatureChanges = ({ widenings, tightenings = [] }: Move): Span[] =>
  [...widenings, ...tightenings].map(({ fn }) => spanOf(fn));

/** What differs between moving one request and moving all. */
export interface MovePolicy {
  readonly findInput: InputFinder;
  /** Called once for each function that needs a new input. */
  readonly widen: (fn: FunctionNode, site: Site) => Widening;
  /** Returns the operand of a command, if the token only takes its place. */
  readonly matchOperand?: (site: Site, from: TokenSource) => Node | null;
  /** False leaves the code behind an existing input as it is. */
  readonly entersExisting: boolean;
}

/**
 * @param starts the sites that have a token without being given one
 * @param entries further sites that need a token, although no start may lead to them, as in a helper that nothing calls
 */
export function matchMove(
  starts: ReadonlyMap<Site, TokenSource>,
  policy: MovePolicy,
  entries: readonly Site[],
): Move {
  const steps = new Map<Site, Step | null>();
  const widenings = new Map<FunctionNode, Widening>();
  const findClosure = ({ helper }: Site): TokenSource | undefined => {
    if (!helper || helper.escape) return undefined;
    const [only, ...others] = new Set(
      helper.callers.map((caller) => starts.get(caller) ?? (leadsBack(caller) ? null : findClosure(caller))),
    );
    return only?.kind === 'new' && others.length === 0 && contains(only.scope, helper.fn) ? only : undefined;
  };
  // A local function that only retries the helper around it reads that helper's token.
  const findRetried = ({ helper }: Site): Widening | undefined =>
    [...widenings.values()].find(
      ({ fn }) =>
        !!helper?.callers.length &&
        !helper.escape &&
        contains(fn.body, helper.fn) &&
        helper.callers.every(isRecursive),
    );
  const enter = tracked((site: Site): TokenSource => {
    const { fn } = site.helper ?? decline('noRequest', site.call);
    const known = policy.findInput(site) ?? findClosure(site) ?? widenings.get(fn) ?? findRetried(site);
    if (known) return known;
    // A step has to make progress. A second token would be followed by a third, for as long as the first is not recognised.
    if (findMarkedInput(fn)) decline('callersToken', site.call);
    const widening = policy.widen(fn, site);
    widenings.set(fn, widening);
    return widening;
  });
  const carry = (site: Site, from: TokenSource): void => {
    if (steps.has(site)) return;
    const { inner } = site;
    const operand = !inner && policy.matchOperand?.(site, from);
    if (operand) return void steps.set(site, { site, from, kind: 'replace', operand });
    if (!inner) return void steps.set(site, { site, from, kind: 'refer' });
    const inside = enter(inner);
    const isInput =
      inside.kind === 'existing' || (inside.kind === 'widening' && inside.fn === inner.helper?.fn);
    steps.set(site, isInput ? matchArgument(site, from, inside) : null);
    if (inside.kind !== 'existing' || policy.entersExisting) carryWithin(inner, inside);
  };
  // A helper that acquires may itself renew, release after an error, or retry by recursion.
  const carryWithin = (site: Site, from: TokenSource): void => {
    for (const next of [site, ...site.partners, ...listRetries(site)])
      if (!starts.has(next)) carry(next, from);
  };
  for (const [site, from] of starts) carry(site, from);
  for (const site of entries) if (!steps.has(site)) carryWithin(site, enter(site));
  const found = [...steps.values()].flatMap((step) => step ?? []);
  assertOneArgumentPerCall(found);
  return { steps: found, widenings: [...widenings.values()] };
}

function matchArgument(site: Site, from: TokenSource, input: ExistingInput | Widening): Step {
  const operand = argumentFor(input, site.call);
  if (operand === 'hidden') decline('spreadArguments', site.call);
  return operand === 'omitted' || (input.kind === 'widening' && !input.isGiven)
    ? { site, from, kind: 'pass', input }
    : { site, from, kind: 'replace', operand };
}

/** A call may lead to several commands, or run several implementations. Its steps then have to make the same edit. */
function assertOneArgumentPerCall(steps: readonly Step[]): void {
  const calls = steps.filter(({ site }) => site.inner);
  for (const [first, ...others] of Map.groupBy(calls, ({ site }) => site.call).values())
    for (const other of others) {
      if (placeOfToken(first) !== placeOfToken(other))
        decline('otherImplementation', other.site.inner?.helper?.fn ?? other.site.call);
      // One parameter cannot carry the tokens of two locks.
      if (originOf(first.from) !== originOf(other.from)) decline('severalKeys', other.site.call);
    }
}

function placeOfToken(step: Step): Node | string | null {
  if (step.kind === 'pass') return [step.input.index, step.input.option].join();
  return step.kind === 'replace' ? step.operand : null;
}

function originOf(source: TokenSource): object {
  if (source.kind === 'returned') return source.binding;
  return source.kind === 'existing' ? source.fn : source;
}
