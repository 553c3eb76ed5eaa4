/** Finds requests that skip the acquire and still release. They clear another holder's lock, which a token would prevent. */
import { functionOf } from '../../../../syntax/ast.js';
import type { Node } from '../../../../types.js';
import { resultsOf } from '../flow/functions.js';
import { conditionsOf, outcomeAt } from '../flow/replies.js';
import { ancestorsOf, isWithin, textOf } from '../flow/workspace.js';
import { chainOf, type Site } from './pairing.js';

/** The condition under which a request reaches this paired release without any acquire. */
export function findBypass(release: Site): Node | null {
  const skips = release.partners.map(
    (acquire) => findSkippingBranch(acquire, release) ?? findForcedSuccess(acquire),
  );
  return skips.includes(null) ? null : (skips[0] ?? null);
}

const BRANCHES = new Set(['ConditionalExpression', 'IfStatement', 'LogicalExpression']);

const listConditions = (nodes: readonly Node[]): Node[] =>
  nodes.flatMap(conditionsOf).map(([condition]) => condition);

/** As in `force || (await acquire())`. */
function findSkippingBranch({ call }: Site, release: Site): Node | null {
  if (outcomeAt(release.call, call) === true) return null;
  const atRelease = listConditions([release.call, ...ancestorsOf(release.call)]).map(textOf);
  const branches = [call, ...ancestorsOf(call)].filter(
    (node) => BRANCHES.has(node.parent?.type ?? '') && !isWithin(release.call, node),
  );
  return (
    listConditions(branches).find(
      (condition) => isDeliberate(condition) && !atRelease.includes(textOf(condition)),
    ) ?? null
  );
}

/** As in a helper that starts with `if (force) return true`. */
function findForcedSuccess(acquire: Site): Node | null {
  const calls = chainOf(acquire)
    .slice(1)
    .map(({ call }) => call);
  const successes = calls
    .flatMap((call) => functionOf(call) ?? [])
    .flatMap(resultsOf)
    .filter((result) => result.type === 'Literal' && result.value === true);
  const early = successes.filter((result) =>
    calls.some((call) => functionOf(call) === functionOf(result) && result.range[1] < call.range[0]),
  );
  return (
    listConditions(early.flatMap(ancestorsOf).filter(({ parent }) => parent?.type === 'IfStatement')).find(
      isDeliberate,
    ) ?? null
  );
}

/** Heuristic: without a client or with locking turned off, there is no other holder. Any other condition may be a forced takeover. */
const isDeliberate = (condition: Node): boolean =>
  !/redis|client|\bkv\b|connect|ready|available|enabled?\b|disabled?\b|\benv\b/i.test(textOf(condition));
