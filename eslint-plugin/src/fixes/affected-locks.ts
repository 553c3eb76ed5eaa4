import { keyNamesOf } from 'lockproof-engine';
import { idOfLock } from '../project/verdict/fragments.ts';
import { listRacingRuns } from '../project/description/racing-runs.ts';
import { findFile } from '../semantic/sources.ts';
import type { FixRequest } from './request.ts';

export interface AffectedLocks {
  readonly count: number;
  /** The files that take them. */
  readonly paths: readonly string[];
}

/** The locks that race because of a helper's finding. */
export function findAffectedLocks({ file, node }: FixRequest): AffectedLocks {
  const runs = file.language ? [] : [...listRacingRuns(file, node)];
  // The helper's own run has no caller to name its key, even if it goes through an imported wrapper.
  const called = runs.filter((run) => {
    const below = run.sighting.keyState.acquire.callStack.at(-2);
    return !!below && (run.file.path !== file.path || findFile(below)?.path === file.path);
  });
  const ids = called.map(
    (run) => keyNamesOf(run.sighting.keyState.acquire).pattern ?? idOfLock(run.file, run.lock),
  );
  return { count: new Set(ids).size, paths: [...new Set(called.map((run) => run.file.path))] };
}
