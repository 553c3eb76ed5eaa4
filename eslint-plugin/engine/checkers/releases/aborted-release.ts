/** Reports a release whose signal or context is cancelled, or may be by then: it is never sent, and the lock stays held. */
import { hasEffect, type LockContext } from '../../explore/key-context.js';
import { undoesAcquire } from '../protection/ignored-loss.js';

export function checkAbortedRelease({ keyState, traces, uses, report }: LockContext): void {
  for (const { command } of uses.filter((use) => hasEffect(use, 'delete')))
    if (command.isAborted || (command.isCancellable && !undoesAcquire(command, keyState, traces)))
      report({
        defect: command.isAborted ? 'neverSent' : 'cancellableRelease',
        site: command.site,
        related: command,
      });
}
