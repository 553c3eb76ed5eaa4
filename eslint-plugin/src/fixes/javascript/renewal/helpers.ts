/**
 * Makes an acquire helper return a renewing lease, and its release helper take that lease.
 *
 *     const token = await lock(id);        const lease = await lock(id);
 *     await unlock(id, token);             await unlock(lease);
 *
 * Every caller gets a lease that renews until it is released, so every caller has to release in a `finally`.
 */
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import type { Lock } from '../../../locks/index.js';
import type { OpenFile } from '../../../project/open-file.js';
import { functionOf } from '../../../semantic/ast.js';
import { isEmptyValue, targetOf } from '../../../semantic/definitions.js';
import { asParameter, resultsOf } from '../../../semantic/functions.js';
import { PROJECT } from '../../../semantic/reach.js';
import { isDropped, testsOf, testsPresence, widenTest } from '../../../semantic/reply-uses.js';
import { isTypeScript, textOf } from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { familyOf, type Search } from '../lock/route/callers.js';
import { RouteRecord } from '../lock/route/record.js';
import { findRequests } from '../lock/route/requests.js';
import { checkSignature } from '../lock/route/signature-users.js';
import type { Site } from '../lock/route/sites.js';
import type { TokenPlan } from '../lock/token.js';
import { findUses, type KeyUses, type Use } from '../lock/uses.js';
import { isPure } from '../text/dead-code.js';
import { formatCall, replace, statementOf } from '../text/edits.js';
import { assertNoOtherReader, writeAcquire } from './hand-written.js';
import { reviseSignature, type Signature } from './helper-signature.js';
import { readRelease, type Release } from './release.js';
import { bindLease, type Call } from './replies.js';
import { assertInFinally, findBypass, findEarlyExit, isAcquiredAt, type RenewingLease } from './section.js';
import { replyNode } from '../../../semantic/commands.js';

interface Request {
  readonly acquire: CallExpression;
  readonly release: CallExpression;
}

/** @param reported a call of the acquire helper */
export function renewThroughHelpers(
  file: OpenFile,
  plan: TokenPlan,
  lock: Lock,
  reported: Node,
): RenewingLease[] {
  if (reported.type !== 'CallExpression' || !targetOf(reported.callee)) decline('otherClient', reported);
  const search = { reach: PROJECT, record: new RouteRecord(file) };
  const found = findUses(file, lock);
  const sites = findRequests(found.uses, search);
  const acquire = sites.find(
    ({ use, helper }) => use.role === 'acquire' && helper?.callers.some(({ call }) => call === reported),
  );
  if (!acquire?.helper || acquire.use.wrappers.length > 0) decline('sentElsewhere', reported);
  const { requests, release } = pairCallers(acquire.helper.callers, reported);
  checkSignatures(plan, search, [acquire.helper.fn, release.fn]);
  assertNoOtherReader(lock, found, acquire.use, release.use.call);
  const taking = returnLease(plan, lock, acquire.use, acquire.helper.fn);
  const isHeldAt = (place: Node, request: Request): boolean =>
    !taking.mayRefuse || isAcquiredAt(place, request.acquire);
  const bound = requests.map((request) => {
    const write = (): string => taking.signature.writeCall(request.acquire);
    const lease = bindLease(plan.names, request.acquire, [request.release], write, !taking.mayRefuse);
    return { request, lease, isHeld: isHeldAt(request.release, request) };
  });
  const giving = takeLease(
    plan,
    release.use,
    release.fn,
    requests,
    bound.every(({ isHeld }) => isHeld),
  );
  return bound.map(({ request, lease }) => {
    assertTokenUnread(request, [
      ...taking.signature.listDropped(request.acquire),
      ...giving.listDropped(request.release),
    ]);
    plan.edits.push(...lease.edits, replace(request.release, giving.writeCall(request.release, lease.name)));
    plan.replaced.push(request.acquire, request.release);
    return {
      acquire: request.acquire,
      name: lease.name,
      work: [assertInFinally(request.acquire, request.release).block],
      isHeldAt: (place) => isHeldAt(place, request),
      reachesCallbacks: lease.isConstant,
    };
  });
}

/** For a SET in the request itself, whose release a helper sends. That helper takes the lease. */
export function releaseThroughHelper(
  file: OpenFile,
  plan: TokenPlan,
  { uses }: KeyUses,
  set: CallExpression,
): Release {
  const search = { reach: PROJECT, record: new RouteRecord(file) };
  const acquire =
    findRequests(uses, search).find(({ call }) => call === set) ?? decline('sentElsewhere', set);
  const { requests, release } = pairCallers([acquire], set);
  const call = requests[0]?.release ?? decline('sentElsewhere', set);
  checkSignatures(plan, search, [release.fn]);
  return {
    anchor: call,
    command: release.use.call,
    replaced: [call],
    write: (lease, isHeld) => [
      replace(call, takeLease(plan, release.use, release.fn, requests, isHeld).writeCall(call, lease)),
    ],
  };
}

function checkSignatures(plan: TokenPlan, search: Search, fns: readonly FunctionNode[]): void {
  for (const fn of fns) {
    const [declared] = familyOf(fn).signatures;
    if (declared) decline('declaredAgain', declared);
    checkSignature(plan, search, { fn, position: null, together: fns, changesAlike: () => false });
  }
}

/** Each caller of the acquire helper has to call one release helper once, and that helper may have no other caller. */
function pairCallers(
  callers: readonly Site[],
  reported: Node,
): { requests: Request[]; release: { use: Use; fn: FunctionNode } } {
  const pairs = callers.map(({ call, partners: [partner, another] }) => {
    if (!partner || another || partner.use.role !== 'release')
      decline('releaseNotInFinally', another?.call ?? call);
    return { acquire: call, release: partner.call, inner: partner.inner };
  });
  const inner = pairs[0]?.inner;
  const stray = pairs.find((pair) => pair.inner !== inner);
  if (!inner?.helper || inner.inner || stray) decline('sentElsewhere', stray?.release ?? reported);
  const unpaired = inner.helper.callers.find(({ call }) => !pairs.some(({ release }) => release === call));
  if (unpaired) decline('otherReleaser', unpaired.call);
  return { requests: pairs, release: { use: inner.use, fn: inner.helper.fn } };
}

/** Each result of the helper becomes the lease, or null for a refusal. */
function returnLease(
  plan: TokenPlan,
  lock: Lock,
  { call, command }: Use,
  fn: FunctionNode,
): { signature: Signature; mayRefuse: boolean } {
  if (functionOf(call) !== fn || !fn.async) decline('sentElsewhere', call);
  const acquire = writeAcquire(plan, lock, command);
  const results = resultsOf(fn);
  const leases = results.filter((result) => !isEmptyValue(result));
  const kinds = leases.map((result) => classifyResult(result, call, command.value));
  if (leases.length === 0) decline('replyPassedOn', call);
  for (const result of leases.filter((one) => !contains(one, call))) {
    const obstacle = findBypass(call, statementOf(result) ?? result);
    if (obstacle) decline('releaseNotInFinally', obstacle);
  }
  const edits = [
    ...results.filter(isEmptyValue).map((result) => replace(result, 'null')),
    ...bindResults(plan, call, leases, acquire),
  ];
  const mayRefuse = kinds.includes('test') || leases.length < results.length || mayEndWithoutResult(fn);
  const type = (): string => `Promise<${plan.names.import(call, 'LockLease')}${mayRefuse ? ' | null' : ''}>`;
  if (fn.returnType) edits.push(replace(fn.returnType.typeAnnotation, type()));
  const token = command.value && bindingOf(command.value);
  const reader =
    token?.scope.variableScope.block === fn &&
    readsOf(token).find((read) => ![call, ...leases].some((part) => contains(part, read)));
  if (reader) decline('ownerRead', reader);
  return { mayRefuse, signature: reviseSignature(plan, fn, edits, [call, ...leases], null) };
}

const mayEndWithoutResult = ({ body }: FunctionNode): boolean =>
  body.type === 'BlockStatement' && !alwaysExits(body);

/** `test` is truthy exactly after a successful SET, and `success` is only reached after one. */
function classifyResult(result: Node, set: CallExpression, value: Node | null): 'success' | 'test' {
  const meansSuccess = (node: Node): boolean =>
    (node.type === 'Literal' && node.value === true) ||
    (!!value && textOf(node) === textOf(value)) ||
    // A handle such as `{ key, token }`. Its callers may only test it and pass it to the release.
    (node.type === 'ObjectExpression' && isPure(node));
  const isTest = (node: Node, isPositive: boolean): boolean =>
    testsOf(set).some((test) => test.node === node && test.isPositive === isPositive);
  if (isTest(result, true)) return 'test';
  if (result.type === 'ConditionalExpression') {
    const isPositive = isTest(result.test, true);
    const [success, failure] = isPositive
      ? [result.consequent, result.alternate]
      : [result.alternate, result.consequent];
    if (isTest(result.test, isPositive) && meansSuccess(success) && isEmptyValue(failure)) return 'test';
  }
  return meansSuccess(result) && isAcquiredAt(result, set) ? 'success' : decline('replyPassedOn', result);
}

function bindResults(
  { names }: TokenPlan,
  set: CallExpression,
  results: readonly Node[],
  [callee, args]: Call,
): DraftEdit[] {
  const write = (before: string): string => formatCall(statementOf(set) ?? set, before, callee, args);
  const [only, another] = results;
  if (only && !another && contains(only, set)) return [replace(only, `await ${write('return await ')}`)];
  const lease = bindLease(names, set, results, write, false);
  return [...lease.edits, ...results.map((result) => replace(result, lease.name))];
}

/** The helper releases the lease that it is given. Its own handlers and log lines stay. */
function takeLease(
  plan: TokenPlan,
  use: Use,
  fn: FunctionNode,
  requests: readonly Request[],
  isHeld: boolean,
): Signature {
  const isUnread =
    !fn.returnType &&
    resultsOf(fn).includes(replyNode(use.call)) &&
    requests.every(({ release }) => isDropped(release));
  const release = readRelease(use, isUnread);
  const token = use.value && asParameter(use.value)?.variable;
  const tests = (token ? readsOf(token) : []).filter(
    (read) => !release.replaced.some((part) => contains(part, read)),
  );
  const reader = tests.find((read) => !testsPresence(read));
  if (reader) decline('ownerRead', reader);
  const obstacle =
    functionOf(use.call) === fn
      ? findEarlyExit(
          release.anchor,
          tests.map((read) => widenTest(read)),
        )
      : use.call;
  if (obstacle) decline('releaseNotInFinally', obstacle);
  const name = plan.names.declare(fn, 'lease', 'lockLease');
  const type = isTypeScript(fn)
    ? `: ${plan.names.import(use.call, 'LockLease')}${isHeld ? '' : ' | null | undefined'}`
    : '';
  const edits = [
    ...release.write(name, isHeld || tests.length > 0),
    ...tests.map((read) => replace(read, name)),
  ];
  return reviseSignature(plan, fn, edits, [...release.replaced, ...tests], { name, type });
}

/** A token that a caller passes no more must not be used for anything else, such as a log line or a row. */
function assertTokenUnread({ acquire, release }: Request, dropped: readonly Node[]): void {
  const stored = dropped
    .filter((argument) => contains(acquire, argument))
    .flatMap((argument) => bindingOf(argument) ?? []);
  const reader = stored
    .filter((variable) => variable.scope.variableScope.block === functionOf(acquire))
    .flatMap(readsOf)
    .find((read) => !contains(acquire, read) && !contains(release, read));
  if (reader) decline('ownerRead', reader);
}
