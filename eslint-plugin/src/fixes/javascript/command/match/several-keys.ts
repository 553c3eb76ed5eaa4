/** Matches a DEL of several keys: all of them locks of the request, or one lock beside other keys. */
import { alwaysExits, contains, isFunction } from 'lockproof-engine/syntax';
import { calleeName, isCallback, isOptionalChain, unwrap } from '../../../../semantic/ast.js';
import { replyNode } from '../../../../semantic/commands.js';
import { valuesOf } from '../../../../semantic/definitions.js';
import { activationOf, chainedCall } from '../../../../semantic/functions.js';
import { outcomeAt, testsOf } from '../../../../semantic/reply-uses.js';
import { nodesIn, textOf } from '../../../../semantic/sources.js';
import { statementsIn } from '../../../../semantic/statements.js';
import { evaluateString, identityOf, keyPatternOf } from '../../../../semantic/strings.js';
import { logCallAround } from '../../../../semantic/trace.js';
import { soleValueOf } from '../../../../semantic/values.js';
import { bindingOf, isReassigned, readsOf } from '../../../../semantic/variables.js';
import type { Node, TSESTree } from '../../../../support/types.js';
import { decline } from '../../../plan/draft.js';
import { isPure } from '../../../../semantic/purity.js';
import { suitsRuntime } from '../operands.js';
import type { Site } from '../../../../project/description/sites/index.js';
import type { TokenRef } from '../../token/plan.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { matchSender, type DirectSender } from './sender.js';

export interface KeyList {
  readonly kind: 'keyList';
  /** The statement that a loop replaces. */
  readonly whole: Node;
  readonly sender: DirectSender;
}

export function matchKeyList(site: Site, token: TokenRef, throws: boolean): KeyList {
  const { use, call } = site;
  const reply = replyNode(call);
  const statement = reply.parent;
  if (
    reply === call ||
    statement?.type !== 'ExpressionStatement' ||
    use.guard ||
    use.wrappers.length > 0 ||
    token.isNullable ||
    isOptionalChain(call) ||
    !(namesOnlyAcquiredKeys(site) || holdsOnlyAcquiredKeys(use.key, site))
  )
    decline('severalKeys', call);
  const sender = matchSender(withOwnKeyOnly(use), token, { throws, isPerKey: true });
  return { kind: 'keyList', whole: findTestForKeys(statement, use.key) ?? statement, sender };
}

export const withOwnKeyOnly = (use: JavaScriptUse): JavaScriptUse => ({
  ...use,
  command: { ...use.command, keys: [use.key] },
});

/** The keys that get a DEL of their own, above this statement. */
export interface OtherKeys {
  readonly statement: Node;
  readonly keys: readonly Node[];
  readonly isArray: boolean;
}

export function matchOtherKeys(
  { call, command, key, guard, wrappers, isHeldKey }: JavaScriptUse,
  isInRequest: boolean,
): OtherKeys {
  const last = command.keys.at(-1) ?? call;
  if (isCallback(last) || valuesOf(last).some(({ node }) => node && isFunction(node)))
    decline('answersCallback', call);
  const statement = replyNode(call).parent;
  const [first] = call.arguments;
  const list =
    call.arguments.length === 1 && first?.type === 'ArrayExpression' ? first.elements : call.arguments;
  const keys = command.keys.filter((one) => one !== key);
  // A second key of this lock needs a release of its own, and the call counts as one use.
  const patternOf = (one: Node): string => keyPatternOf(evaluateString(one));
  const isOnlyLock = isInRequest && isHeldKey && keys.every((one) => patternOf(one) !== patternOf(key));
  const maySplit = isPure(call.callee) && list.every((one) => one && mayReorder(one));
  const standsAlone =
    replyNode(call) !== call && statement?.type === 'ExpressionStatement' && !!statementsIn(statement.parent);
  return isOnlyLock && maySplit && standsAlone && !guard && wrappers.length === 0
    ? { statement, keys, isArray: list !== call.arguments }
    : decline('severalKeys', call);
}

/** Each key is still evaluated once, so a function of the project may build it with calls that are unknown, such as a hash. */
const mayReorder = (key: Node): boolean =>
  key.type !== 'SpreadElement' &&
  (isPure(key) ||
    evaluateString(key).every((part) => 'text' in part || isPure(part.node)) ||
    (key.type === 'CallExpression' &&
      keyPatternOf(evaluateString(key)) !== '*' &&
      key.arguments.every(isPure)));

/** True for `del(from, to)` after both acquires have succeeded. */
export const namesOnlyAcquiredKeys = (site: Site): boolean =>
  site.use.command.keys.length > 1 &&
  site.use.command.keys.every((key) => isPure(key) && isAcquired(key, site));

const isAcquired = (key: Node, { partners }: Site): boolean =>
  partners.some(
    (acquire) =>
      !acquire.inner &&
      suitsRuntime(acquire.use.key) &&
      outcomeAt(key, acquire.call) === true &&
      identityOf(evaluateString(key)) === identityOf(evaluateString(acquire.use.key)),
  );

/** True for an array of the request that starts empty and gains a key only once that is acquired, or whose keys a loop acquires. */
function holdsOnlyAcquiredKeys(list: Node, site: Site): boolean {
  const { call, use, partners } = site;
  const [variable, start] = [bindingOf(list), soleValueOf(list)];
  if (!variable || !start || isReassigned(variable) || use.command.keys.length > 1) return false;
  const loops = partners
    .flatMap((acquire) => findLoopOverKeys(acquire, call) ?? [])
    .map(({ right }) => right);
  const isEmpty = start.type === 'ArrayExpression' && start.elements.length === 0;
  const isAcquiredWhole = loops.some((one) => bindingOf(one) === variable);
  const isHarmless = (read: Node): boolean => {
    const method = chainedCall(read);
    if (method)
      return (
        isEmpty && calleeName(method) === 'push' && method.arguments.every((key) => isAcquired(key, site))
      );
    return (
      contains(call, read) ||
      loops.some((one) => one === read) ||
      isLengthOf(read.parent, list) ||
      !!logCallAround(read)
    );
  };
  return (
    (isEmpty || isAcquiredWhole) &&
    activationOf(start) === activationOf(call) &&
    readsOf(variable).every(isHarmless)
  );
}

/** The `for (const key of keys)` that a request has to complete, with each acquire successful, before it reaches the release. */
function findLoopOverKeys({ call, use, inner }: Site, release: Node): TSESTree.ForOfStatement | null {
  const loop: Node | undefined = bindingOf(use.key)?.defs[0]?.parent?.parent;
  if (
    inner ||
    loop?.type !== 'ForOfStatement' ||
    !contains(loop.parent, release) ||
    release.range[0] < loop.range[1]
  )
    return null;
  const refusal = testsOf(call).find(({ isPositive }) => !isPositive)?.node.parent;
  const leavesEarly = nodesIn(loop).some(
    ({ type }) => type === 'BreakStatement' || type === 'ContinueStatement',
  );
  const isUnconditional = refusal === loop.body || refusal?.parent === loop.body;
  return refusal?.type === 'IfStatement' && alwaysExits(refusal.consequent) && isUnconditional && !leavesEarly
    ? loop
    : null;
}

const isLengthOf = (node: Node | undefined, list: Node): boolean =>
  node?.type === 'MemberExpression' &&
  node.parent.type !== 'AssignmentExpression' &&
  textOf(node) === `${textOf(list)}.length`;

/** The `if (keys.length > 0)` that only spares the DEL an empty list. */
function findTestForKeys(statement: Node, list: Node): Node | null {
  const branch = statementsIn(statement.parent)?.length === 1 ? statement.parent : statement;
  const check = branch?.parent;
  if (check?.type !== 'IfStatement' || check.alternate) return null;
  const test = unwrap(check.test);
  const isPositive =
    test.type === 'BinaryExpression' &&
    ['>', '!==', '!='].includes(test.operator) &&
    textOf(test.right) === '0';
  return isLengthOf(isPositive ? test.left : test, list) ? check : null;
}
