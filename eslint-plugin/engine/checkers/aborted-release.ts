/** A release whose signal was aborted before: it never reaches Redis, and the lock stays. */
import { hasEffect, type LockContext } from '../explore/key-context.js';

export function checkAbortedRelease({ uses, report }: LockContext): void {
  for (const use of uses)
    if (use.command.isAborted && hasEffect(use, 'delete'))
      report({ defect: 'neverSent', site: use.command.site, related: use.command });
}
