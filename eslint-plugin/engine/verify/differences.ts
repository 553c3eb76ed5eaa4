/** Finds what a fix changes besides its race: the effects of a path, or the other keys of a release. */
import type { AnalysisResult } from '../checkers/result/findings.ts';
import { comparesToken } from '../explore/commands.ts';
import type { Trace } from '../explore/trace.ts';
import { patternOf } from '../models/redis/keys.ts';
import type { Command } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';
import { PathComparison, type Difference } from './compare.ts';
import { FixedRuns, type FixedProgram } from './fixed-runs.ts';
import { listEditedHandlers } from './handlers.ts';
import { pinBranches } from './replay.ts';

export const MAX_COMPARED_PATHS = 6;

export function listPaths({ findings, locks, traces }: AnalysisResult): Trace[] {
  return [...new Set([...[...findings, ...locks].map(({ baselineTrace }) => baselineTrace), ...traces])];
}

export function findDifferences(runs: FixedRuns): Difference[] {
  return listPaths(runs.analysis)
    .filter((trace) => trace.stopped === null && runs.isTouched(trace))
    .filter((trace) => !runs.entersChangedHelper(trace) && !assumesLostLease(trace, runs.fixed))
    .slice(0, MAX_COMPARED_PATHS)
    .map(pinBranches)
    .flatMap((before) => {
      const after = runs.replay(before);
      if (!after) return [];
      const handlers = listEditedHandlers(before, runs.fixed).slice(0, MAX_COMPARED_PATHS);
      return (handlers.length > 0 ? handlers : [null]).flatMap(
        (handler) => new PathComparison(before, after, handler, runs.fixed.isChanged).findDifference() ?? [],
      );
    });
}

/** True if the path releases or renews a key that it does not hold, or guesses that its own check fails. The fix is meant to differ there. */
function assumesLostLease({ commands }: Trace, { isChanged, isBesideEdit }: FixedProgram): boolean {
  const near = commands.filter(({ callStack }) => callStack.some(isBesideEdit));
  const effects = near.flatMap((command) => command.effects);
  const hasOwn = (...kinds: string[]): boolean =>
    effects.some(({ kind, keyState }) => keyState && kinds.includes(kind));
  if (hasOwn('delete', 'extend')) return false;
  return (
    !hasOwn('acquire', 'write', 'increment') ||
    near.some(({ site, effects: [first] }) => isChanged(site) && first?.kind === 'read' && first.keyState)
  );
}

/** A changed call that releases the lock and also deletes a key that is no lock, if the fixed code would keep that key. */
export function findSharedDelete(runs: FixedRuns): Node | null {
  const shared: { call: Node; pattern: string }[] = [];
  // A run that starts at the release misses a DEL that the fix puts above it, so any run may show that one.
  const stillDeleted: string[] = [];
  for (const trace of listPaths(runs.analysis)) {
    const acquired = new Set(trace.server.acquired.map(({ pattern }) => pattern));
    const deletes = trace.commands.flatMap((command) => {
      const call = command.callStack.find(runs.fixed.isChanged);
      return call ? listDeletedKeys(command).map((pattern) => ({ call, pattern })) : [];
    });
    const others = deletes.filter(
      ({ call, pattern }) =>
        !acquired.has(pattern) && deletes.some((other) => other.call === call && acquired.has(other.pattern)),
    );
    const after = (others.length > 0 ? runs.replay(trace)?.commands : null) ?? [];
    // A call that the fix leaves alone may still get its DEL from the fallback of a changed helper.
    const isEdited = (call: Node): boolean => runs.fixed.isBesideEdit(call) || runs.fixed.isChanged(call);
    const blind = after.filter((one) => !comparesToken(one) && one.callStack.some(isEdited));
    stillDeleted.push(...blind.flatMap(listDeletedKeys));
    shared.push(...others);
  }
  return shared.find(({ pattern }) => !stillDeleted.includes(pattern))?.call ?? null;
}

const listDeletedKeys = ({ effects }: Command): string[] =>
  effects.flatMap(({ kind, key }) => (kind === 'delete' || kind === 'miss' ? patternOf(key) : []));
