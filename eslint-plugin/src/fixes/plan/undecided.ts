/** An undecided lock fails no check. So a fix that leaves a gap and no finding would hide a race that may remain. */
import { BASES, type FixJudgement } from 'lockproof-engine';
import { listAssumptions } from '../../project/verdict/assumptions.ts';
import { isAccepted } from '../../project/verdict/basis.ts';
import { recordOf } from '../../project/key-search/index.ts';
import type { Gap } from '../../project/records/index.ts';
import { isAdvisory } from '../../project/records/texts.ts';
import { overlaps } from '../../support/spans.ts';
import type { FixRequest } from '../request.ts';
import type { FileChange } from '../result.ts';
import type { Caveat, MovedRequest } from '../draft/index.ts';
import { spanBeforeFix } from '../draft/verify.ts';

export function findUndecidedRest(
  { file, lock, branches = [] }: Pick<FixRequest, 'file' | 'lock'> & Partial<Pick<MovedRequest, 'branches'>>,
  files: readonly FileChange[],
  { notShown, isReported, gap }: FixJudgement,
): Caveat[] {
  const lost =
    notShown &&
    (!lock || !isAccepted(lock)) &&
    (spanBeforeFix(notShown) ?? { path: file.path, range: [0, 0] as const });
  if (lost) return [{ change: 'leavesUndecided', at: lost }];
  if (isReported || !lock || file.language) return [];
  // No run may have reached a helper's branch for a token before this request passed one.
  const isEdited = ({ path, range }: Gap): boolean =>
    branches.some((one) => one.path === path && one.range[0] <= range[0] && range[0] < one.range[1]) ||
    files.some((change) =>
      change.edits.some((edit) => overlaps({ path: change.path, range: edit.range }, { path, range })),
    );
  // The verifier has looked for the gaps of runs anew. Any other gap stays unless the fix rewrites its code.
  const lasting = [...recordOf(file, lock).gaps, ...listAssumptions(file, lock)].find(
    (one) => !isAdvisory(one.kind) && !(one.kind in BASES) && !isEdited(one),
  );
  const at = (isAccepted(lock) ? null : spanBeforeFix(gap)) ?? lasting;
  return at ? [{ change: 'leavesUndecided', at }] : [];
}
