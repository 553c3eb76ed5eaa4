/** The uses in a lock's record that lie outside the commands being fixed. */
import { callAt, contains } from '../../frontends/syntax.ts';
import type { FileLock } from '../../locks/index.ts';
import type { LockUse } from '../../project/records/index.ts';
import { overlaps } from '../../support/spans.ts';
import type { Span } from '../../support/types.ts';
import type { Source } from './dialect.ts';
import { scopeOf } from './nodes.ts';
import { findOwnerCheck, isGuardedBy } from './owner-check.ts';

export const isAmong = (span: Span, uses: readonly Span[]): boolean =>
  uses.some((use) => overlaps(use, span));

/** The uses and gaps that the fix does not rewrite. */
export function listOtherUses(lock: FileLock, known: readonly LockUse[], source: Source): LockUse[] {
  const { uses, gaps } = source.file.recordOf(lock);
  const others = uses.filter((use) => !isAmong(use.callStack[0] ?? use, known));
  // Another critical section on the same key releases its own acquisition, whatever this one stores.
  const hasOwnAcquire = ({ path }: Span): boolean =>
    others.some((use) => use.role === 'acquire' && use.path === path);
  const remaining = others.flatMap((use): LockUse | [] => {
    const { role, path, range } = use;
    if (role === 'compareOwner')
      return hasOwnAcquire(use) && guardsOwnRelease(use, source) ? [] : { path, range, role: 'readValue' };
    if (role === 'acquire' || role === 'release' || role === 'renew')
      return hasOwnAcquire(use) ? [] : { path, range, role: 'unknown' };
    return { path, range, role };
  });
  const open = gaps.filter((gap) => gap.kind !== 'commandNotReached' || !isAmong(gap, known));
  return [...remaining, ...open.map(({ path, range }): LockUse => ({ path, range, role: 'unknown' }))];
}

/** True for a GET that guards a release in the function that also acquires. */
function guardsOwnRelease(span: Span, { root, path, file }: Source): boolean {
  const get = span.path === path ? callAt(root, { range: [...span.range] }) : null;
  const check = get && findOwnerCheck(get);
  if (!check?.isExclusive) return false;
  return file.locks().locks.some(({ acquire, releases }) => {
    const set = acquire && callAt(root, acquire.call);
    const deletes = releases.flatMap(({ call }) => callAt(root, call) ?? []);
    return !!set && contains(scopeOf(set), check.branch) && deletes.some((call) => isGuardedBy(check, call));
  });
}
