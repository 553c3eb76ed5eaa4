/** Finds the state in which a process records that it holds a lock, and the code that runs only while it does. */
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { functionOf, isCallOf } from '../../../semantic/syntax/ast.ts';
import { isPresenceAt, outcomeAt, testsOf } from '../../../semantic/flow/reply-uses.ts';
import { nodesIn, textOf } from '../../../semantic/sources.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { asEmptyValue, listIdleValues } from './idle-values.ts';
import { holdsOnEveryPath, listAcquiring, type Site } from './index.ts';
import { isSharedState } from './shared-state.ts';

/** The `leading` of `leading = true`, if that is a field or an outer variable. */
const findRaisedFlag = (node: Node): Node | null =>
  node.type === 'AssignmentExpression' &&
  node.right.type === 'Literal' &&
  node.right.value === true &&
  isSharedState(node.left)
    ? node.left
    : null;

/** The `since` of `since = Date.now()`, if that is null without the lock. A timer's handle is none, because clearing it stops nothing. */
const findFilledState = (node: Node): Node | null =>
  node.type === 'AssignmentExpression' &&
  node.operator === '=' &&
  !asEmptyValue(node.right) &&
  !isCallOf(node.right, ['setInterval', 'setTimeout']) &&
  isSharedState(node.left) &&
  listIdleValues(node.left).includes('null')
    ? node.left
    : null;

/** The flags that record the success of an acquire: in its own function, or in one that this calls after a success. */
export function listFlagsSetBy(acquire: CallExpression, findFlag = findRaisedFlag): Node[] {
  const outcomes = testsOf(acquire).flatMap(({ node, isPositive }) => (isPositive ? node : []));
  return nodesIn(functionOf(acquire) ?? acquire).flatMap((node) => {
    if (node.type === 'AssignmentExpression' && outcomes.includes(node.right))
      return isSharedState(node.left) ? node.left : [];
    const mayRecord = node.type === 'AssignmentExpression' || node.type === 'CallExpression';
    if (!mayRecord || outcomeAt(node, acquire) !== true) return [];
    const called = node.type === 'CallExpression' ? targetOf(node.callee) : null;
    return (called ? nodesIn(called) : [node]).flatMap((one) => findFlag(one) ?? []);
  });
}

export const listLeaderFlags = (all: readonly Site[]): Node[] =>
  listAcquiring(all).flatMap(({ call }) => listFlagsSetBy(call));

/** The state that a leader without a flag fills when it wins, and tests before this command. */
export const listGuardingStates = (site: Site, all: readonly Site[]): Node[] =>
  listAcquiring(all)
    .flatMap(({ call }) => listFlagsSetBy(call, findFilledState))
    .filter((state) => isUnderFlag(site, state));

/** True if every way to a command tests this flag. */
export const isUnderFlag = (site: Site, flag: Node): boolean =>
  holdsOnEveryPath(site, ({ call }) => isPresenceAt(call, textOf(flag), true) || null);

/**
 * True for a command that a candidate sends for its own process, unlike a script that evicts the leader: a renewal, or a release on whose
 * way the process stops its timers or changes its state.
 */
export function servesOwnTerm(site: Site): boolean {
  const actsOnProcess = (node: Node): boolean =>
    node.type === 'AssignmentExpression'
      ? isSharedState(node.left)
      : isCallOf(node, ['clearInterval', 'clearTimeout']);
  const stops = ({ call }: Site): true | null =>
    nodesIn(functionOf(call) ?? call).some(actsOnProcess) || null;
  return !!site.use.isOfLeader && (site.use.role === 'renew' || holdsOnEveryPath(site, stops));
}

/** False if a process that has never led may send the command too. */
export function isSentOnlyByLeader(site: Site, all: readonly Site[]): boolean {
  const flags = listLeaderFlags(all);
  return holdsOnEveryPath(
    site,
    ({ call, partners }) =>
      partners.some((acquire) => outcomeAt(call, acquire.call) === true) ||
      flags.some((flag) => isPresenceAt(call, textOf(flag), true)) ||
      null,
  );
}
