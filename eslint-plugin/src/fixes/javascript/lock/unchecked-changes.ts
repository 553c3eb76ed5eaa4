/** After a safe fix, the race is gone or a finding remains. A blind command that no checker has seen would leave neither. */
import type { FileLock, Locks, TracedCommand } from '../../../locks/index.js';
import { patternOfKey } from '../../../project/fragments.js';
import { recordOf } from '../../../project/key-search/index.js';
import type { OpenFile } from '../../../project/open-file.js';
import { spanOf } from '../../../semantic/sources.js';
import type { Node, Span } from '../../../support/types.js';
import { catchObstacle, Obstacle, type Candidate, type Draft } from '../../plan/draft.js';
import { findUses, type JavaScriptUse } from './uses.js';

export function noteUncheckedChanges(file: OpenFile, lock: FileLock, candidate: Candidate): Candidate {
  if (!candidate || candidate instanceof Obstacle) return candidate;
  const found = catchObstacle(() => findUses(file, lock));
  const use = (found instanceof Obstacle ? [] : found.uses).find(
    (one) =>
      (one.role === 'release' || one.role === 'renew') &&
      !one.isAtomic &&
      !file.project.isTest(one.path) &&
      !isRewritten(one, candidate, file.path) &&
      !isJudged(one, file, lock),
  );
  return use
    ? {
        ...candidate,
        caveats: [...(candidate.caveats ?? []), { change: 'uncheckedChange', at: spanOf(use.call) }],
      }
    : candidate;
}

const overlap = (a: Span, b: Span): boolean =>
  a.path === b.path && a.range[0] < b.range[1] && b.range[0] < a.range[1];

const isRewritten = (use: JavaScriptUse, { edits }: Draft, home: string): boolean =>
  edits.some(({ path = home, range }) => overlap({ path, range }, use));

/** True if the command is taken for a forced one, or an analysis has reported it, or has run it as part of a lock or on another key. */
function isJudged({ call, path }: JavaScriptUse, file: OpenFile, lock: FileLock): boolean {
  const { uses, keyPattern } = recordOf(file, lock);
  const isForced = uses.some(
    ({ role, callStack }) => role === 'forceRelease' && callStack.some((one) => overlap(one, spanOf(call))),
  );
  const hasOtherKey = (traced: TracedCommand): boolean => ![null, keyPattern].includes(patternOfKey(traced));
  const listJudged = ({ analysis, locks, commands }: Locks): Node[] => [
    ...[...analysis.findings, ...analysis.bases.filter(({ name }) => name === 'forcedChange')].map(
      ({ site }) => site,
    ),
    ...[...locks.flatMap((one) => one.commands), ...commands.filter(hasOtherKey)].flatMap(
      ({ command }) => command.callStack,
    ),
  ];
  return (
    isForced ||
    [file, path === file.path ? null : file.open(path)].some(
      (one) => one && listJudged(one.locks()).includes(call),
    )
  );
}
