/** Moves one request of a shared helper. The helper's new token is optional, so its other callers need not be known. */
import { localSite, storesArgumentOf } from 'lockproof-engine';
import { propertyName } from 'lockproof-engine/syntax';
import { functionOf } from '../../../../semantic/ast.js';
import { replyNode } from '../../../../semantic/commands.js';
import { isEmptyValue } from '../../../../semantic/definitions.js';
import { activationOf } from '../../../../semantic/functions.js';
import { inputOf } from '../../../../semantic/inputs.js';
import { fallbackOf, findPreferredRead, findTokenBranch } from '../../../../semantic/optional-token.js';
import { holderOf, isEquality, otherOperand, outcomeAt } from '../../../../semantic/reply-uses.js';
import { fileOf, nodesIn, spanOf } from '../../../../semantic/sources.js';
import { statementOf } from '../../../../semantic/statements.js';
import { keyPatternOf } from '../../../../semantic/strings.js';
import { logCallAround } from '../../../../semantic/trace.js';
import { mayHaveType } from '../../../../semantic/types.js';
import { resolve } from '../../../../semantic/values.js';
import { bindingOf, isReassigned, readsOf, variableNamed } from '../../../../semantic/variables.js';
import type { FunctionNode, Node } from '../../../../support/types.js';
import { decline, Obstacle, type Caveat } from '../../../plan/draft.js';
import { listBypasses } from '../caveats.js';
import { serialisedOperandOf } from '../../../../project/description/uses/generic-wrappers.js';
import { doubtsOf, matchCommand, type CommandForm } from '../../command/match/command.js';
import { matchRefusedCallers, type RefusedCaller } from '../../command/match/held.js';
import { findRepeatedRelease } from '../../command/match/repeated-release.js';
import { matchDeclaration } from '../declaration.js';
import { leavesLockHeld } from '../../../../project/description/sites/requests.js';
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
import { assertTakesToken, hasTextValue } from '../../command/stored-value.js';
import { isRecord, stringRef } from '../plan.js';
import type { LockRequest } from '../../../../project/description/request.js';
import { findMarkedInput } from '../tighten/marker.js';
import { findInput, findOperand, findTokenRead, type InputFinder } from './inputs.js';
import { matchMove, type CommandAction, type Move, type Step, type TokenSource } from './match.js';
import { matchReturnedToken, returnsStoredValue } from './result.js';
import { assertTokenArrives, matchWidening, OPTION } from './widening.js';

export interface RequestMove extends Move {
  readonly request: LockRequest;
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

export function matchOneRequest(request: LockRequest): RequestMove {
  const { acquire } = request;
  // A helper that acquires may itself renew, or release after an error.
  const sites = connect(request.sites, ({ inner, partners }) => [...(inner ? [inner] : []), ...partners]);
  const route = new Set(sites.flatMap(({ inner }) => inner?.helper?.fn ?? []));
  const fields = sites.flatMap((site) =>
    site.inner || isAcquire(site) ? [] : (propertyName(findTokenRead(site) ?? site.call) ?? []),
  );
  const inputAt: InputFinder = (site) => findInput(site, inputAt, fields);
  const operandAt = (site: Site): Node | null => findOperand(site, inputAt);
  assertReleasesItself(request, sites);
  const unsure = listUnsureKeys(request);
  const starts = matchStarts(request, operandAt);
  const move = matchMove(starts, {
    findInput: inputAt,
    widen: (fn) => matchWidening(fn, route),
    matchCommand: matchUse,
    entersExisting: false,
  });
  assertEachTokenArrives(move, inputAt, route);
  assertReplacesEveryRead(move.steps);
  const storesJson = !!serialisedOperandOf(acquire.use);
  // An operand that is compared already may have been put into the quotes of JSON, which a bare token would lack.
  const compared = move.steps.find(({ kind, site }) => kind === 'replace' && !isAcquire(site));
  if (storesJson && compared) decline('convertedValue', compared.site.call);
  const [stored] = chainOf(acquire).slice(-1);
  const extendsRecord = !!stored?.use.value && !!inputAt(stored) && !findPreferredRead(stored.use.value);
  const own = starts.get(acquire);
  const dropsData = own?.kind === 'new' && !own.value && !extendsRecord && storesData(request);
  return {
    ...move,
    request,
    storesJson,
    sites,
    extendsRecord,
    refused: request.sites.filter((site) => !isAcquire(site)).flatMap(matchRefusedCallers),
    doubts: [
      ...move.steps.flatMap((step) => (step.kind === 'compare' ? doubtsOf(step.form) : [])),
      ...listReleaseDoubts(request, operandAt, unsure),
      ...move.widenings.flatMap(({ doubts }) => doubts),
      ...(dropsData ? [{ change: 'newValue' as const, at: spanOf(acquire.call) }] : []),
    ],
  };
}

/** A run shows only that such a call may get this key. With a token, it would leave any other key in place. */
function listUnsureKeys({ sites }: LockRequest): Site[] {
  const unsure = sites.filter(
    (site) =>
      !isAcquire(site) && !site.partners.some((one) => hasSameKey(one, site) || isKeyOfBatch(one, site)),
  );
  const inLoop = unsure.find((site) => keyAt(site).some(isLoopItem));
  return inLoop ? decline('severalKeys', inLoop.call) : unsure;
}

function listReleaseDoubts(
  { sites }: LockRequest,
  operandAt: (site: Site) => Node | null,
  unsure: readonly Site[],
): Caveat[] {
  const releases = sites.filter(({ use }) => use.role === 'release');
  return [
    ...releases.filter(({ use }) => !use.value).flatMap(listBypasses),
    ...releases
      .flatMap((site) => findOptOut(operandAt(site)) ?? [])
      .map((test): Caveat => ({ change: 'bypassKeepsLock', at: spanOf(test) })),
    ...unsure.map(({ call }): Caveat => ({ change: 'otherKeyStays', at: spanOf(call) })),
    ...releases.flatMap(findRepeatedRelease),
  ];
}

function assertEachTokenArrives(
  { steps, widenings }: Move,
  inputAt: InputFinder,
  route: ReadonlySet<FunctionNode>,
): void {
  for (const { call, inner } of steps.flatMap(({ site }) =>
    site.inner && inputAt(site.inner) ? chainOf(site) : site,
  )) {
    const input = inner && (inputAt(inner) ?? widenings.find(({ fn }) => fn === inner.helper?.fn));
    if (input) assertTokenArrives(call, input, route);
  }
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
  const replaced = steps.flatMap((step) =>
    step.kind === 'replace' && step.from.kind === 'widening' ? step.operand : [],
  );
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

/** The token of the request: the one that its helper returns, one that it passes already, or a new one. */
function matchStarts(
  { sites, acquire, isUnique }: LockRequest,
  operandAt: (site: Site) => Node | null,
): Map<Site, TokenSource> {
  const others = sites.filter((site) => site.call !== acquire.call);
  const isHeld = (site: Site): boolean => outcomeAt(site.call, acquire.call) === true;
  if (isUnique && returnsStoredValue(acquire.inner) && hasTextValue([acquire.use]) && others.every(isHeld)) {
    const holder = holderOf(replyNode(acquire.call));
    const [read] = holder && !isReassigned(holder) ? readsOf(holder) : [];
    // An earlier step of the fix has turned the helper's boolean into the token.
    const renamesFlag = others.some(({ inner }) => inner?.helper && findMarkedInput(inner.helper.fn));
    const isKept =
      read && !renamesFlag && others.every(({ call }) => variableNamed(call, holder?.name ?? '') === holder);
    const sourceAt = isKept ? null : matchReturnedToken(sites, { renamesFlag });
    const starts = new Map(
      others.map((site): [Site, TokenSource] => [
        site,
        sourceAt?.(site) ?? { kind: 'kept', value: read ?? site.call },
      ]),
    );
    const nullable = [...starts].find(([, source]) => source.kind === 'returned' && source.isNullable);
    return nullable ? decline('takenUnknown', nullable[0].call) : starts;
  }
  const given = operandAt(acquire);
  const isText = !!given && !mayHaveType(given, 'bytes', 'object');
  // One run cannot show that every caller passes a unique argument.
  const own = matchDeclaration(sites, { operandAt, isUnique: isUnique && isText && !inputOf(given) });
  return new Map(sites.map((site) => [site, own]));
}

function matchUse(site: Site, from: TokenSource): CommandAction {
  const { use, call } = site;
  const isBlind = needsToken(use) && use.role !== 'compareOwner' && !use.isAtomic && !use.guard?.owner;
  if (isBlind) return { kind: 'compare', form: matchBlindCommand(site, from.kind === 'widening') };
  if (!use.value || mayHaveType(use.value, 'bytes', 'object')) decline('convertedValue', call);
  assertTakesToken(use);
  // A renewal by SET would write the old value back.
  if (use.role === 'renew' && use.command.value) decline('newValue', call);
  return { kind: 'replace', operand: use.value };
}

/** @param isOptional true if the blind command stays for callers without a token */
export function matchBlindCommand(site: Site, isOptional: boolean): CommandForm {
  const { use } = site;
  // The helper has a token already, and compares it in the client. That check has a fix of its own.
  const check = nodesIn(functionOf(use.call) ?? use.call).find(comparesInputWithReply);
  if (isOptional && check) decline('checkApart', check);
  // Each further optional token would double the copies of the statement.
  const isOtherFallback = (node: Node): boolean =>
    node !== use.call && fileOf(node).facts().commandOf.has(node) && !!findTokenBranch(node);
  if (isOptional && nodesIn(statementOf(use.call) ?? use.call).some(isOtherFallback))
    decline('severalKeys', use.call);
  // A renewal that serves other callers too cannot end their work or change its result.
  const all = isOptional && use.role !== 'release' ? [] : [site, ...site.partners];
  const form = matchCommand(isOptional ? { ...use, guard: null } : use, stringRef(OPTION), {
    all,
    keepsRedisErrors: true,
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

/** True if the old value is a record, or is built from an argument of the request other than its key. */
function storesData({ acquire, sighting: { keyState } }: LockRequest): boolean {
  return (
    (!!acquire.use.value && isRecord(fallbackOf(acquire.use.value))) ||
    storesArgumentOf(keyState, acquire.call)
  );
}
