/**
 * Merges a check that is the callback of its GET's `then`.
 *
 *     return redis.get(key).then((value) => {               return releaseLease(redis, key, token, { throws: true }).then(({ released }) => {
 *       if (value === token) return redis.del(key);           if (released) return 1;
 *     });                                                   });
 */
import { isFunction } from 'lockproof-engine/syntax';
import { isPure } from '../../../semantic/effects/purity.ts';
import { conditionsAround, isEquality, otherOperand, widenTest } from '../../../semantic/flow/reply-uses.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { nodesOfType, textOf } from '../../../semantic/sources.ts';
import { calleeName, functionOf } from '../../../semantic/syntax/ast.ts';
import { chainedCall } from '../../../semantic/syntax/functions.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { isReassigned, readsOfName, variablesIn } from '../../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import { tag, type Draft, type DraftEdit } from '../../draft/index.ts';
import { matchCommand } from '../command/match/command.ts';
import { hasTextValue } from '../command/stored-value.ts';
import { existingRef } from '../command/token-ref.ts';
import { callRuntime } from '../command/write/atomic-call.ts';
import { replace, replaceRange } from '../text/edits.ts';
import { listCaveats } from '../token/caveats.ts';
import { TokenPlan } from '../token/plan.ts';
import type { Check } from './checked-value.ts';

/** Null unless the callback starts with the comparison, and then returns the DEL. @throws {Obstacle} */
export function mergeChainedCheck({ use, read, uses, acquires }: Check): Draft | null {
  const then = chainedCall(read.call);
  const [callback, onError] = then && calleeName(then) === 'then' ? then.arguments : [];
  if (!callback || !isFunction(callback) || onError || functionOf(use.call) !== callback) return null;
  // A count in place of the DEL's promise would not fit a declared result.
  if (callback.returnType && !callback.async) return null;
  const [parameter, further] = callback.params;
  const [value, another] = readsOfName(parameter);
  const comparison = value?.parent;
  if (!parameter || further || !value || another || !isEquality(comparison)) return null;
  const owner = otherOperand(comparison, value);
  const test = widenTest(comparison, comparison.operator.startsWith('='));
  const [[condition, isTrue] = [], outer] = conditionsAround(use.call).filter(
    ([node]) => functionOf(node) === callback,
  );
  const isPlain =
    use.role === 'release' &&
    use.command.op === 'del' &&
    use.command.keys.length === 1 &&
    use.wrappers.length + read.wrappers.length === 0 &&
    calleeName(read.call) === 'get' &&
    textOf(use.command.receiver ?? use.call) === textOf(read.command.receiver ?? read.call) &&
    hasTextValue([{ ...use, value: owner }, ...acquires]) &&
    // The operands are now read before the reply, and outside the callback.
    [owner, use.key].every((node) => isConstantAround(callback, node));
  if (!isPlain || outer || condition !== test.node || isTrue !== test.isPositive) return null;
  if (!returnsAtOnce(callback, condition, replyNode(use.call))) return null;

  const plan = new TokenPlan();
  const token = existingRef(owner, read.call);
  const form = matchCommand(use, token, { all: [], uses, keepsRedisErrors: true, read: read.call });
  if (form.kind !== 'plain' || form.sender.kind !== 'runtime' || form.sender.requires.length > 0) return null;
  const name = plan.names.declare(callback, 'released', 'lockReleased');
  const pattern = name === 'released' ? '{ released }' : `{ released: ${name} }`;
  const edits: DraftEdit[] = [
    replace(read.call, callRuntime(form.sender, { names: plan.names, use, token }).code),
    replaceRange(parameter, parameter.range, hasParentheses(callback) ? pattern : `(${pattern})`),
    replace(test.node, test.isPositive ? name : `!${name}`),
    replace(replyNode(use.call), '1'),
  ];
  plan.caveats.push(...form.doubts);
  return {
    title: 'releaseByToken',
    ...plan.finish(tag([{ kind: 'narrow' }, { kind: 'recordLoss' }], edits)),
    caveats: listCaveats(plan, [], [use]),
  };
}

/** A member may change meanwhile, and a `function` has a `this` of its own. */
const isConstantAround = (callback: FunctionNode, operand: Node): boolean =>
  isPure(operand) &&
  nodesOfType(operand, 'MemberExpression', 'ThisExpression').length === 0 &&
  variablesIn(operand).every((variable) => !isReassigned(variable) && variable.scope.block !== callback);

/** True if the callback does nothing before its test, nor between that and returning the reply. */
function returnsAtOnce({ body }: FunctionNode, test: Node, reply: Node): boolean {
  const [first, second] = statementsIn(body) ?? [];
  const branch = test.parent;
  if (branch?.type === 'ConditionalExpression')
    return (
      reply.parent === branch &&
      (branch === body || (branch.parent === first && first.type === 'ReturnStatement'))
    );
  const exit = reply.parent;
  if (branch?.type !== 'IfStatement' || branch !== first || exit?.type !== 'ReturnStatement') return false;
  const sides = [branch.consequent, branch.alternate ?? undefined];
  return exit === second || sides.some((side) => (statementsIn(side)?.[0] ?? side) === exit);
}

const hasParentheses = (fn: FunctionNode): boolean => !/^(?:async\s+)?[\w$]+\s*=>/.test(textOf(fn));
