/** Reports a method that the installed version of a lock library lacks: the call throws and the lock stays held. */
import { hasEffect } from '../../lock/uses.ts';
import type { LockContext } from '../context.ts';

export function checkMissingMethod({ uses, report }: LockContext): void {
  for (const use of uses)
    if (hasEffect(use, 'missingMethod')) report({ defect: 'missingMethod', site: use.command.site });
}
