/**
 * The general route of a token. It is made in the request, and passed down each edge to the commands: a closure needs nothing, and a
 * call needs a parameter and an argument. No result changes.
 *
 *     if (await lock(id)) await unlock(id);
 *
 *     const token = randomUUID();
 *     if (await lock(id, token)) await unlock(id, token);
 */
import { ancestorsOf, contains, isFunction } from 'lockproof-engine/syntax';
import { qualifiedNameOf } from '../../../../semantic/built-ins.js';
import { conditionsOf } from '../../../../semantic/reply-uses.js';
import { activationOf, invocationOf, isInvocation, parametersOf } from '../../../../semantic/functions.js';
import { nodesIn, spanOf, textOf } from '../../../../semantic/sources.js';
import { bindingOf, isReassigned, variableNamed } from '../../../../semantic/variables.js';
import type { FunctionNode, Node } from '../../../../support/types.js';
import { decline, Obstacle } from '../../../plan/draft.js';
import { isPure } from '../../text/purity.js';
import { declareBefore, firstCommonStatement, replace } from '../../text/edits.js';
import {
  existingRef,
  isRandomId,
  isReturned,
  stringRef,
  TokenPlan,
  writeToken,
  type TokenRef,
  type ValueNeeds,
} from '../token.js';
import { removeTokenCheck } from '../optional-token.js';
import { listCalls, type Search } from './callers.js';
import { keepForcedRelease } from './forced-release.js';
import {
  findOptionalSlot,
  findOwnerParameter,
  findParameterGiven,
  operandAt,
  passForDefault,
  findTokenParameter,
} from './operands.js';
import { helperAround, isRecursive, leadsBack } from './requests.js';
import { isKeptPerProcess, isSharedByIterations, isSharedState } from '../shared-state.js';
import { trackHeldToken } from './held-token.js';
import { mayBeShutdownHook } from './shutdown.js';
import { SignatureChanges } from './signatures.js';
import { replaceSlots } from './slots.js';
import {
  connect,
  hasPairedCaller,
  isAcquire,
  isPaired,
  pairedSitesOf,
  withCallers,
  type Site,
} from './sites.js';

export const TOKEN_NAMES: [string, string] = ['token', 'lockToken'];

export class Route {
  protected readonly plan: TokenPlan;
  protected readonly signatures: SignatureChanges;
  /** How the token is named at each site. */
  protected readonly supplied = new Map<Site, TokenRef>();
  protected readonly roots: readonly Site[];
  private readonly parameters = new Map<FunctionNode, TokenRef>();
  /** The blocks that declare new tokens. */
  private readonly scopes = new Map<TokenRef, Node>();
  private readonly entered = new Set<Site>();
  private readonly search: Search;
  private readonly isUnique: boolean;
  private heldToken: TokenRef | undefined;

  constructor(roots: readonly Site[], search: Search, { isUnique, keepsValue }: ValueNeeds) {
    this.plan = new TokenPlan(keepsValue);
    this.roots = roots;
    this.search = search;
    this.isUnique = isUnique;
    this.signatures = new SignatureChanges(this.plan, search);
  }

  carry(): TokenPlan {
    for (const site of this.roots.flatMap(pairedSitesOf))
      if (!this.supplied.has(site) && !findNestedAcquire(site)) this.supply(requestOf(site));
    for (const root of this.roots) this.plan.refs.set(root.use, this.tokenAtCommand(root));
    replaceSlots(this.plan);
    this.signatures.check();
    return this.plan;
  }

  /** Gives the sites of one request their token. */
  protected supply(request: readonly Site[]): void {
    this.declareToken(request);
  }

  protected tokenAtCommand(root: Site): TokenRef {
    const ref = this.tokenAt(root);
    const { value } = root.use;
    const isInHelper = isAcquire(root) && root.partners.length === 0;
    if (isInHelper && value && ref.text !== textOf(value) && isReturned(value))
      this.plan.caveats.push({ change: 'returnsOldValue', at: spanOf(value) });
    return ref;
  }

  /** Declares the token ahead of the sites, unless the acquire already stores a unique local constant. */
  protected declareToken(sites: readonly Site[], readers: readonly Node[] = []): TokenRef {
    const acquires = sites.filter(isAcquire);
    const [acquire] = acquires;
    const places = [
      ...sites.flatMap(({ call, use, inner }) => (inner ? [call] : [call, use.guard?.read.call ?? call])),
      ...readers,
    ];
    const statement = acquire && findHome(places, acquire);
    // A result that is rewritten too would end where the new block does.
    if (!acquire || !statement?.parent || readers.includes(statement))
      throw new Obstacle('noCommonScope', acquire && spanOf(acquire.call));
    const value = operandAt(acquire);
    const isKept =
      value &&
      (this.isUnique || (isRandomId(value) && !acquires.some((one) => isSharedByIterations(value, one)))) &&
      acquires.every((one) => textOf(operandAt(one) ?? one.call) === textOf(value)) &&
      isLocalConstant(value, places);
    const ref = isKept
      ? existingRef(value, value)
      : stringRef(this.plan.names.declare(statement.parent, ...TOKEN_NAMES));
    if (!isKept) {
      const made = this.writeValue(acquire, statement, acquires.length === 1);
      this.plan.edits.push(...declareBefore(statement, `const ${ref.text} = ${made};`));
      this.plan.changesValue ||= !value || made !== textOf(value);
      this.scopes.set(ref, statement.parent);
    }
    for (const site of sites) this.supplied.set(site, ref);
    return ref;
  }

  /** The old value becomes the token, or a part of it, if it can be evaluated in front of the statement. */
  private writeValue(acquire: Site, statement: Node, isAlone: boolean): string {
    const value = operandAt(acquire);
    const isMovable = value && isAlone && mayMoveBefore(value, statement);
    if (isMovable && this.isUnique && value.type === 'CallExpression') return textOf(value);
    const { use, call } = acquire;
    return writeToken(this.plan, value ?? use.value ?? call, use.key, isMovable ? value : statement);
  }

  private tokenAt(site: Site): TokenRef {
    const known = this.supplied.get(site);
    if (known) return known;
    const recursion = this.findRecursion(site);
    if (recursion) return recursion;
    const nested = findNestedAcquire(site);
    if (nested && nested !== site) return this.tokenAt(nested);
    if (isPaired(site) || leadsBack(site)) return this.receive(site);
    if (isAcquire(site)) return site.inner ? this.declareToken([site]) : this.receive(site);
    if (mayBeShutdownHook(site) && this.roots.some(isPaired))
      return (this.heldToken ??= trackHeldToken(this.plan, site, this.supplied));
    if (!site.inner) return this.receive(site);
    const { value, key } = site.use;
    return value && isKeptPerProcess(value, key)
      ? decline('sharedState', value)
      : decline('otherReleaser', site.call);
  }

  private findRecursion(site: Site): TokenRef | undefined {
    const fn = isRecursive(site) && helperAround(site);
    return fn ? (this.parameters.get(fn) ?? decline('recursiveHelper', site.call)) : undefined;
  }

  /** A helper gets the token from all its callers, through the parameter that held the old value or through a new one. */
  private receive(site: Site): TokenRef {
    const { fn } = site.helper ?? decline('noRequest', site.call);
    // A handler that `fn` registers acquires many times for one call of `fn`.
    if (isAcquire(site) && !isPaired(site) && activationOf(site.call) !== fn) decline('noRequest', site.call);
    // The callers of a function that acquires the lock itself have no token to pass.
    const acquires = this.roots.filter(isAcquire).flatMap(withCallers);
    if (!isAcquire(site) && !isPaired(site) && acquires.some(({ call }) => activationOf(call) === fn))
      decline('takenUnknown', site.call);
    // A renewal that acquires again may be in the request of its own acquire.
    if (this.entered.has(site)) decline('recursiveHelper', site.call);
    this.entered.add(site);
    const ref = this.receiveFromCallers(site);
    this.supplied.set(site, ref);
    return ref;
  }

  private receiveFromCallers(site: Site): TokenRef {
    const { fn, callers: all } = site.helper ?? decline('noRequest', site.call);
    const slot = findTokenParameter(site);
    if (slot) return this.fillSlot(site, slot);
    if (!site.inner && site.use.tokenCheck) decline('optionalToken', site.call);
    const unfilled = isAcquire(site) ? null : findOwnerParameter(site);
    if (unfilled) decline('ownerParameter', unfilled);
    const callers = keepForcedRelease(this.plan, site, this.roots) ?? all;
    // A recursive call passes on the parameter that is about to be declared.
    const outside = callers.filter((caller) => isPaired(caller) || !leadsBack(caller));
    const refs = outside.map((caller) => this.tokenAt(caller));
    const [first] = refs;
    const scope = first && refs.every((ref) => ref === first) ? this.scopes.get(first) : undefined;
    if (first && scope && contains(scope, fn) && !site.helper?.escape && outside.length === all.length)
      return first;
    const isWhole = !isAcquire(site) && !site.helper?.escape && outside.length === all.length;
    const given = isWhole && !this.parameters.has(fn) ? findParameterGiven(fn, site, outside, refs) : null;
    if (given) return this.useGivenParameter(site, given);
    const ref =
      this.parameters.get(fn) ??
      stringRef(
        this.plan.names.declare(fn, ...TOKEN_NAMES),
        refs.some(({ isNullable }) => isNullable),
      );
    this.parameters.set(fn, ref);
    this.supplied.set(site, ref);
    this.signatures.addParameter(
      fn,
      ref,
      all.map(({ call }) => call),
    );
    for (const caller of callers) this.signatures.addArgument(caller.call, fn, this.tokenAt(caller).text);
    return ref;
  }

  private useGivenParameter(site: Site, parameter: Node): TokenRef {
    const { fn, callers } = site.helper ?? decline('noRequest', site.call);
    const position = parametersOf(fn).indexOf(parameter);
    const omitting = callers.filter(({ call }) => call.arguments.length === position);
    if (omitting.length === 0) {
      this.signatures.relyOnParameter(fn, parameter);
      return existingRef(parameter, site.call);
    }
    const passed = omitting.map((caller) => ({ call: caller.call, text: this.tokenAt(caller).text }));
    this.signatures.completeCalls(fn, parameter, passed);
    return stringRef(existingRef(parameter, site.call).text);
  }

  private fillSlot(site: Site, slot: Node): TokenRef {
    const { fn, callers, escape } = site.helper ?? decline('noRequest', site.call);
    if (escape) throw new Obstacle(listCalls(fn, this.search).reason, escape);
    // Another request could pass the old value to release this lock, and would no longer succeed.
    const unpaired = callers.find((one) => !isAcquire(one) && !isPaired(one));
    if (unpaired) decline('otherReleaser', unpaired.call);
    for (const caller of callers.filter(isPaired)) {
      const [argument, { text }] = [operandAt(caller), this.tokenAt(caller)];
      this.plan.edits.push(argument ? replace(argument, text) : passForDefault(caller, text));
      if (argument) this.plan.replaced.push(argument);
    }
    const optional = findOptionalSlot(site);
    if (optional) this.signatures.requireParameter(fn, optional);
    const tokenCheck = site.inner ? undefined : site.use.tokenCheck;
    if (tokenCheck) {
      if (callers.some((caller) => this.tokenAt(caller).isNullable)) decline('optionalToken', site.call);
      this.plan.edits.push(...removeTokenCheck(tokenCheck));
      this.plan.removedChecks.add(tokenCheck.check);
    }
    return existingRef(slot, site.call);
  }
}

const requestOf = (site: Site): Site[] => connect([site], ({ partners }) => partners);

/** The acquire of this site's request, if that request is a part of a caller's, and so gets its token from there. */
export const findNestedAcquire = (site: Site): Site | undefined =>
  requestOf(site).find((one) => isAcquire(one) && one.partners.length > 0 && hasPairedCaller(one));

/** The statement of the request before which a variable is visible to all places, or the body of an arrow function without a block. */
function findHome(places: readonly Node[], acquire: Site): Node | null {
  const own = activationOf(acquire.call);
  const request = places.every((place) => contains(own, place)) ? own : (helperAround(acquire) ?? own);
  const statement = firstCommonStatement(places);
  if (statement && contains(request, statement)) return statement;
  const body = request.type === 'ArrowFunctionExpression' && request.expression ? request.body : null;
  return body && places.every((place) => contains(body, place)) ? body : null;
}

/** Past a condition, a `try` or another statement, only a value may move that cannot throw and has not changed meanwhile. */
function mayMoveBefore(value: Node, statement: Node): boolean {
  const nodes = nodesIn(value);
  if (nodes.some((node) => contains(statement, bindingOf(node)?.identifiers[0] ?? activationOf(node))))
    return false;
  const between = [value, ...ancestorsOf(value)].filter(
    (node) => node !== statement && contains(statement, node),
  );
  const isEvaluatedFirst =
    between.length > 0 &&
    between.every(
      (node) => conditionsOf(node).length === 0 && !isFunction(node) && !node.type.endsWith('Statement'),
    );
  const isStable = (node: Node): boolean => {
    const variable = bindingOf(node);
    if (node.type !== 'MemberExpression') return !variable || !isReassigned(variable);
    if (node.object.type === 'ThisExpression') return !isSharedState(node);
    return qualifiedNameOf(node) !== null || (!!invocationOf(node) && isInvocation(node.object));
  };
  return isEvaluatedFirst || (isPure(value) && nodes.every(isStable));
}

function isLocalConstant(value: Node, places: readonly Node[]): boolean {
  const variable = bindingOf(value);
  return (
    !!variable &&
    !isReassigned(variable) &&
    variable.scope.variableScope.block === activationOf(value) &&
    places.every(
      (place) =>
        variableNamed(place, variable.name) === variable &&
        (variable.identifiers[0]?.range[0] ?? 0) < place.range[0],
    )
  );
}
