/** The TTL that a lock has for its callers. A helper's own run knows only a default, such as that of `acquire(name, ttl = 30)`. */
import { msOfTtl } from 'lockproof-engine';
import type { FileLock } from '../../locks/index.ts';
import type { LockRace } from '../../locks/race-diagram.ts';
import { hasNodeOfType } from '../../semantic/sources.ts';
import { variablesIn } from '../../semantic/syntax/variables.ts';
import type { Node } from '../../support/types.ts';
import type { OpenFile } from '../interfaces.ts';
import { idOfNode, listCallers, type CallerRun } from './caller-runs.ts';

type Request = Pick<CallerRun, 'through' | 'ttlMs'>;

/** Null if it is not known, or the callers pass different ones. */
export function findTtlOfCallers(file: OpenFile, lock: FileLock): number | null {
  const { ttl } = lock;
  if (!ttl || file.language || !mayComeFromCaller(ttl.site)) return ttl?.ms ?? null;
  const own = listOwnRequests(file, lock);
  const others = listCallers(file, lock);
  const isCalled = ({ through }: Request): boolean =>
    [...own, ...others].some(
      (caller) =>
        caller.through.length > through.length && through.every((id) => caller.through.includes(id)),
    );
  const [only = ttl.ms, another] = new Set(
    [...own.filter((request) => !isCalled(request)), ...others].map(({ ttlMs }) => ttlMs),
  );
  return another === undefined ? only : null;
}

/** A race in which the lock expires shows its TTL. */
export const withTtlOfCallers = (race: LockRace | null, file: OpenFile, lock: FileLock): LockRace | null =>
  race?.ttlMs === lock.ttl?.ms && race?.steps.some(({ deed }) => deed === 'outlives')
    ? { ...race, ttlMs: findTtlOfCallers(file, lock) }
    : race;

/** False for an expression of literals and the variables of the module. */
const mayComeFromCaller = (ttl: Node): boolean =>
  hasNodeOfType(ttl, 'ThisExpression') ||
  variablesIn(ttl).some(({ scope }) => scope.variableScope.type === 'function');

const listOwnRequests = (file: OpenFile, { acquire }: FileLock): Request[] =>
  file
    .locks()
    .analysis.traces.flatMap(({ server }) => server.acquired)
    .filter(({ acquire: { callStack } }) => !!acquire && callStack.includes(acquire.call))
    .map((held) => ({ through: held.acquire.callStack.map(idOfNode), ttlMs: msOfTtl(held.ttl) || null }));
