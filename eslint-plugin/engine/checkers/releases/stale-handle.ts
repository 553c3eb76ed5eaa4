/** Reports a renewal through an outdated handle, for libraries whose `extend` returns a new one. */
import { hasEffect, type LockContext } from '../../explore/key-context.js';

export function checkStaleHandle({ uses, report }: LockContext): void {
  for (const use of uses) {
    if (!hasEffect(use, 'staleHandle')) continue;
    const { site, number } = use.command;
    const before = uses.findLast(({ command }) => command.number < number);
    report({ defect: 'outdatedLock', site, related: before?.command ?? null });
  }
}
