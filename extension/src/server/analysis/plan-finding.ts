/** Plans the fixes of a finding. The first gives the code of `check --fix`. A call of a shared helper can also fix its own lock alone. */
import {
  overlaps,
  type CompletionOptions,
  type Finding,
  type Fix,
  type Rewrite,
} from 'eslint-plugin-lockproof/project';
import { withoutPrefix } from '../../protocol/names.ts';
import { textsIn, type Texts } from '../texts.ts';
import { completeFix } from './complete-fix.ts';
import { describeFile, type Described } from './findings.ts';
import { reportProgress } from './progress.ts';
import type { Context } from './projects.ts';
import type { FindingTarget } from './types.ts';

interface Planned {
  readonly described: Described;
  /** The finding that `step` belongs to. While the lock's acquire lacks NX, that is the acquire's. */
  readonly record: Finding;
  /** The best plan, which further steps may have to follow. */
  readonly step: Fix;
  /** Other ways to write the lock. */
  readonly alternatives: readonly Fix[];
}

interface Choices {
  /** Best first. */
  readonly fixes: readonly Fix[];
  /** The number of locks that can only be fixed one after another. That takes too long for a menu, so a command stands before `fixes`. */
  readonly locksToMove?: number;
  /** At a call of a shared helper: the step that gives this call's lock its token. */
  readonly move?: Rewrite;
}

/** True for a fix that gives one lock its token, and leaves the helper's other locks as they are. */
export const movesOneLock = (fix: Fix): boolean => fix.kind !== 'declined' && fix.id === 'passToken';

const retitle = (fix: Fix, choose: (texts: Texts) => string): Fix =>
  fix.kind === 'declined' ? fix : { ...fix, title: { en: choose(textsIn('en')), zh: choose(textsIn('zh')) } };

const asThisLock = (fix: Fix): Fix => retitle(fix, (texts) => texts.fixThisLock);

/** Null if the finding is gone. */
export async function planFinding(
  context: Context,
  { path, findingId }: FindingTarget,
): Promise<Planned | null> {
  const { project, options } = context;
  const all = (await describeFile(context, path)).described;
  const described = all.find(({ finding }) => finding.id === findingId);
  if (!described) return null;
  const { record, call } = described;
  reportProgress({ files: [record.path] });
  const [best, ...alternatives] = await project.planFixes(record, { ...options, fallbackCaller: call });
  if (!best) return null;
  // The planner's own choice may be the lock of another caller.
  const isForOthers = call && !record.cause && (best.kind === 'declined' || movesOneLock(best));
  const step = isForOthers ? await planForCall(context, described) : best;
  if (step.kind === 'declined' && step.reason === 'withoutNx') {
    const acquire = all.find(
      (other) =>
        other.record.lockId === record.lockId && withoutPrefix(other.record.rule) === 'no-unchecked-acquire',
    )?.record;
    const first = acquire && (await project.planFix(acquire, options));
    if (first && first.kind !== 'declined')
      return { described, record: acquire, step: first, alternatives: [] };
  }
  return { described, record, step, alternatives: isForOthers ? [] : alternatives };
}

function planForCall({ project, options }: Context, { record, call }: Described): Promise<Fix> {
  // In a large project, the helper's plan may have used most of the thread's CPU limit.
  reportProgress();
  return project.planFix(record, { ...options, caller: call });
}

export async function listChoices(context: Context, planned: Planned): Promise<Choices> {
  const { described, record, step, alternatives } = planned;
  const isAtCaller = !!(described.call ?? record.cause);
  if (step.kind === 'declined') return { fixes: [step] };
  const isLocal = step.files.length === 1 && !movesOneLock(step);
  const count = isLocal ? 1 : await countLocks(context, record);
  const complete = async (first: Rewrite, options: CompletionOptions = {}): Promise<Rewrite> =>
    (await completeFix(context, record, { ...options, planned: first })) ?? first;
  if (count < 2) {
    const fix = await complete(step);
    return { fixes: [isAtCaller && movesOneLock(step) ? asThisLock(fix) : fix, ...alternatives] };
  }
  const move = described.call && !movesOneLock(step) ? await planForCall(context, described) : step;
  const own =
    isAtCaller && move.kind !== 'declined' && movesOneLock(move)
      ? { move, fixes: [asThisLock(await complete(move, { leavesOtherCallers: true }))] }
      : { fixes: [] };
  const others = [...own.fixes, ...alternatives];
  if (movesOneLock(step)) return { ...own, fixes: others, locksToMove: count };
  return { ...own, fixes: [retitle(await complete(step), (texts) => texts.fixAllLocks(count)), ...others] };
}

/** The locks that race because of the helper which has the finding, or which causes it. */
async function countLocks({ project, options }: Context, record: Finding): Promise<number> {
  const { cause } = record;
  const ofHelper = cause
    ? (await project.summarize(cause.path, options)).findings.find((finding) => overlaps(finding, cause))
    : record;
  return ofHelper ? (await project.affectedLocks(ofHelper, options)).count : 1;
}
