/** Recognises the client-side check in front of a DEL or EXPIRE: `if ((await redis.get(key)) === token)` in its many forms. */
import { functionOf, parentOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import {
  conditionsAround,
  holderOf,
  isEquality,
  otherOperand,
  readsOfReply,
  testsPresence,
  widenTest,
  withEmptyFallback,
  type Test,
} from '../../../semantic/flow/reply-uses.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { asConstant, readsOf } from '../../../semantic/syntax/variables.ts';
import { contains } from 'lockproof-engine/syntax';
import { statementStartingWith, statementsIn } from '../../../semantic/syntax/statements.ts';
import type { JavaScriptUse } from './index.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { declaresOne, findPlainCheck } from './check-branches.ts';

export interface Guard {
  readonly read: JavaScriptUse;
  /** What the value is compared with; null if the check is only for existence. */
  readonly owner: Node | null;
  readonly test: Test;
  /** The `if`, `?:` or `&&` that branches on the test. */
  readonly branch: Node;
  /** The declarations that only feed the test; null if the check has to stay, because more depends on it. */
  readonly removable: readonly Node[] | null;
  /** True if callers that never held the lock get here too, as a follower does. The check then stays, and its failure is no loss. */
  readonly expectsMismatch?: boolean;
}

/** How a GET or EXISTS is tested. */
interface Comparison extends Pick<Guard, 'owner' | 'test'> {
  /** The declarations between the read and the test. */
  readonly declarations: readonly Node[];
  /** True if nothing but the test depends on the read. */
  readonly isReplaceable: boolean;
  /** True if a missing key passes too, as in `!value || value === token`. */
  readonly isLenient: boolean;
  /** True if the read takes an error for a missing key. */
  readonly swallowsErrors: boolean;
}

export function findComparison(read: JavaScriptUse): Comparison | null {
  const get = withEmptyFallback(read.call);
  const reads = readsOfReply(get);
  const isExistence = read.role === 'testExists';
  const [subject, another] = isExistence
    ? reads
    : reads.filter((node) => isEquality(node.parent) && !testsPresence(node));
  if (!subject || another) return null;
  const equality = !isExistence && isEquality(subject.parent) ? subject.parent : null;
  const strict = absorbPresence(
    equality ? widenTest(equality, equality.operator.startsWith('=')) : widenTest(subject),
    reads,
  );
  const direct = absorbPresence(strict, reads, false);
  return {
    owner: equality && otherOperand(equality, subject),
    test: throughVariable(direct),
    declarations: [replyNode(get), direct.node].flatMap((node) =>
      holderOf(node) ? (node.parent?.parent ?? []) : [],
    ),
    isReplaceable: reads.every((node) => contains(direct.node, node)),
    isLenient: direct !== strict,
    swallowsErrors: get !== read.call,
  };
}

/**
 * True for a renewal's check with an answer of its own for another owner, where callers out of sight give both the acquire and the
 * check their id. Nothing shows that such a caller has ever held the lock.
 */
export function answersStrangers(
  read: JavaScriptUse,
  command: CallExpression,
  uses: readonly JavaScriptUse[],
): boolean {
  const isGivenUnseen = (id: Node | null): boolean => {
    const fn = id && asParameter(id)?.fn;
    return !!fn && callersOf(fn).calls.length === 0;
  };
  const guard = findGuard(read, command, false);
  return (
    !!guard &&
    !findPlainCheck(guard.branch, replyNode(command)) &&
    uses.some(
      ({ role, call, value }) =>
        role === 'acquire' && functionOf(call) !== functionOf(command) && isGivenUnseen(value),
    ) &&
    isGivenUnseen(guard.owner)
  );
}

export function findGuard(
  read: JavaScriptUse,
  command: CallExpression,
  expectsMismatch: boolean,
): Guard | null {
  if (functionOf(read.call) !== functionOf(command) || read.range[0] > command.range[0]) return null;
  const comparison = findComparison(read);
  if (!comparison) return null;
  const { owner, test, declarations, swallowsErrors } = comparison;
  const conditions = conditionsAround(command);
  const [condition] =
    conditions.find(([node, isTrue]) => isTrue === test.isPositive && isTermOf(test, node)) ?? [];
  const branch = condition && parentOf(condition);
  // Only the command itself does not notice that a missing key has passed.
  if (!branch || (comparison.isLenient && !findPlainCheck(branch, replyNode(command)))) return null;
  const isRemovable =
    !expectsMismatch &&
    condition === conditions[0]?.[0] &&
    comparison.isReplaceable &&
    isLastTerm(test.node, condition) &&
    standDirectlyBefore(declarations, branch);
  const removable = isRemovable && !swallowsErrors && followsDirectly(command, branch) ? declarations : null;
  return { read, owner, test, branch, expectsMismatch, removable };
}

/** Widens `value === token` to `value && value === token`, or without `isRequired` to `!value || value === token`. */
function absorbPresence(test: Test, reads: readonly Node[], isRequired = true): Test {
  const isConjunction = test.isPositive === isRequired;
  const { parent } = test.node;
  if (
    parent?.type !== 'LogicalExpression' ||
    parent.right !== test.node ||
    parent.operator !== (isConjunction ? '&&' : '||')
  )
    return test;
  const isPresence = reads
    .map((read) => widenTest(read))
    .some(({ node, isPositive }) => node === parent.left && isPositive === isConjunction);
  return isPresence ? { ...test, node: parent } : test;
}

function throughVariable(test: Test): Test {
  const variable = asConstant(holderOf(test.node));
  const [read, another] = variable ? readsOf(variable) : [];
  return read && !another ? widenTest(read, test.isPositive) : test;
}

const isTermOf = (test: Test, condition: Node): boolean =>
  condition === test.node ||
  (condition.type === 'LogicalExpression' &&
    condition.operator === (test.isPositive ? '&&' : '||') &&
    (isTermOf(test, condition.left) || isTermOf(test, condition.right)));

const isLastTerm = (term: Node, condition: Node): boolean =>
  condition === term || (condition.type === 'LogicalExpression' && condition.right === term);

export function standDirectlyBefore(declarations: readonly Node[], branch: Node): boolean {
  const statement = statementStartingWith(branch);
  const siblings = statementsIn(statement?.parent) ?? [];
  const end = statement ? siblings.indexOf(statement) : -1;
  const start = declarations[0] ? siblings.indexOf(declarations[0]) : end;
  return (
    declarations.every((node) => siblings.includes(node) && declaresOne(node)) &&
    siblings.slice(start, end).every((one) => declarations.includes(one) || isInert(one))
  );
}

/** True for a statement that neither the check nor the command can notice. */
const isInert = (statement: Node): boolean =>
  statement.type === 'ExpressionStatement'
    ? isLogCall(statement.expression)
    : statement.type === 'VariableDeclaration' && isPure(statement);

/** True if at most logging happens between the check and the command. */
function followsDirectly(command: CallExpression, branch: Node): boolean {
  const reply = wrapped(replyNode(command));
  if (branch.type !== 'IfStatement') return reply.parent === branch;
  const { node: result } = widenTest(reply);
  const action = (holderOf(result) && result.parent) ?? reply;
  const statement = statementStartingWith(action) ?? action.parent;
  if (
    !statement ||
    (reply.type !== 'AwaitExpression' && !/^(?:Return|Expression)Statement$/.test(reply.parent?.type ?? ''))
  )
    return false;
  if (statement.parent === branch) return true;
  const siblings = statementsIn(statement.parent);
  if (!siblings || (statement.parent?.parent !== branch && !siblings.includes(branch))) return false;
  return siblings
    .slice(siblings.indexOf(branch) + 1, siblings.indexOf(statement))
    .every((one) => one.type === 'ExpressionStatement' && isInert(one));
}
