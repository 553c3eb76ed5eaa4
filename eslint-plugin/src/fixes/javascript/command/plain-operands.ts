/**
 * Without `throws`, the runtime's release takes an empty or missing token for a failed acquire, and refuses an object. With it, it
 * sends whatever the client has stored, such as the `''` of a header that was missing.
 */
import {
  evaluateAt,
  holdsOnEveryPath,
  isAcquire,
  type Site,
} from '../../../project/description/sites/index.js';
import { resolve } from '../../../semantic/resolution/values.js';
import type { Part } from '../../../semantic/strings/evaluate.js';
import { hasType } from '../../../semantic/types/infer.js';
import type { Node } from '../../../support/types.js';
import { isNeverEmpty } from '../token/plan.js';

/** True if there is an acquire, and each is shown to store a number, or a string that is never empty. */
export function storesText(sites: readonly Site[]): boolean {
  const acquires = sites.filter(isAcquire);
  return acquires.length > 0 && acquires.every(alwaysStoresText);
}

function alwaysStoresText(acquire: Site): boolean {
  const { value } = acquire.use;
  if (!value) return false;
  return (
    isText(resolve(value)) ||
    holdsOnEveryPath(acquire, (site) => evaluateAt(site, value).some(isTextPart) || null)
  );
}

const isTextPart = (part: Part): boolean =>
  'text' in part ? part.text !== '' && hasType(part.node, 'string', 'number') : isText(part.node);

const isText = (node: Node): boolean =>
  hasType(node, 'number') || (hasType(node, 'string') && isNeverEmpty(node));
