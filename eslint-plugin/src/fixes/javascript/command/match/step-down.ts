/**
 * Decides how a leader steps down when its renewal finds another holder.
 *
 *     if (leading) await redis.pexpire(KEY, ttl);        if (leading) {
 *                                                          const renewed = await renewLease(redis, KEY, me, ttl);
 *                                                          if (!renewed) leading = false;
 *                                                        }
 */
import { contains } from 'lockproof-engine/syntax';
import {
  asEmptyValue,
  listIdleValues,
  type EmptyValue,
} from '../../../../project/description/sites/idle-values.ts';
import { withCallers, type Site } from '../../../../project/description/sites/index.ts';
import {
  isUnderFlag,
  listGuardingStates,
  listLeaderFlags,
} from '../../../../project/description/sites/leader.ts';
import { isLogStatement } from '../../../../project/description/uses/check-branches.ts';
import { functionOf } from '../../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { targetOf } from '../../../../semantic/resolution/definitions.ts';
import { resultsOf } from '../../../../semantic/syntax/functions.ts';
import {
  conditionsAround,
  isDropped,
  isEquality,
  otherOperand,
} from '../../../../semantic/flow/reply-uses.ts';
import { nodesIn, textOf } from '../../../../semantic/sources.ts';
import { statementsAfter, upToExit } from '../../../../semantic/syntax/statements.ts';
import type { Node } from '../../../../support/types.ts';
import { stringLiteral } from '../../text/edits.ts';
import { namesSameAt } from '../../text/names.ts';

export interface StepDown {
  readonly kind: 'stepDown';
  /** The expression that clears the leader's flag, or the call by which the project does that elsewhere. */
  readonly action: string;
  /** Set if the action only writes `false` there. */
  readonly flag: Node | undefined;
  /** True if work follows the renewal in its function, and has to be skipped. */
  readonly leaves: boolean;
}

/** Null unless the renewal's reply is dropped, and the process has a flag that says whether it leads. */
export function matchStepDown(renewal: Site, all: readonly Site[]): StepDown | null {
  const { call } = renewal;
  const fn = functionOf(call);
  const raised = listLeaderFlags(all);
  const states = raised.length > 0 || !renewal.use.isOfLeader ? raised : listGuardingStates(renewal, all);
  const flags = states.filter((flag) => namesSameAt(flag, call));
  if (!fn || !isDropped(call) || flags.length === 0) return null;
  const leaves = upToExit(statementsAfter(call)).some(
    (statement) => statement.type !== 'ReturnStatement' && !isLogStatement(statement),
  );
  if (leaves && (replyNode(call).type !== 'AwaitExpression' || resultsOf(fn).length > 0)) return null;
  // Without a test of the flag, the renewals would go on after it is cleared. Only the project's own function may stop their timer.
  const [reset] = flags.flatMap((flag) => {
    const value =
      isUnderFlag(renewal, flag) && listIdleValues(flag).find((one) => endsRenewals(one, flag, renewal));
    return value ? `${textOf(flag)} = ${value === "''" ? stringLiteral(call, '') : value}` : [];
  });
  const action = findOwnStepDown(flags, call, all) ?? reset;
  const flag = raised.find((one) => action === `${textOf(one)} = false`);
  return action ? { kind: 'stepDown', action, leaves, flag } : null;
}

/** False if a guard of the renewal would let this value through, as `slot === null` does with `false`. */
function endsRenewals(value: EmptyValue, flag: Node, renewal: Site): boolean {
  const comparisons = withCallers(renewal)
    .flatMap(({ call }) => conditionsAround(call))
    .flatMap(([condition]) => nodesIn(condition))
    .flatMap((read) => {
      const { parent } = read;
      if (!isEquality(parent) || textOf(read) !== textOf(flag)) return [];
      const other = asEmptyValue(otherOperand(parent, read));
      const isLoose = parent.operator === '==' || parent.operator === '!=';
      return other ? other === value || (isLoose && isNullish(other) === isNullish(value)) : [];
    });
  return comparisons.length === 0 || comparisons.includes(true);
}

const isNullish = (value: EmptyValue): boolean => value === 'null' || value === 'undefined';

/** A function without arguments that clears the flag and sends no command of the lock, and that the election itself calls. */
function findOwnStepDown(flags: readonly Node[], renewal: Node, all: readonly Site[]): string | null {
  const sites = all.flatMap(withCallers);
  const names = flags.map(textOf);
  const election = sites.flatMap(({ call, use }) => (use.role === 'release' ? [] : (functionOf(call) ?? [])));
  for (const call of [...new Set(election)].flatMap(nodesIn)) {
    if (call.type !== 'CallExpression' || call.arguments.length > 0 || !namesSameAt(call.callee, renewal))
      continue;
    const target = targetOf(call.callee);
    if (!target || sites.some((site) => contains(target, site.call))) continue;
    const cleared = nodesIn(target).flatMap((node) =>
      node.type === 'AssignmentExpression' && asEmptyValue(node.right) ? node.left : [],
    );
    const isAsync = target.async;
    if (cleared.some((flag) => names.includes(textOf(flag))) && (!isAsync || functionOf(renewal)?.async))
      return (isAsync ? 'await ' : '') + textOf(call);
  }
  return null;
}
