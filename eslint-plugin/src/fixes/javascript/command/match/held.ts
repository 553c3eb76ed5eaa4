/** A `finally` around the acquire also runs for a refused request, whose release would report a lease that it never had as lost. */
import { alwaysExits, ancestorsOf, contains } from 'lockproof-engine/syntax';
import { replyNode } from '../../../../semantic/commands.js';
import { conditionsOf, isDropped, outcomeAt, testsOf } from '../../../../semantic/reply-uses.js';
import { nodesIn } from '../../../../semantic/sources.js';
import { statementOf, statementsIn } from '../../../../semantic/statements.js';
import { bindingOf } from '../../../../semantic/variables.js';
import type { CallExpression, Node, TSESTree } from '../../../../support/types.js';
import { decline } from '../../../plan/draft.js';
import { hasSameKey } from '../../../../project/description/sites/same-key.js';
import { pairedSitesOf, type Site } from '../../../../project/description/sites/index.js';
import { maySkipCall } from './only-releases.js';

/** A flag that says whether the lock was acquired, to be declared above the `try`. */
export interface HeldFlag {
  readonly acquire: CallExpression;
  readonly region: TSESTree.TryStatement;
}

/** Null if the release needs none. */
export function matchHeldFlag(acquire: CallExpression, release: Node): HeldFlag | null {
  const around = ancestorsOf(release);
  const region = around
    .filter((node) => node.type === 'TryStatement')
    .find(({ block }) => contains(block, acquire) && !contains(block, release));
  if (!region || outcomeAt(release, acquire) === true) return null;
  const conditions = around
    .slice(0, around.indexOf(region))
    .flatMap(conditionsOf)
    .flatMap(([condition]) => nodesIn(condition));
  if (conditions.some((node) => isAssignedAfter(node, statementOf(acquire) ?? acquire))) return null;
  if (findSuccessBranch(acquire)) return { acquire, region };
  // A check followed by a plain SET has no reply to track until the two are merged.
  if (isDropped(acquire) && conditionsOf(statementOf(acquire) ?? acquire).length > 0)
    decline('takenUnknown', release);
  return null;
}

export function matchHeldFlagAt(site: Site): HeldFlag | null {
  const [acquire, another] = site.partners;
  return acquire && !another && (site.inner || !acquire.inner) && hasSameKey(acquire, site)
    ? matchHeldFlag(acquire.call, site.call)
    : null;
}

/** A statement that calls a release helper for refused requests too. The helper cannot tell, so its caller has to check. */
export interface RefusedCaller {
  readonly statement: Node;
  readonly flag: HeldFlag;
}

export const matchRefusedCallers = (site: Site): RefusedCaller[] =>
  pairedSitesOf(site).flatMap((caller) => {
    const statement = replyNode(caller.call).parent;
    if (
      !caller.inner ||
      !maySkipCall(caller) ||
      statement?.type !== 'ExpressionStatement' ||
      statement.parent.type !== 'BlockStatement'
    )
      return [];
    const flag = matchHeldFlagAt(caller);
    return flag ? { statement, flag } : [];
  });

/** The statement before or after which the acquire is first known to have succeeded. */
export function findSuccessBranch(acquire: CallExpression): { statement: Node; isBefore: boolean } | null {
  for (const { node, isPositive } of testsOf(acquire)) {
    const branch = node.parent;
    if (branch?.type !== 'IfStatement' || !statementsIn(branch.parent)) continue;
    const first = statementsIn(isPositive ? branch.consequent : (branch.alternate ?? undefined))?.[0];
    if (first) return { statement: first, isBefore: true };
    if (!isPositive && alwaysExits(branch.consequent)) return { statement: branch, isBefore: false };
  }
  return null;
}

export const isAssignedAfter = (name: Node, { range: [start] }: Node): boolean =>
  !!bindingOf(name)?.references.some(
    (reference) => reference.isWrite() && !reference.init && reference.identifier.range[0] >= start,
  );
