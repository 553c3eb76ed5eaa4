/** Reports a release whose signal or context is cancelled, or may be by then: it is never sent, and the lock stays held. */
import { commandsWith } from '../../lock/uses.ts';
import type { LockContext } from '../context.ts';
import { undoesAcquire } from '../protection/ignored-loss.ts';

export function checkAbortedRelease({ keyState, traces, uses, report }: LockContext): void {
  for (const release of commandsWith(uses, 'delete'))
    if (release.isAborted) report({ defect: 'neverSent', site: release.site, related: release });
    else if (release.isCancellable && !undoesAcquire(release, keyState, traces))
      report({ defect: 'cancellableRelease', site: release.site, related: release });
}
