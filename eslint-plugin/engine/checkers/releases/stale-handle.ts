/** Reports a renewal through an outdated handle, for libraries whose `extend` returns a new one. */
import { commandsWith } from '../../lock/uses.ts';
import type { LockContext } from '../context.ts';

export function checkStaleHandle({ uses, report }: LockContext): void {
  for (const { site, number } of commandsWith(uses, 'staleHandle')) {
    const before = uses.findLast(({ command }) => command.number < number);
    report({ defect: 'outdatedLock', site, related: before?.command ?? null });
  }
}
