/** Has the engine run a renewal fix with a lost lease. */
import { findRenewalFault, type FixVerifier, type HeldKey } from 'lockproof-engine';
import { fileOf, findFile } from '../../../semantic/sources.js';
import type { Node } from '../../../support/types.js';
import { Obstacle } from '../../plan/draft.js';
import { spanBeforeFix } from '../../plan/verify.js';

/** Null if the fixed lock renews, and a lost lease stops each of the checked writes. */
export function verifyRenewal(
  verifier: FixVerifier,
  { baselineTrace, keyState }: HeldKey,
  checkedWrites: readonly Node[],
): Obstacle | null {
  const fixed = verifier.replay(baselineTrace);
  if (!fixed) return new Obstacle('notRenewed');
  const isChecked = (site: Node): boolean =>
    checkedWrites.some(
      (write) =>
        write.type === site.type &&
        write.range[0] === site.range[0] &&
        fileOf(write).path === findFile(site)?.path,
    );
  const fault = findRenewalFault(fixed, keyState, isChecked);
  return fault && new Obstacle(fault.kind, spanBeforeFix(fault.site));
}
