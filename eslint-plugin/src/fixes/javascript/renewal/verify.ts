/** Has the engine run a renewal fix with a lost lease. */
import { findRenewalFault, type FixVerifier, type HeldKey } from 'lockproof-engine';
import { findFile } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { Obstacle } from '../../draft/index.ts';
import { spanBeforeFix } from '../../draft/verify.ts';

/** Null if the fixed lock renews, and a lost lease stops each of the checked writes. */
export function verifyRenewal(
  verifier: FixVerifier,
  { baselineTrace, keyState }: HeldKey,
  checkedWrites: readonly Node[],
): Obstacle | null {
  const fixed = verifier.replay(baselineTrace);
  if (!fixed) return new Obstacle('notRenewed');
  // The fixed program has nodes of its own, which keep their old offsets.
  const idOf = (node: Node): string => [node.type, node.range[0], findFile(node)?.path].join();
  const checked = checkedWrites.map(idOf);
  const fault = findRenewalFault(fixed, keyState, (site) => checked.includes(idOf(site)));
  return fault && new Obstacle(fault.kind, spanBeforeFix(fault.site));
}
