/** Recognises a release helper that compares a token if it is given one, and otherwise only deletes the key. */
import { isOneValue } from 'lockproof-engine';
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { evaluateKey } from '../../../semantic/strings/evaluate.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { asParameter, isInvocation } from '../../../semantic/syntax/functions.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { findAbsentInput, findTokenBranch } from '../../../semantic/redis/optional-token.ts';
import { isEquality, testsPresence, widenTest } from '../../../semantic/flow/reply-uses.ts';
import { nodesIn } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, TSESTree } from '../../../support/types.ts';
import type { JavaScriptUse } from './index.ts';

export interface TokenCheck {
  readonly check: TSESTree.ConditionalExpression | TSESTree.IfStatement;
  /** The code that runs without a token. */
  readonly fallback: readonly Node[];
  /** The branch that runs with one; null if the statements behind the check do. */
  readonly kept: Node | null;
}

/** Gives both releases of such a helper its parameter as their value. */
export function attachTokenChecks(uses: readonly JavaScriptUse[]): JavaScriptUse[] {
  const pairs = uses.flatMap((atomic) => {
    const tokenCheck = atomic.role === 'release' && atomic.isAtomic ? findTokenCheck(atomic) : null;
    const blind = tokenCheck && uses.find((use) => isWholeFallback(use, atomic, tokenCheck));
    return blind ? { atomic, blind, tokenCheck } : [];
  });
  return uses.map((use) => {
    const pair = pairs.find(({ atomic, blind }) => use === atomic || use === blind);
    return pair ? { ...use, value: pair.atomic.value, tokenCheck: pair.tokenCheck } : use;
  });
}

function findTokenCheck({ value, call }: JavaScriptUse): TokenCheck | null {
  const parameter = value && asParameter(value);
  const [read, another] = parameter ? readsOf(parameter.variable).filter((one) => !contains(call, one)) : [];
  const found = read && !another && parameter?.fn === functionOf(call) ? findCheckAround(read) : null;
  if (!found || found.fallback.some((part) => contains(part, call))) return null;
  return (found.kept ? contains(found.kept, call) : found.check.range[1] <= call.range[0]) ? found : null;
}

/** Null unless the read is the whole test of a branch, and only asks whether there is a token. */
export function findCheckAround(read: Node): TokenCheck | null {
  if (!testsPresence(read)) return null;
  const test = isEquality(read.parent) ? read.parent : read;
  const { node, isPositive } = widenTest(test, !findAbsentInput(test, true));
  const check = node.parent;
  if ((check?.type !== 'IfStatement' && check?.type !== 'ConditionalExpression') || check.test !== node)
    return null;
  const [kept, missing] = isPositive
    ? [check.consequent, check.alternate]
    : [check.alternate, check.consequent];
  const siblings = statementsIn(check.parent);
  if (check.type === 'IfStatement' && (!siblings || (!check.alternate && !alwaysExits(check.consequent))))
    return null;
  const following = siblings?.slice(siblings.indexOf(check) + 1) ?? [];
  return { check, kept, fallback: missing ? (statementsIn(missing) ?? [missing]) : following };
}

/** True if the code for a missing token only deletes the same key, and perhaps logs. */
function isWholeFallback(use: JavaScriptUse, atomic: JavaScriptUse, { fallback }: TokenCheck): boolean {
  const calls = fallback.flatMap(nodesIn).filter(isInvocation);
  return (
    use.role === 'release' &&
    use.command.op === 'del' &&
    use.command.keys.length === 1 &&
    isOneValue(evaluateKey(use.key), evaluateKey(atomic.key)) &&
    calls.includes(use.call) &&
    calls.every((call) => contains(use.call, call) || isLogCall(call))
  );
}

/** The calls that helpers send in place of these blind commands if they are given a token. They need no change. */
export const listTokenBranches = (uses: readonly JavaScriptUse[]): CallExpression[] =>
  uses.flatMap(({ call }) => findTokenBranch(call)?.calls ?? []);

export function withoutTokenBranches(uses: readonly JavaScriptUse[]): JavaScriptUse[] {
  const branches = listTokenBranches(uses);
  return uses.filter(({ call }) => !branches.includes(call));
}
