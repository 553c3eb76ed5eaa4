/** After a safe fix, the race is gone or a finding remains. A blind command that no checker has seen would leave neither. */
import { isSameKey } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import type { FileLock, Locks, TracedCommand } from '../../../locks/index.ts';
import { findUses, type JavaScriptUse } from '../../../project/description/uses/index.ts';
import { patternOfKey } from '../../../project/records/uses.ts';
import { recordOf } from '../../../project/key-search/index.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { spanOf } from '../../../semantic/sources.ts';
import { overlaps } from '../../../support/spans.ts';
import type { Node } from '../../../support/types.ts';
import { addCaveats, caveatAt, unlessDeclined, type Draft } from '../../draft/index.ts';

export function noteUncheckedChanges(file: OpenFile, lock: FileLock, draft: Draft): Draft {
  const use = unlessDeclined(() => findUses(file, lock))?.uses.find(
    (one) =>
      (one.role === 'release' || one.role === 'renew') &&
      !one.isAtomic &&
      !file.project.isTest(one.path) &&
      !isRewritten(one, draft, file.path) &&
      !isJudged(one, file, lock),
  );
  return use ? addCaveats(draft, [caveatAt('uncheckedChange', use.call)]) : draft;
}

const isRewritten = (use: JavaScriptUse, { edits }: Draft, home: string): boolean =>
  edits.some(({ path = home, range }) => overlaps({ path, range }, use));

/** The calls that an analysis has reported, has taken for forced ones, or has run as part of a lock. */
const judgedCalls = tracked(
  ({ analysis, locks }: Locks): ReadonlySet<Node> =>
    new Set([
      ...[...analysis.findings, ...analysis.bases.filter(({ name }) => name === 'forcedChange')].map(
        ({ site }) => site,
      ),
      ...locks.flatMap(({ commands }) => commands).flatMap(({ command }) => command.callStack),
    ]),
);

/** True if the command is a forced release, or an analysis has judged it or has run it on another key. */
function isJudged({ call, path }: JavaScriptUse, file: OpenFile, lock: FileLock): boolean {
  const { uses, keyPattern } = recordOf(file, lock);
  const isForced = uses.some(
    ({ role, callStack }) => role === 'forceRelease' && callStack.some((one) => overlaps(one, spanOf(call))),
  );
  const isOnOtherKey = (traced: TracedCommand): boolean =>
    traced.command.callStack.includes(call) &&
    patternOfKey(traced) !== null &&
    !isSameKey(traced.effect.key, { pattern: keyPattern ?? '*' });
  return (
    isForced ||
    [file, path === file.path ? null : file.open(path)].some(
      (one) => one && (judgedCalls(one.locks()).has(call) || one.locks().commands.some(isOnOtherKey)),
    )
  );
}
