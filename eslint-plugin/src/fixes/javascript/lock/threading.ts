/** Carries a new token from each acquire to its releases: in a local variable, or through the results and parameters of helpers. */
import { functionOf, unwrap } from '../../../semantic/ast.js';
import { bindingOf, isReassigned, readsOf, variableNamed } from '../../../semantic/variables.js';
import { replyNode } from '../../../semantic/commands.js';
import type { FunctionNode, Node } from '../../../support/types.js';
import { decline, Obstacle } from '../../plan/draft.js';
import { isEmptyValue } from '../../../semantic/definitions.js';
import { activationOf, asParameter, isErrorHandled, resultsOf } from '../../../semantic/functions.js';
import { holderOf, isCondition, outcomeAt, readsOfReply, testsOf } from '../../../semantic/reply-uses.js';
import { acceptsString } from '../../../semantic/types.js';
import { isTypeScript, nodesIn, spanOf, textOf } from '../../../semantic/sources.js';
import { contains } from 'lockproof-engine/syntax';
import { append, declareBefore, firstCommonStatement, prepend, replace } from '../text/edits.js';
import { connect, hasSameKey, isAcquire, pairedSitesOf, type Site } from './pairing.js';
import { bindResult } from './result-binding.js';
import { isKeptPerProcess } from './shared-state.js';
import { openSignature, overrideAround } from './signature-users.js';
import { addArgument, addParameter, declareTokenResult, tokenPosition } from './signatures.js';
import { existingRef, stringRef, TokenPlan, writeToken, type TokenRef } from './token.js';
import type { Reach } from '../../../semantic/reach.js';

/** `result`: the acquire helper makes the token and returns it. `argument`: the request makes it and passes it to both helpers. */
export type Direction = 'argument' | 'result';

const NAMES: [string, string] = ['token', 'lockToken'];

export class Threading {
  private readonly plan = new TokenPlan();
  /** How the token is named at each site. */
  private readonly supplied = new Map<Site, TokenRef>();
  private readonly parameters = new Map<FunctionNode, TokenRef>();
  private readonly returning = new Set<FunctionNode>();
  private readonly roots: readonly Site[];
  private readonly reach: Reach;
  private readonly isUnique: boolean;

  /** @param isUnique whether the stored value already differs between acquisitions */
  constructor(roots: readonly Site[], reach: Reach, isUnique: boolean) {
    this.reach = reach;
    this.roots = roots;
    this.isUnique = isUnique;
  }

  carry(direction: Direction): TokenPlan {
    for (const site of this.roots.flatMap(pairedSitesOf)) {
      if (this.supplied.has(site)) continue;
      const request = connect([site], ({ partners }) => partners);
      if (direction === 'result' && request.some((one) => isAcquire(one) && one.inner))
        this.receiveToken(request);
      else this.declareToken(request);
    }
    for (const root of this.roots) {
      if (direction === 'result' && isAcquire(root) && root.partners.length === 0) this.returnToken(root);
      this.plan.refs.set(root.use, this.tokenAt(root));
    }
    return this.plan;
  }

  /** Declares the token ahead of the sites, unless the acquire already stores a unique local constant. */
  private declareToken(sites: readonly Site[], readers: readonly Node[] = []): TokenRef {
    const acquires = sites.filter(isAcquire);
    const [acquire] = acquires;
    const places = [
      ...sites.flatMap(({ call, use, inner }) => (inner ? [call] : [call, use.guard?.read.call ?? call])),
      ...readers,
    ];
    const statement = acquire && findHome(places, activationOf(acquire.call));
    // A result that is rewritten too would end where the new block does.
    if (!acquire || !statement?.parent || readers.includes(statement))
      throw new Obstacle('noCommonScope', acquire?.use);
    const value = operandAt(acquire);
    let ref =
      value &&
      this.isUnique &&
      acquires.every((one) => textOf(operandAt(one) ?? one.call) === textOf(value)) &&
      isLocalConstant(value, places)
        ? existingRef(value, value)
        : null;
    if (!ref) {
      ref = stringRef(this.plan.names.declare(statement.parent, ...NAMES));
      const isMovable =
        value &&
        acquires.length === 1 &&
        nodesIn(value).every(
          (node) => !contains(statement, bindingOf(node)?.identifiers[0] ?? activationOf(node)),
        );
      const made =
        value && isMovable && this.isUnique && value.type === 'CallExpression'
          ? textOf(value)
          : writeToken(
              this.plan,
              value ?? acquire.use.value ?? acquire.call,
              acquire.use.key,
              isMovable ? value : statement,
            );
      this.plan.edits.push(...declareBefore(statement, `const ${ref.text} = ${made};`));
      this.plan.changesValue ||= !value || made !== textOf(value);
    }
    for (const site of sites) this.supplied.set(site, ref);
    return ref;
  }

  /** Binds the result of the acquire helper in one of its callers. */
  private receiveToken(sites: readonly Site[], readers: readonly Node[] = []): TokenRef {
    const acquires = sites.filter(isAcquire);
    const [acquire] = acquires;
    if (
      !acquire ||
      !acquires.every((one) => one.inner && one.partners.every((partner) => hasSameKey(one, partner)))
    )
      throw new Obstacle('severalKeys');
    const others = sites.filter((site) => !isAcquire(site)).map(({ call }) => call);
    const calls = [...new Set(acquires.map(({ call }) => call))];
    const holder = holderOf(replyNode(acquire.call));
    const isTokenAlready =
      !!holder &&
      returnsStoredValue(acquire.inner) &&
      others.every((call) => contains(holder.scope.block, call));
    const name = isTokenAlready
      ? holder.name
      : bindResult(this.plan, acquire.call, {
          calls,
          readers: [...others, ...readers],
          wanted: namesFor(holder?.name),
        });
    for (const site of sites) {
      const isNarrowed =
        outcomeAt(site.call, acquire.call) === true &&
        functionOf(site.call) === functionOf(acquire.call) &&
        !testsOf(acquire.call)
          .slice(1)
          .some(({ node }) => holderOf(node));
      this.supplied.set(site, stringRef(name, !isNarrowed));
    }
    return stringRef(name, true);
  }

  /** Makes the helper around an acquire return the token for success, and null otherwise. */
  private returnToken(site: Site): void {
    const { helper, call, inner } = site;
    if (!helper?.fn.async || functionOf(call) !== helper.fn || this.returning.has(helper.fn) || slotOf(site))
      decline('callersToken', call);
    const { fn, callers } = helper;
    this.returning.add(fn);
    if (returnsStoredValue(site)) {
      if (!site.use.value || this.declareToken([site]).text !== textOf(site.use.value))
        decline('callersToken', call);
      return;
    }
    const results = resultsOf(fn);
    const successes = results.filter((result) => !isEmptyValue(result));
    if (successes.length === 0) decline('callersToken', call);
    openSignature(this.plan, fn, this.reach, 'result');
    this.plan.edits.push(
      ...declareTokenResult(fn),
      ...results.filter(isEmptyValue).map((result) => replace(result, 'null')),
    );
    if (!inner || successes.some((result) => result !== replyNode(call))) {
      const { text } = inner ? this.receiveToken([site], successes) : this.declareToken([site], successes);
      for (const result of successes) this.returnOnSuccess(result, site, text);
    }
    for (const caller of callers.filter(({ partners }) => partners.length === 0)) {
      if (pairedSitesOf(caller).length > 0) this.returnToken(caller);
      else if (!onlyTestsTruthiness(caller)) this.keepBoolean(caller);
    }
  }

  /** For a caller that never releases, and so needs no token. */
  private keepBoolean(caller: Site): void {
    const reply = replyNode(caller.call);
    const returnedBoolean =
      reply.type === 'AwaitExpression' &&
      !testsOf(caller.call).some(({ node }) => /OK|null/.test(textOf(node)));
    if (returnedBoolean) this.plan.edits.push(prepend(reply, 'Boolean('), append(reply, ')'));
    else this.receiveToken([caller]);
  }

  private returnOnSuccess(result: Node, { call, inner }: Site, token: string): void {
    const isTest = testsOf(call).some(({ node, isPositive }) => node === result && isPositive);
    const isTrue = result.type === 'Literal' && result.value === true;
    // `true` without Redis fails open and may return any token. After a refusal it means re-entry, which needs the holder's token.
    if (isTrue ? (outcomeAt(result, call) ?? !inner) : isTest && inner)
      this.plan.edits.push(replace(result, token));
    else if (!isTest || (result === call && isErrorHandled(call))) decline('replyPassedOn', result);
    else if (unwrap(result) === call)
      this.plan.edits.push(
        prepend(result, result === call ? '(await ' : '('),
        append(result, `) ? ${token} : null`),
      );
    else this.plan.edits.push(append(result, ` ? ${token} : null`));
  }

  /** The token at a site. A helper gets it from all its callers, through the parameter that held the old value or through a new one. */
  private tokenAt(site: Site): TokenRef {
    const known = this.supplied.get(site);
    const override = site.inner && overrideAround(site.call, this.reach);
    if (override) return known ? decline('fixedSignature', override) : this.passThrough(override, site);
    if (known) return known;
    const { value, key } = site.use;
    if (site.inner && pairedSitesOf(site).length === 0 && value && isKeptPerProcess(value, key))
      decline('sharedState', value);
    if (site.inner && pairedSitesOf(site).length === 0)
      return isAcquire(site) && !contains(site.inner.helper?.fn ?? site.call, site.call)
        ? this.declareToken([site])
        : decline('otherReleaser', site.call);
    const { fn, callers } = site.helper ?? decline('callersToken', site.call);
    const slot = slotOf(site);
    if (slot) {
      for (const caller of callers.filter((one) => pairedSitesOf(one).length > 0)) {
        const argument = operandAt(caller) ?? decline('callersToken', caller.call);
        this.plan.edits.push(replace(argument, this.tokenAt(caller).text));
        this.plan.replaced.push(argument);
      }
      // Another request could pass the old value to release this lock, and would no longer succeed.
      const stranger = callers.find((one) => !isAcquire(one) && pairedSitesOf(one).length === 0);
      if (site.helper?.escape ?? stranger)
        throw new Obstacle('callersToken', site.helper?.escape ?? (stranger && spanOf(stranger.call)));
      return existingRef(slot, site.call);
    }
    const passed = callers.map((caller) => ({
      call: caller.call,
      ...(contains(fn, caller.call) ? null : this.tokenAt(caller)),
    }));
    const added = this.parameters.get(fn);
    const ref =
      added ??
      stringRef(
        this.plan.names.declare(fn, ...NAMES),
        passed.some(({ isNullable }) => isNullable),
      );
    const edits = passed.map(({ call, text = ref.text }) => addArgument(call, fn, text));
    // One parameter cannot carry the tokens of two locks.
    if (added)
      return edits.every((edit) =>
        this.plan.edits.some((one) => JSON.stringify(one) === JSON.stringify(edit)),
      )
        ? added
        : decline('severalKeys', site.call);
    this.parameters.set(fn, ref);
    openSignature(this.plan, fn, this.reach, 'parameters');
    this.plan.edits.push(...addParameter(fn, ref.text, ref.isNullable), ...edits);
    return ref;
  }

  /** The callers of the base method reach its override too, so both get the same parameter. */
  private passThrough(override: FunctionNode, { call, inner }: Site): TokenRef {
    const base = inner?.helper;
    if (!base || tokenPosition(override) !== tokenPosition(base.fn)) decline('fixedSignature', call);
    const isNullable = base.callers.some(
      (caller) => this.supplied.get(caller)?.isNullable !== false && !overrideAround(caller.call, this.reach),
    );
    const ref =
      this.parameters.get(override) ?? stringRef(this.plan.names.declare(override, ...NAMES), isNullable);
    this.parameters.set(override, ref);
    this.plan.signatures.push(spanOf(override));
    this.plan.edits.push(...addParameter(override, ref.text, isNullable));
    return ref;
  }
}

/** The statement of the request before which a variable is visible to all places, or the body of an arrow function without a block. */
function findHome(places: readonly Node[], request: Node): Node | null {
  const statement = firstCommonStatement(places);
  if (statement && contains(request, statement)) return statement;
  const body = request.type === 'ArrowFunctionExpression' && request.expression ? request.body : null;
  return body && places.every((place) => contains(body, place)) ? body : null;
}

/** `orderLockAcquired` becomes `orderLockToken`. */
function namesFor(flag = ''): [string, ...string[]] {
  const words = flag.split(/(?=[A-Z])|_/);
  const subject = words
    .filter(
      (word) =>
        !/^(?:is|has|have|was|can|did|ok|on|for|got(?:lock)?|acquired?|locked|obtained|held|success|res(?:ult)?|proceed|token)$/i.test(
          word,
        ),
    )
    .join('');
  return subject && words.length > 1
    ? [`${subject.replace(/^./, (letter) => letter.toLowerCase())}Token`, ...NAMES]
    : NAMES;
}

/** The expression at a site that becomes the stored or expected value. */
function operandAt(site: Site): Node | null {
  if (!site.inner) return site.use.value;
  const slot = slotOf(site.inner);
  return site.call.arguments[(slot && asParameter(slot))?.index ?? -1] ?? null;
}

/** The operand of a site, if it is a parameter of the helper that serves no other purpose. */
function slotOf(site: Site): Node | null {
  const operand = operandAt(site);
  const parameter = operand && asParameter(operand);
  if (!parameter || parameter.fn !== site.helper?.fn || readsOf(parameter.variable).length > 1) return null;
  // Without a caller, nothing shows that the acquire is given a token.
  if (isAcquire(site) && site.helper.callers.length === 0) return null;
  const [declared] = parameter.variable.identifiers;
  return declared &&
    (!isTypeScript(declared) || acceptsString(declared)) &&
    site.helper.callers.every(({ call }) => call.arguments[parameter.index])
    ? operand
    : null;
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

function returnsStoredValue(site: Site | null): boolean {
  const stored = site?.use.value && !site.inner ? bindingOf(site.use.value) : null;
  const results = (site?.helper ? resultsOf(site.helper.fn) : [])
    .flatMap((result): Node | Node[] =>
      result.type === 'ConditionalExpression' ? [result.consequent, result.alternate] : result,
    )
    .filter((result) => !isEmptyValue(result));
  return !!stored && results.length > 0 && results.every((result) => bindingOf(result) === stored);
}

function onlyTestsTruthiness({ call }: Site): boolean {
  const reply = replyNode(call);
  const variable = holderOf(reply);
  if (variable && isTypeScript(call) && (isReassigned(variable) || variable.identifiers[0]?.typeAnnotation))
    return false;
  return reply.parent?.type === 'ExpressionStatement' || readsOfReply(call).every(isCondition);
}
