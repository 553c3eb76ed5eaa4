/**
 * Declines at once where planning would take minutes. A fix is verified on a new parse of its file, on the runs of all requests for its
 * key, and on all locks of its function. So the cost of all fixes grows at least with the square of each. The reasons have the numbers too.
 */
import { tracked } from 'lockproof-engine/caches';
import type { Locks } from '../../locks/index.ts';
import { functionOf } from '../../semantic/syntax/ast.ts';
import { distinct } from '../../support/groups.ts';
import type { FixRequest } from '../request.ts';
import type { Reason } from '../texts/reasons.ts';

const MAX_LOCKS_PER_FILE = 200;
const MAX_ACQUIRES_PER_KEY = 50;
const MAX_LOCKS_PER_FUNCTION = 16;

/** The callers of one helper share its command, and count once. */
const groupAcquires = tracked(({ analysis }: Locks) => {
  const acquires = distinct(
    analysis.locks.map(({ keyState }) => keyState),
    ({ acquire }) => acquire.site,
  );
  return {
    byKey: Map.groupBy(acquires, ({ pattern }) => pattern),
    byFunction: Map.groupBy(acquires, ({ acquire }) => functionOf(acquire.site)),
  };
});

export function findExceededLimit({ file, finding }: FixRequest): Reason | null {
  if (file.locks().locks.length > MAX_LOCKS_PER_FILE) return 'tooManyLocks';
  if (!finding) return null;
  const { byKey, byFunction } = groupAcquires(file.locks());
  const { pattern, acquire } = finding.keyState;
  if ((byKey.get(pattern)?.length ?? 0) > MAX_ACQUIRES_PER_KEY) return 'tooManyAcquires';
  const fn = functionOf(acquire.site);
  return fn && (byFunction.get(fn)?.length ?? 0) > MAX_LOCKS_PER_FUNCTION ? 'tooManyLocksInFunction' : null;
}
