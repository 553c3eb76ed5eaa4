/**
 * The tokens that suit the runtime's release without `throws`. That release takes an empty or missing token for a failed acquire, and
 * refuses an object. It also repeats a failed command, which would free a later lock with the same token.
 */
import {
  chainOf,
  evaluateAt,
  holdsOnEveryPath,
  isAcquire,
  type Site,
} from '../../../project/description/sites/index.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { nodesIn } from '../../../semantic/sources.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import type { Node } from '../../../support/types.ts';
import { isNeverEmpty, readsClockOrChance } from '../../../semantic/strings/generated.ts';

/** True if there is an acquire, and each is shown to store a string or a number that its own request has made. */
export function storesFreshText(sites: readonly Site[]): boolean {
  const acquires = sites.filter(isAcquire);
  return acquires.length > 0 && acquires.every((acquire) => holdsOnEveryPath(acquire, makesValue));
}

/** Null leaves the answer to the callers. */
function makesValue(site: Site): true | null {
  const { value } = site.use;
  const functions = chainOf(site).map(({ call }) => functionOf(call));
  const isFresh = (node: Node): boolean =>
    functions.includes(functionOf(node)) &&
    hasType(node, 'string', 'number') &&
    isNeverEmpty(node) &&
    nodesIn(node).some(readsClockOrChance);
  const pieces = value ? [resolve(value), ...evaluateAt(site, value).map(({ node }) => node)] : [];
  return pieces.some(isFresh) || null;
}
