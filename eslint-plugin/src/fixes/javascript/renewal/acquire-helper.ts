/**
 * Makes an acquire helper return a renewing lease in place of a token, a boolean or nothing.
 *
 *     const token = await lock(id);        const lease = await lock(id);
 *
 * Every caller then gets a lease that renews until it is released, so every caller is rewritten with it.
 */
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { calleeName, functionOf, unwrap } from '../../../semantic/ast.js';
import { isEmptyValue } from '../../../semantic/definitions.js';
import { chainedCall, resultsOf } from '../../../semantic/functions.js';
import {
  isEquality,
  otherOperand,
  readsOfReply,
  widenTest,
  type Test,
} from '../../../semantic/reply-uses.js';
import { nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import type { TokenPlan } from '../lock/token.js';
import type { JavaScriptUse } from '../lock/uses.js';
import { insertAfter, replace, replaceRange, statementOf, statementsIn, textBefore } from '../text/edits.js';
import { reviseSignature } from './helper-signature.js';
import { acquireOf, findDetour, isAcquiredAt, listExits, type Acquire } from './outcome.js';
import { bindLease, type WriteCall } from './replies.js';
import type { LeaseSource } from './source.js';

interface Body {
  readonly edits: readonly DraftEdit[];
  /** The results that become the lease. */
  readonly replaced: readonly Node[];
  readonly mayRefuse: boolean;
}

/** @param callee for callers that are to call a copy of the helper */
export function returnLease(
  plan: TokenPlan,
  { call, value }: Pick<JavaScriptUse, 'call' | 'value'>,
  fn: FunctionNode,
  write: WriteCall,
  callee?: string,
): LeaseSource {
  const body =
    returnPromise(fn, call, write) ??
    (resultsOf(fn).length > 0
      ? replaceResults(plan, fn, call, value, write)
      : addResult(plan, fn, call, write));
  const { mayRefuse } = body;
  const edits = [...body.edits];
  if (fn.returnType) {
    const type = `Promise<${plan.names.import(call, 'LockLease')}${mayRefuse ? ' | null' : ''}${mayRefuse && mayReturnNothing(fn) ? ' | undefined' : ''}>`;
    edits.push(replace(fn.returnType.typeAnnotation, type));
  }
  const replaced = [call, ...body.replaced];
  const token = value && bindingOf(value);
  const reader =
    token?.scope.variableScope.block === fn &&
    readsOf(token).find((read) => !replaced.some((part) => contains(part, read)));
  if (reader) decline('ownerRead', reader);
  const signature = reviseSignature(plan, fn, edits, replaced, null);
  return {
    listDropped: signature.listDropped,
    bind(caller, rewritten, places) {
      const own = acquireOf(caller, !mayRefuse);
      const acquire = { ...own, tests: [...own.tests, ...listUndefinedTests(caller)] };
      const lease = bindLease(plan.names, acquire, () => signature.writeCall(caller, { callee }), {
        rewritten,
        places,
      });
      plan.edits.push(...lease.edits);
      plan.replaced.push(caller);
      const isHeldAt = (place: Node): boolean => isAcquiredAt(place, acquire);
      return { acquire, name: lease.name, isHeldAt, reachesCallbacks: lease.isConstant };
    },
  };
}

/** Redis never replies with `undefined`, but a helper may. */
export const listUndefinedTests = (call: CallExpression): Test[] =>
  readsOfReply(call).flatMap((read) =>
    isEquality(read.parent) && textOf(otherOperand(read.parent, read)) === 'undefined'
      ? widenTest(read.parent, read.parent.operator.startsWith('!'))
      : [],
  );

/** For a helper that returns the promise of the SET, or of a test of its reply. */
function returnPromise(fn: FunctionNode, set: CallExpression, write: WriteCall): Body | null {
  const next = chainedCall(set);
  const promise = next && calleeName(next) === 'then' && passesOutcomeOn(next) ? next : set;
  const results = resultsOf(fn);
  if (!results.includes(promise)) return null;
  const other = results.find((result) => result !== promise);
  if (other) decline('leaseOutOfReach', other);
  return { edits: [replace(promise, write(textBefore(promise)))], replaced: [promise], mayRefuse: true };
}

/** True for `.then(Boolean)` and `.then((reply) => reply === 'OK')`. */
function passesOutcomeOn({ arguments: [callback, another] }: CallExpression): boolean {
  if (!callback || another) return false;
  if (callback.type !== 'ArrowFunctionExpression') return textOf(callback) === 'Boolean';
  const variable = callback.params[0] && bindingOf(callback.params[0]);
  const [test] = (variable ? readsOf(variable) : []).map((read) => widenTest(read));
  return test?.node === callback.body && test.isPositive;
}

/** Each result becomes the lease, or null for a refusal. */
function replaceResults(
  { names }: TokenPlan,
  fn: FunctionNode,
  call: CallExpression,
  value: Node | null,
  write: WriteCall,
): Body {
  const set = acquireOf(call);
  const results = resultsOf(fn);
  const leases = results.filter((result) => !isEmptyValue(result));
  const kinds = leases.map((result) => classifyResult(result, set, value));
  const [result = decline('leaseOutOfReach', call), another] = leases;
  if (another) decline('leaseOutOfReach', another);
  const mayRefuse = kinds.includes('test') || leases.length < results.length || mayReturnNothing(fn);
  const refusals = results.filter(isEmptyValue).map((empty) => replace(empty, 'null'));
  const whole = (edits: readonly DraftEdit[]): Body => ({
    edits: [...refusals, ...edits],
    replaced: leases,
    mayRefuse,
  });
  if (contains(result, call)) return whole([replace(result, `await ${write('return await ')}`)]);
  const [first, second] = [statementOf(call), statementOf(result) ?? result];
  assertReached(set, second);
  const isAdjacent =
    result.parent === second &&
    first?.type === 'VariableDeclaration' &&
    sourceOf(first).getTokenAfter(first)?.range[0] === second.range[0];
  if (isAdjacent && first.declarations.length === 1 && sourceOf(first).getCommentsBefore(second).length === 0)
    return whole([
      replaceRange(first, [first.range[0], result.range[1]], `return await ${write('return await ')}`),
    ]);
  const lease = bindLease(names, set, write, { rewritten: leases, places: leases });
  return whole([...lease.edits, replace(result, lease.name)]);
}

/** For a helper that returns nothing, and throws unless it has acquired the lock. */
function addResult({ names }: TokenPlan, fn: FunctionNode, call: CallExpression, write: WriteCall): Body {
  const set = acquireOf(call);
  const end = findSuccessfulEnd(fn, set);
  const lease = bindLease(names, set, write, { rewritten: [], places: [end] });
  const result = `return ${lease.name};`;
  return {
    edits: [...lease.edits, end.type === 'ReturnStatement' ? replace(end, result) : insertAfter(end, result)],
    replaced: [],
    mayRefuse: false,
  };
}

/** The only `return` of a helper without results, or else its last statement. A request must get there exactly with the lock. */
function findSuccessfulEnd(fn: FunctionNode, set: Acquire): Node {
  const [exit, another] = nodesIn(fn.body).filter(
    (node) => node.type === 'ReturnStatement' && functionOf(node) === fn,
  );
  if (exit) {
    if (another ?? (mayReachEnd(fn) || !isAcquiredAt(exit, set))) decline('leaseOutOfReach', another ?? exit);
    assertReached(set, exit);
    return exit;
  }
  const last = statementsIn(fn.body)?.at(-1) ?? fn.body;
  const stopsRefused =
    set.tests.some(({ node, isPositive }) => !isPositive && node.parent === last) &&
    (last.type === 'IfStatement'
      ? alwaysExits(last.consequent)
      : !nodesIn(last).some(({ type }) => type === 'BreakStatement'));
  if (!stopsRefused && !isAcquiredAt(last, set)) decline('leaseOutOfReach', last);
  const [obstacle] = listExits(set);
  return obstacle ? decline('releaseNotInFinally', obstacle) : last;
}

export function assertReached(set: Acquire, result: Node): void {
  const obstacle = findDetour(set, result);
  if (obstacle) decline('releaseNotInFinally', obstacle);
}

export const mayReturnNothing = (fn: FunctionNode): boolean =>
  mayReachEnd(fn) ||
  nodesIn(fn).some((node) => node.type === 'ReturnStatement' && !node.argument && functionOf(node) === fn);

function mayReachEnd({ body }: FunctionNode): boolean {
  if (body.type !== 'BlockStatement' || alwaysExits(body)) return false;
  const last = body.body.at(-1);
  const isEndless =
    (last?.type === 'WhileStatement' && textOf(last.test) === 'true') ||
    (last?.type === 'ForStatement' && !last.test);
  return !isEndless || nodesIn(last).some(({ type }) => type === 'BreakStatement');
}

/** `test` is truthy exactly after a successful SET, and `success` is only reached after one. */
function classifyResult(result: Node, set: Acquire, value: Node | null): 'success' | 'test' {
  const meansSuccess = (node: Node): boolean =>
    (node.type === 'Literal' && node.value === true) || (!!value && textOf(node) === textOf(value));
  const isTest = (node: Node, isPositive: boolean): boolean =>
    set.tests.some((test) => test.node === node && test.isPositive === isPositive);
  if (isTest(result, true)) return 'test';
  const node = unwrap(result);
  if (
    node.type === 'LogicalExpression' &&
    node.operator === '&&' &&
    isTest(node.left, true) &&
    meansSuccess(node.right)
  )
    return 'test';
  if (node.type === 'ConditionalExpression') {
    const isPositive = isTest(node.test, true);
    const [success, failure] = isPositive
      ? [node.consequent, node.alternate]
      : [node.alternate, node.consequent];
    if (isTest(node.test, isPositive) && meansSuccess(success) && isEmptyValue(failure)) return 'test';
  }
  return meansSuccess(result) && isAcquiredAt(result, set) ? 'success' : decline('leaseOutOfReach', result);
}
