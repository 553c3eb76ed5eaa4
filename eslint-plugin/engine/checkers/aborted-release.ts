/** Reports a release whose abort signal has already fired: it is never sent, and the lock stays held. */
import { hasEffect, type LockContext } from '../explore/key-context.js';

export function checkAbortedRelease({ uses, report }: LockContext): void {
  for (const use of uses)
    if (use.command.isAborted && hasEffect(use, 'delete'))
      report({ defect: 'neverSent', site: use.command.site, related: use.command });
}
