/** Decides how the token gets from a request to each of its commands: through inputs that the helpers have, or through new ones. */
import { localSite, storesArgumentOf } from 'lockproof-engine';
import { contains, propertyName } from 'lockproof-engine/syntax';
import { functionOf } from '../../../../semantic/ast.js';
import { replyNode } from '../../../../semantic/commands.js';
import { isEmptyValue } from '../../../../semantic/definitions.js';
import { activationOf } from '../../../../semantic/functions.js';
import { argumentFor, inputOf, isSameInput, type Input } from '../../../../semantic/inputs.js';
import {
  fallbackOf,
  findForwardedInput,
  findPreferredRead,
  findTokenBranch,
  listValueReads,
} from '../../../../semantic/optional-token.js';
import { holderOf, isEquality, otherOperand, outcomeAt } from '../../../../semantic/reply-uses.js';
import { fileOf, isTypeScript, nodesIn, spanOf } from '../../../../semantic/sources.js';
import { keyPatternOf } from '../../../../semantic/strings.js';
import { logCallAround } from '../../../../semantic/trace.js';
import { annotationOf } from '../../../../semantic/type-annotations.js';
import { acceptsString, includesString, mayHaveType } from '../../../../semantic/types.js';
import { resolve } from '../../../../semantic/values.js';
import { bindingOf, isReassigned, readsOf, variableNamed } from '../../../../semantic/variables.js';
import { distinct } from '../../../../support/groups.js';
import type { FunctionNode, Node } from '../../../../support/types.js';
import { decline, Obstacle, type Caveat } from '../../../plan/draft.js';
import { listBypasses } from '../caveats.js';
import { serialisedOperandOf } from '../../../../project/description/uses/generic-wrappers.js';
import { doubtsOf, matchCommand, type CommandForm } from '../match/command.js';
import { matchRefusedCallers, type RefusedCaller } from '../match/held.js';
import { findRepeatedRelease } from '../match/repeated-release.js';
import { matchDeclaration, type TokenDeclaration } from '../route/declaration.js';
import { leavesLockHeld } from '../../../../project/description/sites/requests.js';
import { returnsStoredValue } from '../route/returning-route.js';
import {
  hasSameKey,
  isKeyOfBatch,
  isLoopItem,
  keyAt,
} from '../../../../project/description/sites/same-key.js';
import {
  chainOf,
  connect,
  isAcquire,
  needsToken,
  type Site,
} from '../../../../project/description/sites/index.js';
import { assertTakesToken, hasTextValue } from '../stored-value.js';
import { isRecord, stringRef } from '../token.js';
import type { LockRequest } from '../../../../project/description/request.js';
import { assertTokenArrives, matchWidening, OPTION, type Widening } from './widening.js';

/** What happens at one site. `from` is the widened function whose token it reads, or null for the request's own. */
export type Step = { readonly site: Site; readonly from: Widening | null } & (
  | { readonly kind: 'pass'; readonly input: Input }
  | { readonly kind: 'replace'; readonly operand: Node }
  | { readonly kind: 'compare'; readonly form: CommandForm }
);

export interface Move {
  readonly request: LockRequest;
  readonly declaration: TokenDeclaration;
  readonly widenings: readonly Widening[];
  readonly steps: readonly Step[];
  /** Every site that the token reaches. */
  readonly sites: readonly Site[];
  /** True if the token becomes a field of the stored record. */
  readonly extendsRecord: boolean;
  /** True if a wrapper stores the token in the quotes of JSON. */
  readonly storesJson: boolean;
  /** The releases that a refused request would send too. */
  readonly refused: readonly RefusedCaller[];
  readonly doubts: readonly Caveat[];
}

export function matchMove(request: LockRequest): Move {
  const { acquire } = request;
  // A helper that acquires may itself renew, or release after an error.
  const sites = connect(request.sites, ({ inner, partners }) => [...(inner ? [inner] : []), ...partners]);
  const route = new Set(sites.flatMap(({ inner }) => inner?.helper?.fn ?? []));
  const names = sites.flatMap((site) =>
    site.inner || isAcquire(site) ? [] : (propertyName(findTokenRead(site, []) ?? site.call) ?? []),
  );
  const inputAt = (site: Site): Input | null => findInput(site, names);
  const operandAt = (site: Site): Node | null => {
    const input = site.inner && inputAt(site.inner);
    const argument = input ? argumentFor(input, site.call) : site.inner ? null : site.use.value;
    return typeof argument === 'string' || isEmptyValue(argument) ? null : argument;
  };
  assertReleasesItself(request, sites);
  // A run shows only that such a call may get this key. With a token, it would leave any other key in place.
  const unsure = request.sites.filter(
    (site) =>
      !isAcquire(site) && !site.partners.some((one) => hasSameKey(one, site) || isKeyOfBatch(one, site)),
  );
  const inLoop = unsure.find((site) => keyAt(site).some(isLoopItem));
  if (inLoop) decline('severalKeys', inLoop.call);
  const declaration = matchToken(request, operandAt);
  const widenings = new Map<FunctionNode, Widening>();
  const steps = new Map<Site, Step>();
  const carry = (site: Site, from: Widening | null): void => {
    const { inner, call } = site;
    if (steps.has(site)) return;
    if (!inner?.helper) return void steps.set(site, matchUse(site, from));
    const { fn } = inner.helper;
    const existing = inputAt(inner);
    const passing =
      from && !from.isRequired
        ? []
        : sites.filter((one) => activationOf(one.call) === activationOf(call)).map((one) => one.call);
    const widening = existing ? null : (widenings.get(fn) ?? matchWidening(fn, passing, route));
    const input = existing ?? widening ?? decline('callersToken', call);
    for (const link of existing ? chainOf(site) : [site]) {
      const linked = link === site ? input : link.inner && inputAt(link.inner);
      if (linked) assertTokenArrives(link.call, linked, route);
    }
    const operand = argumentFor(input, call);
    if (operand === 'hidden') decline('spreadArguments', call);
    steps.set(
      site,
      operand === 'omitted' ? { site, from, kind: 'pass', input } : { site, from, kind: 'replace', operand },
    );
    if (!widening) return;
    widenings.set(fn, widening);
    // A retry by recursion has to hand the token on too.
    const retries = inner.helper.callers.filter((caller) => contains(fn, caller.call));
    for (const next of [inner, ...inner.partners, ...retries]) carry(next, widening);
  };
  // An acquire that already returns its token needs none.
  for (const site of request.sites)
    if (!isAcquire(site) || declaration.kind === 'new' || operandAt(site)) carry(site, null);
  assertReplacesEveryRead([...steps.values()]);
  const storesJson = !!serialisedOperandOf(acquire.use);
  // An operand that is compared already may have been put into the quotes of JSON, which a bare token would lack.
  const compared = [...steps.values()].find(({ kind, site }) => kind === 'replace' && !isAcquire(site));
  if (storesJson && compared) decline('convertedValue', compared.site.call);
  const releases = request.sites.filter(({ use }) => use.role === 'release');
  const [stored] = chainOf(acquire).slice(-1);
  const extendsRecord = !!stored?.use.value && !!inputAt(stored) && !findPreferredRead(stored.use.value);
  return {
    request,
    declaration,
    widenings: [...widenings.values()],
    storesJson,
    steps: distinct([...steps.values()], ({ site: { call } }) => `${fileOf(call).path}:${call.range.join()}`),
    sites,
    extendsRecord,
    refused: request.sites.filter((site) => !isAcquire(site)).flatMap(matchRefusedCallers),
    doubts: [
      ...[...steps.values()].flatMap((step) => (step.kind === 'compare' ? doubtsOf(step.form) : [])),
      ...releases.filter(({ use }) => !use.value).flatMap(listBypasses),
      ...releases
        .flatMap((site) => findOptOut(operandAt(site)) ?? [])
        .map((test): Caveat => ({ change: 'bypassKeepsLock', at: spanOf(test) })),
      ...unsure.map(({ call }): Caveat => ({ change: 'otherKeyStays', at: spanOf(call) })),
      ...releases.flatMap(findRepeatedRelease),
      ...[...widenings.values()].flatMap(({ doubts }) => doubts),
      ...(declaration.kind === 'new' && !declaration.value && !extendsRecord && storesData(request)
        ? [{ change: 'newValue' as const, at: spanOf(acquire.call) }]
        : []),
    ],
  };
}

/** Declines if the request releases only after an error, and leaves the ordinary release to another one. */
function assertReleasesItself({ lock, sighting }: LockRequest, sites: readonly Site[]): void {
  if (!sites.every((site) => site.partners.length === 0 || leavesLockHeld(site))) return;
  const other = lock.commands.find(
    ({ command, effect }) =>
      effect.kind === 'delete' &&
      effect.keyState?.pattern === sighting.keyState.pattern &&
      !sites.some((site) => site.partners.length > 0 && command.callStack.includes(site.call)),
  );
  if (other) decline('noRequest', localSite(other.command));
}

/** Declines if a helper also returns or keeps the value that the token replaces. That copy would differ from what Redis holds. */
function assertReplacesEveryRead(steps: readonly Step[]): void {
  const replaced = steps.flatMap((step) => (step.kind === 'replace' && step.from ? step.operand : []));
  const copy = replaced
    .filter((operand) => !inputOf(operand))
    .flatMap((operand) => {
      const variable = bindingOf(operand);
      return variable?.scope.variableScope.block === activationOf(operand) ? readsOf(variable) : [];
    })
    .find((read) => !replaced.includes(read) && !logCallAround(read));
  if (copy) decline('ownerRead', copy);
}

/** The `force` of `unlock(key, force ? undefined : owner)`. */
function findOptOut(operand: Node | null): Node | null {
  const node = operand && resolve(operand);
  if (node?.type === 'LogicalExpression' && node.operator === '&&') return node.left;
  return node?.type === 'ConditionalExpression' && [node.consequent, node.alternate].some(isEmptyValue)
    ? node.test
    : null;
}

function matchToken(
  { sites, acquire, isUnique }: LockRequest,
  operandAt: (site: Site) => Node | null,
): TokenDeclaration {
  const holder =
    isUnique && returnsStoredValue(acquire.inner) && hasTextValue([acquire.use])
      ? holderOf(replyNode(acquire.call))
      : null;
  const [read] = holder && !isReassigned(holder) ? readsOf(holder) : [];
  const isHeld = ({ call }: Site): boolean =>
    call === acquire.call ||
    (variableNamed(call, holder?.name ?? '') === holder && outcomeAt(call, acquire.call) === true);
  if (read && sites.every(isHeld)) return { kind: 'kept', value: read };
  const given = operandAt(acquire);
  const isText = !!given && !mayHaveType(given, 'bytes', 'object');
  // One run cannot show that every caller passes a unique argument.
  return matchDeclaration(sites, { operandAt, isUnique: isUnique && isText && !inputOf(given) });
}

function matchUse(site: Site, from: Widening | null): Step {
  const { use, call } = site;
  const isBlind = needsToken(use) && use.role !== 'compareOwner' && !use.isAtomic && !use.guard?.owner;
  if (isBlind)
    return { site, from, kind: 'compare', form: matchBlindCommand(site, !!from && !from.isRequired) };
  if (!use.value || mayHaveType(use.value, 'bytes', 'object')) decline('convertedValue', call);
  assertTakesToken(use);
  // A renewal by SET would write the old value back.
  if (use.role === 'renew' && use.command.value) decline('newValue', call);
  return { site, from, kind: 'replace', operand: use.value };
}

/** @param isOptional true if the blind command stays for callers without a token */
export function matchBlindCommand(site: Site, isOptional: boolean): CommandForm {
  const { use } = site;
  // The helper has a token already, and compares it in the client. That check has a fix of its own.
  const check = nodesIn(functionOf(use.call) ?? use.call).find(comparesInputWithReply);
  if (isOptional && check) decline('checkApart', check);
  // A renewal that serves other callers too cannot end their work or change its result.
  const all = isOptional && use.role !== 'release' ? [] : [site, ...site.partners];
  const form = matchCommand(isOptional ? { ...use, guard: null } : use, stringRef(OPTION), {
    all,
    alwaysThrows: true,
  });
  if (form instanceof Obstacle) throw form;
  // Beside a key without a literal part, the new DEL of the other keys would count as a blind release.
  const maySplit = form.kind === 'besideOtherKeys' && keyPatternOf(keyAt(site)) !== '*';
  if (isOptional && use.command.keys.length > 1 && !maySplit) decline('severalKeys', use.call);
  return form;
}

function comparesInputWithReply(node: Node): boolean {
  const isReply = (side: Node): boolean => fileOf(side).facts().commandOf.get(resolve(side))?.op === 'get';
  return (
    isEquality(node) &&
    [node.left, node.right].some((side) => inputOf(side) && isReply(otherOperand(node, side)))
  );
}

/** The input of the function around a site that already carries a token down to the command. */
function findInput(site: Site, names: readonly string[]): Input | null {
  const below = site.inner && findInput(site.inner, names);
  const argument = below && argumentFor(below, site.call);
  if (below && argument === 'hidden') return findForwardedInput(below, site.call);
  const read = site.inner
    ? argument && typeof argument !== 'string' && findPreferredRead(argument)
    : findTokenRead(site, names);
  const input = read ? inputOf(read) : null;
  return read && input && input.fn === site.helper?.fn && takesToken(read, site) ? input : null;
}

/** @param names those of the releases' tokens, which choose among the fields of a stored record. The verifier checks that choice. */
function findTokenRead({ use: { call, value } }: Site, names: readonly string[]): Node | null {
  const read = findTokenBranch(call)?.read ?? (value && findPreferredRead(value));
  return (
    read ?? (value && listValueReads(value).find((one) => names.includes(propertyName(one) ?? ''))) ?? null
  );
}

/** False for an input of another type, and for one that is a part of the key. */
function takesToken(read: Node, site: Site): boolean {
  const [input, declared, type] = [inputOf(read), bindingOf(read)?.identifiers[0], annotationOf(read)];
  if (!input || keyAt(site).some(({ node }) => isSameInput(input, inputOf(node)))) return false;
  return !isTypeScript(read) || (type ? includesString(type) : !declared || acceptsString(declared));
}

/** True if the old value is a record, or is built from an argument of the request other than its key. */
function storesData({ acquire, sighting: { keyState } }: LockRequest): boolean {
  return (
    (!!acquire.use.value && isRecord(fallbackOf(acquire.use.value))) ||
    storesArgumentOf(keyState, acquire.call)
  );
}
