/** Reports a release whose signal or context is cancelled, or may be by then: it is never sent, and the lock stays held. */
import { hasEffect, type LockContext } from '../explore/key-context.js';

export function checkAbortedRelease({ uses, report }: LockContext): void {
  for (const { command } of uses.filter((use) => hasEffect(use, 'delete')))
    if (command.isAborted || command.isCancellable)
      report({
        defect: command.isAborted ? 'neverSent' : 'cancellableRelease',
        site: command.site,
        related: command,
      });
}
