/** Checks the move of one request, whose helpers go on serving their other callers as before. */
import { areReadAlike, localSite, readKey, storesArgumentOf } from 'lockproof-engine';
import { chainOf, isAcquire, type Site } from '../../../../project/description/sites/index.ts';
import { leavesLockHeld } from '../../../../project/description/sites/requests.ts';
import {
  getsAcquiredKey,
  isKeyOfBatch,
  isLoopItem,
  keyAt,
} from '../../../../project/description/sites/same-key.ts';
import { serialisedOperandOf } from '../../../../project/description/uses/generic-wrappers.ts';
import { functionOf } from '../../../../semantic/syntax/ast.ts';
import { isEmptyValue } from '../../../../semantic/resolution/definitions.ts';
import { activationOf } from '../../../../semantic/syntax/functions.ts';
import { inputOf } from '../../../../semantic/syntax/inputs.ts';
import { fallbackOf, findPreferredRead, findTokenBranch } from '../../../../semantic/redis/optional-token.ts';
import { isEquality, otherOperand } from '../../../../semantic/flow/reply-uses.ts';
import { fileOf, nodesIn } from '../../../../semantic/sources.ts';
import { statementOf } from '../../../../semantic/syntax/statements.ts';
import { keyPatternOf } from '../../../../semantic/strings/evaluate.ts';
import { logCallAround } from '../../../../semantic/flow/trace.ts';
import { mayHaveType } from '../../../../semantic/types/infer.ts';
import { resolve } from '../../../../semantic/resolution/values.ts';
import { bindingOf, readsOf } from '../../../../semantic/syntax/variables.ts';
import { distinct } from '../../../../support/groups.ts';
import type { FunctionNode, Node } from '../../../../support/types.ts';
import { caveatAt, decline, type Caveat } from '../../../draft/index.ts';
import { matchRefusedCallers } from '../../command/match/held.ts';
import { findRepeatedRelease } from '../../command/match/repeated-release.ts';
import { assertTakesToken, isRecord } from '../../command/stored-value.ts';
import type { LockChange } from '../../tests/change.ts';
import type { SelectedRequest } from '../requests.ts';
import { keepsCommand } from '../write.ts';
import { findOperand, type InputFinder } from './inputs.ts';
import type { Move, Step, TokenSource } from './match.ts';
import { assertTokenArrives } from './widening.ts';

/** Adds the doubts about the request. @param helpers the functions that its token goes through */
export function checkSingleMove(
  request: SelectedRequest,
  move: Move,
  inputAt: InputFinder,
  helpers: ReadonlySet<FunctionNode>,
): Move {
  const { acquire } = request;
  assertReleasesItself(request);
  const nullable = move.steps.find(({ from }) => from.kind === 'returned' && from.isNullable);
  if (nullable) decline('takenUnknown', nullable.site.call);
  assertEachTokenArrives(move, inputAt, helpers);
  assertReplacesEveryRead(move.steps);
  const storesJson = !!serialisedOperandOf(acquire.use);
  // An operand that is compared already may have been put into the quotes of JSON, which a bare token would lack.
  const compared = move.steps.find(({ kind, site }) => kind === 'replace' && !isAcquire(site));
  if (storesJson && compared) decline('convertedValue', compared.site.call);
  const [stored] = chainOf(acquire).slice(-1);
  const extendsRecord = !!stored?.use.value && !!inputAt(stored) && !findPreferredRead(stored.use.value);
  const own = move.steps.find(({ site }) => chainOf(acquire).includes(site))?.from;
  const dropsData = own?.kind === 'new' && !own.value && !extendsRecord && storesData(request);
  return {
    ...move,
    // Runs may reach one command through several wrappers, and it is rewritten once.
    steps: distinct(move.steps, (step) => (step.kind === 'refer' ? step.site.call : step)),
    extendsRecord,
    refused: request.sites.filter((site) => !isAcquire(site)).flatMap(matchRefusedCallers),
    doubts: [
      ...listReleaseDoubts(request, inputAt),
      ...listUnsureKeys(request),
      ...move.widenings.flatMap(({ doubts = [] }) => doubts),
      ...(dropsData ? [caveatAt('newValue', acquire.call)] : []),
    ],
  };
}

/** A run shows only that such a call may get this key. With a token, it would leave any other key in place. */
function listUnsureKeys({ sites }: SelectedRequest): Caveat[] {
  const unsure = sites.filter(
    (site) =>
      !isAcquire(site) && !site.partners.some((one) => getsAcquiredKey(one, site) || isKeyOfBatch(one, site)),
  );
  const inLoop = unsure.find((site) => keyAt(site).some(isLoopItem));
  if (inLoop) decline('severalKeys', inLoop.call);
  return unsure.map(({ call }) => caveatAt('otherKeyStays', call));
}

function listReleaseDoubts({ sites }: SelectedRequest, inputAt: InputFinder): Caveat[] {
  const releases = sites.filter(({ use }) => use.role === 'release');
  const optOuts = releases.flatMap((site) => findOptOut(findOperand(site, inputAt)) ?? []);
  return [
    ...optOuts.map((test) => caveatAt('bypassKeepsLock', test)),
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
function assertReleasesItself({ lock, sighting, route: sites }: SelectedRequest): void {
  if (!sites.every((site) => site.partners.length === 0 || leavesLockHeld(site))) return;
  const other = lock.commands.find(
    ({ command, effect }) =>
      effect.kind === 'delete' &&
      areReadAlike(effect.keyState ?? readKey(effect.key), sighting.keyState) &&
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

/** Null for a blind command. A client-side check stays, and has a fix of its own. */
export function matchSharedOperand(site: Site, from: TokenSource): Node | null {
  const { use, call } = site;
  const isBlind = !keepsCommand(use) && !use.guard?.owner;
  if (isBlind && from.kind === 'widening') assertMayBranch(site);
  if (isBlind) return null;
  if (!use.value || mayHaveType(use.value, 'bytes', 'object')) decline('convertedValue', call);
  assertTakesToken(use);
  // A renewal by SET would write the old value back.
  if (use.role === 'renew' && use.command.value) decline('newValue', call);
  return use.value;
}

/** Declines unless a blind command can stay beside the new one, for the callers without a token. */
function assertMayBranch(site: Site): void {
  const { use } = site;
  // The helper has a token already, and compares it in the client. That check has a fix of its own.
  const check = nodesIn(functionOf(use.call) ?? use.call).find(comparesInputWithReply);
  if (check) decline('checkApart', check);
  // Each further optional token would double the copies of the statement.
  const isOtherFallback = (node: Node): boolean =>
    node !== use.call && fileOf(node).facts().commandOf.has(node) && !!findTokenBranch(node);
  if (nodesIn(statementOf(use.call) ?? use.call).some(isOtherFallback)) decline('severalKeys', use.call);
  // Beside a key without a literal part, the new DEL of the other keys would count as a blind release.
  if (use.command.keys.length > 1 && keyPatternOf(keyAt(site)) === '*') decline('severalKeys', use.call);
}

function comparesInputWithReply(node: Node): boolean {
  const isReply = (side: Node): boolean => fileOf(side).facts().commandOf.get(resolve(side))?.op === 'get';
  return (
    isEquality(node) &&
    [node.left, node.right].some((side) => inputOf(side) && isReply(otherOperand(node, side)))
  );
}

/** True if the old value is a record, or is built from an argument of the request other than its key. */
function storesData({ acquire, sighting: { keyState } }: SelectedRequest): boolean {
  return (
    (!!acquire.use.value && isRecord(fallbackOf(acquire.use.value))) ||
    storesArgumentOf(keyState, acquire.call)
  );
}

/** The request's calls that get a token, on whose arguments a test may assert. */
export const listMovedCalls = ({ steps }: Move): LockChange['moved'] =>
  steps
    .filter(({ site, from }) => site.inner && from.kind !== 'widening')
    .map((step) => ({
      call: step.site.call,
      position: step.kind === 'pass' && step.input.option === null ? step.input.index : null,
    }));
