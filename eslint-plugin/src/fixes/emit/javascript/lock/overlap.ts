/** Finds values that overlapping acquisitions of one request would share. Such a value cannot be their token. */
import { calleeName, functionOf, isFunction, unwrap } from '../../../../syntax/ast.js';
import type { Node } from '../../../../types.js';
import { isLoop } from '../flow/functions.js';
import { evaluateString, identityOf } from '../flow/strings.js';
import { ancestorsOf, bindingOf, isWithin } from '../flow/workspace.js';
import { evaluateAt, isAcquire, pairedSitesOf, type Site } from './pairing.js';

const STARTS_ALL_AT_ONCE = /^(?:map|flatMap|forEach)$/;

/** True if `expression` is a variable that outlives an iteration, and the next iteration can acquire before this one releases. */
export function isSharedByIterations(expression: Node, site: Site): boolean {
  const declared = bindingOf(unwrap(expression))?.identifiers[0];
  if (!declared || !isAcquire(site)) return false;
  return ancestorsOf(site.call)
    .filter((region) => !isWithin(declared, region))
    .some((region) => site.partners.some(({ call }) => isWithin(call, region) && mayOverlap(region, call)));
}

/** The same for the value that an acquire stores, or that its callers pass to it. */
export const sharesValue = (site: Site): boolean =>
  pairedSitesOf(site).some((paired) =>
    (paired.inner ? paired.call.arguments.filter((one) => isStored(one, paired)) : [paired.use.value]).some(
      (value) => value && isSharedByIterations(value, paired),
    ),
  );

const isStored = (argument: Node, site: Site): boolean =>
  !!site.use.value && identityOf(evaluateString(argument)) === identityOf(evaluateAt(site, site.use.value));

function mayOverlap(region: Node, release: Node): boolean {
  if (isLoop(region)) return functionOf(release) !== functionOf(region);
  return (
    isFunction(region) &&
    region.parent.type === 'CallExpression' &&
    STARTS_ALL_AT_ONCE.test(calleeName(region.parent) ?? '')
  );
}
