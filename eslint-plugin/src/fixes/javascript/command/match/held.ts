/** A `finally` around the acquire also runs for a refused request, whose release would report a lease that it never had as lost. */
import { alwaysExits, ancestorsOf, contains } from 'lockproof-engine/syntax';
import { pairedSitesOf, type Site } from '../../../../project/description/sites/index.ts';
import { getsAcquiredKey } from '../../../../project/description/sites/same-key.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import {
  conditionsOf,
  holderOf,
  isDropped,
  outcomeAt,
  testsOf,
} from '../../../../semantic/flow/reply-uses.ts';
import { isEmptyValue } from '../../../../semantic/resolution/definitions.ts';
import { nodesIn, textOf } from '../../../../semantic/sources.ts';
import { nextStatement, statementOf, statementsIn } from '../../../../semantic/syntax/statements.ts';
import { bindingOf, readsOf } from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, TSESTree, Variable } from '../../../../support/types.ts';
import { decline } from '../../../draft/index.ts';
import { listTriesAround } from '../../../../project/description/errors.ts';
import { maySkipCall } from '../../../../project/description/sites/only-releases.ts';

/** A flag that says whether the lock was acquired, to be declared above the `try`. */
export interface HeldFlag {
  readonly acquire: CallExpression;
  readonly region: TSESTree.TryStatement;
  /** The statement before or after which the acquire is first known to have succeeded. */
  readonly success: { readonly statement: Node; readonly isBefore: boolean };
  /** A variable of the request that says so already. */
  readonly existing: string | undefined;
}

/** Null if the release needs none. */
export function matchHeldFlag(acquire: CallExpression, release: Node): HeldFlag | null {
  const region = listTriesAround(acquire).find(
    (one) => contains(one, release) && !contains(one.block, release),
  );
  if (!region || outcomeAt(release, acquire) === true) return null;
  if (testsFlagSetAfter(statementOf(acquire) ?? acquire, release, region)) return null;
  const success = findSuccessBranch(acquire);
  if (success)
    return { acquire, region, success, existing: findOwnFlag({ acquire, region, success }, release)?.name };
  // A check followed by a plain SET has no reply to track until the two are merged.
  if (isDropped(acquire) && conditionsOf(statementOf(acquire) ?? acquire).length > 0)
    decline('takenUnknown', release);
  return null;
}

export function matchHeldFlagAt(site: Site): HeldFlag | null {
  const [acquire, another] = site.partners;
  return acquire && !another && (site.inner || !acquire.inner) && getsAcquiredKey(acquire, site)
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
    if (statement?.type !== 'ExpressionStatement' || statement.parent.type !== 'BlockStatement') return [];
    const flag = caller.inner && maySkipCall(caller) && matchHeldFlagAt(caller);
    return flag ? { statement, flag } : [];
  });

/** True if a request that was refused the lock reaches the release too, and a flag can stop it. */
export const isReachedIfRefused = (site: Site): boolean =>
  !!matchHeldFlagAt(site) || matchRefusedCallers(site).length > 0;

/** The `token` of `let token = null; try { token = await lock(key); … }`, which is empty until the lock is held. */
function findOwnFlag(
  { acquire, region, success }: Omit<HeldFlag, 'existing'>,
  release: Node,
): Variable | null {
  const [test] = testsOf(acquire);
  const next = success.isBefore ? success.statement : nextStatement(success.statement);
  const write = next?.type === 'ExpressionStatement' ? next.expression : null;
  // The holder's first statement may also keep the acquire's token for the release.
  const kept =
    write?.type === 'AssignmentExpression' &&
    acquire.arguments.map(textOf).includes(textOf(write.right)) &&
    holderOf(write.right);
  const isToken = kept && readsOf(kept).some((read) => contains(release, read));
  const variable = isToken ? kept : test?.isPositive ? holderOf(test.node) : null;
  const [declarator] = variable?.defs.map(({ node }) => node) ?? [];
  const startsEmpty =
    declarator?.type === 'VariableDeclarator' &&
    declarator.id.type === 'Identifier' &&
    declarator.parent.kind === 'let' &&
    declarator.parent.parent === region.parent &&
    (!declarator.init || isEmptyValue(declarator.init));
  return startsEmpty && variable?.references.filter((one) => one.isWrite() && !one.init).length === 1
    ? variable
    : null;
}

function findSuccessBranch(acquire: CallExpression): HeldFlag['success'] | null {
  for (const { node, isPositive } of testsOf(acquire)) {
    const branch = node.parent;
    if (branch?.type !== 'IfStatement' || !statementsIn(branch.parent)) continue;
    const first = statementsIn(isPositive ? branch.consequent : (branch.alternate ?? undefined))?.[0];
    if (first) return { statement: first, isBefore: true };
    if (!isPositive && alwaysExits(branch.consequent)) return { statement: branch, isBefore: false };
  }
  return null;
}

/** True if a condition around the release, within a region, reads a variable that is assigned from `start` on. */
export const testsFlagSetAfter = (start: Node, release: Node, region: Node): boolean =>
  ancestorsOf(release)
    .flatMap(conditionsOf)
    .flatMap(([condition]) => (contains(region, condition) ? nodesIn(condition) : []))
    .flatMap((name) => bindingOf(name)?.references ?? [])
    .some((one) => one.isWrite() && !one.init && one.identifier.range[0] >= start.range[0]);
