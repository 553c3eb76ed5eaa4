/** Walks from a command up through its callers. */
import type { Site } from '../../../../project/description/sites/index.js';

/**
 * True if each call path that leads to a site passes a test. A path that ends without an answer fails.
 * @param decide returns null to leave the answer to the callers of the function around a site
 */
export function holdsOnEveryPath(site: Site, decide: (site: Site) => boolean | null): boolean {
  const callers = site.helper?.callers ?? [];
  return decide(site) ?? (callers.length > 0 && callers.every((caller) => holdsOnEveryPath(caller, decide)));
}
