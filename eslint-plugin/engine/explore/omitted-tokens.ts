/**
 * Follows a release that is called without its token, where the helper then returns before it sends anything:
 *
 *     async function unlock(key, token) { if (!token) return; … }
 *     await unlock(key);
 *
 * No ordinary path shows that this call is the lock's release. A run that supplies the missing argument does, if Redis then compares
 * that argument with the stored value.
 */
import { OMITTED } from '../interpreter/steering.ts';
import { derivesFrom } from '../interpreter/values.ts';
import { causes } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';
import { execute } from './execute.ts';
import { isLockCandidate, unreachedBy, withEntryBudget, type Path } from './path.ts';
import type { AnalysisContext, Trace } from './trace.ts';

/** Replaces each path through such a call by its completed run, so that the other checks see the lock as it is meant. */
export function supplyOmittedTokens(known: readonly Path[], context: AnalysisContext): readonly Path[] {
  let paths = known;
  if (context.hasThreads) return paths;
  for (const completedCall of unreachedBy(known, listIncompleteCalls(known))) {
    const keepsLock = ({ trace: { run, server, stopped } }: Path): boolean =>
      !stopped && run.reachedCalls.has(completedCall) && server.keyStates.some(isLockCandidate);
    const complete = ({ trace }: Path): Trace => execute(context, { ...trace.plan, completedCall });
    const first = paths.find(keepsLock);
    if (first && withEntryBudget(first, 'goals', () => comparesOmitted(complete(first))))
      paths = paths.map((path) => (keepsLock(path) ? { ...path, trace: complete(path) } : path));
  }
  return paths;
}

const listIncompleteCalls = (paths: readonly Path[]): Node[] => [
  ...new Set(paths.flatMap(({ trace }) => [...trace.run.incompleteCalls])),
];

const comparesOmitted = ({ commands, run }: Trace): boolean =>
  commands.some((command) => causes(command, 'delete')) &&
  [
    ...commands.flatMap(({ ownerChecks }) => ownerChecks.map(({ offered }) => offered)),
    ...run.equalityTests.flatMap(({ operands }) => operands),
  ].some((value) => derivesFrom(value, OMITTED));
