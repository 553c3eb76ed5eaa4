/** A `finally` around the acquire also runs for a refused request, whose release would report a lease that it never had as lost. */
import { leaves } from '../../../../syntax/ast.js';
import { conditionsOf, outcomeAt, testsOf } from '../flow/replies.js';
import { ancestorsOf, bindingOf, isWithin, nodesIn } from '../flow/workspace.js';
import { insertAfter, insertBefore, statementOf, statementsIn } from '../text/edits.js';
import { hasSameKey, type Site } from './pairing.js';
import type { TokenPlan } from './token.js';

/** Adds a flag that says whether the lock was acquired, and returns its name; null if the release needs none. */
export function trackHeld(plan: TokenPlan, { call, partners }: Site): string | null {
  const [acquire, another] = partners;
  const around = ancestorsOf(call);
  const region =
    acquire &&
    around.find(
      (node) =>
        node.type === 'TryStatement' && isWithin(acquire.call, node.block) && !isWithin(call, node.block),
    );
  if (!region?.parent || !acquire || outcomeAt(call, acquire.call) === true) return null;
  const conditions = around
    .slice(0, around.indexOf(region))
    .flatMap(conditionsOf)
    .flatMap(([condition]) => nodesIn(condition));
  const hasOwnFlag = conditions.some((node) =>
    bindingOf(node)?.references.some(
      (reference) =>
        reference.isWrite() &&
        reference.identifier.range[1] >= (statementOf(acquire.call)?.range[0] ?? 0) &&
        reference.identifier.range[0] < call.range[0] &&
        !reference.init,
    ),
  );
  if (hasOwnFlag || !hasSameKey(acquire, acquire.partners.find((one) => one.call === call) ?? acquire))
    return null;
  const known = plan.heldFlags.get(acquire.call);
  if (known) return known;
  for (const { node, isPositive } of another ? [] : testsOf(acquire.call)) {
    const branch = node.parent;
    if (branch?.type !== 'IfStatement' || !statementsIn(branch.parent)) continue;
    const first = statementsIn(isPositive ? branch.consequent : (branch.alternate ?? undefined))?.[0];
    if (!first && (isPositive || !leaves(branch.consequent))) continue;
    const flag = plan.names.declare(region.parent, 'isLocked', 'holdsLock');
    plan.heldFlags.set(acquire.call, flag);
    plan.edits.push(
      insertBefore(region, `let ${flag} = false;`),
      first ? insertBefore(first, `${flag} = true;`) : insertAfter(branch, `${flag} = true;`),
    );
    return flag;
  }
  return null;
}
